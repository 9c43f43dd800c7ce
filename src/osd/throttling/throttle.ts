// A counting semaphore that grants slots in order of request. The number of slots may change at any time.
export class Throttle {
  readonly #max: () => number
  readonly #onUse: (used: number, isUnused?: boolean) => void
  #used = 0
  readonly #waiting: { readonly granted: () => void; cancelled: boolean }[] = []

  /** `onUse` is called with the number of slots in use whenever it changes. */
  constructor(max: () => number, onUse: (used: number, isUnused?: boolean) => void = () => {}) {
    this.#max = max
    this.#onUse = onUse
  }
  get used(): number {
    return this.#used
  }
  tryTake(): boolean {
    if (this.#used >= this.#max()) return false
    this.#onUse(++this.#used)
    return true
  }
  /**
   * Calls `granted` when a slot is free, which may be immediately. The returned function cancels the request. A granted slot must be freed
   * with `release`.
   */
  take(granted: () => void): () => void {
    const request = { granted, cancelled: false }
    this.#waiting.push(request)
    this.#grant()
    return () => {
      request.cancelled = true
    }
  }
  /** @param isUnused no work was done in the slot. */
  release(isUnused = false): void {
    this.#onUse(--this.#used, isUnused)
    this.#grant()
  }
  /** Grants waiting requests after the number of slots has grown. */
  reconsider(): void {
    this.#grant()
  }
  #grant(): void {
    while (this.#waiting.length > 0 && this.#used < this.#max()) {
      const next = this.#waiting.shift() as { granted: () => void; cancelled: boolean }
      if (next.cancelled) continue
      this.#onUse(++this.#used)
      next.granted()
    }
  }
}
