// Writes striped data, with one RADOS object per stripe. Several writes are in flight while the client is still sending. Memory use stays
// within the window and the memory budget, regardless of the object size.
import { ChunkList } from '../../common/chunk-list.ts'
import { type MemoryAccount, MINIMUM_BYTES } from '../../common/memory-budget.ts'
import type { StoreContext } from './context.ts'
import { stripeName } from './layout.ts'
import { ReceivedBuffers } from './received-buffers.ts'
import type { SlowUploads } from './slow-uploads.ts'

/** Limits the bytes in flight of all uploads. A caller that would exceed the limit waits for a write to finish. */
export class ByteBudget {
  #left: number
  readonly #max: number
  readonly #waiting: { bytes: number; go: () => void }[] = []
  constructor(max: number) {
    this.#left = max
    this.#max = max
  }
  async take(bytes: number): Promise<void> {
    // A write that is larger than the whole budget runs alone.
    const need = Math.min(bytes, this.#max)
    if (this.#waiting.length === 0 && this.#left >= need) {
      this.#left -= need
      return
    }
    await new Promise<void>((go) => this.#waiting.push({ bytes: need, go }))
  }
  give(bytes: number): void {
    this.#left += Math.min(bytes, this.#max)
    for (let next = this.#waiting[0]; next && this.#left >= next.bytes; next = this.#waiting[0]) {
      this.#waiting.shift()
      this.#left -= next.bytes
      next.go()
    }
  }
}

export interface StripeWriterOptions {
  readonly bucketId: string
  readonly tag: string
  /** The data pool. Empty or undefined for the default pool. */
  readonly pool?: string | undefined
  readonly stripeSize: number
  /** The number of bytes to keep for the head, unless the client is slow or many other uploads keep theirs. */
  readonly headSize: number
  /** The size of the data, if it is known. */
  readonly expectedBytes?: number | undefined
  readonly budget: ByteBudget
  readonly slow: SlowUploads
  /** Called and awaited once, before the first stripe is written. `headSize` is final by then. */
  readonly beforeStripes: () => Promise<void>
  readonly signal: AbortSignal | undefined
}

/** The smallest write that is worth a separate operation, unless memory is short. */
const WRITE_OUT_MIN = MINIMUM_BYTES
/** An upload may always keep this much while it waits for the next chunk. */
const KEPT_MIN = MINIMUM_BYTES / 2

/** Splits a stream into a head and stripes. Each stripe is written in one operation, or in several if the client is slow. */
export class StripeWriter implements Disposable {
  /** When the writer last sent data, for the memory budget. */
  sinceMs: number
  /** Is charged for the head until the writer is disposed of, and for other data until it is written. */
  readonly #memory: MemoryAccount
  readonly #context: StoreContext
  readonly #options: StripeWriterOptions
  readonly #flying = new Set<Promise<void>>()
  /** Writes that were started to free memory while the upload waits for its client. */
  readonly #sending = new Set<Promise<void>>()
  readonly #buffers = new ReceivedBuffers()
  #headSize: number
  #head = new ChunkList()
  #keepsHead = false
  #stripe = new ChunkList()
  #stripes = 0
  /** How much of the current stripe has been sent. */
  #offset = 0
  #begun: Promise<void> | undefined
  /** The number of buffered bytes, excluding a kept head, and whether they were already buffered at the last tick. */
  #held = 0
  #heldBefore = false
  #isWriting = false
  #error: unknown
  size = 0

  constructor(context: StoreContext, options: StripeWriterOptions) {
    this.#context = context
    this.#options = options
    this.#headSize = options.headSize
    this.#memory = options.slow.memory.open()
    this.sinceMs = options.slow.memory.now()
    options.slow.add(this)
    options.slow.memory.watch(this)
  }

  [Symbol.dispose](): void {
    this.#stopHolding()
    this.#memory.close()
  }

  get head(): readonly Uint8Array[] {
    return this.#head.chunks
  }
  /** The maximum size of the head. All other bytes are in stripes. */
  get headSize(): number {
    return this.#headSize
  }

  /** Appends a chunk, which must not change afterwards. Resolves when the writer can accept more. */
  async write(chunk: Uint8Array): Promise<void> {
    this.size += chunk.byteLength
    this.#memory.charge(chunk.byteLength)
    this.#isWriting = true
    this.#buffers.next(chunk)
    const { expectedBytes = 0, slow } = this.#options
    const { pieceBytes } = slow
    // Among many large uploads, a head would take memory that the pieces need.
    if (expectedBytes > this.#headSize && this.#headSize > pieceBytes && !this.#keepsHead) this.#giveUpHead()
    let at = 0
    if (this.#head.bytes < this.#headSize) {
      const part = chunk.subarray(0, this.#headSize - this.#head.bytes)
      if (this.#head.push(part)) this.#buffers.hold(part)
      at = part.byteLength
    }
    if (at < chunk.byteLength && this.#headSize > 0 && !this.#keepsHead) {
      this.#keepsHead = slow.keepHead(this.#headSize)
      if (!this.#keepsHead) this.#giveUpHead()
    }
    while (at < chunk.byteLength) {
      if (this.#missingBytes(pieceBytes) <= 0) await this.#send()
      const part = chunk.subarray(at, at + this.#missingBytes(pieceBytes))
      if (this.#stripe.push(part)) this.#buffers.hold(part)
      at += part.byteLength
    }
    if (this.#missingBytes(pieceBytes) <= 0) await this.#send()
    this.#note()
    if (slow.isFull && this.#held >= WRITE_OUT_MIN) await this.#writeOut()
    if (this.#isOverShare) await this.#shrink()
    this.#isWriting = false
    if (this.#error !== undefined) throw this.#error
  }

  /** Returns the bytes that complete the current piece. Pieces end at multiples of their size, so that the OSD writes whole blocks. */
  #missingBytes(pieceBytes: number): number {
    const end = Math.min(this.#options.stripeSize, this.#offset - (this.#offset % pieceBytes) + pieceBytes)
    return end - this.#offset - this.#stripe.bytes
  }

  get #isOverShare(): boolean {
    return this.#memory.bytes >= KEPT_MIN && !this.#memory.hasShareFor(0)
  }

  /** Brings the upload within its share of the memory budget. It waits for its own writes only, never for other requests. */
  async #shrink(): Promise<void> {
    if (this.#sending.size > 0) await Promise.all(this.#sending)
    while (this.#isOverShare && this.#flying.size > 0) await Promise.race(this.#flying)
    if (this.#isOverShare) this.#memory.budget.reclaim()
    if (!this.#isOverShare || this.#held < KEPT_MIN) return
    await this.#writeOut()
    await Promise.all(this.#flying)
  }

  /** Reports the number of buffered bytes. @param leaving bytes that have left the buffer but are not in flight yet. */
  #note(leaving = 0): void {
    const held = this.#stripe.bytes + (this.#keepsHead ? 0 : this.#head.bytes)
    this.#options.slow.hold(held + leaving - this.#held)
    this.#held = held
  }

  /** Moves the bytes of the head to the start of the first stripe. */
  #giveUpHead(): void {
    this.#headSize = 0
    this.#stripe = this.#head
    this.#head = new ChunkList()
  }

  tick(): void {
    if (this.#held < WRITE_OUT_MIN) return
    if (this.#heldBefore) this.shed()
    else this.#heldBefore = true
  }

  /** Flushes the buffered data while the upload waits for its client. */
  shed(): void {
    if (this.#held === 0 || this.#isWriting) return
    const sending = this.#writeOut()
      .catch((error: unknown) => {
        this.#error ??= error
      })
      .finally(() => this.#sending.delete(sending))
    this.#sending.add(sending)
  }

  #writeOut(): Promise<void> {
    if (this.#headSize > 0 && !this.#keepsHead) this.#giveUpHead()
    return this.#send()
  }

  /** Writes the buffered part of the current stripe. @param last no more data follows. */
  async #send(last = false): Promise<void> {
    const { bucketId, tag, pool, stripeSize, budget, slow, signal } = this.#options
    const { chunks, bytes } = this.#stripe
    const offset = this.#offset
    const name = stripeName(bucketId, tag, this.#stripes)
    this.#stripe = new ChunkList()
    this.sinceMs = slow.memory.now()
    this.#offset += bytes
    this.#heldBefore = false
    this.#note(bytes)
    if (this.#offset === stripeSize) {
      this.#stripes++
      this.#offset = 0
    }
    try {
      this.#begun ??= this.#options.beforeStripes()
      await this.#begun
      while (this.#flying.size >= this.#context.limits.window) await Promise.race(this.#flying)
      await budget.take(bytes)
    } finally {
      slow.hold(-bytes)
    }
    const isWhole = offset === 0 && (last || bytes === stripeSize)
    const write = this.#context.pools
      .ofStripes(pool)
      .then((data) => (isWhole ? data.writeFull(name, chunks, { signal }) : data.write(name, chunks, offset, { signal })))
      .then(
        () => this.#buffers.written(chunks),
        (error: unknown) => {
          this.#error ??= error
        },
      )
      .finally(() => {
        budget.give(bytes)
        this.#memory.release(bytes)
        this.#flying.delete(write)
      })
    this.#flying.add(write)
    if (this.#error !== undefined) throw this.#error
  }

  /** Resolves once everything but the head is durable. */
  async finish(): Promise<void> {
    this.#isWriting = true
    if (this.#stripe.bytes > 0) await this.#send(true)
    if (this.#begun) await this.settle()
    else this.#stopHolding()
    if (this.#error !== undefined) throw this.#error
    this.#buffers.next(undefined)
  }

  /** Call this when the head has been stored. Its chunks are empty afterwards. */
  releaseHead(): void {
    this.#buffers.written(this.#head.chunks)
  }

  /** Stops writing, and resolves once no write is in flight. Never rejects. */
  async settle(): Promise<void> {
    this.#stopHolding()
    if (this.#sending.size > 0) await Promise.all(this.#sending)
    if (this.#flying.size > 0) await Promise.all(this.#flying)
  }

  #stopHolding(): void {
    const { slow } = this.#options
    slow.delete(this)
    slow.memory.unwatch(this)
    if (this.#keepsHead) slow.dropHead(this.#headSize)
    this.#keepsHead = false
    slow.hold(-this.#held)
    this.#held = 0
  }
}
