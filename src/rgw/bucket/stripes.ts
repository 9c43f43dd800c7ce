// Object data as RADOS objects of one stripe each: written with several in flight while the client is still sending, read with a
// few ahead of what the client has taken. Memory stays within the window whatever the object's size, and within the memory budget.
import { releaseBuffer, SepiolaError } from '../../base/mod.ts'
import { ChunkList } from '../common/chunk-list.ts'
import { type MemoryAccount, MINIMUM_BYTES } from '../common/memory-budget.ts'
import type { StoreContext } from './context.ts'
import { type Piece, stripeName, stripesOf } from './layout.ts'
import type { SlowUploads } from './slow-uploads.ts'

/** Bytes in flight of all uploads together: whoever comes too late waits for a write to end. */
export class ByteBudget {
  #left: number
  readonly #max: number
  readonly #waiting: { bytes: number; go: () => void }[] = []
  constructor(max: number) {
    this.#left = max
    this.#max = max
  }
  async take(bytes: number): Promise<void> {
    // One that is larger than everything may go alone.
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
  /** As a piece names it. */
  readonly pool?: string | undefined
  readonly stripeSize: number
  /** Bytes kept back for the head, unless the client is slow or many others keep theirs. */
  readonly headSize: number
  readonly budget: ByteBudget
  readonly slow: SlowUploads
  /** Called and awaited once, before the first stripe is written: `headSize` is settled by then. */
  readonly beforeStripes: () => Promise<void>
  readonly signal: AbortSignal | undefined
}

/** Less is not worth an operation of its own, unless memory is short. */
const WRITE_OUT_MIN = MINIMUM_BYTES
/** An upload may always keep this much while it waits for the next chunk. */
const KEPT_MIN = MINIMUM_BYTES / 2

/** Cuts a stream into head and stripes and writes the stripes: each in one go, or by and by when the client is slow. */
export class StripeWriter implements Disposable {
  /** When the writer last sent data, for the memory budget. */
  sinceMs: number
  /** Pays for the head until the writer is disposed of, and for other data until it is written. */
  readonly #memory: MemoryAccount
  readonly #context: StoreContext
  readonly #options: StripeWriterOptions
  readonly #flying = new Set<Promise<void>>()
  /** Sent for the sake of memory, while the upload waits for its client. */
  readonly #sending = new Set<Promise<void>>()
  #headSize: number
  #head = new ChunkList()
  #keepsHead = false
  #stripe = new ChunkList()
  #stripes = 0
  /** How much of the current stripe has been sent. */
  #offset = 0
  #begun: Promise<void> | undefined
  /** Bytes that wait for more, a kept head aside, and whether they did so at the last tick. */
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
  /** How many bytes at most the head has; all others are in stripes. */
  get headSize(): number {
    return this.#headSize
  }

