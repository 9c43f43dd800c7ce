// File sizes under write caps. A writer's max_size is journaled before it may write. If the writer disappears without a flush, the MDS
// recovers the size by probing the objects up to that limit.

import { isEarlier, laterTime, timeOfMs } from '../format/records.ts'
import type { Inode } from '../metadata/inode.ts'
import { forgetOpenFile, noteOpenFile } from '../metadata/open-files.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import { hasWriter, WRITE } from './cap-rules.ts'
import type { Caps } from './caps.ts'

/** The minimum distance by which max_size is set beyond the end of the file. */
export const WRITE_SIZE_MIN = 64 << 20

export interface FileSizesHost extends PartHost {
  readonly caps: Pick<Caps, 'evaluate'>
  capsChanged(inode: Inode): void
  readonly jobs: Pick<Jobs, 'start'>
  readonly options: Pick<CoreOptions, 'maxFileSize'>
}

export class FileSizes {
  readonly #core: FileSizesHost
  /** The files whose size is being recovered. */
  readonly recovering = new Set<Inode>()
  /** The files that lost a further writer during their recovery. */
  readonly #outdated = new Set<Inode>()

  constructor(core: FileSizesHost) {
    this.#core = core
  }
  /**
   * Raises max_size when a client receives write caps or requests an increase. It is journaled first, so that the size can be recovered
   * without the client.
   */
  prepareWriter(inode: Inode, asked: number): void {
    const { data } = inode
    const cephWriters = [...inode.caps.values()].filter(({ isCeph, pending }) => isCeph && pending & WRITE)
    const reach = Math.max(asked, data.size, ...cephWriters.map(({ askedSize }) => askedSize))
    if (data.maxSize > 0 && reach < data.maxSize - (WRITE_SIZE_MIN >> 1)) return
    const unit = Math.max(1, data.layout.objectSize)
    const margin = Math.max(WRITE_SIZE_MIN, reach)
    let max = Math.min(this.#core.options.maxFileSize, Math.ceil((reach + margin) / unit) * unit)
    const left = this.quotaBytesLeft(inode)
    // Ceph's clients would wait for ever at the limit. They enforce quotas themselves.
    if (left !== undefined && cephWriters.length === 0) max = Math.min(max, data.size + left)
    max = Math.max(max, data.size, data.maxSize)
    if (max === data.maxSize && max > 0) return
    this.#core.change('max_size', (txn) => {
      if (!inode.isNoted) noteOpenFile(txn, inode)
      txn.touch(inode)
      data.maxSize = max
    })
  }
  /** Returns the number of bytes that the quotas of the file's ancestors still allow, or undefined if there is no quota. */
  quotaBytesLeft(inode: Inode): number | undefined {
    let left: number | undefined
    for (let at = inode.parent; at; at = at.parent) {
      const { quotaMaxBytes, rstat } = at.data
      if (quotaMaxBytes > 0) left = Math.min(left ?? Number.POSITIVE_INFINITY, Math.max(0, quotaMaxBytes - rstat.rbytes))
    }
    return left
  }
  /**
   * Resets max_size after the last writer has released its caps cleanly. Removes the file from the open file table if it is no longer open.
   */
  considerClosed(inode: Inode): void {
    const { data } = inode
    if (!inode.dentry || inode.recovering || hasWriter(inode)) return
    const wasWritten = data.maxSize > 0 && this.#core.state === 'active'
    const forget = inode.isNoted && (inode.isMoved ? inode.caps.size === 0 : inode.wanted === 0) && (wasWritten || data.maxSize === 0)
    if (!wasWritten && !forget) return
    this.#core.change('closed', (txn) => {
      if (wasWritten) {
        txn.note(inode)
        data.maxSize = 0
      }
      if (forget) forgetOpenFile(txn, inode)
    })
  }
  /** Recovers a file's size from its objects after a writer disappeared without a flush. */
  recover(inode: Inode): void {
    if (inode.recovering) this.#outdated.add(inode)
    if (inode.recovering || inode.data.maxSize === 0 || !inode.dentry) return
    inode.recovering = true
    this.recovering.add(inode)
    const { ino, layout, size, maxSize } = inode.data
    this.#core.jobs.start({ kind: 'probe', ino, layout, from: size, to: maxSize }, 0, (found, error, mtimeMs) => {
      inode.recovering = false
      this.recovering.delete(inode)
      if (this.#outdated.delete(inode) && inode.dentry) {
        this.recover(inode)
        return
      }
      if (error !== undefined) this.#core.log('warn', `cannot recover the size of inode ${ino.toString(16)}: ${error}`)
      if (!inode.dentry) return
      this.#core.change('recover size', (txn) => {
        txn.touch(inode)
        const { size, mtime, ctime } = inode.data
        const written = timeOfMs(mtimeMs)
        // The times may have been set explicitly after the last write.
        if (error === undefined && (found > size || !isEarlier(written, ctime))) {
          inode.data.mtime = laterTime(written, mtime)
          txn.resize(inode, Math.max(found, size))
          txn.changed(inode, this.#core.now())
        }
        if (!hasWriter(inode)) inode.data.maxSize = 0
      })
      this.#core.caps.evaluate(inode)
      this.#core.capsChanged(inode)
    })
  }
}
