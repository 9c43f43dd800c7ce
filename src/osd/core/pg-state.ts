// A primary's or member's knowledge of its PG's copies: which objects each has, which members log writes, whose leases hold. Decisions about
// peering are made in pg.ts.
import { compareEversion, type Eversion, type PgId } from '../../base/mod.ts'
import { isMergeMember } from '../../maps/mod.ts'
import type { AcknowledgedWrites } from './choose-acting.ts'
import type { PgCoreOptions, Phase } from './events.ts'
import { type MapView, sameList, type UpActing } from './intervals.ts'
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
  /** Of this interval: what peers have told. */
  readonly peerInfo = new Map<number, PgInfo>()
  readonly peerMissing = new Map<number, MissingSet>()
  /**
   * Of objects that a peer's backfill has yet to come to: the version that it has from before, zero for none, as it says. No log tells, and perhaps
   * nobody else has it.
   */
  readonly leftovers = new Map<number, Map<string, Eversion>>()
  /** Acting members and backfill targets: all who log every write. */
  actingBackfill: number[] = []
  readonly backfillTargets = new Set<number>()
  /** Objects up to here have been handed to a target's backfill. */
  readonly backfillStarted = new Map<number, BackfillCursor>()
  readonly strays = new Set<number>()
  blockedBy: readonly number[] = []
  /** As primary of an earlier interval. */
  promised: AcknowledgedWrites | undefined
  wantActing: readonly number[] | undefined
  needUpThru = false
  clean = false
  /** The index of snapshots may lack clones, since a split or a merge. */
  snapIndexStale = false

  // Leases. As primary: readable until; as replica: how long a lease confirmed to a primary may hold.
  readableUntil = 0
  /** No read or acknowledgement before an earlier primary's lease has surely run out. */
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

  get isPrimary(): boolean {
    return this.now.actingPrimary === this.whoami
  }
  get isActing(): boolean {
    return this.now.acting.includes(this.whoami)
  }
  /** The epoch in which the present interval began. */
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
  /** Activated with members enough to take writes. */
  get isWriteable(): boolean {
    return this.phase === 'active' && this.now.acting.length >= this.minSize
  }
  /** About to be merged: serves nobody, so that both PGs stand still. */
  get premerge(): boolean {
    const pool = this.map.pools.get(this.pg.pool)
    return pool?.pgNumPending !== undefined && isMergeMember(this.pg.seed, pool.pgNum, pool.pgNumPending)
  }
  /** Writes may be ordered now. */
  get mayOrder(): boolean {
    return this.isWriteable && !this.premerge
  }
  /** Reads may be answered now. */
  isReadable(): boolean {
    if (this.premerge) return false
    const now = this.clock()
    return this.isWriteable && now < this.readableUntil && now >= this.priorReadableUntil
  }
  isOld(epoch: number): boolean {
    return epoch < this.intervalSince
  }
  // --- leases ---
  /** A member has confirmed this interval in answer to what we sent at `stamp` (our clock). */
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
  /** As replica: whether the primary's lease of this interval may be confirmed; if so it counts as given. */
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
    // What can still be undone stays in the log.
    this.log.trim(minOf(to, this.info.rolledTo ?? this.info.lastUpdate), this.#dupsTracked())
    this.info.logTail = this.log.tail
  }
  /** Changes up to here are final. @returns what need not be kept any more. */
  rollForward(to: Eversion): ObjectKey[] {
    const { rolledTo } = this.info
    const until = minOf(to, this.log.head)
    if (!rolledTo || compareEversion(until, rolledTo) <= 0) return []
    this.info.rolledTo = until
    return this.log.keptAfter(rolledTo, until)
  }
  /** Whether a write of this object is applied on a member now, or only logged: the backfill has yet to bring the object. */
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
  /** Members that lack the object's latest version. */
  missingOn(oid: ObjectKey): number[] {
    return this.actingBackfill.filter((osd) => osd !== this.whoami && this.peerMissing.get(osd)?.has(oid))
  }
  /** OSDs from which an object that we lack can be had. */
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
  /** Members whose copies may not be as their logs say: a deep scrub is due. */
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

  /** Ceph's words for the state. */
  states(recovering: boolean, backfilling: boolean): string[] {
    const words: string[] = []
    switch (this.phase) {
      case 'down':
        words.push('down')
        break
      case 'incomplete':
        words.push('incomplete')
        break
      case 'activating':
        words.push('activating')
        break
      case 'active':
        words.push(this.isWriteable ? 'active' : 'peered')
        if (this.isWriteable && this.actingBackfill.length > 1) {
          const now = this.clock()
          if (now < this.priorReadableUntil) words.push('wait')
          else if (now >= this.readableUntil) words.push('laggy')
        }
        break
      default:
        words.push('peering')
    }
    if (this.phase === 'active') {
      if (this.clean) words.push('clean')
      if (this.premerge) words.push('premerge')
      if (this.needsRecovery) words.push(recovering ? 'recovering' : 'recovery_wait')
      else if (this.backfillTargets.size > 0) words.push(backfilling ? 'backfilling' : 'backfill_wait')
    }
    if (this.now.acting.length < this.poolSize) words.push('undersized')
    if (this.phase === 'active' || this.phase === 'activating') {
      if (this.now.acting.length < this.poolSize || this.needsRecovery) words.push('degraded')
    }
    if (!sameList(this.now.up, this.now.acting)) words.push('remapped')
    return words
  }
}

const minOf = (a: Eversion, b: Eversion): Eversion => (compareEversion(a, b) <= 0 ? a : b)
