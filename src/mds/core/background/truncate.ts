// File truncation. The truncated data is removed from the objects before any client may read or write the file again. The journal records
// the old extent, so this also holds after a crash.
import { PurgeKind, pb } from '../../../../proto/mod.ts'
import { type Caps, FILE } from '../clients/caps.ts'
import { seal, TABLES } from '../format/records.ts'
import { WaitNeeded } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Request } from '../ops/request.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Purge } from './purge.ts'
import type { Snaps } from './snaps.ts'

export interface TruncateHost extends PartHost {
  readonly caps: Pick<Caps, 'evaluate'>
  readonly jobs: Pick<Jobs, 'start'>
  readonly purge: Pick<Purge, 'consider'>
  readonly snaps: Pick<Snaps, 'contextOf'>
}

export const truncateKey = (ino: number): string => `t${ino.toString(16).padStart(13, '0')}`

/**
 * Sets a file's size for a request. Returns true if that is complete, or false if the request will run again after the objects have been
 * truncated.
 * @throws WaitNeeded while clients hold caps on the file's data.
 */
export function truncateFile(request: Request, inode: Inode, size: number): boolean {
  const { core } = request
  if (request.stage === 1) return true
  if (inode.truncating || inode.recovering) throw new WaitNeeded([inode])
  if (inode.data.size === size && inode.data.maxSize === 0) return true
  request.demand([[inode, FILE, true]])
  if (inode.recovering) throw new WaitNeeded([inode])
  request.stage = 1
  const { data } = inode
  const from = Math.max(data.size, data.maxSize)
  core.change('truncate', (txn) => {
    txn.touch(inode)
    const shrinks = size < from
    txn.resize(inode, size)
    data.truncateSeq++
    data.maxSize = 0
    data.mtime = core.now()
    txn.changed(inode, core.now())
    if (shrinks) {
      data.truncateFrom = from
      const { ino, layout } = data
      txn.put(TABLES.purge, truncateKey(ino), seal(pb.MdsPurgeItem, { kind: PurgeKind.end, ino, layout, bytes: size }))
      inode.truncating = true
    }
  })
  if (!inode.truncating) return true
  finishTruncate(core, inode, () => core.tasks.start(request))
  return false
}

/** Removes the data beyond the file's size, and retries until that succeeds. */
export function finishTruncate(core: TruncateHost, inode: Inode, done: () => void): void {
  inode.truncating = true
  inode.pins++
  const { ino, layout, size, truncateFrom } = inode.data
  const attempt = (): void => {
    core.jobs.start(
      { kind: 'truncate', ino, layout, size, from: truncateFrom, snaps: core.snaps.contextOf(inode) },
      inode.seq,
      (_value, error) => {
        if (error !== undefined) {
          core.log('warn', `cannot truncate the data of inode ${ino.toString(16)}, retrying: ${error}`)
          attempt()
          return
        }
        inode.pins--
        inode.truncating = false
        core.change('truncated', (txn) => {
          if (inode.dentry) {
            txn.touch(inode)
            inode.data.truncateFrom = 0
          }
          txn.put(TABLES.purge, truncateKey(ino), undefined)
        })
        core.caps.evaluate(inode)
        core.purge.consider(inode)
        done()
      },
    )
  }
  attempt()
}
