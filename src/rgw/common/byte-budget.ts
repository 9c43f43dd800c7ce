// A limit on the bytes that are in flight together.

/** Limits the bytes in flight of all uploads. A caller that would exceed the limit waits for a write to finish. */
export class ByteBudget {
  #left: number
  readonly #max: number
  readonly #waiting: { bytes: number; go: () => void }[] = []
  constructor(max: number) {
    this.#left = max
    this.#max = max
  }
  async take(bytes: number): Promise<void> {
    // A write that is larger than the whole budget runs alone.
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
