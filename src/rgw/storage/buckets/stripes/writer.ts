// Cuts an upload into pieces for its head and its stripes. Several writes are in flight while the client is still sending. Memory use stays
// within the window and the memory budget, regardless of the object size.
import { type MaybePromise, PIECE_BYTES, SLOT_BYTES } from '../../../../base/mod.ts'
import { type MemoryAccount, MINIMUM_BYTES } from '../../../common/memory-account.ts'
import type { Upload } from '../../../common/upload.ts'
import type { StoreContext } from '../context.ts'
import type { Destination, HeadData, StripeWriterOptions } from './destination.ts'
import { SentPieces } from './sent-pieces.ts'
import { StagedPieces } from './staged-pieces.ts'
import { type Encrypt, KEPT_BYTES, UploadBuffer } from './upload-buffer.ts'

/** For less data, the additional operation costs more than staging saves. */
const STAGED_BYTES_MIN = SLOT_BYTES / 2

/** A smaller upload does not queue behind large transfers. */
const TURN_BYTES_MIN = MINIMUM_BYTES

export class StripeWriter implements Disposable {
  size = 0
  /** When the writer last completed a piece, for the memory budget. */
  sinceMs: number
  /** Set this when the head has been written, so that its buffers can be reused. */
  isStored = false
  readonly #memory: MemoryAccount
  readonly #context: StoreContext
  readonly #options: StripeWriterOptions
  readonly #destination: Destination
  readonly #flying = new Set<Promise<unknown>>()
  #buffer: UploadBuffer | undefined
  /** The bytes that wait for more, as last reported, and whether they were already waiting at the last tick. */
  #held = 0
  #heldBefore = false
  #error: unknown

  constructor(context: StoreContext, options: StripeWriterOptions) {
    const { pool, stripeSize, expectedBytes = 0, slow } = options
    const track = (write: Promise<unknown>): void => this.#track(write)
    const stage = expectedBytes >= STAGED_BYTES_MIN && !pool && stripeSize % PIECE_BYTES === 0 ? context.pools.data.stage : undefined
    this.#destination = stage ? new StagedPieces(context, stage, options, track) : new SentPieces(context, options, track)
    this.#context = context
    this.#options = options
    this.#memory = slow.memory.open()
    this.sinceMs = slow.memory.now()
    slow.add(this)
    slow.memory.watch(this)
  }
  [Symbol.dispose](): void {
    this.#stopHolding()
    this.#buffer?.release()
    this.#destination.close(this.isStored)
    this.#memory.close()
  }

  /** Complete after `finish`. */
  get head(): HeadData {
    return this.#destination.head
  }
  /** The maximum size of the head. All other bytes are in stripes. */
  get headSize(): number {
    return this.#destination.headSize
  }

