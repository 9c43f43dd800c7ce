// Stores an upload's pieces with ordinary RADOS writes. A stripe is written in one operation, or in several if the client is slow or memory
// is short. The head waits in memory for the commit, or becomes the first stripe in those cases.
import type { Chunks } from '../../../../base/mod.ts'
import type { StoreContext } from '../context.ts'
import { stripeName } from '../layout.ts'
import type { Destination, StripeWriterOptions, TrackWrite } from './destination.ts'
import type { UploadBuffer } from './upload-buffer.ts'

export class SentPieces implements Destination {
  readonly takesSlots = false
  headSize: number
  heldBytes = 0
  readonly #context: StoreContext
  readonly #options: StripeWriterOptions
  readonly #track: TrackWrite
  #held: UploadBuffer[] = []
  /** A full head that is followed by stripes. */
  #kept: UploadBuffer[] | undefined
  /** The bytes that have been sent to stripes. */
  #sentBytes = 0
  #begun: Promise<void> | undefined

  constructor(context: StoreContext, options: StripeWriterOptions, track: TrackWrite) {
    this.headSize = options.headSize
    this.#context = context
    this.#options = options
    this.#track = track
  }

  get head(): Chunks {
    return (this.#kept ?? this.#held).map(({ data }) => data)
  }
  get #isInHead(): boolean {
    return this.headSize > 0 && !this.#kept
  }

  add(piece: UploadBuffer): void {
    const { expectedBytes = 0, stripeSize, slow } = this.#options
    if (this.#isInHead && this.heldBytes === this.headSize) this.#leaveHead()
    // Among many large uploads, a head would take memory that the pieces need.
    if (this.#isInHead && expectedBytes > this.headSize && this.headSize > slow.pieceBytes) this.headSize = 0
    this.#held.push(piece)
    this.heldBytes += piece.filled
    if (!this.#isInHead && ((this.#sentBytes + this.heldBytes) % stripeSize) % slow.pieceBytes === 0) this.flush()
  }

  #leaveHead(): void {
    if (this.#options.slow.keepHead(this.headSize)) {
      this.#kept = this.#held.splice(0)
      this.heldBytes = 0
    } else this.flush()
  }

  flush(): void {
    if (this.heldBytes === 0) return
    if (this.#isInHead) this.headSize = 0
    this.#track(this.#write(this.#held.splice(0), this.#sentBytes, this.heldBytes))
    this.#sentBytes += this.heldBytes
    this.heldBytes = 0
  }

  async #write(pieces: readonly UploadBuffer[], position: number, bytes: number): Promise<void> {
    const { bucketId, tag, pool, stripeSize, budget, beforeStripes, signal } = this.#options
    const name = stripeName(bucketId, tag, Math.floor(position / stripeSize))
    const chunks = pieces.map(({ data }) => data)
    this.#begun ??= beforeStripes()
    await this.#begun
    await budget.take(bytes)
    try {
      const data = await this.#context.pools.ofStripes(pool)
      await (bytes === stripeSize ? data.writeFull(name, chunks, { signal }) : data.write(name, chunks, position % stripeSize, { signal }))
    } finally {
      budget.give(bytes)
    }
    // After a failure, an operation may still be using the bytes.
    for (const piece of pieces) piece.release()
  }

  end(): void {
    if (!this.#isInHead) this.flush()
  }

  close(isStored: boolean): void {
    if (this.#kept) this.#options.slow.dropHead(this.headSize)
    if (isStored) for (const piece of this.#kept ?? this.#held) piece.release()
  }
}
