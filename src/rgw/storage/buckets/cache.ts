// A cache with a short time to live, so that requests need not read their user and bucket records every time. A change by another gateway
// becomes visible when the entry expires.
import type { Clock } from '../../../env/mod.ts'

export class TtlCache<T> {
  readonly #clock: Clock
  readonly #ttlMs: number
  readonly #max: number
  readonly #entries = new Map<string, { at: number; value: Promise<T> }>()

  constructor(clock: Clock, ttlMs = 5000, max = 10_000) {
    this.#clock = clock
    this.#ttlMs = ttlMs
    this.#max = max
  }

  /** Returns the cached value or loads it. Concurrent callers share one load, and failures are not cached. */
  get(key: string, load: () => Promise<T>): Promise<T> {
    const now = this.#clock.monotonic()
    const found = this.#entries.get(key)
    if (found && now - found.at < this.#ttlMs) return found.value
    if (this.#entries.size >= this.#max) this.#entries.clear()
    const entry = { at: now, value: load() }
    this.#entries.set(key, entry)
    entry.value.catch(() => {
      if (this.#entries.get(key) === entry) this.#entries.delete(key)
    })
    return entry.value
  }

  delete(key: string): void {
    this.#entries.delete(key)
  }
  clear(): void {
    this.#entries.clear()
  }
}
