// The receive queue of a connection. Returns pieces of a known length with as few copies as possible.
//
//   socket -> the read buffer shared by all queues -> a small piece: appended to a slab
//                                                  -> a large piece: copied to its own buffer
//   socket -> the rest of a large piece, directly into its buffer
import { allocateBytes, allocateForDisk, EMPTY_BYTES } from '../base/mod.ts'

/** A payload keeps at most this many times its size of receive buffer alive; smaller ones are copied out. */
const VIEW_SHARE = 16
/** The size of one read: small enough that the data is still in the CPU cache when it is hashed. */
const READ_BYTES = 256 << 10
/** Below this size, a direct read into the destination is not worthwhile. */
const PLACE_BYTES_MIN = 64 << 10
const SLAB_BYTES = 64 << 10
const SLAB_PIECE_BYTES_MAX = SLAB_BYTES / 4
const NO_VIEW = new DataView(EMPTY_BYTES.buffer)

/** The memory is not zeroed, because every byte is written before it is read. */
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

/** A connection's received bytes, which a parser takes out in pieces of a known length. */
export class ByteQueue {
  readonly #chunks: Uint8Array[] = []
  #at = 0 // in the first chunk
  /** The last chunk, while it is still in the shared read buffer. */
  #sharedChunk: Uint8Array | undefined
  /** An incomplete piece that began in an earlier chunk. #filled is its length so far. */
  #partial: Uint8Array | undefined
  #filled = 0
  /** The chunk that `view` covers. */
  #viewed: Uint8Array | undefined
  /** Holds the bytes of the last `takeViewed`. */
  view: DataView = NO_VIEW
  /** True if large data is going to be stored by an OSD, so that it is allocated for disk I/O. */
  isForDisk = false

  /** Appends a chunk and takes ownership of it. If the chunk was read into `place()`, call `keep` before any connection reads again. */
  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return
    this.#chunks.push(chunk)
    if (chunk.buffer === readBufferView.buffer) this.#sharedChunk = chunk
  }

  /** Returns the buffer into which the next bytes should be read to avoid a copy. */
  place(): Uint8Array {
    const partial = this.#partial
    if (!partial || this.#chunks.length > 0 || partial.length - this.#filled < PLACE_BYTES_MIN) return readBuffer
    return partial.subarray(this.#filled, this.#filled + READ_BYTES)
  }

  /** Copies any unconsumed bytes out of the shared read buffer. */
  keep(): void {
    const landed = this.#sharedChunk
    this.#sharedChunk = undefined
    if (landed && this.#chunks.length > 0) this.#chunks[this.#chunks.length - 1] = landed.slice()
  }

  /** The bytes received so far of an incomplete piece. */
  get begun(): Uint8Array {
    return this.#partial?.subarray(0, this.#filled) ?? EMPTY_BYTES
  }

  /**
   * Returns `length` contiguous bytes, which may share a buffer with other pieces. If it returns undefined, call it again with the same
   * length after more data has arrived.
   */
  take(length: number): Uint8Array | undefined {
    if (length === 0) return EMPTY_BYTES
    const first = this.#chunks[0]
    if (!first) return undefined
    if (!this.#partial && first !== this.#sharedChunk && first.length - this.#at >= length)
      return new Uint8Array(first.buffer, first.byteOffset + this.#advance(length), length)
    return this.#fill((this.#partial ??= allocatePiece(length)))
  }

  /** Like `take`, but returns large data in its own buffer. */
  takeAlone(length: number): Uint8Array | undefined {
    return this.#fill((this.#partial ??= this.isForDisk ? allocateForDisk(length) : allocateBytes(length)))
  }

  /**
   * Like `take`, for bytes that the caller parses immediately. One DataView is reused for a whole chunk. @returns their offset in `view`.
   */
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

  /** @returns the previous offset in the first chunk. */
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

/** Returns received data in a form that is safe to retain. The data is copied if it would keep a much larger buffer alive. */
export function ownData(data: Uint8Array): Uint8Array {
  if (data.length * VIEW_SHARE >= data.buffer.byteLength) return data
  const own = new Uint8Array(allocate(data.length))
  own.set(data)
  return own
}
