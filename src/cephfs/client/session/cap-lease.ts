// Trust: the time for which caps may be believed after a renewal that the MDS has answered. It is no longer than the MDS waits before it gives them to others.
import type { Clock } from '../../../env/mod.ts'

/** No longer than a new MDS waits for its predecessor's clients. */
const LEASE_MS_MAX = 10_000

/** By both clocks: the monotonic one may stand still while the computer sleeps, and the other may be set. */
interface Moment {
  readonly monotonic: number
  readonly date: number
}
const NEVER: Moment = { monotonic: 0, date: 0 }

export class CapLease {
  readonly #clock: Clock
  #until = NEVER
  readonly #sentAt = new Map<number, Moment>()
  /** The number of the last renewal. */
  last = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }
  get holds(): boolean {
    return this.#clock.monotonic() < this.#until.monotonic && this.#clock.now() < this.#until.date
  }
  /** A renewal, or the opening of a session, is being sent: this is its number. */
  sent(): number {
    this.#sentAt.set(++this.last, { monotonic: this.#clock.monotonic(), date: this.#clock.now() })
    return this.last
  }
  answered(seq: number, timeoutMs: number): void {
    const sentAt = this.#sentAt.get(seq)
    for (const earlier of this.#sentAt.keys()) if (earlier <= seq) this.#sentAt.delete(earlier)
    if (!sentAt) return
    const lastsMs = Math.min(timeoutMs, LEASE_MS_MAX)
    this.#until = { monotonic: sentAt.monotonic + lastsMs, date: sentAt.date + lastsMs }
  }
  end(): void {
    this.#until = NEVER
  }
  /** The connection is gone, and answers with it. */
  unanswered(): void {
    this.#sentAt.clear()
  }
}
