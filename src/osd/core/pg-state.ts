// The peering state of a PG on its primary or another member: which objects each replica has, which members log writes, and which read
// leases hold. The peering decisions are in pg.ts.
import { assert, compareEversion, type Eversion, type PgId, sameList } from '../../base/mod.ts'
import { isMergeMember } from '../../maps/mod.ts'
import type { AcknowledgedWrites } from './choose-acting.ts'
import type { PgCoreOptions, Phase } from './events.ts'
import type { MapView, UpActing } from './intervals.ts'
import { lastCompleteOf, PgLog } from './log.ts'
import { MissingSet } from './missing.ts'
import {
  type BackfillCursor,
  isAbsentInfo,
  isBackfilled,
  keyOf,
  type LogEntry,
  type ObjectKey,
  type PastInterval,
  type PgInfo,
  sameVersion,
} from './types.ts'

const DUPS_TRACKED = 3000

export class PgState {
  readonly options: PgCoreOptions
  readonly pg: PgId
  readonly whoami: number
  readonly info: PgInfo
  log: PgLog
  readonly missing: MissingSet
  past: PastInterval[]
  phase: Phase = 'reset'
  map: MapView
  now: UpActing
  /** The infos that peers have reported in this interval. */
  readonly peerInfo = new Map<number, PgInfo>()
  readonly peerMissing = new Map<number, MissingSet>()
  /**
   * For objects beyond a peer's backfill cursor, the version that the peer reports to have from earlier, or zero for none. No log covers
   * these objects, and the peer may have the only copy.
   */
  readonly leftovers = new Map<number, Map<string, Eversion>>()
  /** The acting set and the backfill targets. All of them log every write. */
  actingBackfill: number[] = []
  readonly backfillTargets = new Set<number>()
  /** For each backfill target, the last object whose backfill has started. */
  readonly backfillStarted = new Map<number, BackfillCursor>()
  readonly strays = new Set<number>()
  blockedBy: readonly number[] = []
  /** The writes that were acknowledged while this OSD was primary in an earlier interval. */
  promised: AcknowledgedWrites | undefined
  wantActing: readonly number[] | undefined
  needUpThru = false
  clean = false
  /** Whether the snapshot index may lack clones because of a split or merge. */
  snapIndexStale = false

  // Read leases. The primary may serve reads until `readableUntil`. A lease that this replica confirmed may hold until `leaseGiven`.
  readableUntil = 0
  /** No read is served and no write acknowledged before this time, when the leases of earlier primaries have certainly expired. */
  priorReadableUntil = 0
  leaseGiven: number
  protected readonly leaseAcked = new Map<number, number>()
  readonly clock: () => number
  readonly leaseMs: () => number
  readonly #dupsTracked: () => number

  constructor(options: PgCoreOptions) {
    this.options = options
    this.pg = options.pg
    this.whoami = options.whoami
    this.map = options.map
    this.info = options.info
    this.log = options.log ?? new PgLog()
    this.missing = options.missing ?? new MissingSet()
    this.past = [...(options.past ?? [])]
    this.clock = options.now
    this.leaseMs = options.leaseMs
    this.#dupsTracked = options.dupsTracked ?? (() => DUPS_TRACKED)
    this.leaseGiven = options.leaseHorizon
    this.now = options.map.pgToUpActing(options.pg)
  }

