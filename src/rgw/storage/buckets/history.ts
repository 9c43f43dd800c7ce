// The version history of a key. In a versioned bucket, each key has one history object that lists its versions, newest first. The object is
// in the index pool, because it needs an omap. It is authoritative: a PUT, a DELETE or the removal of a version is one atomic operation on
// it, which fails after a concurrent change.
//
//   history  v ID -> record   v ID -> record   v ID -> record   n -> the null version
//                |                |                `-- first: the pre-versioning object, which stays in its original head
//                |                `-- a delete marker, which has no head
//                `-- a version with its own head, named by the tag of its PUT; the head is written first and never moved
//
// A key without a history has at most the pre-versioning object. Enabling versioning therefore needs no migration, and unversioned buckets
// have no histories. Version IDs sort newest first, so a listing can start at any version without reading the earlier ones.
// An imported version (objects/imports.ts) has such an ID too, but clients see its foreign ID, under which the history holds a copy of its
// record.

import { pb } from '../../../../proto/mod.ts'
import { unless } from '../../../base/mod.ts'
import type { WriteLink } from '../../../librados/contract/write-link.ts'
import { isAbsentObject } from '../../../librados/pool/holes.ts'
import { isCode } from '../../common/errors.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../common/rados.ts'
import type { StoreContext } from './context.ts'
import { openHead } from './heads.ts'
import { decodeRecord, encodeRecord, entryOf, headName, historyName, versionHeadName } from './layout.ts'
import { addSums, ifPossible, NO_SUMS, type Sums, sealedSums, sumOver, sumsOfVersion, writeSealed } from './sums.ts'

export type Version = pb.RgwVersion

/** Added to a history's RADOS version in the index, so that any history change is newer than any change of the pre-versioning object. */
export const HISTORY_BASE = 2 ** 52

const ORDER_DIGITS = 14
const NULL_NAME = 'n'
const versionName = (id: string): string => `v${id}`
const foreignName = (id: string): string => `f${id}`
/** Returns the omap keys at which a version may be, given its own ID or its ID for clients. */
const namesFor = (id: string | undefined): string[] => (!id ? [] : id === 'null' ? [NULL_NAME] : [foreignName(id), versionName(id)])
/** Pending versions sort oldest first, so each digit of the ID is inverted. */
const inverted = (id: string): string => id.replace(/[0-9a-f]/g, (digit) => (15 - Number.parseInt(digit, 16)).toString(16))
const pendingName = (id: string): string => `q${inverted(id)}`
/** Replication keeps notes beside the pending versions (replication/notes.ts). */
export const isNoteName = (name: string): boolean => name.startsWith('q!') || name.startsWith('q~')
const tokenName = (tagOrUpload: string): string => `t${tagOrUpload}`

export const isVersionId = (text: string): boolean => /^[01][0-9a-f]{37}$/.test(text)
/** Whether a version can be imported with this ID. */
export const isForeignId = (text: string): boolean => /^[\w.+/=~:-]{1,255}$/.test(text)
export const versionId = (order: number, tag: string): string =>
  (Number.MAX_SAFE_INTEGER - order).toString(16).padStart(ORDER_DIGITS, '0') + tag
export const tagOf = ({ id }: Pick<Version, 'id'>): string => id.slice(ORDER_DIGITS)
export const orderOf = ({ id }: Pick<Version, 'id'>): number => Number.MAX_SAFE_INTEGER - Number.parseInt(id.slice(0, ORDER_DIGITS), 16)
/** Returns the version ID that clients see. */
export const clientVersionId = (version: Version): string => (version.isNull ? 'null' : version.foreignId || version.id)
export const headOf = (bucketId: string, key: string, version: Version): string =>
  version.first ? headName(bucketId, key) : versionHeadName(bucketId, key, tagOf(version))

