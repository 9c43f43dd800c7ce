// The peering state machine of a placement group. It is synchronous and does no I/O: it consumes events (maps, peer messages, commits) and
// returns effects. The states and rules are Ceph's. GetInfo, GetLog, GetMissing, WaitUpThru, Activating and Active are here. Stray and
// ReplicaActive are in replica.ts.
//
// The caller must execute effects in order, and must delay a `send` until everything persisted before it is durable.
import { PgQueryType } from '../../../proto/mod.ts'
import { compareEversion, sameList, unionOf, ZERO_VERSION } from '../../base/mod.ts'
import { activateMember, earlierLeasesUntil } from './activation.ts'
import { type ActingChoice, findRegressed, hasEnoughIntact } from './choose-acting.ts'
import { allInfos, chooseFor } from './choose-by-pool-type.ts'
import { CleanState } from './clean-state.ts'
import { Effects } from './effects.ts'
import type { Effect, PgEvent } from './events.ts'
import { osdsNeededForCoverage } from './interval-coverage.ts'
import { buildPrior, closeInterval, isNewInterval, type MapView, type PriorSet, priorAffected } from './intervals.ts'
import { processPeerLog } from './log.ts'
import { PgState } from './pg-state.ts'
import { PgReplica } from './replica.ts'
import type { ScrubHistory } from './scrub-history.ts'
import {
  CopyDoubt,
  isAbsentInfo,
  isEmptyInfo,
  isIncompleteInfo,
  isLacking,
  mergeHistory,
  minVersion,
  type PastInterval,
  type PgHistory,
  type PgInfo,
} from './types.ts'

export class PgCore extends PgState {
  readonly #effects = new Effects(this)
  readonly #replica = new PgReplica(this, this.#effects)
  readonly #cleanState = new CleanState(this, this.#effects)
  #prior: PriorSet | undefined
  readonly #infoRequested = new Set<number>()
  readonly #missingRequested = new Set<number>()
  #logRequested: number | undefined
  readonly #heard = new Map<number, number>() // OSD -> latest expiry of a lease that it confirmed
  readonly #activated = new Set<number>()
  #selfActivated = false

  step(event: PgEvent): Effect[] {
    switch (event.type) {
      case 'advance':
        this.#advance(event.prev, event.next)
        break
      case 'activate':
        this.#activateMap(event.primaryKnows ?? false)
        break
      case 'query':
        this.#replica.onQuery(event)
        break
      case 'notify':
        this.#onNotify(event)
        break
      case 'log':
        this.#onLog(event)
        break
      case 'info':
        this.#onInfo(event)
        break
      case 'selfActivated':
        if (event.epoch === this.intervalSince && this.phase === 'activating') {
          this.#selfActivated = true
          this.#checkActivated()
        }
        break
      case 'replicaActivated':
        this.#replica.onActivated(event)
        break
      case 'retry':
        this.#retry()
        break
    }
    return this.#effects.take()
  }

