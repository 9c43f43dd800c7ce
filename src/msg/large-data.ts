// Large data of a frame, which gets a buffer to itself and is summed as it comes, while it is in the processor's cache.
import { hashPiecesInto, PIECE_BYTES } from '../base/mod.ts'
import type { ByteQueue } from './byte-queue.ts'

export class LargeData {
  /** XXH32 of each 4 KiB. */
  readonly sums: Uint32Array
  readonly #length: number
  #summed = 0
  #whole: Uint8Array | undefined

  constructor(length: number) {
    this.#length = length
    this.sums = new Uint32Array(Math.ceil(length / PIECE_BYTES))
  }

  /** @param onPart sees each byte once, in order. @returns all of it, once it has come. */
  read(input: Pick<ByteQueue, 'takeAlone' | 'begun'>, onPart?: (part: Uint8Array) => void): Uint8Array | undefined {
    if (this.#whole) return this.#whole
    this.#whole = input.takeAlone(this.#length)
    const data = this.#whole ?? input.begun
    // Four pieces are hashed at a time.
    const end = this.#whole ? this.sums.length : Math.floor(data.length / PIECE_BYTES) & ~3
    hashPiecesInto(this.sums, data, this.#summed, end)
    onPart?.(data.subarray(this.#summed * PIECE_BYTES, end * PIECE_BYTES))
    this.#summed = end
    return this.#whole
  }
}
