// Snapshot views: reads a directory as of a snapshot by selecting the version of each entry that was current then.
import { compareUtf8 } from '../../../base/mod.ts'
import { fragContains, fragOid, headKey, leafOf, leavesWithin, nameHash, nextFrag, parseKey, ROOT_FRAG, snapKey } from '../format/frag.ts'
import { type DentryRecord, type InodeData, unsealDentry } from '../format/records.ts'
import { PAGE_MAX } from '../metadata/cache.ts'
import { LoadNeeded, MdsError, WaitNeeded } from '../metadata/errors.ts'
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
  waitUnlessStable(request, dir.ino)
  const oid = fragOid(dir.ino, dir.frags.length === 0 ? ROOT_FRAG : leafOf(dir.frags, nameHash(name)))
  const end = headKey(name)
  let after = snapKey(name, snapid - 1)
  for (;;) {
    const read = rawPage(request, oid, after, 50)
    for (const [key, value] of read.entries) {
      if (compareUtf8(key, end) > 0) return undefined
      // Versions sort oldest first, so the first version that reaches the snapshot decides. Keys of other names may be interleaved.
      if (parseKey(key)?.name !== name) continue
      const record = unsealDentry(value, oid, key)
      return record.first <= snapid ? inodeAt(request, record, snapid) : undefined
    }
    if (!read.more) return undefined
    after = read.entries.at(-1)?.[0] ?? end
  }
}
/** Returns the inode of a dentry version. @throws LoadNeeded, WaitNeeded. */
function inodeAt(request: Request, record: DentryRecord, snapid: number): InodeData | undefined {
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

export interface SnapPage {
  readonly entries: readonly { readonly name: string; readonly inode: InodeData }[]
  /** The listing continues after this key in `nextFrag`. */
  readonly nextAfter: string
  readonly nextFrag: number | undefined
}
/**
 * Lists a page of a directory as of a snapshot. `after` is the key that the previous page returned. @throws LoadNeeded, WaitNeeded,
 * CorruptRecord.
 */
export function listAt(request: Request, dir: InodeData, snapid: number, code: number, after: string): SnapPage {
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
  const entries: { name: string; inode: InodeData }[] = []
  for (const { oid, key, value } of rows) {
    const parsed = parseKey(key)
    if (!parsed || (parsed.last !== 0 && parsed.last < snapid) || !fragContains(start, nameHash(parsed.name))) continue
    const record = unsealDentry(value, oid, key)
    if (record.first > snapid) continue
    const inode = inodeAt(request, record, snapid)
    if (inode) entries.push({ name: parsed.name, inode })
  }
  return { entries, nextAfter: end ?? '', nextFrag: end === undefined ? nextFrag(leaves, start) : start }
}
