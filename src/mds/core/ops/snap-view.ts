// Snapshot views: reads a directory as of a snapshot by selecting the version of each entry that was current then.
import { compareUtf8, ownCopy } from '../../../base/mod.ts'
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
import { CorruptRecord, type DentryRecord, type InodeData, TABLES, unsealDentry } from '../format/records.ts'
import { inodeVersionKey, inodeVersionsPrefix } from '../format/snap-index.ts'
import { PAGE_MAX } from '../metadata/cache.ts'
import { LoadNeeded, MdsError, WaitNeeded } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { OmapRead } from '../metadata/overlay.ts'
import type { Request } from './request.ts'

/** Reads a raw page of an object. @throws LoadNeeded. */
function rawPage(request: Request, oid: string, after: string, max: number): OmapRead {
  const key = `raw ${oid} ${after}`
  const read = request.stash.get(key)
  if (read) return read
  throw new LoadNeeded(
    oid,
    { after, max },
    (got) => {
      const entries = got.entries.map(([k, v]) => [k, ownCopy(v)] as const)
      request.stash.set(key, { ...got, entries })
    },
    `snapshot ${request.ticket}`,
  )
}
/** Reads a page of a dirfrag, including old versions. @throws LoadNeeded, CorruptRecord. */
function fragPage(request: Request, oid: string, after: string, max: number): OmapRead {
  const read = rawPage(request, oid, after, max)
  if (!read.header?.byteLength) throw new CorruptRecord(oid, '', 'the directory fragment is missing')
  return read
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
  const record = findVersion(request, dir, name, snapid)
  return record && inodeAt(request, record, snapid)
}
function findVersion(request: Request, dir: InodeData, name: string, snapid: number): DentryRecord | undefined {
  waitUnlessStable(request, dir.ino)
  const oid = fragOid(dir.ino, leafOfName(dir, name))
  const end = headKey(name)
  let after = snapKey(name, snapid - 1)
  for (;;) {
    const read = fragPage(request, oid, after, 50)
    for (const [key, value] of read.entries) {
      if (compareUtf8(key, end) > 0) return undefined
      // Versions sort oldest first, so the first version that reaches the snapshot decides. Keys of other names may be interleaved.
      if (parseKey(key)?.name !== name) continue
      const record = unsealDentry(value, oid, key)
      return record.first <= snapid ? record : undefined
    }
    if (!read.more) return undefined
    after = read.entries.at(-1)?.[0] ?? end
  }
}

// --- inodes by number ---
/** Returns the inode of a dentry version. It is undefined only in a snapshot that lost the file before format 4. */
function inodeAt(request: Request, record: DentryRecord, snapid: number): InodeData | undefined {
  if (record.kind === 'primary') return record.inode
  // The current inode is read first. If it is newer than the snapshot, its old version has been stored by then.
  const current = currentInode(request, record.ino)
  const version = current && current.first <= snapid ? current : storedVersion(request, record.ino, snapid)
  if (version || !request.core.snaps.hasAllVersions(snapid)) return version ?? current
  throw new CorruptRecord(TABLES.snapIndex, inodeVersionsPrefix(record.ino), `a hard link in snapshot ${snapid} has no inode`)
}
/** Returns a copy of an inode, which the request keeps across its runs. @throws LoadNeeded, WaitNeeded. */
function currentInode({ core, found }: Request, ino: number): InodeData | undefined {
  if (found.has(ino)) return found.get(ino)
  try {
    found.set(ino, { ...core.cache.byIno(ino).data })
  } catch (thrown) {
    if (!(thrown instanceof MdsError)) throw thrown
    found.set(ino, undefined)
  }
  return found.get(ino)
}
/** Returns an inode's old version from the snapshot index. @throws LoadNeeded, CorruptRecord. */
function storedVersion(request: Request, ino: number, snapid: number): InodeData | undefined {
  const [found] = rawPage(request, TABLES.snapIndex, inodeVersionKey(ino, snapid - 1), 1).entries
  if (!found?.[0].startsWith(inodeVersionsPrefix(ino))) return undefined
  const version = unsealDentry(found[1], TABLES.snapIndex, found[0])
  return version.kind === 'primary' && version.first <= snapid ? version.inode : undefined
}

/**
 * Returns a directory as of a snapshot, with its current dirfrags, which hold the old versions of its entries. The index lacks the versions
 * that format 3 and earlier stored, and the result then has the current attributes. @throws LoadNeeded, CorruptRecord.
 */
export function directoryVersion(request: Request, current: InodeData, { ino, inode, snapid }: SnapRecord): InodeData {
  const version = current.ino === ino ? inode : current.first > snapid ? storedVersion(request, current.ino, snapid) : undefined
  return { ...(version ?? current), frags: current.frags }
}
/**
 * Returns a linked inode as of a snapshot. Returns undefined if the snapshot does not contain it, or if it is a file whose version is stored
 * only under a former name. @throws LoadNeeded, WaitNeeded, CorruptRecord.
 */