  // --- maps ---
  #advance(prev: MapView, next: MapView): void {
    const was = this.now
    const now = next.pgToUpActing(this.pg)
    this.map = next
    const { history } = this.info
    const gap = next.epoch > prev.epoch + 1
    if (!gap && !isNewInterval(this.pg, was, prev, now, next)) return
    this.past.push(closeInterval(this.pg, history, was, prev))
    if (gap) {
      // The maps in between are unavailable. The local data cannot be trusted until a peer supplies the intervals of those epochs.
      const unknown = { first: prev.epoch + 1, last: next.epoch - 1, up: [], acting: [], primary: -1, maybeWentRw: true, unknown: true }
      this.past.push(unknown)
    }
    if (!sameList(was.up, now.up) || gap) history.sameUpSince = next.epoch
    if (was.actingPrimary !== now.actingPrimary || gap) history.samePrimarySince = next.epoch
    history.sameIntervalSince = next.epoch
    this.now = now
    this.#startInterval()
  }

  /** Called after loading if the maps between the PG's last persisted `epoch` and the current map are unavailable. */
  beginAfterGap(epoch: number): void {
    const { history } = this.info
    const first = history.sameIntervalSince
    const last = Math.max(epoch, this.map.epoch - 1)
    this.past.push({ first, last, up: [], acting: [], primary: -1, maybeWentRw: true, unknown: true })
    history.sameUpSince = history.sameIntervalSince = history.samePrimarySince = this.map.epoch
  }

  #startInterval(): void {
    this.phase = 'reset'
    this.peerInfo.clear()
    this.peerMissing.clear()
    this.leftovers.clear()
    this.actingBackfill = []
    this.backfillTargets.clear()
    this.backfillStarted.clear()
    this.strays.clear()
    this.blockedBy = []
    this.wantActing = undefined
    this.needUpThru = false
    this.clean = false
    this.readableUntil = 0
    this.leaseAcked.clear()
    this.#prior = undefined
    this.#infoRequested.clear()
    this.#missingRequested.clear()
    this.#logRequested = undefined
    this.#heard.clear()
    this.#activated.clear()
    this.#selfActivated = false
    this.#effects.push({ kind: 'newInterval' })
  }

  #activateMap(primaryKnows: boolean): void {
    switch (this.phase) {
      case 'reset':
        this.#effects.persist()
        if (this.isPrimary) this.#startPeering()
        else {
          this.phase = 'stray'
          if (!primaryKnows) this.#replica.notifyPrimary()
        }
        this.#effects.publish()
        return
      case 'getinfo':
      case 'getlog':
      case 'getmissing':
      case 'waitacting':
      case 'incomplete':
      case 'down':
        if (this.#prior && priorAffected(this.#prior, this.map)) this.#startPeering()
        return
      case 'waitupthru':
        if (this.#prior && priorAffected(this.#prior, this.map)) this.#startPeering()
        else this.#checkUpThru()
        return
      case 'stray':
        // Repeat the notify. The primary could not reply to the earlier one if this OSD was not yet up.
        this.#replica.notifyPrimary()
        return
      default:
        return
    }
  }

  // --- GetInfo ---
  #startPeering(): void {
    this.phase = 'getinfo'
    this.#logRequested = undefined
    this.#missingRequested.clear()
    this.wantActing = undefined
    // The info from a peer that has restarted or is down is no longer valid.
    const old = this.#prior
    this.#rebuildPrior()
    const prior = this.#prior as PriorSet
    // Peer logs that were compared with a different authoritative log must be requested again.
    for (const osd of this.peerMissing.keys()) this.peerInfo.delete(osd)
    this.peerMissing.clear()
    for (const osd of [...this.peerInfo.keys()]) {
      const known = old?.instances.get(osd)
      const fresh = prior.instances.get(osd)
      if (!this.map.isUp(osd) || (known !== undefined && fresh !== undefined && known !== fresh)) this.#forget(osd)
    }
    this.needUpThru = (this.map.osd(this.whoami)?.upThru ?? 0) < this.intervalSince
    if (this.needUpThru) this.#effects.push({ kind: 'wantUpThru', epoch: this.intervalSince })
    this.#infoRequested.clear()
    this.#requestInfos()
    this.#effects.publish()
    if (this.#infoRequested.size === 0) this.#gotInfo()
  }
  #forget(osd: number): void {
    this.peerInfo.delete(osd)
    this.peerMissing.delete(osd)
    this.leftovers.delete(osd)
    this.#heard.delete(osd)
    this.strays.delete(osd)
  }
  #rebuildPrior(): void {
    this.#prior = buildPrior(this.info.history, this.past, this.now, this.map, this.dataChunks)
  }
  #requestInfos(): void {
    for (const osd of (this.#prior as PriorSet).probe) {
      if (osd === this.whoami || this.peerInfo.has(osd) || this.#infoRequested.has(osd) || !this.map.isUp(osd)) continue
      this.#infoRequested.add(osd)
      this.#effects.send(osd, 'PgQuery', { type: PgQueryType.info, history: this.info.history })
    }
  }

  #onNotify(event: PgEvent & { type: 'notify' }): void {
    if (this.isOld(event.epoch) || !this.isPrimary || this.phase === 'reset') return
    const { from, info } = event
    this.#heard.set(from, this.clock() + event.readableMs)
    const known = this.peerInfo.get(from)
    if (known && this.#isPast('getinfo')) {
      this.#cleanState.maybePurge(from)
      return
    }
    this.peerInfo.set(from, info)
    const learnt = this.#adoptPast(event.past, info.history)
    const before = this.info.history.lastEpochStarted
    mergeHistory(this.info.history, info.history)
    const isMember = this.now.acting.includes(from) || this.now.up.includes(from)
    if (!isMember && !isAbsentInfo(info)) this.strays.add(from)
    this.#infoRequested.delete(from)
    if (this.phase === 'getinfo') {
      if (learnt || this.info.history.lastEpochStarted > before) this.#probeAgain()
      if (this.#infoRequested.size === 0) this.#gotInfo()
    } else if (this.phase === 'incomplete' || this.phase === 'down') {
      if (!isAbsentInfo(info)) this.#startPeering()
    } else if (this.phase === 'active') this.#cleanState.maybePurge(from)
  }
  /** Recomputes which OSDs must answer, after a peer has reported more of the PG's history. */
  #probeAgain(): void {
    this.#rebuildPrior()
    const { probe } = this.#prior as PriorSet
    for (const osd of [...this.#infoRequested]) if (!probe.has(osd)) this.#infoRequested.delete(osd)
    this.#requestInfos()
  }
  #isPast(phase: 'getinfo'): boolean {
    return this.phase !== phase && this.phase !== 'incomplete' && this.phase !== 'down'
  }

  /** Adopts a peer's past intervals if the local ones have a gap. The peer has all intervals since it last knew the PG to be clean. */
  #adoptPast(past: readonly PastInterval[], history: PgHistory): boolean {
    const hole = this.past.find((i) => i.unknown)
    if (!hole || past.some((i) => i.unknown)) return false
    const covers = past.length > 0 && (past[0] as PastInterval).first <= Math.max(hole.first, history.lastEpochClean)
    if (!covers && history.lastEpochClean <= hole.last) return false
    this.past = [...past]
    return true
  }

  #gotInfo(): void {
    const prior = this.#prior as PriorSet
    const infos = allInfos(this)
    for (const osd of findRegressed(infos, this.promised, this.map.pools.get(this.pg.pool)?.pgNumEpoch ?? 0)) {
      const info = infos.get(osd) as PgInfo
      if (isLacking(info)) continue
      info.doubt = CopyDoubt.lacking
      this.#effects.push({ kind: 'regressed', osd, to: info.lastUpdate })
    }
    // If too few replicas are intact, acknowledged writes may exist only on OSDs that are down.
    const needed = this.dataChunks ?? 1
    const waitFor = osdsNeededForCoverage(this.info.history, this.past, infos, this.map, needed)
    if (waitFor) this.#prior = { ...prior, blocked: true, blockedBy: [...new Set([...prior.blockedBy, ...waitFor])] }
    else if (!prior.blocked && prior.missed.length > 0 && !hasEnoughIntact(infos, needed))
      this.#prior = { ...prior, blocked: true, blockedBy: prior.missed }
    const { blocked, blockedBy } = this.#prior as PriorSet
    this.blockedBy = blocked ? blockedBy : []
    if (!blocked) this.#choose()
    else if (blockedBy.length === 0) this.#markIncomplete()
    else {
      this.phase = 'down'
      this.#effects.publish()
    }
  }
  /** Marks the PG incomplete: no known OSD could resolve the situation by coming back up. */
  #markIncomplete(): void {
    if (!sameList(this.now.up, this.now.acting)) this.#effects.wantPgTemp([])
    this.phase = 'incomplete'
    this.#effects.publish()
  }

  #choose(): void {
    const choice = chooseFor(this)
    if (!choice) {
      this.#markIncomplete()
      return
    }
    const sameMembers = choice.want.length === this.now.acting.length && choice.want.every((osd) => this.now.acting.includes(osd))
    if (!sameMembers || (choice.want[0] !== this.now.acting[0] && this.dataChunks === undefined)) {
      this.phase = 'waitacting'
      this.#effects.wantPgTemp(sameList(choice.want, this.now.up) ? [] : choice.want)
      this.#effects.publish()
      return
    }
    this.wantActing = undefined
    this.backfillTargets.clear()
    for (const osd of choice.backfill) this.backfillTargets.add(osd)
    this.actingBackfill = [...new Set([...this.now.acting, ...choice.backfill])]
    this.#getLog(choice)
  }
  // --- GetLog ---
  #getLog(choice: ActingChoice): void {
    if (choice.best === this.whoami) {
      this.#getMissing()
      return
    }
    const best = this.peerInfo.get(choice.best) as PgInfo
    let since = this.info.lastUpdate
    if (compareEversion(best.logTail, since) > 0) {
      this.phase = 'incomplete'
      this.#effects.publish()
      return
    }
    for (const osd of this.actingBackfill) {
      const info = this.peerInfo.get(osd)
      if (!info || isIncompleteInfo(info)) continue
      if (compareEversion(info.lastUpdate, since) < 0 && compareEversion(info.lastUpdate, best.logTail) >= 0) since = info.lastUpdate
    }
    // Any divergent local entries are later than the last activation in which this OSD took part.
    const bound = { epoch: this.info.lastEpochStarted, version: 0 }
    if (compareEversion(bound, since) < 0) since = compareEversion(bound, best.logTail) > 0 ? bound : best.logTail
    this.phase = 'getlog'
    this.#logRequested = choice.best
    this.#effects.send(choice.best, 'PgQuery', { type: PgQueryType.logSince, since, history: this.info.history })
  }

  // --- GetMissing ---
  #getMissing(): void {
    this.phase = 'getmissing'
    this.#missingRequested.clear()
    for (const osd of this.actingBackfill) {
      if (osd === this.whoami || this.peerMissing.has(osd)) continue
      const info = this.peerInfo.get(osd)
      if (!info || isEmptyInfo(info) || info.lastBackfill === 'min') continue
      if (compareEversion(info.lastUpdate, this.log.tail) < 0) continue
      if (compareEversion(info.lastUpdate, info.lastComplete) === 0 && compareEversion(info.lastUpdate, this.info.lastUpdate) === 0)
        continue
      // The peer's entries after `since` may be divergent. Its last activation alone is not a safe bound, because that activation may never
      // have completed.
      const since = minVersion(this.log.newestTo(info.lastUpdate), { epoch: info.lastEpochStarted, version: 0 })
      this.#missingRequested.add(osd)
      const type = compareEversion(info.logTail, since) <= 0 ? PgQueryType.logSince : PgQueryType.fullLog
      this.#effects.send(osd, 'PgQuery', { type, since, history: this.info.history })
    }
    if (this.#missingRequested.size === 0) this.#gotMissing()
  }
  #gotMissing(): void {
    this.phase = 'waitupthru'
    this.#checkUpThru()
  }
  #checkUpThru(): void {
    this.needUpThru = (this.map.osd(this.whoami)?.upThru ?? 0) < this.intervalSince
    if (this.needUpThru) this.#effects.publish()
    else this.#activate()
  }

  // --- activation, as primary ---
  #activate(): void {
    this.phase = 'activating'
    const epoch = this.map.epoch
    const writeable = this.now.acting.length >= this.minSize
    if (writeable) {
      this.info.lastEpochStarted = epoch
      this.info.lastIntervalStarted = this.intervalSince
    }
    // A snapshot that any member recorded as purged has been purged from the history that all members share.
    for (const peer of this.peerInfo.values()) this.info.purgedSnaps = unionOf(this.info.purgedSnaps, peer.purgedSnaps)
    this.priorReadableUntil = earlierLeasesUntil(this, this.#heard)
    const stamp = this.clock()
    for (const osd of this.actingBackfill) {
      if (osd !== this.whoami) this.#effects.send(osd, 'PgLogMsg', activateMember(this, osd, stamp))
    }
    this.readableUntil = this.actingBackfill.length === 1 ? Number.POSITIVE_INFINITY : 0
    this.#effects.persistBeforeSends()
    this.#effects.push({ kind: 'afterCommit', event: { type: 'selfActivated', epoch: this.intervalSince } })
    this.#effects.publish()
  }

  #checkActivated(): void {
    if (this.phase !== 'activating' || !this.#selfActivated) return
    for (const osd of this.actingBackfill) if (osd !== this.whoami && !this.#activated.has(osd)) return
    this.phase = 'active'
    const { history } = this.info
    if (this.now.acting.length >= this.minSize) {
      history.lastEpochStarted = this.info.lastEpochStarted
      history.lastIntervalStarted = this.info.lastIntervalStarted
    }
    const isWhole = this.#cleanState.canBecomeClean
    if (isWhole) this.#cleanState.markClean()
    this.#effects.persist()
    this.#cleanState.shareInfo()
    // Every member has the authoritative log and is relied on from now on, so none of its entries will be rolled back.
    if (this.dataChunks !== undefined && this.isWriteable) this.#effects.push({ kind: 'rollForward', to: this.log.head })
    this.#effects.push({ kind: 'activated' })
    this.#effects.publish()
    if (isWhole) this.#cleanState.announce()
    else this.#cleanState.check()
  }
  #onLog(event: PgEvent & { type: 'log' }): void {
    if (this.isOld(event.epoch)) return
    if (event.activate) this.#replica.activate(event)
    else if (this.isPrimary) this.#onPeerLog(event)
  }

  #onPeerLog(event: PgEvent & { type: 'log' }): void {
    const { from } = event
    if (this.phase === 'getlog' && this.#logRequested === from) {
      this.#logRequested = undefined
      if (compareEversion(event.log.tail, this.log.head) > 0) {
        this.phase = 'incomplete'
        this.#effects.publish()
        return
      }
      const repairs = this.log.merge(event.log, this.info, this.missing)
      this.info.objects = event.info.objects
      this.info.bytes = event.info.bytes
      this.info.statsInvalid = event.info.statsInvalid
      mergeHistory(this.info.history, event.info.history)
      this.peerInfo.set(from, event.info)
      this.peerMissing.set(from, event.missing)
      this.#effects.persist(repairs.remove, repairs.restore)
      this.#getMissing()
      return
    }
    if (this.phase === 'getmissing' && this.#missingRequested.delete(from)) {
      processPeerLog(this.log, event.info, event.log, event.missing)
      this.peerInfo.set(from, event.info)
      this.peerMissing.set(from, event.missing)
      if (this.#missingRequested.size === 0) this.#gotMissing()
      return
    }
    if (this.phase === 'active' && this.strays.has(from) && !this.peerMissing.has(from)) {
      processPeerLog(this.log, event.info, event.log, event.missing)
      this.peerInfo.set(from, event.info)
      this.peerMissing.set(from, event.missing)
      this.#effects.push({ kind: 'activated' })
    }
  }

  #onInfo(event: PgEvent & { type: 'info' }): void {
    if (this.isOld(event.epoch)) return
    if (!this.isPrimary) {
      this.#replica.onInfo(event)
      return
    }
    if (!event.activated || this.phase !== 'activating') return
    this.#activated.add(event.from)
    this.leaseConfirmed(event.from, event.leaseStamp)
    this.#checkActivated()
  }

  #retry(): void {
    if (!this.isPrimary) {
      this.#replica.retry()
      return
    }
    this.#cleanState.check()
    if (this.needUpThru && this.phase !== 'active') this.#effects.push({ kind: 'wantUpThru', epoch: this.intervalSince })
    if (this.wantActing) this.#effects.push({ kind: 'wantPgTemp', osds: this.wantActing })
  }
  /** Requests the logs of strays, which may have unfound objects. */
  searchStrays(): Effect[] {
    for (const osd of this.strays) {
      if (this.peerMissing.has(osd) || !this.map.isUp(osd)) continue
      this.#effects.send(osd, 'PgQuery', { type: PgQueryType.fullLog, since: ZERO_VERSION, history: this.info.history })
    }
    return this.#effects.take()
  }

  /**
   * Persists the result of a scrub or read repair and shares it with every member. `allChecked` is set after a repair of all replicas.
   */
  noteScrub(scrub: ScrubHistory, allChecked = false): Effect[] {
    this.#cleanState.noteScrub(scrub, allChecked)
    return this.#effects.take()
  }

  /** Called after recovery of an object or completion of a backfill. Marks the PG clean if every required replica is complete. */
  recoveryAdvanced(): Effect[] {
    this.#cleanState.check()
    return this.#effects.take()
  }
}
