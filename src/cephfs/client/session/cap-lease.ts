// The cap lease: the period after an acknowledged renewal during which the client may rely on its caps. The lease expires no later than the
// MDS may issue those caps to other clients.
import { CAP_LEASE_MS_MAX } from '../../../../proto/mod.ts'
import type { Clock } from '../../../env/mod.ts'

/** A time on both clocks. The monotonic clock may stop while the machine is suspended, and the wall clock may be changed. */
interface Moment {
  readonly monotonic: number
  readonly date: number
}
const NEVER: Moment = { monotonic: 0, date: 0 }

export class CapLease {
  readonly #clock: Clock
  #until = NEVER
  readonly #sentAt = new Map<number, Moment>()
  /** The sequence number of the last renewal. */
  last = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }
  get holds(): boolean {
    return this.#clock.monotonic() < this.#until.monotonic && this.#clock.now() < this.#until.date
  }
  /** Records that a renewal or session open is being sent, and returns its sequence number. */
  sent(): number {
    this.#sentAt.set(++this.last, { monotonic: this.#clock.monotonic(), date: this.#clock.now() })
    return this.last
  }
  answered(seq: number, timeoutMs: number): void {
    const sentAt = this.#sentAt.get(seq)
    for (const earlier of this.#sentAt.keys()) if (earlier <= seq) this.#sentAt.delete(earlier)
    if (!sentAt) return
    const lastsMs = Math.min(timeoutMs, CAP_LEASE_MS_MAX)
    this.#until = { monotonic: sentAt.monotonic + lastsMs, date: sentAt.date + lastsMs }
  }
  end(): void {
    this.#until = NEVER
  }
  /** Forgets the unacknowledged renewals after the connection is lost. */
  unanswered(): void {
    this.#sentAt.clear()
  }
}
