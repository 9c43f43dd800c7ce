// A cache with a short time to live, so that requests need not read their user and bucket records every time. A change by another gateway
// becomes visible when the entry expires. A change by another thread of this gateway is visible immediately: dropping an entry raises a
// shared generation, which every hit compares.

import { reportedElsewhere } from '../../../base/mod.ts'
import type { Clock } from '../../../env/mod.ts'
import type { Tally, TallyName, Threads } from '../../common/threads/mod.ts'

interface Entry<T> {
  readonly at: number
  readonly generation: number
  readonly value: Promise<T>
  /** The value once it has loaded, and its promise until then. */
  latest: T | Promise<T>
}

export class TtlCache<T> {
  readonly #clock: Clock
  readonly #generations: Tally | undefined
  readonly #ttlMs: number
  readonly #max: number
  readonly #entries = new Map<string, Entry<T>>()
  #sweptAt = 0

  constructor(clock: Clock, threads: Threads, name: TallyName, ttlMs = 5000, max = 10_000) {
    this.#clock = clock
    this.#generations = threads.shared && threads.tally(name)
    this.#ttlMs = ttlMs
    this.#max = max
  }

  /** Returns the cached value or loads it. Concurrent callers share one load, and failures are not cached. */
  get(key: string, load: (key: string) => Promise<T>): Promise<T> {
    return this.#entry(key, load).value
  }
  /** As `get`, but a value that has loaded is returned without a promise. */
  getNow(key: string, load: (key: string) => Promise<T>): T | Promise<T> {
    return this.#entry(key, load).latest
  }

  #entry(key: string, load: (key: string) => Promise<T>): Entry<T> {
    const now = this.#clock.monotonic()
    const found = this.#entries.get(key)
    const generation = this.#generations ? this.#generations.get() + this.#generations.get(key) : 0
    if (found?.generation === generation && now - found.at < this.#ttlMs) return found
    this.#dropExpired(now)
    if (this.#entries.size >= this.#max) this.#entries.clear()
    const value = load(key)
    const entry: Entry<T> = { at: now, generation, value, latest: value }
    this.#entries.set(key, entry)
    value
      .then(
        (loaded) => (entry.latest = loaded),
        (error: unknown) => {
          if (this.#entries.get(key) === entry) this.#entries.delete(key)
          throw error
        },
      )
      .catch(reportedElsewhere)
    return entry
  }

  #dropExpired(now: number): void {
    if (now - this.#sweptAt < this.#ttlMs) return
    this.#sweptAt = now
    for (const [key, { at }] of this.#entries) if (now - at >= this.#ttlMs) this.#entries.delete(key)
  }

  delete(key: string): void {
    this.#generations?.add(1, key)
    this.#entries.delete(key)
  }
  clear(): void {
    this.#generations?.add(1)
    this.#entries.clear()
  }
}
