// A request body: the buffer between the connection that receives it and the operation that reads it.

import { EMPTY_BYTES, releaseReceived } from '../../../base/mod.ts'
import type { Timers } from '../../../env/mod.ts'
import { ChunkList } from '../../common/chunk-list.ts'
import { S3Error } from '../../common/errors.ts'
import type { MemoryAccount } from '../../common/memory-account.ts'
import type { RawBody } from '../request.ts'

export interface BodySource {
  readonly timers: Timers
  readonly idleMs: number
  /** Called on the first read. @throws S3Error if the body is refused. */
  bodyWanted(): void
  /** Called when buffered data has been consumed, or when an operation starts waiting for more. */
  bodyTaken(): void
  readonly hasArrived: boolean
  readInto(buffer: Uint8Array): number
}

export class IncomingBody implements RawBody {
  readonly #source: BodySource
  readonly memory: MemoryAccount
  readonly #waiting = new ChunkList()
  isWanted = false
  #bytes = 0
  /** The chunk that `next` returned last. It stays charged while its reader works on it. */
  #taken: Uint8Array = EMPTY_BYTES
  #ended = false
  #error: S3Error | undefined
  #wake: (() => void) | undefined

  constructor(source: BodySource, memory: MemoryAccount) {
    this.#source = source
    this.memory = memory
  }

  /** Whether the socket need not be read now. */
  hasEnough(aheadBytes: number): boolean {
    return !this.#wake && this.#waiting.bytes >= aheadBytes
  }

  /** The number of bytes received, or 0 if the operation never read the body. */
  get receivedBytes(): number {
    return this.isWanted ? this.#bytes : 0
  }

  push(chunk: Uint8Array): void {
    this.#waiting.push(chunk)
    this.memory.charge(chunk.byteLength)
    this.#bytes += chunk.byteLength
    this.#wake?.()
  }
  end(): void {
    this.#ended = true
    this.#wake?.()
  }
  /** Makes further reads fail. Has no effect on a complete body. */
  fail(error: S3Error): void {
    this.#error ??= error
    this.#wake?.()
  }

  /** The response has been sent. A read that is still pending, by a parser that reads ahead, fails. */
  abandon(): void {
    if (this.#wake) this.fail(new S3Error('IncompleteBody'))
  }

  get hasArrived(): boolean {
    return !this.#ended && !this.#error && this.#waiting.bytes === 0 && this.#source.hasArrived
  }
  readInto(buffer: Uint8Array): number {
    const length = this.hasArrived ? this.#source.readInto(buffer) : 0
    this.#bytes += length
    return length
  }

  async next(): Promise<Uint8Array | undefined> {
    if (!this.isWanted) {
      this.#source.bodyWanted()
      this.isWanted = true
    }
    this.#forgetTaken()
    for (;;) {
      const chunk = this.#waiting.shift()
      if (chunk) {
        this.#source.bodyTaken()
        this.#taken = chunk
        return chunk
      }
      if (this.#ended) return undefined
      if (this.#error) throw this.#error
      await this.#change()
    }
  }

  releaseChunk(): void {
    const chunk = this.#taken
    this.#forgetTaken()
    releaseReceived(chunk)
  }
  #forgetTaken(): void {
    if (this.#taken.byteLength > 0) this.memory.release(this.#taken.byteLength)
    this.#taken = EMPTY_BYTES
  }

  #change(): Promise<void> {
    const { timers, idleMs } = this.#source
    return new Promise((resolve) => {
      const timer = timers.after(idleMs, () => this.fail(new S3Error('RequestTimeout')))
      this.#wake = () => {
        this.#wake = undefined
        timer.cancel()
        resolve()
      }
      this.#source.bodyTaken()
    })
  }
}