  /** The chunk must not change afterwards. Resolves when there is room for more. */
  async write(chunk: Uint8Array): Promise<void> {
    this.size += chunk.byteLength
    this.#memory.charge(chunk.byteLength)
    this.#isWriting = true
    let at = 0
    if (this.#head.bytes < this.#headSize) {
      const part = chunk.subarray(0, this.#headSize - this.#head.bytes)
      this.#head.push(part)
      at = part.byteLength
    }
    if (at < chunk.byteLength && this.#headSize > 0 && !this.#keepsHead) {
      this.#keepsHead = this.#options.slow.keepHead(this.#headSize)
      if (!this.#keepsHead) this.#giveUpHead()
    }
    while (at < chunk.byteLength) {
      if (this.#offset + this.#stripe.bytes === this.#options.stripeSize) await this.#send()
      const part = chunk.subarray(at, at + this.#options.stripeSize - this.#offset - this.#stripe.bytes)
      this.#stripe.push(part)
      at += part.byteLength
    }
    if (this.#offset + this.#stripe.bytes === this.#options.stripeSize) await this.#send()
    this.#note()
    if (this.#options.slow.isFull && this.#held >= WRITE_OUT_MIN) await this.#writeOut()
    if (this.#isOverShare) await this.#shrink()
    this.#isWriting = false
    if (this.#error !== undefined) throw this.#error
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

  /** Tells what this upload holds now; `leaving`: bytes that are on their way out, but not there yet. */
  #note(leaving = 0): void {
    const held = this.#stripe.bytes + (this.#keepsHead ? 0 : this.#head.bytes)
    this.#options.slow.hold(held + leaving - this.#held)
    this.#held = held
  }

  /** What was to be the head's becomes the beginning of the first stripe. */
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

  /** Writes out what the upload holds while it waits for its client. */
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

  /** Writes what has gathered of the current stripe; `last`: there will be no more. */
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
        () => {},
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
    await this.settle()
    if (this.#error !== undefined) throw this.#error
  }

  /** Resolves once no write is under way, nor will be; never fails. */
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

/** A run of bytes in one RADOS object. */
interface Extent {
  /** As a piece names it. */
  readonly pool: string
  readonly oid: string
  readonly offset: number
  readonly length: number
}

/** The extents of bytes [from, to) of pieces that begin at `base` of the object. */
export function* extentsOf(bucketId: string, pieces: readonly Piece[], base: number, from: number, to: number): Generator<Extent, void> {
  let start = base
  for (const piece of pieces) {
    const size = piece.size ?? 0
    const stripeSize = piece.stripeSize ?? 0
    if (start >= to) return
    if (start + size > from && size > 0) {
      const first = Math.floor(Math.max(0, from - start) / stripeSize)
      for (let stripe = first; stripe < stripesOf(size, stripeSize); stripe++) {
        const at = start + stripe * stripeSize
        if (at >= to) return
        const begin = Math.max(from, at)
        const end = Math.min(to, at + stripeSize, start + size)
        yield { pool: piece.pool ?? '', oid: stripeName(bucketId, piece.tag ?? '', stripe), offset: begin - at, length: end - begin }
      }
    }
    start += size
  }
}

/** How a read for a client keeps within the memory budget. */
export interface Pacing {
  /** Pays for each chunk until the next is requested. */
  readonly memory: MemoryAccount
  /** The largest chunk, without reading ahead. Default: whole stripes, a window of them ahead. */
  readonly pieceBytes?: number | undefined
}

/** Charges the next piece, of at most `bytes`. @returns its size. */
export const takePiece = (pacing: Pacing | undefined, bytes: number): number =>
  pacing?.memory.takePiece(Math.min(bytes, pacing.pieceBytes ?? bytes)) ?? bytes

/** Reads extents in order, a window of them ahead while memory is plentiful. @throws SepiolaError EIO when data is missing. */
export async function* readExtents(
  context: StoreContext,
  extents: Iterator<Extent, void>,
  signal: AbortSignal | undefined,
  pacing?: Pacing,
): AsyncGenerator<Uint8Array> {
  const reads: { readonly length: number; readonly bytes: Promise<Uint8Array> }[] = []
  let next = extents.next().value
  const fill = (): void => {
    while (next && reads.length < context.limits.window) {
      const { pool, oid, offset, length: whole } = next
      if (reads.length > 0 && pacing && (pacing.pieceBytes !== undefined || !pacing.memory.takeAhead(whole))) return
      const length = reads.length > 0 ? whole : takePiece(pacing, whole)
      next = length < whole ? { pool, oid, offset: offset + length, length: whole - length } : extents.next().value
      const bytes = context.pools.ofStripes(pool).then(async (data) => {
        const read = await data.read(oid, { offset, length, signal })
        if (read.byteLength !== length) throw new SepiolaError('EIO', `${oid} is shorter than its manifest says`)
        return read
      })
      // The failure is thrown when the read's turn comes.
      bytes.catch(() => {})
      reads.push({ length, bytes })
    }
  }
  let current = 0
  try {
    for (fill(); reads[0]; fill()) {
      current = reads[0].length
      yield await (reads.shift() as (typeof reads)[0]).bytes
      pacing?.memory.release(current)
      current = 0
    }
  } finally {
    pacing?.memory.release(current)
    for (const { length, bytes } of reads) void bytes.then(releaseBuffer, () => {}).then(() => pacing?.memory.release(length))
  }
}