  /** Appends all bytes of an upload. @param progress is awaited whenever `size` has grown. */
  async receive(upload: Upload, encrypt: Encrypt, progress: () => MaybePromise<void>): Promise<void> {
    for (let chunk = await upload.next(); chunk; chunk = await upload.next()) {
      await this.write(chunk, encrypt)
      upload.releaseChunk?.()
      await progress()
      while (upload.hasArrived && this.size !== this.#options.expectedBytes) {
        if (!this.#buffer) await this.#memory.budget.turns.next()
        if (!this.#pull(upload, encrypt)) break
        await this.#pace()
        await progress()
      }
    }
  }

  /** Lets the upload put the bytes that have arrived straight into the buffer. @returns false if there were none. */
  #pull(upload: Upload, encrypt: Encrypt): boolean {
    const buffer = this.#open()
    const space = buffer.space(SLOT_BYTES)
    const length = upload.readInto?.(space) ?? 0
    encrypt?.(space.subarray(0, length), space)
    buffer.filled += length
    this.#grown(length)
    return length > 0
  }

  /** Appends a chunk, which must not change afterwards. Resolves when the writer can accept more. */
  async write(chunk: Uint8Array, encrypt?: Encrypt): Promise<void> {
    for (let at = 0; at < chunk.length; ) {
      if (!this.#buffer && (this.#options.expectedBytes ?? this.size) > TURN_BYTES_MIN) await this.#memory.budget.turns.next()
      const length = this.#open().append(at === 0 ? chunk : chunk.subarray(at), encrypt)
      at += length
      this.#grown(length)
      if (this.size !== this.#options.expectedBytes) await this.#pace()
    }
  }

  /** Pieces end at multiples of a slot within their stripe, so that the OSD writes whole blocks. */
  #open(position = this.size): UploadBuffer {
    if (this.#buffer) return this.#buffer
    const { stripeSize, expectedBytes = 0 } = this.#options
    const offset = position % stripeSize
    const left = expectedBytes > position ? expectedBytes - position : SLOT_BYTES
    const maxBytes = Math.min(left, SLOT_BYTES - (offset % SLOT_BYTES), stripeSize - offset)
    this.#buffer = new UploadBuffer(this.#memory, maxBytes, this.#destination.takesSlots)
    return this.#buffer
  }

  #grown(bytes: number): void {
    this.size += bytes
    if (this.#buffer?.isFull) this.#handOver(0)
    this.#note()
  }

  /** Passes the buffer to the destination. @param keptBytes its last bytes move to a new buffer instead. */
  #handOver(keptBytes: number): void {
    const buffer = this.#buffer
    if (!buffer) return
    this.#buffer = undefined
    this.sinceMs = this.#memory.budget.now()
    if (keptBytes > 0) this.#open(this.size - keptBytes).append(buffer.data.subarray(-keptBytes))
    buffer.filled -= keptBytes
    if (buffer.filled > 0) this.#destination.add(buffer)
    else buffer.release()
  }

  #note(held = this.#destination.heldBytes + (this.#buffer?.filled ?? 0)): void {
    this.#options.slow.hold(held - this.#held)
    this.#held = held
  }

  #track(write: Promise<unknown>): void {
    const settled: Promise<unknown> = write
      .catch((error: unknown) => {
        this.#error ??= error
      })
      .then(() => this.#flying.delete(settled))
    this.#flying.add(settled)
    this.#heldBefore = false
  }

  /** Keeps the upload within its window and its share of the memory budget. It waits for its own writes only, never for other requests. */
  async #pace(): Promise<void> {
    const { budget } = this.#memory
    const window = (): number => (budget.isPlentiful(SLOT_BYTES) ? this.#context.limits.window : 1)
    while (!this.#buffer && this.#flying.size >= window()) await Promise.race(this.#flying)
    if (this.#isOverShare) budget.reclaim()
    if (this.#isOverShare || (this.#options.slow.isFull && this.#held >= MINIMUM_BYTES)) {
      this.shed()
      await Promise.all(this.#flying)
    }
    if (this.#error !== undefined) throw this.#error
  }

  get #isOverShare(): boolean {
    return this.#memory.bytes > KEPT_BYTES && !this.#memory.hasShareFor(0)
  }

  tick(): void {
    if (this.#heldBefore) this.shed()
    else this.#heldBefore = true
  }

  /** Writes the buffered data and gives up its memory, except for a small remainder. */
  shed(): void {
    if (this.size === this.#options.expectedBytes) return
    const buffer = this.#buffer
    if (buffer?.isPiece) this.#handOver(buffer.filled > KEPT_BYTES ? buffer.filled % PIECE_BYTES : buffer.filled)
    this.#destination.flush()
    this.#note()
  }

  /** Resolves once everything but the head is durable. */
  async finish(): Promise<void> {
    this.#handOver(0)
    this.#destination.end()
    this.#stopHolding()
    if (this.#flying.size > 0) await Promise.all(this.#flying)
    if (this.#error !== undefined) throw this.#error
  }

  /** Stops writing, and resolves once no write is in flight. Never rejects. */
  async settle(): Promise<void> {
    this.#stopHolding()
    await Promise.all(this.#flying)
  }

  #stopHolding(): void {
    const { slow } = this.#options
    slow.delete(this)
    slow.memory.unwatch(this)
    this.#note(0)
  }
}
