// The block file holds both the data and the log, so one sync covers both. It is extended ahead of need by writing zeros, never by holes.
// Syncing blocks that the file system has not allocated yet also commits its journal, which doubles the latency.
import { allEnded, type Chunks, ChurnSet, reportedElsewhere, SepiolaError } from '../../base/mod.ts'
import type { Disk, DiskFile } from '../../env/mod.ts'
import { isOutOfSpace, LOW_SPACE_BYTES } from '../space-reserve.ts'
import { type Allocator, LARGE_BLOCKS, type Run } from './allocator.ts'
import { isReadError, readAround } from './bad-sectors.ts'
import { BLOCK_BYTES } from './layout.ts'

interface Write extends Run {
  readonly done: Promise<void>
}

/** Thresholds of the file system's free space. free-space.ts explains them. */
export const HEADROOM_BYTES = 16 << 20
export const LARGE_FLOOR_BYTES = 6 << 20
export const SMALL_FLOOR_BYTES = 1 << 20
/** The file grows by at most this much before the file system's free space is read again. */
const GROWTH_STEP_BYTES = 64 << 20
/** Zeros are written and synced in pieces of this many blocks, so that a commit never waits for many of them. */
const PIECE_BLOCKS = 512

const ZERO_BLOCKS = new Uint8Array(16 * BLOCK_BYTES)
export function zerosOf(blocks: number): Chunks {
  const chunks: Uint8Array[] = []
  for (let left = blocks * BLOCK_BYTES; left > 0; left -= ZERO_BLOCKS.length) chunks.push(ZERO_BLOCKS.subarray(0, left))
  return chunks
}

export class BlockFile {
  readonly #file: DiskFile
  readonly #allocator: Allocator
  readonly #freeBytes: () => Promise<number>
  readonly #writes = new ChurnSet<Write>()
  /** The end of the blocks that have been written or are being written. */
  #end: number
  /** Like `#end`, but without the preallocated zeros. */
  #dataEnd: number
  #wanted = 0
  #filling: Promise<void> | undefined
  #grantedUpTo: number
  #syncing: Promise<void> | undefined
  #nextSync: Promise<void> | undefined
  #failure: unknown
  #isStopped = false

  /** @param directory the directory that contains the file. */
  constructor(file: DiskFile, bytes: number, allocator: Allocator, disk: Disk, directory: string) {
    this.#file = file
    this.#allocator = allocator
    this.#freeBytes = async () => (await disk.space(directory)).freeBytes
    this.#end = this.#dataEnd = this.#grantedUpTo = allocator.written = Math.floor(bytes / BLOCK_BYTES)
  }

  /** The length of the file, including the blocks that are being written. */
  get blocks(): number {
    return this.#end
  }

