// The states of a file system in a backup: the current state and the snapshots. Finds them by path, and reads their entries around damage.
import { posix } from 'node:path'
import { equalBytes, SepiolaError } from '../../base/mod.ts'
import { objectToFile } from '../../librados/mod.ts'
import { isDamage } from '../errors.ts'
import { type Piece, readObject } from '../object-data.ts'
import { jsonIn, numberIn, objectIn } from '../records.ts'
import type { BackupRecord, ChunkReader, Gap, ReadContext, SectionReader } from '../section.ts'
import {
  type DamageRecord,
  damageKey,
  type EntryRecord,
  FILES_PREFIX,
  isEntryKey,
  keyOf,
  ownerOf,
  pathOf,
  SNAPSHOT_KEY,
  SNAPSHOTS_PREFIX,
  type SnapshotRecord,
} from './types.ts'

/** A path in a file system. The root is ''. */
export interface Place {
  readonly fs: string
  readonly path: string
}

/** A path and everything below it, at one instant. The paths of a snapshot's entries are those of the current state, without `.snap`. */
export interface State {
  readonly section: SectionReader
  readonly top: string
  readonly snapshot?: SnapshotRecord | undefined
}
export type SnapshotState = State & { readonly snapshot: SnapshotRecord }

export interface Entry {
  readonly path: string
  readonly record: EntryRecord
}
/** A whole file in the backup. The keys of its objects begin with `key`. */
export interface FileCopy {
  readonly section: SectionReader
  readonly key: Uint8Array
  readonly record: EntryRecord
}

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/'))
export const isWithin = (path: string, top: string): boolean => path === top || path.startsWith(`${top}/`)

/** Returns the path under which clients see an entry. */
export const visiblePath = (snapshot: Pick<SnapshotRecord, 'path' | 'name'> | undefined, path: string): string =>
  snapshot ? `${snapshot.path}/.snap/${snapshot.name}${path.slice(snapshot.path.length)}` : path
/** Returns the name that `damage ls` gives an entry. */
export const nameOf = (snapshot: Pick<SnapshotRecord, 'path' | 'name'> | undefined, path: string): string =>
  `cephfs:${visiblePath(snapshot, path) || '/'}`

/** Finds the state that was added last among the states that contain a path. */
export class LatestStates {
  readonly #byTop = new Map<string, { state: State; order: number }>()
  #count = 0

  get isEmpty(): boolean {
    return this.#count === 0
  }
  add(state: State): void {
    this.#byTop.set(state.top, { state, order: ++this.#count })
  }
  at(path: string): State | undefined {
    let latest = this.#byTop.get(path)
    for (let above = path; above !== ''; ) {
      above = parentOf(above)
      const found = this.#byTop.get(above)
      if (found && found.order > (latest?.order ?? 0)) latest = found
    }
    return latest?.state
  }
}

const fileSystemsIn = (context: ReadContext): Map<string, SectionReader> =>
  new Map(context.sections(FILES_PREFIX).map((section) => [section.name.slice(FILES_PREFIX.length), section]))

/** Parses [FS:]/PATH. */
export function parsePlace(text: string, defaultFs: string): Place {
  const [, fs = defaultFs, path] = /^(?:([\w.-]+):)?(\/.*)$/s.exec(text) ?? []
  if (path === undefined) throw new SepiolaError('EINVAL', `invalid directory '${text}': expected /PATH or FILE-SYSTEM:/PATH`)
  return { fs, path: posix.resolve(path).replace(/^\/$/, '') }
}

/** Returns the places that the context selects. */
export function selectedPlaces(context: ReadContext): Place[] {
  const { selection } = context
  const names = [...fileSystemsIn(context).keys()]
  if (!selection) return names.map((fs) => ({ fs, path: '' }))
  return selection.type === 'directory' ? [parsePlace(selection.name, names[0] ?? '')] : []
}

export const fileSections = async (context: ReadContext): Promise<string[]> =>
  selectedPlaces(context).flatMap(({ fs }) => [FILES_PREFIX + fs, ...context.sections(`${SNAPSHOTS_PREFIX}${fs}/`).map(({ name }) => name)])