export interface History {
  /** The RADOS version of the history object. Undefined if the key has no history, and thus at most the pre-versioning object. */
  readonly version: number | undefined
  /** The newest versions, at most three. */
  readonly newest: readonly Version[]
  /** The sums of all versions, if the read has shown them. */
  readonly sums?: Sums | undefined
  readonly nullVersion: Version | undefined
  /** The version with the requested ID. */
  readonly named: Version | undefined
  /** The version that `olderThan` names. */
  readonly newer?: Version | undefined
  /** The ID of the version that the requested upload created. */
  readonly uploaded: string | undefined
}
export interface HistoryQuery {
  readonly id?: string | undefined
  readonly olderThan?: string | undefined
  readonly uploadId?: string | undefined
}

export const decodeVersion = (bytes: Uint8Array): Version => decodeRecord(pb.RgwVersion, bytes, 'a version')
const encodeVersion = (version: Version): Uint8Array => encodeRecord(pb.RgwVersion, version)

/** Reads a key's history. Returns undefined if the key has none. */
export async function readHistory(
  { pools }: StoreContext,
  bucketId: string,
  key: string,
  { id, olderThan, uploadId }: HistoryQuery = {},
  max = 3,
): Promise<History | undefined> {
  const names = [NULL_NAME, ...namesFor(id), ...namesFor(olderThan), ...(uploadId ? [tokenName(uploadId)] : [])]
  try {
    const [stat, xattrs, page, found] = await pools.index.operateRead(historyName(bucketId, key), (op) =>
      op.stat().getXattrs().omapGet({ prefix: 'v', max }).omapGetByKeys(names),
    )
    const at = (wanted: string | undefined): Version | undefined => {
      const bytes = namesFor(wanted).reduce<Uint8Array | undefined>((first, name) => first ?? found.get(name), undefined)
      return bytes && decodeVersion(bytes)
    }
    const upload = uploadId && found.get(tokenName(uploadId))
    const newest = page.entries.map(([, bytes]) => decodeVersion(bytes))
    return {
      version: stat.version,
      newest,
      sums: page.more ? sealedSums(stat, xattrs) : sumOver(newest, sumsOfVersion),
      nullVersion: at('null'),
      named: at(id),
      newer: at(olderThan),
      uploaded: upload ? Buffer.from(upload).toString('latin1') : undefined,
    }
  } catch (error) {
    if (isCode(error, 'ENOENT')) return undefined
    throw error
  }
}

/** Returns the implicit history of a key that has no history object: the pre-versioning object, if it exists. */
export async function firstHistory(context: StoreContext, bucketId: string, key: string): Promise<History & { headVersion: number }> {
  const opened = await openHead(context, headName(bucketId, key), key)
  if (!opened) return { version: undefined, newest: [], nullVersion: undefined, named: undefined, uploaded: undefined, headVersion: 0 }
  const { head, version: headVersion } = opened
  const first = pb.RgwVersion.decode(
    pb.RgwVersion.encode({
      id: versionId(head.mtimeMs * 1000, head.tag),
      isNull: true,
      first: true,
      uploadId: head.uploadId,
      entry: entryOf(head),
    }),
  )
  return { version: undefined, newest: [first], nullVersion: first, named: undefined, uploaded: undefined, headVersion }
}

/** Lists the versions that are older than `afterId`, newest first. */
export async function olderVersions(
  { pools }: StoreContext,
  bucketId: string,
  key: string,
  afterId: string,
  max: number,
): Promise<{ versions: Version[]; more: boolean }> {
  try {
    const { entries, more } = await pools.index.omapGet(historyName(bucketId, key), {
      prefix: 'v',
      after: afterId === '' ? undefined : versionName(afterId),
      max,
    })
    return { versions: entries.map(([, bytes]) => decodeVersion(bytes)), more }
  } catch (error) {
    if (isAbsentObject(error)) return { versions: [], more: false }
    throw error
  }
}

