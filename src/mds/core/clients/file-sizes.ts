// Keeps the sizes of files to which clients write without asking. How far a writer may get is journaled before it begins; when it goes without a word, the size is
// found out from the objects.

import { isEarlier, laterTime, timeOfMs } from '../format/records.ts'
import type { Inode } from '../metadata/inode.ts'
import { forgetOpenFile, noteOpenFile } from '../metadata/open-files.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import { type Caps, hasWriter } from './caps.ts'

/** What a writer may write beyond the end at first. */
export const WRITE_SIZE_MIN = 64 << 20

export interface FileSizesHost extends PartHost {
  readonly caps: Pick<Caps, 'evaluate'>
  capsChanged(inode: Inode): void
  readonly jobs: Pick<Jobs, 'start'>
  readonly options: Pick<CoreOptions, 'maxFileSize'>
}

export class FileSizes {
  readonly #core: FileSizesHost

  constructor(core: FileSizesHost) {
    this.#core = core
  }
  /** A client gets to write, or asks for room: how far it may write is journaled first, so that the size can be found out without it. */
  prepareWriter(inode: Inode, asked: number): void {
    const { data } = inode
    const reach = Math.max(asked, data.size)
    if (data.maxSize > 0 && reach < data.maxSize - (WRITE_SIZE_MIN >> 1)) return
    const unit = Math.max(1, data.layout.objectSize)
    const room = Math.max(WRITE_SIZE_MIN, reach)
    let max = Math.min(this.#core.options.maxFileSize, Math.ceil((reach + room) / unit) * unit)
    const left = this.quotaBytesLeft(inode)
    if (left !== undefined) max = Math.min(max, data.size + left)
    max = Math.max(max, data.size, data.maxSize)
    if (max === data.maxSize && max > 0) return
    this.#core.change('max_size', (txn) => {
      if (!inode.isNoted) noteOpenFile(txn, inode)
      txn.touch(inode)
      data.maxSize = max
    })
  }
  /** Bytes that quotas leave above a file; undefined: no quota. */
  quotaBytesLeft(inode: Inode): number | undefined {
    let room: number | undefined
    for (let at = inode.parent; at; at = at.parent) {
      const { quotaMaxBytes, rstat } = at.data
      if (quotaMaxBytes > 0) room = Math.min(room ?? Number.POSITIVE_INFINITY, Math.max(0, quotaMaxBytes - rstat.rbytes))
    }
    return room
  }
  /** The last writer has gone, in order: what it wrote up to is known. And what nobody has open needs no note. */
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
  /** A writer went without a word: its file's size is looked for in the objects. */
  recover(inode: Inode): void {
    if (inode.recovering || inode.data.maxSize === 0 || !inode.dentry) return
    inode.recovering = true
    const { ino, layout, size, maxSize } = inode.data
    this.#core.jobs.start({ kind: 'probe', ino, layout, from: size, to: maxSize }, 0, (found, error, mtimeMs) => {
      inode.recovering = false
      if (error !== undefined) this.#core.log('warn', `the size of ${ino.toString(16)} could not be found out: ${error}`)
      if (!inode.dentry) return
      this.#core.change('recover size', (txn) => {
        txn.touch(inode)
        const { size, mtime, ctime } = inode.data
        const written = timeOfMs(mtimeMs)
        // Its times may have been set since it was written.
        if (error === undefined && (found > size || !isEarlier(written, ctime))) {
          inode.data.mtime = laterTime(written, mtime)
          txn.resize(inode, Math.max(found, size))
          txn.changed(inode, this.#core.now())
        }
        inode.data.maxSize = 0
      })
      this.#core.caps.evaluate(inode)
      this.#core.capsChanged(inode)
    })
  }
}
