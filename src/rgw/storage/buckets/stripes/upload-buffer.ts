// The buffer in which an upload collects its next piece. It grows with the bytes that arrive, so declaring a large body costs no memory.
import { allocateRounded, copyBytes, EMPTY_BYTES, floorPowerOfTwo, POOLED_BYTES_MIN, returnSlot, takeSlot } from '../../../../base/mod.ts'
import { type MemoryAccount, MINIMUM_BYTES } from '../../../common/memory-account.ts'

/** An upload may always keep this much while it waits for its client. More is collected in a whole piece of the budget. */
export const KEPT_BYTES = MINIMUM_BYTES / 2

/** Writes the next bytes of an object, encrypted, to `into`. Undefined for a plain object. */
export type Encrypt = ((chunk: Uint8Array, into: Uint8Array) => unknown) | undefined

export class UploadBuffer {
  filled = 0
  readonly #memory: MemoryAccount
  readonly #maxBytes: number
  readonly #usesSlot: boolean
  #bytes: Uint8Array = EMPTY_BYTES

  /** @param maxBytes at most a slot. */
  constructor(memory: MemoryAccount, maxBytes: number, usesSlot: boolean) {
    this.#memory = memory
    this.#maxBytes = maxBytes
    this.#usesSlot = usesSlot
  }

  get data(): Uint8Array {
    return this.filled === this.#bytes.length ? this.#bytes : this.#bytes.subarray(0, this.filled)
  }
  /** Whether the buffer is a piece of the budget, and so cannot grow. */
  get isPiece(): boolean {
    return this.#bytes.length > KEPT_BYTES
  }
  get isFull(): boolean {
    return this.filled === (this.isPiece ? this.#bytes.length : this.#maxBytes)
  }

  /** Returns the unfilled part, after growing for `wanted` more bytes as far as possible. */
  space(wanted: number): Uint8Array {
    const needed = Math.min(this.#maxBytes, this.filled + wanted)
    if (needed > this.#bytes.length && !this.isPiece) {
      const larger = this.#allocate(needed)
      copyBytes(this.data, larger)
      this.#memory.release(this.#bytes.length)
      this.#bytes = larger
    }
    return this.#bytes.subarray(this.filled)
  }

  #allocate(needed: number): Uint8Array {
    if (needed > KEPT_BYTES) return (this.#usesSlot ? takeSlot : allocateRounded)(this.#memory.takePiece(this.#maxBytes))
    const bytes = new Uint8Array(Math.min(this.#maxBytes, floorPowerOfTwo(2 * needed - 1)))
    this.#memory.charge(bytes.length)
    return bytes
  }

  /** @returns the number of bytes that fitted. A small plain chunk that fills the buffer is kept instead of copied. */
  append(chunk: Uint8Array, encrypt?: Encrypt): number {
    const before = this.filled
    if (!encrypt && this.#bytes.length === 0 && chunk.length === this.#maxBytes && chunk.buffer.byteLength < POOLED_BYTES_MIN) {
      this.#memory.charge(chunk.length)
      this.#bytes = chunk
      this.filled = chunk.length
    } else {
      const space = this.space(chunk.length)
      const transfer = encrypt ?? copyBytes
      transfer(chunk.subarray(0, space.length), space)
      this.filled += Math.min(chunk.length, space.length)
    }
    return this.filled - before
  }

  /** No operation may still be using the data, unless it has pinned it. */
  release(): void {
    this.#memory.release(this.#bytes.length)
    if (this.isPiece) returnSlot(this.#bytes)
    this.#bytes = EMPTY_BYTES
    this.filled = 0
  }
}
