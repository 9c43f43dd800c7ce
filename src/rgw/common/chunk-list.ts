// A list of byte chunks whose memory is proportional to its bytes. A chunk costs about 200 bytes of objects, so a client that sends one byte
// at a time could otherwise take 200 times the memory that it is charged for.

/** Smaller chunks are copied together. */
const SMALL_BYTES = 2048
const BUFFER_BYTES = 8192

export class ChunkList {
  readonly chunks: Uint8Array[] = []
  bytes = 0
  /** Small chunks are copied here. */
  #buffer: Uint8Array | undefined
  #filled = 0

  /** The chunk must not change afterwards. @returns false if the list holds a copy of it. */
  push(chunk: Uint8Array): boolean {
    const { chunks } = this
    const length = chunk.byteLength
    this.bytes += length
    if (length >= SMALL_BYTES || chunks.length === 0) {
      chunks.push(chunk)
      return true
    }
    if (!this.#buffer || this.#filled + length > BUFFER_BYTES) {
      this.#buffer = new Uint8Array(BUFFER_BYTES)
      this.#filled = 0
    }
    // A last chunk in this buffer ends where the new bytes begin.
    const from = chunks.at(-1)?.buffer === this.#buffer.buffer ? (chunks.pop() as Uint8Array).byteOffset : this.#filled
    this.#buffer.set(chunk, this.#filled)
    this.#filled += length
    chunks.push(this.#buffer.subarray(from, this.#filled))
    return false
  }

  shift(): Uint8Array | undefined {
    const chunk = this.chunks.shift()
    this.bytes -= chunk?.byteLength ?? 0
    return chunk
  }
}
