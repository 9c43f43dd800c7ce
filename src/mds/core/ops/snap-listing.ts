// The listing of a directory in a snapshot, and of its differences between two snapshots.
import { headKey } from '../format/frag.ts'
import { CorruptRecord, type InodeData, S_IFDIR, S_IFMT, sameTime } from '../format/records.ts'
import { LoadNeeded, MdsError, WaitNeeded } from '../metadata/errors.ts'
import type { Reply } from './ceph-reply.ts'
import { firstFrag, fittingCount } from './listing-pages.ts'
import type { Request } from './request.ts'
import { directoryVersion, entryAt, readVersions, type VersionPage } from './snap-view.ts'

/** The number of a page's names whose inodes are loaded concurrently. */
const PARALLEL_LOADS = 8

interface Entry {
  readonly name: string
  readonly data: InodeData
  readonly snapid: number
}

const isDir = ({ mode }: InodeData): boolean => (mode & S_IFMT) === S_IFDIR

/** Returns the entries of a page's names. @throws WaitNeeded, CorruptRecord. */
function entriesOf(request: Request, page: VersionPage, resolve: (name: string) => Entry[]): Entry[] {
  const names = [...page.names.keys()]
  try {
    return names.flatMap(resolve)
  } catch (thrown) {
    if (!(thrown instanceof LoadNeeded)) throw thrown
    loadAndResume(request, names.values(), resolve)
    throw new WaitNeeded([])
  }
}
/**
 * Resolves each name in a task of its own, and then runs the request again, which keeps what they have read. A hard link can take five
 * reads, and the request itself would go through the whole page again after each.
 */
function loadAndResume(request: Request, names: Iterator<string, undefined>, resolve: (name: string) => unknown): void {
  const { tasks } = request.core
  let running = PARALLEL_LOADS
  const next = (): void => {
    if (request.settled) return
    const { value: name } = names.next()
    if (name !== undefined) {
      const run = (): (() => void) => {
        try {
          resolve(name)
        } catch (thrown) {
          // The directory may have been split since the request last ran. Its next run reports real damage.
          if (!(thrown instanceof CorruptRecord)) throw thrown
        }
        return next
      }
      tasks.once(run, (error) => request.fail(error))
    } else if (--running === 0) tasks.start(request)
  }
  for (let n = 0; n < PARALLEL_LOADS; n++) next()
}

function entriesAt(request: Request, dir: InodeData, page: VersionPage, snapid: number): Entry[] {
  return entriesOf(request, page, (name) => {
    const data = entryAt(request, dir, page, name, snapid)
    return data ? [{ name, data, snapid }] : []
  })
}

/**
 * Returns the entries that were removed, as of the older snapshot, and the entries that were added or modified, as of the newer. A directory that
 * is in both snapshots is always listed, because something below it may have changed.
 */
function differences(request: Request, dir: InodeData, page: VersionPage, ids: readonly number[]): Entry[] {
  const [older, newer] = [Math.min(...ids), Math.max(...ids)]
  return entriesOf(request, page, (name) => {
    const [before, now] = [entryAt(request, dir, page, name, older), entryAt(request, dir, page, name, newer)]
    const isRemoved = before && (!now || (now.ino !== before.ino && (isDir(now) || isDir(before))))
    const isChanged =
      now && (!before || isDir(now) || before.ino !== now.ino || before.size !== now.size || !sameTime(before.mtime, now.mtime))
    return [...(isRemoved ? [{ name, data: before, snapid: older }] : []), ...(isChanged ? [{ name, data: now, snapid: newer }] : [])]
  })
}

/** Returns the entries that fit into a reply. The next page begins after the last name, so both entries of a name stay together. */
function fitting({ msg }: Request, found: readonly Entry[]): Entry[] {
  const count = fittingCount(msg, found, ({ data }) => data)
  const isSplit = count > 0 && found[count]?.name === found[count - 1]?.name
  return found.slice(0, !isSplit ? count : count > 1 ? count - 1 : 2)
}

/** @throws LoadNeeded, WaitNeeded, CorruptRecord; MdsError EINVAL for an invalid second snapshot. */
export function listSnapshot(request: Request, dir: InodeData, snapid: number): Reply {
  const { core, msg } = request
  const other = msg.ceph?.otherSnapid
  const second = other === undefined ? undefined : core.snaps.record(other)
  if (other !== undefined && (other === snapid || !second)) throw new MdsError('EINVAL')
  let frag = firstFrag(msg, dir)
  let after = msg.ceph?.resumesByName ? headKey(msg.after) : msg.after
  for (;;) {
    const page = readVersions(request, dir, frag, after)
    const found = other === undefined ? entriesAt(request, dir, page, snapid) : differences(request, dir, page, [snapid, other])
    // Ceph's clients continue after the last name of a page, so only the last page may be empty.
    if (request.isCeph && found.length === 0 && page.nextFrag !== undefined) {
      frag = page.nextFrag
      after = page.nextAfter
      continue
    }
    const entries = fitting(request, found)
    const cut = entries.length < found.length ? entries.at(-1) : undefined
    const dirEnd = !cut && page.nextFrag === undefined
    return {
      // The reply to a comparison describes the directory as of the second snapshot.
      ...(second && { target: request.snapshotStat(directoryVersion(request, core.snaps.directoryAt(dir.ino), second), second.snapid) }),
      entries: entries.map((entry) => ({ name: entry.name, inode: request.snapshotStat(entry.data, entry.snapid) })),
      dirEnd,
      dirComplete: dirEnd && msg.after === '' && msg.frag === 0,
      nextAfter: cut ? headKey(cut.name) : page.nextAfter,
      nextFrag: cut ? page.frag : (page.nextFrag ?? 0),
    }
  }
}
