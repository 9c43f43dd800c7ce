// Decides whether to make disk calls on this thread, based on their recent latency. A call through the thread pool costs two thread
// wake-ups, which is as much as the call itself on a disk with a good cache.

const STEP = 1 / 16
/** The maximum by which the estimate exceeds the limit, so that it recovers soon when the disk is fast again. */
const BEYOND = 4 * STEP
/** While calls go to the pool, every nth call is made on this thread as a probe. */
const PROBE_EVERY = 32

/**
 * Estimates the median latency of one kind of call on this thread. The mean is unsuitable: on a busy machine a few calls wait long for a
 * CPU, and would push all later calls to the pool, which needs even more CPU.
 */
export class LatencyEstimator {
  readonly #limitMs: number
  #medianMs = 0
  #elsewhere = 0

  constructor(limitMs: number) {
    this.#limitMs = limitMs
  }
  /** Whether to make the next call on this thread. */
  shouldRunInline(): boolean {
    return this.#medianMs <= this.#limitMs || ++this.#elsewhere % PROBE_EVERY === 0
  }
  /** Records the duration of a call made on this thread. */
  record(ms: number): void {
    const step = ms > this.#medianMs ? STEP : -STEP
    this.#medianMs = Math.min(Math.max(0, this.#medianMs + step * this.#limitMs), (1 + BEYOND) * this.#limitMs)
  }
}
