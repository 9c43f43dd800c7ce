// The recovery of a PG. Missing objects are pulled to the primary and then pushed to the members that lack them. Replicas that the log
// cannot bring up to date are backfilled. Both kinds of work need reservations (reservations.ts) and follow the OSD's pace (pace.ts),
// except for objects that clients are waiting for. Pieces are bounded in size, and each object has one piece in flight. A new interval
// cancels all work in progress.
import type { MessageBody } from '../../../proto/mod.ts'
import { EMPTY_BYTES } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { keyOf, leftoversToAsk, type ObjectKey, objectFromPb, unfoundItems, versionFromPb } from '../core/mod.ts'
import { Backfill } from './backfill.ts'
import type { ObjectCopier } from './copier.ts'
import { PendingReplies } from './exchange.ts'
import type { RecoveryHost } from './host.ts'
import { type LostMode, markUnfoundLost } from './mark-lost.ts'
import { ObjectRecovery } from './objects.ts'
import { applyPiece } from './pieces.ts'
import type { WorkKind } from './priority.ts'
import { onPull, pullObject } from './pull.ts'
import { onPush, pushObject } from './push.ts'
import { Reservations } from './reservations.ts'
import { onNamedScan, onScan } from './scan.ts'
import { ShardCopier } from './shard-copier.ts'

export class Recovery {
  readonly #pg: RecoveryHost
  readonly #exchange: PendingReplies
  readonly #objects: ObjectRecovery
  readonly #backfill: Backfill
  readonly #reservations: Reservations