  /**
   * Cuts off the blocks from `end` on, which must all be free. Later writes to those blocks wait for it. It does nothing while such blocks are
   * being written, and the caller then tries again.
   */
  async truncate(end: number): Promise<void> {
    const count = Number.POSITIVE_INFINITY
    const busy = this.#filling ?? this.#under(end, count)
    if (busy) return void (await busy)
    if (this.#isStopped) throw new SepiolaError('ESHUTDOWN', 'the block file is closed')
    this.#allocator.truncate(end)
    this.#end = this.#grantedUpTo = end
    this.#dataEnd = Math.min(this.#dataEnd, end)
    this.#wanted = Math.min(this.#wanted, end)
    const cut = { start: end, count, done: this.#file.truncate(end * BLOCK_BYTES) }
    this.#writes.add(cut)
    await cut.done.finally(() => this.#writes.delete(cut))
    // ext4 and XFS reuse freed blocks only after their journal has committed.
    await this.sync()
  }

  /** Reads blocks after any writes to them that are in flight. `onUnreadable` is as for `readAround`. */
  async read(start: number, count: number, onUnreadable: (block: number) => void, into?: Uint8Array): Promise<Uint8Array> {
    const before = this.#under(start, count)
    if (before) await before
    try {
      return await this.#file.read(start * BLOCK_BYTES, count * BLOCK_BYTES, into)
    } catch (error) {
      if (!isReadError(error)) throw error
      return readAround(this.#file, start, count, onUnreadable)
    }
  }

  /** Writes blocks. Writes to the same blocks take effect in call order. `isBulk` is passed to `DiskFile.write`. */
  write(start: number, count: number, chunks: Chunks, isBulk = false): Promise<void> {
    if (this.#isStopped) return Promise.reject(new SepiolaError('ESHUTDOWN', 'the block file is closed'))
    const gap = start > this.#end ? this.#write(this.#end, start - this.#end, zerosOf(start - this.#end)) : undefined
    this.#dataEnd = Math.max(this.#dataEnd, start + count)
    return this.#write(start, count, chunks, isBulk, gap)
  }
  #write(start: number, count: number, chunks: Chunks, isBulk = false, before = this.#under(start, count)): Promise<void> {
    this.#end = Math.max(this.#end, start + count)
    const at = start * BLOCK_BYTES
    const done = before ? before.then(() => this.#file.write(at, chunks, isBulk)) : this.#file.write(at, chunks, isBulk)
    const write = { start, count, done }
    this.#writes.add(write)
    const written = (): void => {
      this.#writes.delete(write)
      this.#allocator.written = Math.max(this.#allocator.written, start + count)
    }
    done.then(written, (error) => {
      reportedElsewhere(error)
      this.#writes.delete(write)
    })
    return done
  }
  isWriting({ start, count }: Run): boolean {
    return this.#under(start, count) !== undefined
  }

  /** Resolves when the writes in flight to these blocks have settled. The callers of those writes handle their errors. */
  #under(start: number, count: number): Promise<unknown> | undefined {
    let under: Promise<void>[] | undefined
    for (const write of this.#writes)
      if (write.start < start + count && start < write.start + write.count) under = [...(under ?? []), write.done]
    return under && allEnded(under)
  }

  /**
   * Syncs all completed writes. Syncs run one at a time, and none runs after a failure. The kernel reports a lost write only once, so a
   * concurrent or later sync would wrongly succeed.
   */
  sync(): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    if (this.#nextSync) return this.#nextSync
    if (!this.#syncing) return this.#sync()
    this.#nextSync = this.#syncing.then(() => {
      this.#nextSync = undefined
      return this.#sync()
    })
    return this.#nextSync
  }
  #sync(): Promise<void> {
    this.#syncing = this.#file.sync().then(
      () => {
        this.#syncing = undefined
      },
      (error) => {
        this.#failure = error
        throw error
      },
    )
    return this.#syncing
  }

  /** Whether `count` blocks can be allocated now without asking the file system. */
  hasGrantedSpace(count: number): boolean {
    return this.#allocator.endAfter(count) <= this.#grantedUpTo
  }
  /** Checks the file system for the space that an allocation of `count` blocks needs. @returns whether `hasGrantedSpace` is now true. */
  async requestSpace(count: number, mayUseHeadroom = false): Promise<boolean> {
    const freeBytes = await this.#readFreeSpace()
    const floorBytes = count < LARGE_BLOCKS ? SMALL_FLOOR_BYTES : LARGE_FLOOR_BYTES
    return this.#grant(this.#allocator.endAfter(count), freeBytes, mayUseHeadroom ? floorBytes : HEADROOM_BYTES)
  }
  async #readFreeSpace(): Promise<number> {
    const freeBytes = await this.#freeBytes()
    this.#allocator.prefersHoles = freeBytes < LOW_SPACE_BYTES
    return freeBytes
  }
  /** Allows the file to grow to block `end` if that leaves `floorBytes` free, and further if there is plenty of space. */
  #grant(end: number, freeBytes: number, floorBytes: number): boolean {
    if (end <= this.#grantedUpTo) return true
    const leftBytes = freeBytes - Math.max(0, end - this.#allocator.written) * BLOCK_BYTES
    if (leftBytes < floorBytes) return false
    this.#grantedUpTo = end + stepBlocks(leftBytes)
    return true
  }
  /** Applies a new reading of the file system's free space. Other programs may have used space that was granted earlier. */
  setFreeSpace(freeBytes: number): void {
    const allocator = this.#allocator
    allocator.prefersHoles = freeBytes < LOW_SPACE_BYTES
    if (!allocator.prefersHoles) return
    this.#grantedUpTo = Math.min(this.#grantedUpTo, this.#end + stepBlocks(freeBytes))
    // A new store has not written all of its log yet.
    this.keepAhead(allocator.highWater, allocator.highWater)
  }

  /** If the file ends before block `low`, extends it with zeros to block `high` in the background. */
  keepAhead(low: number, high: number): void {
    if (this.#end >= Math.min(low, this.#allocator.totalBlocks) || this.#wanted < 0) return
    this.#wanted = Math.max(this.#wanted, Math.min(high, this.#allocator.totalBlocks))
    this.#filling ??= this.#fill().finally(() => {
      this.#filling = undefined
    })
  }
  async #fill(): Promise<void> {
    try {
      while (this.#end < this.#wanted) {
        const end = this.#end + PIECE_BLOCKS
        if (end > this.#grantedUpTo && !this.#grant(end, await this.#readFreeSpace(), HEADROOM_BYTES)) break
        const count = Math.min(PIECE_BLOCKS, this.#wanted - this.#end)
        if (count > 0) await this.#write(this.#end, count, zerosOf(count))
        await this.sync()
      }
    } catch (error) {
      // Without preallocated zeros, writes are slower but just as safe.
      if (isOutOfSpace(error)) this.#grantedUpTo = this.#end = Math.max(this.#allocator.written, this.#dataEnd)
      else this.#failure ??= error
    }
  }

  /** Resolves when all writes have stopped, even after a failure, so that the same process can reopen the file. */
  async stop(): Promise<void> {
    this.#wanted = -1
    await this.#filling
    this.#isStopped = true
    await allEnded([...[...this.#writes].map(({ done }) => done), this.#nextSync, this.#syncing])
  }
}

/** A step is only a fraction of the free space, because several stores may act on the same reading. */
const stepBlocks = (freeBytes: number): number =>
  Math.floor(Math.max(0, Math.min(GROWTH_STEP_BYTES, (freeBytes - HEADROOM_BYTES) / 8)) / BLOCK_BYTES)
