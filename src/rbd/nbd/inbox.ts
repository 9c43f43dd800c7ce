// The inbox: a queue of receive buffers with unread input. Fields that span buffers are copied, and payloads are returned as views.

export class Inbox {
  readonly #chunks: Uint8Array[] = []
  /** The number of bytes consumed from the first chunk. */
  #at = 0
  #length = 0

  get length(): number {
    return this.#length
  }

  push(chunk: Uint8Array): void {
    if (chunk.byteLength === 0) return
    this.#chunks.push(chunk)
    this.#length += chunk.byteLength
  }

  /** Returns the next `length` bytes, as a view if they are in one buffer. Returns undefined if fewer have arrived. */
  take(length: number): Uint8Array | undefined {
    if (this.#length < length) return undefined
    const first = this.#chunks[0]
    if (first && first.byteLength - this.#at >= length) {
      const view = first.subarray(this.#at, this.#at + length)
      this.#advance(length)
      return view
    }
    const joined = new Uint8Array(length)
    let at = 0
    for (const piece of this.takeUpTo(length)) {
      joined.set(piece, at)
      at += piece.byteLength
    }
    return joined
  }

  /** Returns views of up to `length` available bytes. */
  takeUpTo(length: number): Uint8Array[] {
    const views: Uint8Array[] = []
    let left = Math.min(length, this.#length)
    while (left > 0) {
      const first = this.#chunks[0] as Uint8Array
      const size = Math.min(left, first.byteLength - this.#at)
      views.push(first.subarray(this.#at, this.#at + size))
      this.#advance(size)
      left -= size
    }
    return views
  }

  /** Discards up to `length` available bytes. @returns the number discarded. */
  skip(length: number): number {
    const skipped = Math.min(length, this.#length)
    let left = skipped
    while (left > 0) {
      const size = Math.min(left, (this.#chunks[0] as Uint8Array).byteLength - this.#at)
      this.#advance(size)
      left -= size
    }
    return skipped
  }

  #advance(length: number): void {
    this.#at += length
    this.#length -= length
    if (this.#at === this.#chunks[0]?.byteLength) {
      this.#chunks.shift()
      this.#at = 0
    }
  }
}