  constructor(pg: RecoveryHost) {
    this.#pg = pg
    const exchange = new PendingReplies(pg)
    const replicas: ObjectCopier = {
      obtain: (oid, need, interval) => pullObject(pg, exchange, oid, need, interval),
      give: (members, oid, need, interval, backfill) => pushObject(pg, exchange, members, oid, need, interval, backfill),
    }
    const copier = pg.shards ? new ShardCopier(pg, pg.shards, exchange) : replicas
    this.#exchange = exchange
    this.#objects = new ObjectRecovery(
      pg,
      copier,
      () => this.kick(),
      () => this.search(),
    )
    this.#backfill = new Backfill(pg, exchange, copier, () => this.kick())
    this.#reservations = new Reservations(pg, () => this.kick())
  }

  get recovering(): boolean {
    return this.#reservations.held === 'recovery'
  }
  get backfilling(): boolean {
    return this.#backfill.running
  }
  /** The number of unfound objects. */
  get unfound(): number {
    return unfoundItems(this.#pg.core).length
  }

  reset(): void {
    this.#exchange.reset()
    this.#objects.reset()
    this.#backfill.reset()
    this.#reservations.reset()
  }

  /** Recovers an object with priority. Resolves when every member that should have it does. Never resolves if the interval ends first. */
  recovered(oid: ObjectKey): Promise<void> {
    return this.#objects.recovered(oid)
  }
  /**
   * Stores a piece on this OSD and the given members outside recovery. Resolves when it is durable on all of them. Never resolves if the
   * interval ends first.
   */
  async keepAside(
    members: readonly number[],
    oid: ObjectKey,
    piece: { first?: boolean; removed?: boolean; omap?: object[] },
    interval: PgInterval,
  ): Promise<void> {
    const pg = this.#pg
    const { core } = pg
    const whole = { first: false, last: false, removed: false, offset: 0, size: 0, attrs: [], omapHeader: EMPTY_BYTES, omap: [], ...piece }
    const body = { epoch: core.map.epoch, pg: core.pg, oid, version: core.info.lastUpdate, ...whole }
    const replies = members.map((osd) => this.#exchange.expect(`reply ${osd} ${keyOf(oid)}`, interval))
    for (const osd of members) interval.send(osd, 'PgPush', body)
    await new Promise<void>((resolve) => applyPiece(pg, body as unknown as MessageBody<'PgPush'>, EMPTY_BYTES, oid, interval, resolve))
    await Promise.all(replies)
  }
  /** Accounts for a submitted write. */
  noteWrite(oid: ObjectKey): void {
    this.#backfill.noteWrite(oid)
  }

  /**
   * Searches for unfound objects. Requests the logs of strays, and asks backfill targets for the versions that they have beyond their
   * cursor.
   */
  search(): void {
    const { core, interval } = this.#pg
    const unfound = unfoundItems(core)
    if (unfound.length === 0) return
    interval.run(core.searchStrays())
    for (const [osd, named] of leftoversToAsk(core, unfound)) interval.send(osd, 'PgScan', { epoch: core.map.epoch, pg: core.pg, named })
  }

  /** Starts the work that is allowed, requests reservations for the rest, and stops work that is no longer allowed. */
  kick(): void {
    const { core } = this.#pg
    if (core.phase !== 'active' || !core.isPrimary || this.#pg.removed) return
    this.#objects.kickUrgent()
    const work = this.#work()
    if (work?.kind !== 'backfill') this.#backfill.stop()
    if (!work) {
      if (core.clean) this.#reservations.forced.clear()
      this.#reservations.release()
      return
    }
    this.#reservations.want(work.kind, work.members)
    if (this.#pg.host.env.rare('recovery.gives way')) this.#reservations.yieldSlot()
    const { held } = this.#reservations
    if (held !== 'backfill') this.#backfill.stop()
    if (held === 'recovery') this.#objects.kick()
    else if (held === 'backfill') this.#backfill.start(work.members[0] as number)
  }
  /**
   * Returns the next kind of work and the other members on which it needs a reservation. Returns undefined if there is none or a map flag
   * forbids it.
   */
  #work(): { kind: WorkKind; members: readonly number[] } | undefined {
    const { core, host } = this.#pg
    const { map } = host
    if (core.needsRecovery) {
      // Backfill must wait for unfound objects. A target would never learn of them, and a target that has one would delete it.
      if (map.hasFlag('norecover') || !this.#objects.hasWork) return undefined
      return { kind: 'recovery', members: core.actingBackfill.filter((osd) => osd !== core.whoami) }
    }
    const target = core.actingBackfill.find((osd) => core.backfillTargets.has(osd))
    if (target === undefined || map.hasFlag('nobackfill')) return undefined
    // With norebalance, replicas that are only misplaced are not moved.
    if (map.hasFlag('norebalance') && core.now.acting.length >= core.poolSize) return undefined
    return { kind: 'backfill', members: [target] }
  }

  /** Forces a PG ahead of all others, or cancels that. Returns false if the call changes nothing. */
  force(kind: WorkKind, forced: boolean): boolean {
    const { core } = this.#pg
    const needed = core.phase === 'active' && (kind === 'recovery' ? core.needsRecovery : core.backfillTargets.size > 0)
    const { forced: kinds } = this.#reservations
    if (forced ? !needed || kinds.has(kind) : !kinds.has(kind)) return false
    if (forced) kinds.add(kind)
    else kinds.delete(kind)
    this.kick()
    this.#pg.publish()
    return true
  }

  /** @throws SepiolaError EINVAL, EAGAIN. */
  async markUnfoundLost(mode: LostMode): Promise<number> {
    const lost = await markUnfoundLost(this.#pg, this.#exchange, mode, (oid) => this.#objects.settled(oid))
    if (lost === 0) return 0
    this.#pg.interval.run(this.#pg.core.recoveryAdvanced())
    this.#pg.publish()
    this.kick()
    return lost
  }

  /** Returns the PG state as a list of Ceph's state names. */
  states(): string[] {
    const words = this.#pg.core.states(this.recovering, this.backfilling)
    const { tooFull, forced } = this.#reservations
    if (tooFull) {
      const waits = words.indexOf(tooFull === 'recovery' ? 'recovery_wait' : 'backfill_wait')
      if (waits >= 0) words[waits] = tooFull === 'recovery' ? 'recovery_toofull' : 'backfill_toofull'
    }
    for (const kind of forced) words.push(kind === 'recovery' ? 'forced_recovery' : 'forced_backfill')
    return words
  }

  // --- messages ---
  #isOld(epoch: number): boolean {
    return epoch < this.#pg.core.intervalSince
  }
  /** Whether a message comes from the primary of the current interval and this OSD is an activated member. */
  #isFromPrimary(from: number, epoch: number): boolean {
    const { core } = this.#pg
    return !this.#isOld(epoch) && from === core.now.actingPrimary && core.phase === 'replica'
  }

  onPull(from: number, body: MessageBody<'PgPull'>): void {
    if (!this.#isOld(body.epoch) && from === this.#pg.core.now.actingPrimary) onPull(this.#pg, from, body)
  }
  onPush(from: number, body: MessageBody<'PgPush'>, data: Uint8Array): void {
    if (this.#isOld(body.epoch)) return
    const oid = objectFromPb(body.oid)
    if (body.pulled) {
      if (!this.#pg.core.isPrimary) return
      this.#exchange.deliver(`push ${from} ${keyOf(oid)}`, { body, data })
      this.#reservations.checkFreeSpace()
    } else if (this.#isFromPrimary(from, body.epoch)) {
      onPush(this.#pg, from, body, data, oid)
      this.#reservations.checkFreeSpace()
    }
  }
  onPushReply(from: number, body: MessageBody<'PgPushReply'>): void {
    if (!this.#isOld(body.epoch)) this.#exchange.deliver(`reply ${from} ${keyOf(objectFromPb(body.oid))}`, body)
  }
  onScan(from: number, body: MessageBody<'PgScan'>): void {
    const { core } = this.#pg
    if (body.named.length > 0) {
      if (!this.#isOld(body.epoch) && from === core.now.actingPrimary) onNamedScan(this.#pg, from, body)
    } else if (this.#isFromPrimary(from, body.epoch)) onScan(this.#pg, from, body)
  }
  onScanReply(from: number, body: MessageBody<'PgScanReply'>): void {
    if (this.#isOld(body.epoch)) return
    if (!body.named) {
      this.#exchange.deliver(`scan ${from}`, body)
      return
    }
    const { leftovers } = this.#pg.core
    const reported = leftovers.get(from) ?? new Map()
    for (const { oid, version } of body.items) reported.set(keyOf(objectFromPb(oid)), versionFromPb(version))
    leftovers.set(from, reported)
    this.#objects.searchAgain()
    this.kick()
    this.#pg.publish()
  }
  onProgress(from: number, body: MessageBody<'PgBackfillProgress'>): void {
    if (!this.#isOld(body.epoch)) this.#backfill.onProgress(from, body)
  }
  onReserve(from: number, body: MessageBody<'BackfillReserve'>): void {
    if (!this.#isOld(body.epoch)) this.#reservations.onMessage(from, body)
  }
}
