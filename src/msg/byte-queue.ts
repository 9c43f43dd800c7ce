// The received bytes of a connection, taken out in pieces of known length with as few copies as can be.
//
//   socket -> the landing, shared by all queues -> a small piece: copied to a slab, behind the one before
//                                               -> a large piece: copied to a buffer of its own
//   socket -> the rest of a large piece, straight to its buffer
import { allocateBytes, allocateForDisk, EMPTY_BYTES } from '../base/mod.ts'

/** A payload keeps at most this many times its size of receive buffer alive; smaller ones are copied out. */
const VIEW_SHARE = 16
/** So much is read at a time: it is still in the processor's cache when it is hashed. */
const READ_BYTES = 256 << 10
/** For less a read of its own does not pay. */
const PLACE_BYTES_MIN = 64 << 10
const SLAB_BYTES = 64 << 10
const SLAB_PIECE_BYTES_MAX = SLAB_BYTES / 4
const NO_VIEW = new DataView(EMPTY_BYTES.buffer)

/** Not zeroed: every byte is written before anyone sees it. */
const allocate = (length: number): ArrayBufferLike => Buffer.allocUnsafeSlow(length).buffer

const readBuffer = new Uint8Array(allocate(READ_BYTES))
const readBufferView = new DataView(readBuffer.buffer)
let slab: ArrayBufferLike = EMPTY_BYTES.buffer
let slabUsed = SLAB_BYTES

function allocatePiece(length: number): Uint8Array {
  if (length > SLAB_PIECE_BYTES_MAX) return allocateBytes(length)
  if (slabUsed + length > SLAB_BYTES) {
    slab = allocate(SLAB_BYTES)
    slabUsed = 0
  }
  slabUsed += length
  return new Uint8Array(slab, slabUsed - length, length)
}

export class ByteQueue {
  readonly #chunks: Uint8Array[] = []
  #at = 0 // in the first chunk
  /** The last chunk, while it lies in the landing. */
  #sharedChunk: Uint8Array | undefined
  /** What began in an earlier chunk, and how much of it there is. */
  #partial: Uint8Array | undefined
  #filled = 0
  /** The chunk that `view` shows. */
  #viewed: Uint8Array | undefined
  /** Holds the bytes of the last `takeViewed`. */
  view: DataView = NO_VIEW
  /** Whether large data is an OSD's to store. */
  isForDisk = false

  /** The queue owns the chunk from here on. After one that was read to `place()`, `keep` must be called before any connection reads again. */
  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return
    this.#chunks.push(chunk)
    if (chunk.buffer === readBufferView.buffer) this.#sharedChunk = chunk
  }

  /** Where the next bytes are best read to: whoever does saves a copy. */
  place(): Uint8Array {
    const partial = this.#partial
    if (!partial || this.#chunks.length > 0 || partial.length - this.#filled < PLACE_BYTES_MIN) return readBuffer
    return partial.subarray(this.#filled, this.#filled + READ_BYTES)
  }

  /** Copies what has not been taken out of the landing. */
  keep(): void {
    const landed = this.#sharedChunk
    this.#sharedChunk = undefined
    if (landed && this.#chunks.length > 0) this.#chunks[this.#chunks.length - 1] = landed.slice()
  }

  /** The beginning of a piece that has not come whole. */
  get begun(): Uint8Array {
    return this.#partial?.subarray(0, this.#filled) ?? EMPTY_BYTES
  }

  /** `length` bytes in one piece, which may share a buffer with others; undefined: ask for the same again once more has come. */
  take(length: number): Uint8Array | undefined {
    if (length === 0) return EMPTY_BYTES
    const first = this.#chunks[0]
    if (!first) return undefined
    if (!this.#partial && first !== this.#sharedChunk && first.length - this.#at >= length)
      return new Uint8Array(first.buffer, first.byteOffset + this.#advance(length), length)
    return this.#fill((this.#partial ??= allocatePiece(length)))
  }

  /** As `take`, for large data, which gets a buffer of its own. */
  takeAlone(length: number): Uint8Array | undefined {
    return this.#fill((this.#partial ??= this.isForDisk ? allocateForDisk(length) : allocateBytes(length)))
  }

  /** As `take`, for bytes that are read at once, with one DataView for a whole chunk. @returns where they begin in `view`. */
  takeViewed(length: number): number | undefined {
    const first = this.#chunks[0]
    const isInFirst = first && !this.#partial && first.length - this.#at >= length
    const bytes = isInFirst ? first : this.take(length)
    // An idle connection holds no receive buffer.
    if (!bytes) this.view = NO_VIEW
    else if (bytes === this.#sharedChunk) this.view = readBufferView
    else if (bytes !== this.#viewed) this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    this.#viewed = bytes
    return isInFirst ? this.#advance(length) : bytes && 0
  }

  #fill(target: Uint8Array): Uint8Array | undefined {
    while (this.#filled < target.length) {
      const chunk = this.#chunks[0]
      if (!chunk) return undefined
      const n = Math.min(target.length - this.#filled, chunk.length - this.#at)
      const isThere =
        chunk !== this.#sharedChunk && chunk.buffer === target.buffer && chunk.byteOffset + this.#at === target.byteOffset + this.#filled
      if (!isThere) target.set(n === chunk.length ? chunk : chunk.subarray(this.#at, this.#at + n), this.#filled)
      this.#filled += n
      this.#advance(n)
    }
    this.#partial = undefined
    this.#filled = 0
    return target
  }

  /** @returns where it stood in the first chunk. */
  #advance(n: number): number {
    const from = this.#at
    this.#at += n
    if (this.#at >= (this.#chunks[0] as Uint8Array).length) {
      this.#chunks.shift()
      this.#at = 0
    }
    return from
  }
}

/** Received data as it may be kept for long. */
export function ownData(data: Uint8Array): Uint8Array {
  if (data.length * VIEW_SHARE >= data.buffer.byteLength) return data
  const own = new Uint8Array(allocate(data.length))
  own.set(data)
  return own
}
