// What the probes have shown about the link to one OSD. A link that has failed counts as repaired only after it has worked for a while, and
// a link that flaps must work for twice as long as it last did.
import { isMtuState, type PathState } from '../../../base/mod.ts'

/** A failure counts as a flap if the link had worked for at most this many settling times. */
const FLAP_SETTLINGS = 2

export interface Finding {
  readonly state: PathState
  /** Whether the peer's probe found the state, instead of this OSD's. */
  readonly isInward: boolean
}

export class LinkHistory {
  /** The current failure, or undefined if the last probe succeeded. */
  failure: Finding | undefined
  /** The start of the first probe in the current series of failures or successes. */
  sinceMs = Number.NEGATIVE_INFINITY
  /** Whether the link has failed again soon after a repair. It stays set until the link has settled. */
  isFlapping = false
  #lastState: PathState = 'works'
  #needsSettling = false
  #longestWorkingMs = 0
  readonly #settleMs: () => number

  constructor(settleMs: () => number) {
    this.#settleMs = settleMs
  }

  note(finding: Finding, startMs: number): void {
    const before = this.#lastState
    this.#lastState = finding.state
    if (finding.state === 'works') {
      if (this.failure) this.sinceMs = startMs
      this.failure = undefined
      if (this.isSettled(startMs)) this.isFlapping = false
      return
    }
    if (!this.failure) this.#beginFailure(startMs)
    // Random loss sometimes hits only the large packets of a probe, but it does not repeat the pattern.
    const isChance = isMtuState(finding.state) && (this.isFlapping || (before !== 'works' && before !== finding.state))
    // The data of the previous probe can still fill a slow link.
    const isClogged = finding.state === 'silent' && this.failure?.state === 'slow'
    this.failure = isChance || isClogged ? { ...finding, state: 'slow' } : finding
  }
  #beginFailure(startMs: number): void {
    this.isFlapping = this.#needsSettling && !this.#isOver(startMs)
    this.#longestWorkingMs = this.isFlapping ? Math.max(this.#longestWorkingMs, startMs - this.sinceMs) : 0
    this.#needsSettling = this.isFlapping
    this.sinceMs = startMs
  }

  /** Makes the link wait for the settling time after its latest failure. */
  demandSettling(): void {
    this.#needsSettling = true
  }
  isSettled(nowMs: number): boolean {
    if (this.failure) return false
    const waitMs = Math.max(this.#settleMs(), 2 * Math.min(this.#longestWorkingMs, FLAP_SETTLINGS * this.#settleMs()))
    return !this.#needsSettling || nowMs - this.sinceMs >= waitMs
  }
  /** Whether a new failure would be unrelated to the earlier failures. */
  #isOver(nowMs: number): boolean {
    return this.isSettled(nowMs) && nowMs - this.sinceMs > FLAP_SETTLINGS * this.#settleMs()
  }
}