export function versionAt(request: Request, inode: Inode, snapshot: SnapRecord): InodeData | undefined {
  const { snapid } = snapshot
  const { data } = inode
  if (inode.ino === snapshot.ino) return directoryVersion(request, data, snapshot)
  if (inode.hasSeveralNames ? data.born > snapid : !wasBelow(request, inode, snapshot)) return undefined
  const version = versionUnderName(request, inode, snapid)
  if (version) return { ...version, frags: data.frags }
  return inode.isDir ? directoryVersion(request, data, snapshot) : storedVersion(request, inode.ino, snapid)
}
/** Returns an inode as of a snapshot, if it had its current name then. */
function versionUnderName(request: Request, { data, dentry }: Inode, snapid: number): InodeData | undefined {
  if (data.first <= snapid) return data
  const version = dentry && lookupAt(request, dentry.frag.dir.data, dentry.name, snapid)
  return version?.ino === data.ino ? version : undefined
}
/** Returns whether an inode was in the snapshot's directory: it is still where it was, or it or an ancestor has moved out. */
function wasBelow(request: Request, inode: Inode, { ino, snapid }: SnapRecord): boolean {
  for (let at: Inode | undefined = inode; at?.ino !== ino; at = at.parent) {
    if (!at || at.data.born > snapid) return false
    if (at.data.pastSnaps.includes(snapid)) return true
    if (!versionUnderName(request, at, snapid)) return false
  }
  return true
}

// --- pages ---
/** One version of an entry, which is valid from the snapshot `record.first` up to `last`. */
interface VersionRow {
  readonly last: number
  readonly record: DentryRecord
}
/**
 * The names whose head key would be in a range of a dirfrag's keys. A name thus belongs to one page, even if it gains a version between
 * the reads of two pages.
 */
export interface VersionPage {
  /** The dirfrag that was read. */
  readonly frag: number
  /** The names in the order of their head keys, with their versions. A name has none here if its keys may begin before the page. */
  readonly names: ReadonlyMap<string, readonly VersionRow[] | undefined>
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
    return { oid, read: fragPage(request, oid, after, PAGE_MAX) }
  })
  const ends = pages.filter(({ read }) => read.more).map(({ read }) => read.entries.at(-1)?.[0] ?? after)
  const end = ends.sort(compareUtf8)[0]
  const versions = new Map<string, VersionRow[] | undefined>()
  for (const { oid, read } of pages) {
    for (const { name, ...row } of rowsOf(oid, read)) {
      const rows = versions.get(name)
      if (rows) rows.push(row)
      else versions.set(name, [row])
    }
  }
  for (const name of namesAround(after)) versions.set(name, undefined)
  const names = [...versions]
    .filter(([name]) => (end === undefined || compareUtf8(headKey(name), end) <= 0) && fragContains(start, nameHash(dir, name)))
    .sort(([a], [b]) => compareUtf8(headKey(a), headKey(b)))
  return { frag: start, names: new Map(names), nextAfter: end ?? '', nextFrag: end === undefined ? nextFrag(leaves, start) : start }
}
/** The decoded pages. A request runs again after it has loaded inodes, and decodes its page only once. */
const decoded = new WeakMap<OmapRead, readonly (VersionRow & { readonly name: string })[]>()
function rowsOf(oid: string, read: OmapRead): readonly (VersionRow & { readonly name: string })[] {
  const rows =
    decoded.get(read) ??
    read.entries.flatMap(([key, value]) => {
      const parsed = parseKey(key)
      return parsed ? [{ name: parsed.name, last: parsed.last || Number.POSITIVE_INFINITY, record: unsealDentry(value, oid, key) }] : []
    })
  decoded.set(read, rows)
  return rows
}
/** Returns the names that can have keys on both sides of a key. For `a_b_head`, that is `a`. */
function namesAround(key: string): string[] {
  const names: string[] = []
  for (let at = key.indexOf('_', 1); at >= 0; at = key.indexOf('_', at + 1)) names.push(key.slice(0, at))
  return names.filter((name) => compareUtf8(snapKey(name, 0), key) <= 0 && compareUtf8(key, headKey(name)) < 0)
}
/** Returns the inode that a name of a page has in a snapshot. @throws LoadNeeded, WaitNeeded, CorruptRecord. */
export function entryAt(request: Request, dir: InodeData, page: VersionPage, name: string, snapid: number): InodeData | undefined {
  const rows = page.names.get(name)
  if (!rows) return lookupAt(request, dir, name, snapid)
  const record = rows.find(({ last }) => last >= snapid)?.record
  return record && record.first <= snapid ? inodeAt(request, record, snapid) : undefined
}
