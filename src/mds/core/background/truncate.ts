// File truncation. The truncated data is removed from the objects before any client may read or write the file again. The journal records
// the old extent, so this also holds after a crash.

import type { Caps } from '../clients/caps.ts'
import { TABLES } from '../format/records.ts'
import type { Inode } from '../metadata/inode.ts'
import type { SnapSet } from '../runtime/effects.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'

export interface TruncateHost extends PartHost {
  readonly caps: Pick<Caps, 'evaluate'>
  readonly jobs: Pick<Jobs, 'start'>
  readonly purge: { consider(inode: Inode): void }
  readonly snaps: { contextOf(inode: Inode): SnapSet }
}

export const truncateKey = (ino: number): string => `t${ino.toString(16).padStart(13, '0')}`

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
