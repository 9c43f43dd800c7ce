// The block file, which holds data and log: one sync covers both. It grows by written zeros, ahead of need and never by holes, for a sync of
// blocks that the file system has yet to find a place for commits its journal too, which takes as long again.
import { type Chunks, ChurnSet, SepiolaError } from '../../base/mod.ts'
import type { Disk, DiskFile } from '../../env/mod.ts'
import { isOutOfSpace, LOW_SPACE_BYTES } from '../space-reserve.ts'
import { type Allocator, largeBlocks, type Run } from './allocator.ts'
import { blockBytes } from './layout.ts'

interface Write extends Run {
  readonly done: Promise<void>
}

/** Levels of the file system's free space; free-space.ts explains them. */
export const headroomBytes = 16 << 20
export const largeFloorBytes = 6 << 20
export const smallFloorBytes = 1 << 20
/** The file grows by at most this much before the file system's free space is read again. */
const growthStepBytes = 64 << 20
/** Zeros are written and synced in pieces, so that no commit waits for many. */
const pieceBlocks = 512

const zeroBlocks = new Uint8Array(16 * blockBytes)
export function zerosOf(blocks: number): Chunks {
  const chunks: Uint8Array[] = []
  for (let left = blocks * blockBytes; left > 0; left -= zeroBlocks.length) chunks.push(zeroBlocks.subarray(0, left))
  return chunks
}

export class BlockFile {
  readonly #file: DiskFile
  readonly #allocator: Allocator
  readonly #freeBytes: () => Promise<number>
  readonly #writes = new ChurnSet<Write>()
  /** Written, or being written, up to here. */
  #end: number
  /** The same for what is not zeros. */
  #dataEnd: number
  #wanted = 0
  #filling: Promise<void> | undefined
  #grantedUpTo: number
  #syncing: Promise<void> | undefined
  #nextSync: Promise<void> | undefined
  #failure: unknown
  #isStopped = false

  /** @param directory where the file lies. */
  constructor(file: DiskFile, bytes: number, allocator: Allocator, disk: Disk, directory: string) {
    this.#file = file
    this.#allocator = allocator
    this.#freeBytes = async () => (await disk.space(directory)).freeBytes
    this.#end = this.#dataEnd = this.#grantedUpTo = allocator.written = Math.floor(bytes / blockBytes)
  }

  /** What is being written there is waited for. */
  read(start: number, count: number): Promise<Uint8Array> {
    const before = this.#under(start, count)
    const read = (): Promise<Uint8Array> => this.#file.read(start * blockBytes, count * blockBytes)
    return before ? before.then(read) : read()
  }

  /** Writes to the same blocks take effect in the order of the calls. `isBulk`: as the disk's. */
  write(start: number, count: number, chunks: Chunks, isBulk = false): Promise<void> {
    if (this.#isStopped) return Promise.reject(new SepiolaError('ESHUTDOWN', 'the block file is closed'))
    const gap = start > this.#end ? this.#write(this.#end, start - this.#end, zerosOf(start - this.#end)) : undefined
    this.#dataEnd = Math.max(this.#dataEnd, start + count)
    return this.#write(start, count, chunks, isBulk, gap)
  }
  #write(start: number, count: number, chunks: Chunks, isBulk = false, before = this.#under(start, count)): Promise<void> {
    this.#end = Math.max(this.#end, start + count)
    const at = start * blockBytes
    const done = before ? before.then(() => this.#file.write(at, chunks, isBulk)) : this.#file.write(at, chunks, isBulk)
    const write = { start, count, done }
    this.#writes.add(write)
    const written = (): void => {
      this.#writes.delete(write)
      this.#allocator.written = Math.max(this.#allocator.written, start + count)
    }
    done.then(written, () => this.#writes.delete(write))
    return done
  }
  /** Resolves when the writes to these blocks have ended, well or not: whoever began one looks at that. */
  #under(start: number, count: number): Promise<unknown> | undefined {
    let under: Promise<void>[] | undefined
    for (const write of this.#writes)
      if (write.start < start + count && start < write.start + write.count) under = [...(under ?? []), write.done]
    return under && Promise.allSettled(under)
  }

  /**
   * Covers the writes that have ended. One at a time, and none after one has failed: the system tells of a lost write once, and a sync beside
   * that one or after it would succeed.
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
  /** Asks the file system for the space that an allocation of `count` blocks needs. @returns whether `surelyHasRoom` has become true. */
  async requestSpace(count: number, mayUseHeadroom = false): Promise<boolean> {
    const freeBytes = await this.#readFreeSpace()
    const floorBytes = count < largeBlocks ? smallFloorBytes : largeFloorBytes
    return this.#grant(this.#allocator.endAfter(count), freeBytes, mayUseHeadroom ? floorBytes : headroomBytes)
  }
  async #readFreeSpace(): Promise<number> {
    const freeBytes = await this.#freeBytes()
    this.#allocator.prefersHoles = freeBytes < LOW_SPACE_BYTES
    return freeBytes
  }
  /** Lets the file grow to the block `end` if that leaves `floorBytes` free, and further if there is plenty. */
  #grant(end: number, freeBytes: number, floorBytes: number): boolean {
    if (end <= this.#grantedUpTo) return true
    const leftBytes = freeBytes - Math.max(0, end - this.#allocator.written) * blockBytes
    if (leftBytes < floorBytes) return false
    this.#grantedUpTo = end + stepBlocks(leftBytes)
    return true
  }
  /** Takes a new reading of the file system's free space into account: other programs may have used what was there before. */
  setFreeSpace(freeBytes: number): void {
    const allocator = this.#allocator
    allocator.prefersHoles = freeBytes < LOW_SPACE_BYTES
    if (!allocator.prefersHoles) return
    this.#grantedUpTo = Math.min(this.#grantedUpTo, this.#end + stepBlocks(freeBytes))
    // A new store has not written all of its log yet.
    this.keepAhead(allocator.highWater, allocator.highWater)
  }

  /** Once the file ends before `low`, lets it grow to `high` in the background. */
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
        const end = this.#end + pieceBlocks
        if (end > this.#grantedUpTo && !this.#grant(end, await this.#readFreeSpace(), headroomBytes)) break
        const count = Math.min(pieceBlocks, this.#wanted - this.#end)
        if (count > 0) await this.#write(this.#end, count, zerosOf(count))
        await this.sync()
      }
    } catch (error) {
      // Without zeros ahead it is slower, and no less safe.
      if (isOutOfSpace(error)) this.#grantedUpTo = this.#end = Math.max(this.#allocator.written, this.#dataEnd)
      else this.#failure ??= error
    }
  }

  /** Resolves when nothing is written any more, also after a failure: the same process may open the file again. */
  async stop(): Promise<void> {
    this.#wanted = -1
    await this.#filling
    this.#isStopped = true
    await Promise.allSettled([...[...this.#writes].map(({ done }) => done), this.#nextSync, this.#syncing])
  }
}

/** Several stores may each take a step on the same reading of the free space. */
const stepBlocks = (freeBytes: number): number =>
  Math.floor(Math.max(0, Math.min(growthStepBytes, (freeBytes - headroomBytes) / 8)) / blockBytes)
