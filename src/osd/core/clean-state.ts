// Decides that a PG is clean: every copy that should be is there and complete. From then on its past intervals are forgotten, and copies that
// nobody needs any more are removed. Members are told of that, and of what scrubs have found.
import { chooseFor } from './choose-by-pool-type.ts'
import type { Effects } from './effects.ts'
import { sameList } from './intervals.ts'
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
    // To be clean is to forget past intervals, and with them whose lease is being waited for: the next primary has to know.
    return clock() >= priorReadableUntil
  }
  /** It is not yet clean, and nothing stands in the way. */
  get canBecomeClean(): boolean {
    const { now, poolSize } = this.#core
    return this.#isRecovered && sameList(now.up, now.acting) && now.acting.length >= poolSize
  }

  /** Something has been recovered, or time has passed. */
  check(): void {
    if (!this.#isRecovered) return
    const { now } = this.#core
    if (!sameList(now.up, now.acting)) {
      // The temporary members have done their work: the up set may act.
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
  /** A copy that nobody needs any more. */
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
