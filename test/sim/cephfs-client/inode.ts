// An inode in the cache of a CephFS client, with its cap. It behaves as in libcephfs and Linux: the client says once what it wants, answers
// a revoke even while it still flushes, and changes attributes by itself under exclusive bits.
import type { Input, Value } from '../../../src/ceph/encoding/mod.ts'
import { CapBit, CapCode, type CLIENT_CAPS, type inodeStat } from '../../../src/ceph/mod.ts'
import { insist } from '../ceph-client/wire/encoding.ts'

const { pin, authShared, authExcl, linkShared, xattrShared, fileShared, fileExcl, fileCache, fileRd, fileWr, fileBuffer } = CapBit
export const FOR_READING = fileShared | fileCache | fileRd
export const FOR_WRITING = fileExcl | fileWr | fileBuffer
const SHARED = pin | authShared | linkShared | xattrShared | fileShared

export interface SnapContext {
  readonly seq: number
  readonly snaps: readonly number[]
}
type Attributes = Pick<Value<typeof inodeStat>, 'mode' | 'nlink' | 'size' | 'maxSize' | 'truncateSeq' | 'layout'>
export type CapUpdate = Input<typeof CLIENT_CAPS.front>

export class CachedInode {
  readonly ino: number
  capId = 0
  seq = 0
  issueSeq = 0
  /** The bits that the MDS has left to the client, and those that the client still uses as well. */
  issued = 0
  implemented = 0
  /** What the MDS has been told that the client wants. */
  toldWanted = 0
  realm = 0
  mode = 0
  nlink = 0
  size = 0
  truncateSeq = 0
  pool = 0
  maxSize = 0
  wantedMaxSize = 0
  requestedMaxSize = 0
  /** The number of handles for reading, for writing, and of references without a handle. */
  readers = 0
  writers = 0
  holds = 0
  /** The bits of the I/O in flight. */
  inUse = 0
  /** The whole content, and the snapshot context under which it was changed if it is not written yet. */
  data: Buffer | undefined
  buffered: SnapContext | undefined
  isWritingBack = false
  dirty = 0
  /** The bits of the unacknowledged flushes by tid, and whether they must be resent once the new MDS is active. */
  readonly flushing = new Map<number, number>()
  mustKick = false
  /** A directory's entries that are known, while it holds Fs. 0 means that the name is absent. */
  readonly names = new Map<string, number>()

  constructor(ino: number) {
    this.ino = ino
  }
  get wanted(): number {
    return (this.readers > 0 ? FOR_READING : 0) | (this.writers > 0 ? FOR_WRITING : 0) | (this.buffered ? fileBuffer | fileExcl : 0)
  }
  get used(): number {
    return this.inUse | (this.buffered ? fileBuffer | fileCache : 0)
  }
  get flushingBits(): number {
    return [...this.flushing.values()].reduce((all, bits) => all | bits, 0)
  }
  get isIdle(): boolean {
    return this.readers + this.writers + this.holds + this.used + this.dirty + this.flushing.size === 0
  }

  /** Takes the values and the bits of a reply or a grant. */
  update({ mode, nlink, size, maxSize, truncateSeq, layout }: Attributes, caps: number, seq: number, isReply: boolean): void {
    insist(seq > this.seq, `the cap seq of inode ${this.ino.toString(16)} went from ${this.seq} to ${seq}`)
    if (!((this.issued | this.dirty | this.flushingBits) & authExcl) && (isReply || caps & authShared)) this.mode = mode
    if (isReply || caps & linkShared) this.nlink = nlink
    if (isReply || caps & (FOR_READING | FOR_WRITING)) {
      if (truncateSeq > this.truncateSeq || (truncateSeq === this.truncateSeq && size > this.size)) this.size = size
      this.truncateSeq = Math.max(this.truncateSeq, truncateSeq)
      this.pool = layout.pool
    }
    if (isReply || caps & FOR_WRITING) this.maxSize = maxSize
    if (!isReply && this.maxSize > this.wantedMaxSize) this.wantedMaxSize = this.requestedMaxSize = 0
    if (!(this.issued & caps & fileShared)) this.names.clear()
    this.seq = seq
    this.issued = caps
    this.implemented |= caps
  }

  /** Releases the bits that are revoked or no longer needed, as far as they are unused. */
  releaseUnneeded(): void {
    if (this.wanted === 0) this.issued &= SHARED | fileCache | fileRd | this.used | (this.mode & 0o040000 ? fileExcl : 0)
    this.implemented &= this.issued | this.used
    if (!(this.implemented & fileCache)) this.data = undefined
  }
  /** Returns the message that reports the cap, with a flush of the given bits. */
  report(dirty: number): CapUpdate {
    const { ino, capId, seq, issueSeq, wanted, size, truncateSeq, mode } = this
    this.toldWanted = wanted
    this.requestedMaxSize = wanted & FOR_WRITING ? this.wantedMaxSize : 0
    const maxSize = wanted & FOR_WRITING ? this.wantedMaxSize : this.maxSize
    return { op: CapCode.update, ino, capId, seq, issueSeq, caps: this.implemented, wanted, dirty, size, maxSize, truncateSeq, mode }
  }
}
