// Snapshot views: reads a directory as of a snapshot by selecting the version of each entry that was current then.
import { compareUtf8 } from '../../../base/mod.ts'
import type { SnapRecord } from '../background/snaps.ts'
import {
  fragContains,
  fragOid,
  headKey,
  leafOfName,
  leavesWithin,
  nameHash,
  nextFrag,
  parseKey,
  ROOT_FRAG,
  snapKey,
} from '../format/frag.ts'
import { type DentryRecord, type InodeData, unsealDentry } from '../format/records.ts'
import { PAGE_MAX } from '../metadata/cache.ts'
import { LoadNeeded, MdsError, WaitNeeded } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { OmapRead } from '../metadata/overlay.ts'
import type { Request } from './request.ts'

/** Reads a raw page of a dirfrag, including old versions. @throws LoadNeeded. */
function rawPage(request: Request, oid: string, after: string, max: number): OmapRead {
  const key = `raw ${oid} ${after}`
  const read = request.stash.get(key)
  if (read) return read
  throw new LoadNeeded(
    oid,
    { after, max },
    (got) => {
      const entries = got.entries.map(([k, v]) => [k, Uint8Array.from(v)] as const)
      request.stash.set(key, { ...got, entries })
    },
    `snapshot ${request.ticket}`,
  )
}
/**
 * Waits while the directory is being split or merged. A removed directory is not cached, and its dirfrags never change. @throws WaitNeeded.
 */
function waitUnlessStable(request: Request, ino: number): void {
  const dir = request.core.cache.peek(ino)
  if (!dir) return
  for (const frag of dir.frags.values()) if (frag.frozen) throw new WaitNeeded([dir])
}

/** Looks up a name as of a snapshot. Returns undefined if it did not exist. @throws LoadNeeded, WaitNeeded, CorruptRecord. */
export function lookupAt(request: Request, dir: InodeData, name: string, snapid: number): InodeData | undefined {
  const record = findVersion(request, dir, name, snapid)?.record
  return record && inodeAt(request, record, snapid)
}
/** Returns the version of an entry that a snapshot contains. @throws LoadNeeded, WaitNeeded, CorruptRecord. */
export function findVersion(
  request: Request,
  dir: InodeData,
  name: string,
  snapid: number,
): Pick<VersionRow, 'key' | 'record'> | undefined {
  waitUnlessStable(request, dir.ino)
  const oid = fragOid(dir.ino, leafOfName(dir, name))
  const end = headKey(name)
  let after = snapKey(name, snapid - 1)
  for (;;) {
    const read = rawPage(request, oid, after, 50)
    for (const [key, value] of read.entries) {
      if (compareUtf8(key, end) > 0) return undefined
      // Versions sort oldest first, so the first version that reaches the snapshot decides. Keys of other names may be interleaved.
      if (parseKey(key)?.name !== name) continue
      const record = unsealDentry(value, oid, key)
      return record.first <= snapid ? { key, record } : undefined
    }
    if (!read.more) return undefined
    after = read.entries.at(-1)?.[0] ?? end
  }
}
/** Returns the inode of a dentry version. @throws LoadNeeded, WaitNeeded. */
export function inodeAt(request: Request, record: DentryRecord, snapid: number): InodeData | undefined {
  if (record.kind === 'primary') return record.inode
  const { oid, after, prefix } = request.core.snaps.versionsFrom(record.ino, snapid)
  const [found] = rawPage(request, oid, after, 1).entries
  if (found?.[0].startsWith(prefix)) {
    const version = unsealDentry(found[1], oid, found[0])
    if (version.kind === 'primary' && version.first <= snapid) return version.inode
  }
  try {
    return request.core.cache.byIno(record.ino).data
  } catch (thrown) {
    if (thrown instanceof MdsError) return undefined
    throw thrown
  }
}

/**
 * Returns a linked inode as of a snapshot, or undefined if the snapshot does not contain it. If it has been renamed since, its old version
 * cannot be found, so the result has its current attributes. @throws LoadNeeded, WaitNeeded, CorruptRecord.
 */
export function versionAt(request: Request, inode: Inode, snapshot: SnapRecord): InodeData | undefined {
  const { snapid } = snapshot
  // Old versions of a directory's entries are stored in its current dirfrags.
  if (snapshot.ino === inode.ino) return { ...snapshot.inode, frags: inode.data.frags }
  let version: InodeData | undefined
  for (let at: Inode | undefined = inode; at?.ino !== snapshot.ino; at = at.parent) {
    if (!at?.dentry || at.data.born > snapid) return undefined
    const { name, frag } = at.dentry
    const then = at.data.first <= snapid ? at.data : lookupAt(request, frag.dir.data, name, snapid)
    const hasMoved = at.data.pastSnaps.includes(snapid)
    if (then?.ino !== at.ino && !hasMoved) return undefined
    version ??= { ...(then?.ino === at.ino ? then : at.data), frags: inode.data.frags }
    if (hasMoved) break
  }
  return version
}

/** One version of an entry, which is valid from the snapshot `record.first` up to `last`. */
export interface VersionRow {
  readonly key: string
  readonly name: string
  readonly last: number
  readonly record: DentryRecord
}
export interface VersionPage {
  /** The dirfrag that was read. */
  readonly frag: number
  readonly rows: readonly VersionRow[]
  /** The listing continues after this key in `nextFrag`. */
  readonly nextAfter: string
  readonly nextFrag: number | undefined
}
/** Reads a page of all versions of a directory's entries, after the key `after`. @throws LoadNeeded, WaitNeeded, CorruptRecord. */
export function readVersions(request: Request, dir: InodeData, code: number, after: string): VersionPage {
  waitUnlessStable(request, dir.ino)
  const leaves = dir.frags
  const start = code === 0 && after === '' ? (leaves[0] ?? ROOT_FRAG) : code
  const pages = leavesWithin(leaves, start).map((leaf) => {
    const oid = fragOid(dir.ino, leaf)
    return { oid, read: rawPage(request, oid, after, PAGE_MAX) }
  })
  const ends = pages.filter(({ read }) => read.more).map(({ read }) => read.entries.at(-1)?.[0] ?? after)
  const end = ends.sort(compareUtf8)[0]
  const rows = pages
    .flatMap(({ oid, read }) => read.entries.map(([key, value]) => ({ oid, key, value })))
    .filter(({ key }) => end === undefined || compareUtf8(key, end) <= 0)
    .sort((a, b) => compareUtf8(a.key, b.key))
  const versions = rows.flatMap(({ oid, key, value }) => {
    const parsed = parseKey(key)
    if (!parsed || !fragContains(start, nameHash(dir, parsed.name))) return []
    return [{ key, name: parsed.name, last: parsed.last || Number.POSITIVE_INFINITY, record: unsealDentry(value, oid, key) }]
  })
  return { frag: start, rows: versions, nextAfter: end ?? '', nextFrag: end === undefined ? nextFrag(leaves, start) : start }
}