/** Returns the snapshots of a file system, oldest first. Those whose description is damaged are reported as lost. */
export async function snapshotsIn(context: ReadContext, fs: string): Promise<SnapshotState[]> {
  const states: SnapshotState[] = []
  for (const section of context.sections(`${SNAPSHOTS_PREFIX}${fs}/`)) {
    const record = await section.get(SNAPSHOT_KEY).catch((error: unknown) => {
      if (!isDamage(error)) throw error
      context.lost({ name: `snapshot ${posix.basename(section.name)} of file system ${fs}`, reason: error.message })
    })
    // A snapshot that was removed during the backup has no such record.
    const snapshot = record && jsonIn<SnapshotRecord>(record)
    if (snapshot) states.push({ section, top: snapshot.path, snapshot })
  }
  return states.sort((a, b) => a.snapshot.snapid - b.snapshot.snapid)
}

/** Returns the state whose top is a place, which may be in a snapshot. The state need not contain its top. */
export async function stateAt(context: ReadContext, { fs, path }: Place): Promise<State | undefined> {
  if (!path.includes('/.snap/')) {
    const section = fileSystemsIn(context).get(fs)
    return section && { section, top: path }
  }
  const visibleTop = ({ snapshot }: SnapshotState): string => visiblePath(snapshot, snapshot.path)
  const state = (await snapshotsIn(context, fs)).find((one) => isWithin(path, visibleTop(one)))
  return state && { ...state, top: state.top + path.slice(visibleTop(state).length) }
}

export async function recordAt(section: SectionReader, path: string): Promise<EntryRecord | undefined> {
  const record = await section.get(keyOf(path))
  return record && jsonIn<EntryRecord>(record)
}

/** Yields the entries of a state. A directory comes before its entries. Entries that damage has cost are reported as lost. */
export async function* entriesOf({ section, top, snapshot }: State, context?: Pick<ReadContext, 'lost'>): AsyncGenerator<Entry> {
  const topKey = keyOf(top)
  // The siblings whose names begin with the top's name come last.
  const isBeyond = (key: Uint8Array): boolean => Buffer.compare(key, Buffer.concat([topKey, Buffer.of(1)])) >= 0
  const nameAt = (key: Uint8Array): string => nameOf(snapshot, pathOf(ownerOf(key)))
  const onGap = ({ from, to, error }: Gap): void => {
    // A gap among the objects of one file is reported when that file is read.
    if (isBeyond(from) || (to && !isEntryKey(from) && equalBytes(ownerOf(from), ownerOf(to)))) return
    const first = nameAt(Buffer.compare(from, topKey) < 0 ? topKey : from)
    const range = to && !isBeyond(to) ? `up to ${nameAt(to)}` : `to the end of ${nameAt(topKey)}`
    context?.lost({ name: `the files from ${first} ${range}`, reason: error.message })
  }
  for await (const record of section.records(topKey, onGap)) {
    if (record.key.byteLength > topKey.byteLength && record.key[topKey.byteLength] !== 0) return
    if (isEntryKey(record.key)) yield { path: pathOf(record.key), record: jsonIn<EntryRecord>(record) }
  }
}

/**
 * Returns the whole copy of an entry other than a directory. If the cluster could not read the file, it is the last good copy, or
 * undefined. @throws SepiolaError EBADMSG.
 */
export async function copyOf(section: SectionReader, { path, record }: Entry): Promise<FileCopy | undefined> {
  const key = keyOf(path)
  const damage = record.size ? await section.get(damageKey(key)) : undefined
  if (!damage) return { section, key, record }
  const { earlier } = jsonIn<DamageRecord>(damage)
  return earlier && { section, key: damageKey(key), record: earlier }
}

/** Yields the data of one of a file's objects, with the offsets that it has in the file. */
export async function* piecesOf(reader: ChunkReader, { striping }: EntryRecord, object: BackupRecord): AsyncGenerator<Piece> {
  for await (const { offset, data } of readObject(reader, objectIn(object)))
    for (const extent of striping ? objectToFile(striping, numberIn(object.key), offset, data.byteLength) : [])
      yield { offset: extent.offset, data: data.subarray(extent.at, extent.at + extent.length) }
}

/** The reason for an entry whose `copyOf` is undefined. */
export const NO_COPY = 'the backup lacks it, because the cluster could not read it'
