// Sends a large or streamed response body at the client's pace, within the memory budget.
//
// The socket never holds a chunk of the body. It receives only what the kernel accepts immediately, or a small copy. The chunk can
// therefore be dropped while the client is stalled, and be read again when the client continues.
import {
  allocateRounded,
  copyBytes,
  EMPTY_BYTES,
  floorPowerOfTwo,
  isInterruption,
  logFailure,
  markExclusive,
  POOLED_BYTES_MIN,
  processLog,
  releaseBuffer,
} from '../../../base/mod.ts'
import type { MemoryAccount, Reclaimable } from '../../common/memory-account.ts'
import type { S3Response } from '../response.ts'
import type { Reply } from './reply.ts'

/** The size of the copy that waits in a full socket. */
const WAITING_BYTES = 16 << 10
/** The size of the copies for a socket that cannot be written directly, as under TLS, while memory is plentiful. */
const COPY_BYTES = 256 << 10
/** The time that abandoned reads get to end and release their memory. */
const SHED_MS = 10_000

export interface DownloadClient {
  readonly gone: AbortSignal
  /** Resolves when `written` does, or when the connection is closed. */
  waitFor(written: Promise<void>): Promise<void>
  cut(): void
}

export class Download {
  sentBytes = 0
  readonly #memory: MemoryAccount
  readonly #resume: S3Response['resume']
  /** Undefined after the data has been dropped. */
  #chunks: AsyncIterator<Uint8Array> | undefined
  /** The unsent part of the current chunk. */
  #chunk: Uint8Array = EMPTY_BYTES

  constructor(body: AsyncIterable<Uint8Array>, { resume, startsByResuming }: S3Response, memory: MemoryAccount) {
    this.#chunks = startsByResuming ? undefined : body[Symbol.asyncIterator]()
    this.#resume = resume
    this.#memory = memory
  }

  /** Reads the next chunk, unless the current one has bytes left. @returns false at the end of the body. */
  async fill(): Promise<boolean> {
    while (this.#chunk.byteLength === 0) {
      this.#chunks ??= this.#resume?.(this.sentBytes)[Symbol.asyncIterator]()
      const next = await this.#chunks?.next()
      if (!next || next.done) return false
      this.#chunk = next.value
    }
    return true
  }

  /** Sends from the current chunk, at most `maxBytes`. Resolves when the socket accepts more. */
  async send(reply: Reply, client: DownloadClient, maxBytes: number): Promise<void> {
    const direct = reply.writeNow(this.#chunk.subarray(0, maxBytes))
    this.#advance(direct ?? 0)
    const left = Math.min(this.#chunk.byteLength, maxBytes - (direct ?? 0))
    if (left === 0) return
    const memory = this.#memory
    const size = Math.min(left, Math.max(WAITING_BYTES, direct === undefined ? floorPowerOfTwo(memory.budget.spare(COPY_BYTES)) : 0))
    const written = this.#writeCopy(reply, size)
    const held = this.#reclaimable(client)
    // TLS keeps an encrypted copy too.
    memory.charge(2 * size)
    memory.watch(held)
    await client.waitFor(written)
    memory.unwatch(held)
    memory.release(2 * size)
  }

  /** A download that can drop its data is evicted only if it still holds much afterwards, such as a long list of segments. */
  #reclaimable(client: DownloadClient): Reclaimable {
    const { budget } = this.#memory
    const eviction = { account: this.#memory, evict: () => client.cut() }
    if (!this.#resume) return { sinceMs: budget.now(), eviction }
    const held: { -readonly [K in keyof Reclaimable]: Reclaimable[K] } = {
      sinceMs: budget.now(),
      shed: () => {
        if (held.eviction) return
        this.#memory.slowDown()
        this.close()
        held.eviction = eviction
        held.sinceMs = budget.now() + SHED_MS
      },
    }
    return held
  }

  #writeCopy(reply: Reply, size: number): Promise<void> {
    const copy = size < POOLED_BYTES_MIN ? Buffer.allocUnsafeSlow(size) : markExclusive(allocateRounded(size))
    copyBytes(this.#chunk.subarray(0, size), copy)
    this.#advance(size)
    return new Promise<void>((resolve) => reply.write(copy, () => resolve())).then(() => releaseBuffer(copy))
  }

  #advance(bytes: number): void {
    this.sentBytes += bytes
    if (bytes < this.#chunk.byteLength) this.#chunk = this.#chunk.subarray(bytes)
    else this.#dropChunk()
  }

  #dropChunk(): void {
    releaseBuffer(this.#chunk)
    this.#chunk = EMPTY_BYTES
  }

  /** Drops the current chunk, and stops the reads that are ahead of it. */
  close(): void {
    this.#dropChunk()
    // The response does not depend on how the abandoned source ends.
    this.#chunks?.return?.().catch(logFailure(processLog, 'cannot close the source of a download', isInterruption))
    this.#chunks = undefined
  }
}