/** Returns all versions of a key, newest first. */
export async function allVersions(context: StoreContext, bucketId: string, key: string): Promise<Version[]> {
  const all: Version[] = []
  for (let more = true; more; ) {
    const page = await olderVersions(context, bucketId, key, all.at(-1)?.id ?? '', 1000)
    all.push(...page.versions)
    more = page.more
  }
  return all.length > 0 ? all : [...(await firstHistory(context, bucketId, key)).newest]
}

/** Computes the sums of a history from its records. */
export async function countHistory(context: StoreContext, bucketId: string, key: string): Promise<Sums> {
  let sums = NO_SUMS
  for (let after = ''; ; ) {
    const { versions, more } = await olderVersions(context, bucketId, key, after, 1000)
    sums = addSums(sums, sumOver(versions, sumsOfVersion))
    if (!more) return sums
    after = (versions.at(-1) as Version).id
  }
}

/** Lists the IDs of the versions that are waiting to be replicated, oldest first. The notes "q!" come before them, and "q~" after them. */
export async function* pendingWork(
  { pools }: StoreContext,
  bucketId: string,
  key: string,
): AsyncGenerator<{ id: string; note?: undefined } | { note: string }> {
  try {
    for await (const [name] of pools.index.omapEntries(historyName(bucketId, key), { prefix: 'q' }))
      yield isNoteName(name) ? { note: name } : { id: inverted(name.slice(1)) }
  } catch (error) {
    if (!isCode(error, 'ENOENT')) throw error
  }
}

/** Maps each tag or upload ID that the history contains to its version ID. Returns undefined if the key has no history. */
export async function namedIn(
  { pools }: StoreContext,
  bucketId: string,
  key: string,
  tokens: readonly string[],
): Promise<Map<string, string> | undefined> {
  try {
    const found = await pools.index.operateRead(historyName(bucketId, key), (op) => op.stat().omapGetByKeys(tokens.map(tokenName)))
    return new Map([...found[1]].map(([name, id]) => [name.slice(1), Buffer.from(id).toString('latin1')]))
  } catch (error) {
    if (isCode(error, 'ENOENT')) return undefined
    throw error
  }
}

/** The change that an operation makes to a history. */
export interface HistoryChange {
  /** A new version, which is the newest unless it has an `order`. `changeHistory` assigns its ID. */
  readonly add?: { readonly tag: string; readonly order?: number; readonly version: Omit<pb.RgwVersion.$Properties, 'id'> } | undefined
  readonly remove?: Version | undefined
  /** An existing version with changed attributes. */
  readonly replace?: Version | undefined
  /** Replication's notes about the removed version. */
  readonly notes?: readonly [string, Uint8Array][] | undefined
}

/** The distance at which an import goes above a version with the same date. It leaves positions for later imports between them. */
const IMPORT_GAP = 256

/** Returns the position of an imported version: by its date, but below `now.newer`. An ID of another Sepiola keeps its position. */
export function importedOrder(
  { newest: [newest], newer }: History,
  { versionId: id, mtimeMs }: { versionId: string; mtimeMs: number },
): number {
  const own = isVersionId(id) && Math.abs(orderOf({ id }) / 1000 - mtimeMs) < 3_600_000 ? orderOf({ id }) : undefined
  // A date in whole seconds stands for the whole second, in which older versions can have exact positions.
  const endOfDate = (mtimeMs + (mtimeMs % 1000 === 0 ? 1000 : 1)) * 1000 - 1
  if (newer) return Math.max(0, Math.min(own ?? endOfDate, orderOf(newer) - 1))
  if (own !== undefined) return own
  const byDate = mtimeMs * 1000 + 500
  return newest && (newest.entry?.mtimeMs ?? 0) <= mtimeMs ? Math.max(byDate, orderOf(newest) + IMPORT_GAP) : byDate
}

