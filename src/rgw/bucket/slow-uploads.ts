// Bounds what all uploads under way hold in memory, until it fills a stripe or goes with the head. Every few seconds each writes out what it has held since
// the last time, when all together hold too much each does so at once, and few keep the first bytes of a large object for its head: so thousands
// of clients that send a little now and then cost little memory.
import { PassingSet } from '../../base/mod.ts'
import type { Timers } from '../../env/mod.ts'

const PERIOD_MS = 5000
const HEADS_MAX = 64

export interface Holding {
  /** What was held the last time already is to be written out. */
  tick(): void
}

export class SlowUploads {
  readonly #timers: Timers
  readonly #maxBytes: number
  readonly #uploads = new PassingSet<Holding>()
  #timer: { cancel(): void } | undefined
  #bytes = 0
  #heads = 0

  constructor(timers: Timers, maxBytes: number) {
    this.#timers = timers
    this.#maxBytes = maxBytes
  }

  add(upload: Holding): void {
    this.#uploads.add(upload)
    this.#timer ??= this.#timers.every(PERIOD_MS, () => {
      for (const one of this.#uploads) one.tick()
      if (this.#uploads.size > 0) return
      this.#timer?.cancel()
      this.#timer = undefined
    })
  }
  delete(upload: Holding): void {
    this.#uploads.delete(upload)
  }

  /** Kept heads do not count. */
  hold(change: number): void {
    this.#bytes += change
  }
  get isFull(): boolean {
    return this.#bytes > this.#maxBytes
  }

  /** Whether one more may keep a full head in memory until its upload is complete; `dropHead` must follow. */
  keepHead(): boolean {
    if (this.#heads >= HEADS_MAX) return false
    this.#heads++
    return true
  }
  dropHead(): void {
    this.#heads--
  }
}
