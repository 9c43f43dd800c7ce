// The first stage of a truncation: revokes the file's caps, and journals the new size with the range to remove.
import { PurgeKind, pb } from '../../../../proto/mod.ts'
import { finishTruncate, truncateKey } from '../background/truncate.ts'
import { FILE } from '../clients/cap-rules.ts'
import { seal, TABLES } from '../format/records.ts'
import { WaitNeeded } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Request } from './request.ts'

/**
 * Sets a file's size for a request. Returns true if that is complete, or false if the request will run again after the objects have been
 * truncated.
 * @throws WaitNeeded while clients hold caps on the file's data.
 */
export function truncateFile(request: Request, inode: Inode, size: number): boolean {
  const { core } = request
  if (request.stage === 1) return true
  if (inode.truncating || inode.recovering) throw new WaitNeeded([inode])
  request.demand([[inode, FILE, true]])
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
