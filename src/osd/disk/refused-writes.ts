// Counts the writes that this OSD has recently refused for lack of space. An upload that fills the disk is refused and then removed, so the
// disk is full only for a moment, and the map shows no more than `nearfull`. The count lets the health checks report such refusals.
import { type OSDMap, OsdState } from '../../maps/mod.ts'

/** The time after the last refusal for which the refusals are reported. */
const REPORTED_MS = 5 * 60_000
const SHORT_OF_SPACE = OsdState.nearfull | OsdState.backfillfull | OsdState.full

export class RefusedWrites {
  #count = 0
  #lastMs = 0
  /** The full ratio under which the writes were refused. */
  #fullRatio = 0

  note(nowMs: number, map: OSDMap): void {
    this.#count++
    this.#lastMs = nowMs
    this.#fullRatio = map.fullRatio
  }

  /** Returns the number of recent refusals. They are forgotten when no OSD is nearly full any more, or when the full ratio is raised. */
  count(nowMs: number, map: OSDMap, usedRatio: number): number {
    if (this.#count === 0) return 0
    const isShort = usedRatio >= map.nearfullRatio || map.osds.some(({ up, state }) => up && (state & SHORT_OF_SPACE) !== 0)
    if (!isShort || map.fullRatio > this.#fullRatio || nowMs - this.#lastMs > REPORTED_MS) this.#count = 0
    return this.#count
  }
}