const namesOf = (version: Version): string[] => [
  versionName(version.id),
  ...(version.marker ? [] : [tokenName(tagOf(version))]),
  ...(version.uploadId === '' ? [] : [tokenName(version.uploadId)]),
  ...(version.isNull ? [NULL_NAME] : []),
  ...(version.foreignId ? [foreignName(version.foreignId)] : []),
  ...(version.replication?.destinations?.some(({ status }) => status === 'PENDING') ? [pendingName(version.id)] : []),
]
export const pairsOf = (version: Version): [string, Uint8Array | string][] =>
  namesOf(version).map((name) => [name, name.startsWith('t') ? version.id : name.startsWith('q') ? '' : encodeVersion(version)])

/** A replaced version keeps its size. @returns undefined if a record is damaged, which must not prevent the change. */
async function sumsAfter(
  context: StoreContext,
  bucketId: string,
  key: string,
  now: History,
  { add, remove }: HistoryChange,
): Promise<Sums | undefined> {
  const known = now.version === undefined ? sumOver(now.newest, sumsOfVersion) : now.sums
  const before = known ?? (await unless(countHistory(context, bucketId, key), 'EIO'))
  const [added, removed] = [add ? sumsOfVersion(add.version) : NO_SUMS, remove ? sumsOfVersion(remove) : NO_SUMS]
  return before && ifPossible(addSums(addSums(before, added), removed, -1))
}

export interface WriteTerms {
  readonly link?: WriteLink
  readonly mayWrite?: () => boolean
}

/**
 * Applies a change atomically. @param mayWrite is asked directly before the write.
 * @returns the key's new state, or undefined if the history changed concurrently, the link's leader failed, or `mayWrite` refused.
 */
export async function changeHistory(
  context: StoreContext,
  bucketId: string,
  key: string,
  now: History,
  { add, remove, replace, notes = [] }: HistoryChange,
  { link, mayWrite }: WriteTerms = {},
): Promise<{ version: number; newest: readonly Version[]; sums: Sums | undefined; added: Version | undefined } | undefined> {
  const sums = await sumsAfter(context, bucketId, key, now, { add, remove })
  if (mayWrite?.() === false) return undefined
  const newest = now.newest[0]
  const order = add?.order ?? Math.max(context.env.clock.now() * 1000, newest ? orderOf(newest) + 1 : 0)
  const added = add && pb.RgwVersion.decode(pb.RgwVersion.encode({ ...add.version, id: versionId(order, add.tag) }))
  const kept = now.newest.filter(({ id }) => id !== remove?.id).map((version) => (version.id === replace?.id ? replace : version))
  const set = [...(now.version === undefined ? kept : replace ? [replace] : []), ...(added ? [added] : [])].flatMap(pairsOf)
  const names = new Set(set.map(([name]) => name))
  const gone = now.version === undefined || !remove ? [] : namesOf(remove).filter((name) => !names.has(name))
  if (replace?.replication && !names.has(pendingName(replace.id))) gone.push(pendingName(replace.id))
  const build = (op: WriteOp): void => {
    if (now.version === undefined) op.create({ exclusive: true })
    else op.assertExists().assertVersion(now.version)
    if (gone.length > 0) op.omapRmKeys(gone)
    if (set.length + notes.length > 0) op.omapSet([...set, ...notes])
  }
  try {
    const hasSeveral = sums && sums.objects + sums.markers > 1
    const { version } = await writeSealed(context, historyName(bucketId, key), hasSeveral ? sums : undefined, build, {
      ...EVEN_IF_FULL,
      link,
    })
    return { version, sums, newest: added ? [added, ...kept].sort((a, b) => (a.id < b.id ? -1 : 1)) : kept, added }
  } catch (error) {
    if (isCode(error, 'EEXIST', 'ENOENT', 'ERANGE', 'EOVERFLOW', 'ECANCELED')) return undefined
    throw error
  }
}

/** Returns the index entry for a key with these newest versions. */
export const historyEntry = ({ newest: [newest, older], sums }: Pick<History, 'newest' | 'sums'>): pb.RgwDirEntry.$Properties | undefined =>
  newest && {
    ...newest.entry,
    versionId: clientVersionId(newest),
    marker: newest.marker,
    more: older !== undefined,
    history: older && sums,
  }