  /** A costly check, for simulation. The invariants hold between any two events. */
  assertInvariants(): void {
    const { info, log, phase } = this
    log.assertInvariants()
    assert(sameVersion(info.lastUpdate, log.head), 'last_update is the head of the PG log')
    assert(sameVersion(info.logTail, log.tail), 'log_tail is the tail of the PG log')
    assert(this.intervalSince <= this.map.epoch, 'an interval begins in a map that the PG has seen')
    assert(phase === 'reset' || this.isPrimary === (phase !== 'stray' && phase !== 'replica'), 'the primary peers, and no other OSD does')
    assert(phase === 'active' || !this.clean, 'only an active PG is clean')
    if (phase === 'activating' || phase === 'active') this.#assertActivated()
  }
  #assertActivated(): void {
    const { actingBackfill, whoami } = this
    assert((this.map.osd(whoami)?.upThru ?? 0) >= this.intervalSince, 'a primary activates only after the map has recorded its up_thru')
    assert(this.blockedBy.length === 0, 'a primary activates only after it has heard from every past interval that may have written')
    for (const osd of [...this.now.acting, ...this.backfillTargets])
      assert(actingBackfill.includes(osd), 'the acting set and the backfill targets log every write')
    for (const osd of actingBackfill.filter((member) => member !== whoami)) {
      const peer = this.peerInfo.get(osd)
      assert(peer && sameVersion(peer.lastUpdate, this.log.head), "every activated member is sent the primary's whole log")
      assert(this.peerMissing.has(osd), 'the primary knows which objects each activated member lacks')
      assert(peer.lastBackfill === 'max' || this.backfillTargets.has(osd), 'an incomplete member is a backfill target')
    }
    assert(!this.clean || (!this.needsRecovery && this.backfillTargets.size === 0), 'a clean PG has every object on every member')
  }

  get isPrimary(): boolean {
    return this.now.actingPrimary === this.whoami
  }
  get isActing(): boolean {
    return this.now.acting.includes(this.whoami)
  }
  /** The first epoch of the current interval. */
  get intervalSince(): number {
    return this.info.history.sameIntervalSince
  }
  /** k of an erasure-coded pool. */
  get dataChunks(): number | undefined {
    return this.map.pools.get(this.pg.pool)?.dataChunks
  }
  get poolSize(): number {
    return this.map.pools.get(this.pg.pool)?.size ?? 1
  }
  get minSize(): number {
    return this.map.pools.get(this.pg.pool)?.minSize ?? 1
  }
  /** Whether the PG is active with at least min_size members. */
  get isWriteable(): boolean {
    return this.phase === 'active' && this.now.acting.length >= this.minSize
  }
  /** Whether the PG is about to be merged. It serves no operations meanwhile, so that neither PG changes. */
  get premerge(): boolean {
    const pool = this.map.pools.get(this.pg.pool)
    return pool?.pgNumPending !== undefined && isMergeMember(this.pg.seed, pool.pgNum, pool.pgNumPending)
  }
  /** Whether writes may be submitted now. */
  get mayOrder(): boolean {
    return this.isWriteable && !this.premerge
  }
  /** Whether reads may be served now. */
  isReadable(): boolean {
    if (this.premerge) return false
    const now = this.clock()
    return this.isWriteable && now < this.readableUntil && now >= this.priorReadableUntil
  }
  isOld(epoch: number): boolean {
    return epoch < this.intervalSince
  }
  // --- leases ---
  /** Records that a member confirmed this interval in reply to the request sent at `stamp` (on the primary's clock). */
  leaseConfirmed(osd: number, stamp: number): void {
    const before = this.leaseAcked.get(osd) ?? 0
    if (stamp <= before) return
    this.leaseAcked.set(osd, stamp)
    let oldest = Number.POSITIVE_INFINITY
    for (const member of this.now.acting) {
      if (member !== this.whoami) oldest = Math.min(oldest, this.leaseAcked.get(member) ?? 0)
    }
    this.readableUntil = oldest === 0 ? 0 : oldest + this.leaseMs()
  }
  /**
   * On a replica: confirms the primary's lease for this interval and records its expiry. Returns false if the lease cannot be confirmed.
   */
  confirmLease(from: number, epoch: number, leaseMs: number): boolean {
    if (this.isOld(epoch) || from !== this.now.actingPrimary || this.phase !== 'replica') return false
    this.leaseGiven = Math.max(this.leaseGiven, this.clock() + leaseMs)
    return true
  }

  // --- writes ---
  /** Appends a write to the log, and counts it as logged by every member. */
  logWrite(entry: LogEntry, objects: number, bytes: number): void {
    this.log.append(entry)
    this.info.lastUpdate = entry.version
    this.info.lastUserVersion = Math.max(this.info.lastUserVersion, entry.userVersion)
    if (this.missing.size === 0) this.info.lastComplete = entry.version
    this.info.objects = objects
    this.info.bytes = bytes
    for (const osd of this.actingBackfill) {
      const peer = this.peerInfo.get(osd)
      if (peer) peer.lastUpdate = entry.version
    }
  }
  nextVersion(): Eversion {
    return { epoch: this.map.epoch, version: this.log.head.version + 1 }
  }
  trimLog(to: Eversion): void {
    if (compareEversion(to, this.log.tail) <= 0) return
    // Entries that can still be rolled back stay in the log.
    this.log.trim(minOf(to, this.info.rolledTo ?? this.info.lastUpdate), this.#dupsTracked())
    this.info.logTail = this.log.tail
  }
  /** Makes the changes up to `to` final. @returns the rollback objects that can be removed. */
  rollForward(to: Eversion): ObjectKey[] {
    const { rolledTo } = this.info
    const until = minOf(to, this.log.head)
    if (!rolledTo || compareEversion(until, rolledTo) <= 0) return []
    this.info.rolledTo = until
    return this.log.keptAfter(rolledTo, until)
  }
  /** Whether a member applies a write to this object. It only logs the write if backfill has not reached the object yet. */
  appliesTo(osd: number, oid: ObjectKey): boolean {
    if (!this.backfillTargets.has(osd)) return true
    const cursor = this.peerInfo.get(osd)?.lastBackfill ?? 'min'
    if (isBackfilled(oid, cursor)) return true
    const started = this.backfillStarted.get(osd)
    return started !== undefined && isBackfilled(oid, started)
  }
  /** Whether every member, this one included, has the object's latest version. */
  isEverywhere(oid: ObjectKey): boolean {
    if (this.missing.size > 0 && this.missing.has(oid)) return false
    for (const osd of this.actingBackfill) {
      const lacking = this.peerMissing.get(osd)
      if (lacking && lacking.size > 0 && osd !== this.whoami && lacking.has(oid)) return false
    }
    return true
  }
  /** Returns the other members that lack the object's latest version. */
  missingOn(oid: ObjectKey): number[] {
    return this.actingBackfill.filter((osd) => osd !== this.whoami && this.peerMissing.get(osd)?.has(oid))
  }
  /** Returns the OSDs from which this version of a missing object can be recovered. */
  sourcesOf(oid: ObjectKey, need: Eversion): number[] {
    const sources: number[] = []
    for (const [osd, info] of this.peerInfo) {
      if (!this.map.isUp(osd) || isAbsentInfo(info)) continue
      const missing = this.peerMissing.get(osd)
      if (!isBackfilled(oid, info.lastBackfill)) {
        const left = this.leftovers.get(osd)?.get(keyOf(oid))
        if (left && sameVersion(left, need) && !missing?.has(oid)) sources.push(osd)
        continue
      }
      if (compareEversion(info.lastUpdate, need) < 0) continue
      if (missing ? missing.has(oid) : compareEversion(info.lastComplete, info.lastUpdate) !== 0 || this.strays.has(osd)) continue
      sources.push(osd)
    }
    return sources
  }
  /** The acting members whose data may not match their log, and which therefore need a repair. */
  get doubtful(): number[] {
    return this.now.acting.filter((osd) => (osd === this.whoami ? this.info : this.peerInfo.get(osd))?.doubt)
  }
  // --- recovery ---
  get needsRecovery(): boolean {
    if (this.missing.size > 0) return true
    for (const osd of this.actingBackfill) if ((this.peerMissing.get(osd)?.size ?? 0) > 0) return true
    return false
  }
  objectRecovered(osd: number, oid: ObjectKey): void {
    if (osd === this.whoami) {
      this.missing.delete(oid)
      this.info.lastComplete = lastCompleteOf(this.info, this.missing)
    } else this.peerMissing.get(osd)?.delete(oid)
  }
  backfillAdvanced(osd: number, cursor: ObjectKey | 'max'): void {
    const info = this.peerInfo.get(osd)
    if (!info) return
    info.lastBackfill = cursor
    if (cursor !== 'max') return
    info.lastComplete = info.lastUpdate
    this.backfillTargets.delete(osd)
    this.backfillStarted.delete(osd)
  }

  /** Returns the PG state as a list of Ceph's state names. */
  states(recovering: boolean, backfilling: boolean): string[] {
    const { phase, now } = this
    const words = phase === 'active' ? this.#activeStates(recovering, backfilling) : [NAMED_PHASES.has(phase) ? phase : 'peering']
    const isUndersized = now.acting.length < this.poolSize
    if (isUndersized) words.push('undersized')
    if ((phase === 'active' || phase === 'activating') && (isUndersized || this.needsRecovery)) words.push('degraded')
    if (!sameList(now.up, now.acting)) words.push('remapped')
    return words
  }
  #activeStates(recovering: boolean, backfilling: boolean): string[] {
    const words = [this.isWriteable ? 'active' : 'peered']
    if (this.isWriteable && this.actingBackfill.length > 1) {
      const now = this.clock()
      if (now < this.priorReadableUntil) words.push('wait')
      else if (now >= this.readableUntil) words.push('laggy')
    }
    if (this.clean) words.push('clean')
    if (this.premerge) words.push('premerge')
    if (this.needsRecovery) words.push(recovering ? 'recovering' : 'recovery_wait')
    else if (this.backfillTargets.size > 0) words.push(backfilling ? 'backfilling' : 'backfill_wait')
    return words
  }
}

/** The inactive phases that are also state names. The others are reported as 'peering'. */
const NAMED_PHASES: ReadonlySet<string> = new Set(['down', 'incomplete', 'activating'])

const minOf = (a: Eversion, b: Eversion): Eversion => (compareEversion(a, b) <= 0 ? a : b)
