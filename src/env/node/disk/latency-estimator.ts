// Makes disk calls on this thread for as long as the disk is quick. To hand a call to the thread pool and hear of its end costs two wake-ups of threads:
// as much as a disk with a good cache takes for the call itself.

const STEP = 1 / 16
/** How far beyond the limit the estimate goes: so that a disk that is quick again is soon taken for quick. */
const BEYOND = 4 * STEP
/** Of the calls that go to the pool so many are made here, to see. */
const PROBE_EVERY = 32

/**
 * Whether calls of one kind are quick: the median of those made on this thread. Not their mean: on a busy machine some wait long for a
 * processor, and would drive all that follow to the pool, which needs more of it.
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
  /** One has been made on this thread. */
  record(ms: number): void {
    const step = ms > this.#medianMs ? STEP : -STEP
    this.#medianMs = Math.min(Math.max(0, this.#medianMs + step * this.#limitMs), (1 + BEYOND) * this.#limitMs)
  }
}
