// Measures how far a session to another OSD is behind. Heartbeats use the same session as data, and every message is acknowledged, so the
// measurement covers a path that carries heartbeats but no data. A session also falls behind on a saturated link, which is no fault, so
// the data that crosses the link meanwhile is credited.
import { PROBE_BYTES } from '../../../msg/mod.ts'
import type { Session } from '../../../msg/types.ts'

/** A link counts as busy at this share of the rate that a probe demands. The gap keeps a link near the limit from flapping. */
const BUSY_SHARE = 2 / 3
/** A long backlog is sampled no further, because only its oldest part counts. */
const MARKS_MAX = 64

/** The time that the data in one direction has paid for. */
class Credit {
  untilMs = 0
  #totalBytes = 0
  readonly #limitGraces: number

  /** @param limitGraces limits both the credit for progress and the debt for a lack of it, in grace periods. */
  constructor(limitGraces: number) {
    this.#limitGraces = limitGraces
  }

  sample(totalBytes: number, isBehind: boolean, nowMs: number, graceMs: number): void {
    const earnedMs = (graceMs * Math.max(0, totalBytes - this.#totalBytes)) / (BUSY_SHARE * PROBE_BYTES)
    const limitMs = this.#limitGraces * graceMs
    this.#totalBytes = totalBytes
    // Data that crossed while the session kept up says nothing about a fault that has begun since.
    if (isBehind) this.untilMs = Math.min(nowMs + limitMs, Math.max(this.untilMs, nowMs - limitMs) + earnedMs)
    else this.untilMs = Math.max(this.untilMs, nowMs)
  }
}

export class Backlog {
  readonly session: Session
  /** The total number of bytes that had been queued at each time, for the totals that are not yet acknowledged. */
  readonly #marks: { readonly atMs: number; readonly bytes: number }[] = []
  /** A large message is acknowledged only as a whole, so it must pay for a long time before and after its acknowledgement. */
  readonly #outward = new Credit(2.5)
  /** Data in the other direction delays the acknowledgements. It is counted as it arrives. */
  readonly #inward = new Credit(1)

  constructor(session: Session) {
    this.session = session
  }

  /** @param incoming the session that the peer has opened. */
  sample(incoming: Session | undefined, nowMs: number, graceMs: number): void {
    const { acknowledgedBytes = 0, pendingBytes } = this.session
    const isBehind = this.lagMs(nowMs) >= graceMs / 2
    this.#outward.sample(acknowledgedBytes, isBehind, nowMs, graceMs)
    this.#inward.sample(incoming?.receivedBytes ?? 0, isBehind, nowMs, graceMs)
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
    return Math.max(this.#outward.untilMs, this.#inward.untilMs) - nowMs > graceMs / 4
  }
}
