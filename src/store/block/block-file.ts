// The block file, which holds data and log: one sync covers both. It grows by written zeros, ahead of need and never by holes, for a sync of
// blocks that the file system has yet to find a place for commits its journal too, which takes as long again.
import { type Chunks, type Later, PassingSet, SepiolaError } from '../../base/mod.ts'
import type { Disk, DiskFile } from '../../env/mod.ts'
import type { Allocator, Run } from './allocator.ts'
import { blockBytes } from './layout.ts'

interface Write extends Run {
  readonly done: Promise<void>
}

/** Free space of the file system that is never used up, and the step in which it is looked at. */
export const spareBytes = 16 << 20
const roomStepBytes = 64 << 20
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
  readonly #writes = new PassingSet<Write>()
  /** Written, or being written, up to here. */
  #end: number
  /** The same for what is not zeros. */
  #dataEnd: number
  #wanted = 0
  #filling: Promise<void> | undefined
  #roomUpTo: number
  #syncing: Promise<void> | undefined
  #nextSync: Promise<void> | undefined
  #failure: unknown

  /** @param directory where the file lies. */
  constructor(file: DiskFile, bytes: number, allocator: Allocator, disk: Disk, directory: string) {
    this.#file = file
    this.#allocator = allocator
    this.#freeBytes = async () => (await disk.space(directory)).freeBytes
    this.#end = this.#dataEnd = this.#roomUpTo = allocator.written = Math.floor(bytes / blockBytes)
  }

  /** What is being written there is waited for. */
  read(start: number, count: number): Promise<Uint8Array> {
    const before = this.#under(start, count)
    const read = (): Promise<Uint8Array> => this.#file.read(start * blockBytes, count * blockBytes)
    return before ? before.then(read) : read()
  }

  /** Writes to the same blocks take effect in the order of the calls. `isBulk`: as the disk's. */
  write(start: number, count: number, chunks: Chunks, isBulk = false): Promise<void> {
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

  /** Makes sure that the file system has room for the file up to this block. @returns false when it has not. */
  hasRoom(end: number): Later<boolean> {
    return this.surelyHasRoom(end) || this.#makeRoom(end)
  }
  surelyHasRoom(end: number): boolean {
    return end <= this.#roomUpTo
  }
  async #makeRoom(end: number): Promise<boolean> {
    const spare = (await this.#freeBytes()) - spareBytes - Math.max(0, end - this.#allocator.written) * blockBytes
    if (end > this.#roomUpTo && spare < 0) return false
    this.#roomUpTo = Math.max(this.#roomUpTo, end + Math.floor(Math.max(0, Math.min(roomStepBytes, spare / 4)) / blockBytes))
    return true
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
      while (this.#end < this.#wanted && (await this.hasRoom(this.#end + pieceBlocks))) {
        const count = Math.min(pieceBlocks, this.#wanted - this.#end)
        if (count > 0) await this.#write(this.#end, count, zerosOf(count))
        await this.sync()
      }
    } catch (error) {
      // Without zeros ahead it is slower, and no less safe.
      if (error instanceof SepiolaError && error.code === 'ENOSPC')
        this.#roomUpTo = this.#end = Math.max(this.#allocator.written, this.#dataEnd)
      else this.#failure ??= error
    }
  }

  /** Nothing is done in the background any more. */
  async stop(): Promise<void> {
    this.#wanted = -1
    await this.#filling
  }
}
