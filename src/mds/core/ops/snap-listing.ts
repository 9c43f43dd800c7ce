// The listing of a directory in a snapshot, and of its differences between two snapshots.
import { compareUtf8 } from '../../../base/mod.ts'
import { headKey, snapKey } from '../format/frag.ts'
import { type InodeData, S_IFDIR, S_IFMT, sameTime } from '../format/records.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Reply } from './ceph-reply.ts'
import { firstFrag, fittingCount } from './listing-pages.ts'
import type { Request } from './request.ts'
import { findVersion, inodeAt, lookupAt, readVersions, type VersionPage, type VersionRow, versionAt } from './snap-view.ts'

interface Entry {
  readonly key: string
  readonly name: string
  readonly data: InodeData
  readonly snapid: number
}

const isIn = ({ record, last }: VersionRow, snapid: number): boolean => record.first <= snapid && snapid <= last
const isDir = ({ mode }: InodeData): boolean => (mode & S_IFMT) === S_IFDIR

function entriesAt(request: Request, { rows }: VersionPage, snapid: number): Entry[] {
  return rows.flatMap((row) => {
    const data = isIn(row, snapid) ? inodeAt(request, row.record, snapid) : undefined
    return data ? [{ key: row.key, name: row.name, data, snapid }] : []
  })
}

/**
 * Returns the entries that were removed, as of the older snapshot, and the entries that were added or modified, as of the newer. A directory that
 * is in both snapshots is always listed, because something below it may have changed.
 */
function differences(request: Request, dir: InodeData, page: VersionPage, after: string, ids: readonly number[]): Entry[] {
  const [older, newer] = [Math.min(...ids), Math.max(...ids)]
  const byName = (snapid: number): Map<string, Entry> => new Map(entriesAt(request, page, snapid).map((entry) => [entry.name, entry]))
  const [before, now] = [byName(older), byName(newer)]
  const isOnPage = (name: string): boolean =>
    compareUtf8(snapKey(name, 0), after) > 0 && (page.nextAfter === '' || compareUtf8(headKey(name), page.nextAfter) <= 0)
  const counterpart = ({ name }: Entry, entries: Map<string, Entry>, snapid: number): InodeData | undefined =>
    entries.get(name)?.data ?? (isOnPage(name) ? undefined : lookupAt(request, dir, name, snapid))
  const removed = [...before.values()].filter((entry) => {
    const other = counterpart(entry, now, newer)
    return !other || (other.ino !== entry.data.ino && (isDir(other) || isDir(entry.data)))
  })
  const changed = [...now.values()].filter((entry) => {
    const other = counterpart(entry, before, older)
    const { data } = entry
    return !other || isDir(data) || other.ino !== data.ino || other.size !== data.size || !sameTime(other.mtime, data.mtime)
  })
  return [...removed, ...changed].sort((a, b) => compareUtf8(a.key, b.key))
}

/** @throws LoadNeeded, WaitNeeded, CorruptRecord; MdsError EINVAL for an invalid second snapshot. */
export function listSnapshot(request: Request, dir: InodeData, snapid: number): Reply {
  const { core, msg } = request
  const other = msg.ceph?.otherSnapid
  if (other !== undefined && (other === snapid || !core.snaps.record(other))) throw new MdsError('EINVAL')
  let frag = firstFrag(msg, dir)
  let { after } = msg
  if (msg.ceph?.resumesByName) after = findVersion(request, dir, after, Math.max(snapid, other ?? 0))?.key ?? headKey(after)
  for (;;) {
    const page = readVersions(request, dir, frag, after)
    const found = other === undefined ? entriesAt(request, page, snapid) : differences(request, dir, page, after, [snapid, other])
    // Ceph's clients continue after the last name of a page, so only the last page may be empty.
    if (request.isCeph && found.length === 0 && page.nextFrag !== undefined) {
      frag = page.nextFrag
      after = page.nextAfter
      continue
    }
    const entries = found.slice(
      0,
      fittingCount(msg, found, ({ data }) => data),
    )
    const cut = entries.length < found.length ? entries.at(-1) : undefined
    const dirEnd = !cut && page.nextFrag === undefined
    return {
      // The reply to a comparison describes the directory as of the second snapshot.
      ...(other !== undefined && { target: request.snapshotStat(directoryAt(request, dir, other), other) }),
      entries: entries.map((entry) => ({ name: entry.name, inode: request.snapshotStat(entry.data, entry.snapid) })),
      dirEnd,
      dirComplete: dirEnd && msg.after === '' && msg.frag === 0,
      nextAfter: cut?.key ?? page.nextAfter,
      nextFrag: cut ? page.frag : (page.nextFrag ?? 0),
    }
  }
}

/** Returns the directory as of another snapshot, or the given version if that cannot be found. */
function directoryAt(request: Request, dir: InodeData, snapid: number): InodeData {
  const { cache, snaps } = request.core
  const [inode, record] = [cache.peek(dir.ino), snaps.record(snapid)]
  return (inode && record && versionAt(request, inode, record)) ?? dir
}
