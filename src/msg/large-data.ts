// The reader for a frame's large data. The data gets its own buffer and is checksummed as it arrives, while it is in the CPU cache.
import { hashPiecesInto, PIECE_BYTES } from '../base/mod.ts'
import type { ByteQueue } from './byte-queue.ts'

/** Receives one large data segment and computes its piece checksums. */
export class LargeData {
  /** XXH32 of each 4 KiB. */
  readonly sums: Uint32Array
  /** False if the sums are not wanted, and stay zero. */
  readonly isSummed: boolean
  readonly #length: number
  #summed = 0
  #whole: Uint8Array | undefined

  constructor(length: number, isSummed = true) {
    this.isSummed = isSummed
    this.#length = length
    this.sums = new Uint32Array(Math.ceil(length / PIECE_BYTES))
  }

  /** Consumes the available input and returns the data once it is complete. `onPart` receives each byte once, in order. */
  read(input: Pick<ByteQueue, 'takeAlone' | 'begun'>, onPart?: (part: Uint8Array) => void): Uint8Array | undefined {
    if (this.#whole) return this.#whole
    this.#whole = input.takeAlone(this.#length)
    const data = this.#whole ?? input.begun
    // Four pieces are hashed at a time.
    const end = this.#whole ? this.sums.length : Math.floor(data.length / PIECE_BYTES) & ~3
    if (this.isSummed) hashPiecesInto(this.sums, data, this.#summed, end)
    onPart?.(data.subarray(this.#summed * PIECE_BYTES, end * PIECE_BYTES))
    this.#summed = end
    return this.#whole
  }
}
