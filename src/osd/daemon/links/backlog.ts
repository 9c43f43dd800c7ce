// Measures how far a session to another OSD is behind. Heartbeats use the same session as data, and every message is acknowledged, so the
// measurement covers a path that carries heartbeats but no data. A session also falls behind on a saturated link, which is no fault, so
// the data that crosses the link meanwhile is credited.
import { PROBE_BYTES } from '../../../msg/mod.ts'
import type { Session } from '../../../msg/types.ts'

/** A link counts as busy at this share of the rate that a probe demands. The gap keeps a link near the limit from flapping. */
const BUSY_SHARE = 2 / 3
/**
 * The limit, in grace periods, of the credit for progress and of the debt for a lack of it. A large message is acknowledged only as a whole,
 * so it must pay for the time before and after its acknowledgement.
 */
const CREDIT_GRACES_MAX = 2.5
/** A long backlog is sampled no further, because only its oldest part counts. */
const MARKS_MAX = 64

export class Backlog {
  readonly session: Session
  /** The total number of bytes that had been queued at each time, for the totals that are not yet acknowledged. */
  readonly #marks: { readonly atMs: number; readonly bytes: number }[] = []
  #acknowledgedBytes = 0
  #receivedBytes = 0
  #busyUntilMs = 0

  constructor(session: Session) {
    this.session = session
  }

  /** @param incoming the session that the peer has opened. */
  sample(incoming: Session | undefined, nowMs: number, graceMs: number): void {
    const { acknowledgedBytes = 0, pendingBytes } = this.session
    const receivedBytes = incoming?.receivedBytes ?? 0
    // Data that crossed while the session kept up says nothing about a fault that has begun since.
    if (this.lagMs(nowMs) >= graceMs / 2) {
      const bytes = Math.max(acknowledgedBytes - this.#acknowledgedBytes, receivedBytes - this.#receivedBytes)
      const creditMs = (graceMs * bytes) / (BUSY_SHARE * PROBE_BYTES)
      const limitMs = CREDIT_GRACES_MAX * graceMs
      this.#busyUntilMs = Math.min(nowMs + limitMs, Math.max(this.#busyUntilMs, nowMs - limitMs) + creditMs)
    } else this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs)
    this.#acknowledgedBytes = acknowledgedBytes
    this.#receivedBytes = receivedBytes
    while (this.#marks[0] && this.#marks[0].bytes <= acknowledgedBytes) this.#marks.shift()
    if (pendingBytes > 0 && this.#marks.length < MARKS_MAX) this.#marks.push({ atMs: nowMs, bytes: acknowledgedBytes + pendingBytes })
  }
  /** Returns the age of the oldest unacknowledged message. */
  lagMs(nowMs: number): number {
    return nowMs - (this.#marks[0]?.atMs ?? nowMs)
  }
  /** Whether the link has recently moved data at a useful rate, although the session was behind. */
  isBusy(nowMs: number, graceMs: number): boolean {
    // A slower link also earns credit with every sample, but never a reserve.
    return this.#busyUntilMs - nowMs > graceMs / 4
  }
}
