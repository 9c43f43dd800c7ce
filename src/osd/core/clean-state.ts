// The transition of a PG to clean, which means that every required replica exists and is complete. A clean PG discards its past intervals
// and removes stray replicas. The primary shares the new state, and the results of scrubs, with the members.

import { sameList } from '../../base/mod.ts'
import { chooseFor } from './choose-by-pool-type.ts'
import type { Effects } from './effects.ts'
import type { PgState } from './pg-state.ts'
import type { ScrubHistory } from './scrub-history.ts'
import { CopyDoubt, infoToPb } from './types.ts'

export class CleanState {
  readonly #core: PgState
  readonly #effects: Effects

  constructor(core: PgState, effects: Effects) {
    this.#core = core
    this.#effects = effects
  }

  get #isRecovered(): boolean {
    const { phase, clean, needsRecovery, backfillTargets, clock, priorReadableUntil } = this.#core
    if (phase !== 'active' || clean || needsRecovery || backfillTargets.size > 0) return false
    // Becoming clean discards the past intervals. The next primary needs them to know whose read lease it must wait for.
    return clock() >= priorReadableUntil
  }
  /** Whether the PG is not yet marked clean but meets all conditions. */
  get canBecomeClean(): boolean {
    const { now, poolSize } = this.#core
    return this.#isRecovered && sameList(now.up, now.acting) && now.acting.length >= poolSize
  }

  /** Re-evaluates the state after recovery progress or on a tick. */
  check(): void {
    if (!this.#isRecovered) return
    const { now } = this.#core
    if (!sameList(now.up, now.acting)) {
      // The temporary members (pg_temp) are no longer needed, so the up set can become the acting set.
      const choice = chooseFor(this.#core)
      if (choice && !sameList(choice.want, now.acting)) this.#effects.wantPgTemp(sameList(choice.want, now.up) ? [] : choice.want)
      return
    }
    if (!this.canBecomeClean) return
    this.markClean()
    this.#effects.persist()
    this.shareInfo()
    this.announce()
  }
  markClean(): void {
    const core = this.#core
    core.clean = true
    const { history } = core.info
    history.lastEpochClean = core.map.epoch
    history.lastIntervalClean = core.intervalSince
    core.past = []
  }
  announce(): void {
    for (const osd of this.#core.strays) this.maybePurge(osd)
    this.#effects.push({ kind: 'clean' })
    this.#effects.publish()
  }
  /** Removes a stray replica if the PG is clean. */
  maybePurge(osd: number): void {
    const { clean, now, strays, peerInfo, peerMissing } = this.#core
    if (!clean || now.acting.includes(osd) || now.up.includes(osd)) return
    strays.delete(osd)
    peerInfo.delete(osd)
    peerMissing.delete(osd)
    this.#effects.send(osd, 'PgRemove', {})
  }

  shareInfo(): void {
    const { actingBackfill, whoami, peerInfo, info } = this.#core
    for (const osd of actingBackfill) {
      if (osd === whoami) continue
      const doubt = peerInfo.get(osd)?.doubt ?? CopyDoubt.none
      this.#effects.send(osd, 'PgInfoMsg', { info: { ...infoToPb(info), doubt }, activated: false })
    }
  }
  noteScrub(scrub: ScrubHistory, allChecked: boolean): void {
    const { info, now, peerInfo } = this.#core
    info.history.scrub = scrub
    if (allChecked) {
      info.doubt = CopyDoubt.none
      for (const osd of now.acting) {
        const peer = peerInfo.get(osd)
        if (peer) peer.doubt = CopyDoubt.none
      }
    }
    this.#effects.persist()
    this.shareInfo()
    this.#effects.publish()
  }
}
