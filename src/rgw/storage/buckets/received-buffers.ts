// Returns the buffers of an upload's body to the pool as soon as their bytes are stored. Left to the garbage collector, they would pile up
// to a multiple of the memory budget, or cost a full collection several times per second.
import { type Chunks, POOLED_BYTES_MIN, releaseReceived } from '../../../base/mod.ts'

/**
 * Counts the bytes of each buffer that still have to be written. Only a buffer that its connection has filled and marked is released. After
 * a failure nothing is reported as written, because an operation may still be using the bytes.
 */
export class ReceivedBuffers {
  readonly #unwritten = new Map<ArrayBufferLike, number>()
  /** The latest chunk. More chunks may come from its buffer, but none from an earlier buffer. */
  #latest: Uint8Array | undefined

  /** Announces the next chunk of the body, or its end. */
  next(chunk: Uint8Array | undefined): void {
    if (chunk && chunk.buffer.byteLength < POOLED_BYTES_MIN) return
    const before = this.#latest
    this.#latest = chunk
    if (before) this.#releaseIfUnused(before)
  }

  /** Records that a part of the latest chunk waits to be written. */
  hold(part: Uint8Array): void {
    const { buffer } = part
    if (buffer.byteLength >= POOLED_BYTES_MIN) this.#unwritten.set(buffer, (this.#unwritten.get(buffer) ?? 0) + part.byteLength)
  }

  written(parts: Chunks): void {
    for (const part of parts) {
      const before = this.#unwritten.get(part.buffer)
      if (before === undefined) continue
      if (before > part.byteLength) this.#unwritten.set(part.buffer, before - part.byteLength)
      else this.#unwritten.delete(part.buffer)
      this.#releaseIfUnused(part)
    }
  }

  #releaseIfUnused(part: Uint8Array): void {
    if (part.buffer !== this.#latest?.buffer && !this.#unwritten.has(part.buffer)) releaseReceived(part)
  }
}
