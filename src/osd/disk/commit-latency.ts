// The recent commit latency, which `osd perf` shows. It is the time from queueing a transaction until the transaction is durable.

/** The average covers the current window and the previous one. */
const WINDOW_MS = 5000

interface Window {
  readonly sinceMs: number
  count: number
  sumMs: number
}
const empty = (sinceMs: number): Window => ({ sinceMs, count: 0, sumMs: 0 })

export class CommitLatency {
  #before = empty(Number.NEGATIVE_INFINITY)
  #now = empty(Number.NEGATIVE_INFINITY)

  #turn(nowMs: number): void {
    const age = nowMs - this.#now.sinceMs
    if (age < WINDOW_MS) return
    this.#before = age < 2 * WINDOW_MS ? this.#now : empty(nowMs)
    this.#now = empty(nowMs)
  }
  /** Records the commit of a transaction that was queued at `sinceMs`. */
  note(sinceMs: number, nowMs: number): void {
    this.#turn(nowMs)
    this.#now.count++
    this.#now.sumMs += nowMs - sinceMs
  }
  /** Returns the average in milliseconds, or 0 if there were no recent commits. */
  average(nowMs: number): number {
    this.#turn(nowMs)
    const count = this.#before.count + this.#now.count
    return count === 0 ? 0 : (this.#before.sumMs + this.#now.sumMs) / count
  }
}
