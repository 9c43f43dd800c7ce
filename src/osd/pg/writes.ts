// The submission of a PG's writes. Each write is one transaction on every member (object, log entry and info), and completes when it is
// durable on all of them.
import { type MessageBody, pb } from '../../../proto/mod.ts'
import { assert, type Eversion, type Intervals, unionOf } from '../../base/mod.ts'
import { type Change, toStoreOps } from '../../store/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import type { ObjectState, ObjectTable } from '../common/object-table.ts'
import type { WritePlan } from '../common/write-plan.ts'
import { LogOp, minVersion, type ObjectKey, osdOf, versionFromPb } from '../core/mod.ts'
import { addPersistOps } from '../disk/pg-store.ts'
import { InFlightWrites } from './in-flight.ts'
import { type ReplicatingPg, sendWrite } from './replicate.ts'

const TRIM_BATCH = 64
const NOTHING: Intervals = []

export interface WritesHost extends ReplicatingPg {
  readonly objects: ObjectTable
  // The components that are notified of each submitted write and of its effect on the PG's counts.
  readonly counter: { note(oid: ObjectKey, objects: number, bytes: number): void }
  readonly scrubber: { noteWrite(oid: ObjectKey, objects: number, bytes: number): void }
  readonly unreadable: { noteWrite(plan: WritePlan): void }
  readonly recovery: { noteWrite(oid: ObjectKey): void }
}

export class PgWrites {
  readonly #pg: WritesHost
  readonly inFlight: InFlightWrites
  #members: readonly number[] = []

  constructor(pg: WritesHost) {
    this.#pg = pg
    this.inFlight = new InFlightWrites(
      () => pg.shards?.settle(),
      (state) => pg.objects.evictIfIdle(state),
    )
  }

  /** Called at activation with the members that acknowledge every write from now on. */
  beginInterval(members: readonly number[]): void {
    this.#members = members
  }
  /** Drops the in-flight writes, and records the completed writes that each member must still have in later intervals. */
  endInterval(): void {
    if (this.#members.length > 0) this.#pg.core.promised = { to: this.#stable, members: this.#members }
    this.#members = []
    this.inFlight.reset()
  }

  /** Resolves when the object's earlier writes are durable on every member. Never resolves if the interval ends first. */
  settled(state: ObjectState): Promise<void> {
    return new Promise((resolve) => this.inFlight.afterAllOf(state, resolve))
  }

  /**
   * Submits a write. The log entries, the local transaction and the replica messages are all issued in this event-loop turn. `then` runs
   * when the write is durable on all members. `releaseBuffers` is passed to the store.
   */
  submit(
    interval: PgInterval,
    state: ObjectState,
    plan: WritePlan,
    then: () => void,
    shardData: readonly (readonly Change[])[] = [],
    traceparent = '',
    releaseBuffers?: () => void,
  ): void {
    const pg = this.#pg
    const { core, shards } = pg
    if (!interval.permits('a write')) return
    assert(core.mayOrder, 'a write was submitted to a PG that cannot accept writes')
    const { oid, before, entry, changes, purged = NOTHING } = plan
    if (purged.length > 0) core.info.purgedSnaps = unionOf(core.info.purgedSnaps, purged)
    const objects = Math.max(0, core.info.objects + plan.objects)
    const bytes = Math.max(0, core.info.bytes + plan.bytes)
    const committedTo = this.#stable
    const own = shards?.outgoing(plan, shardData, core.whoami, true)
    for (const one of own ? own.before : before) core.logWrite(one, objects, bytes)
    core.logWrite(own ? own.entry : entry, objects, bytes)
    const trimTo = this.#trimTarget()
    const ownOps = own && shards ? shards.storeOps(own, committedTo) : toStoreOps(pg.cid, oid, changes)
    core.trimLog(trimTo)
    state.context = plan.context

    const { version } = entry
    const first = (before[0] ?? entry).version
    const mark = pg.host.stopwatch.of(entry)
    mark?.('ordered')
    this.inFlight.add({ version, first, waitingFor: core.actingBackfill.slice(), state, answers: [then], mark, isCold: plan.objects !== 0 })
    this.#noteWrite(plan)

    const head = new pb.RepOp()
    head.epoch = core.map.epoch
    head.pg = core.pg
    head.trimTo = trimTo
    head.objects = objects
    head.bytes = bytes
    head.purgedSnaps = purged as number[]
    head.traceparent = traceparent
    head.replyWithOthers = true
    if (shards) head.committedTo = committedTo
    const wireBytes = sendWrite(pg, plan, shardData, head)

    const span = pg.host.tracer.follow('internal', traceparent)?.describe('commit', { 'rados.pg': pg.cid, 'rados.osd': pg.host.whoami })
    const durable = (): void => {
      span?.end()
      if (interval === pg.interval) this.inFlight.committed(version, core.whoami)
    }
    interval.queue(addPersistOps(ownOps, core, core.map.epoch, isBookkeeping(entry)), durable, releaseBuffers, wireBytes)
  }

  /** Informs the tasks that walk the PG's objects while writes continue. */
  #noteWrite(plan: WritePlan): void {
    const pg = this.#pg
    const { oid, entry } = plan
    if (entry.op === LogOp.counted) pg.core.info.statsInvalid = false
    else pg.counter.note(oid, plan.objects, plan.bytes)
    if (!isBookkeeping(entry) && entry.op !== LogOp.unchanged) pg.recovery.noteWrite(oid)
    pg.scrubber.noteWrite(oid, plan.objects, plan.bytes)
    pg.unreadable.noteWrite(plan)
  }

  /** The version up to which every member has all writes. */
  get #stable(): Eversion {
    return this.inFlight.stable ?? this.#pg.core.info.lastUpdate
  }
  #trimTarget(): Eversion {
    const { core, host } = this.#pg
    const keep = core.clean ? host.options.get('osd_min_pg_log_entries') : host.options.get('osd_max_pg_log_entries')
    if (core.log.size <= keep + TRIM_BATCH || host.env.rare('osd.log trimmed later')) return core.log.tail
    return minVersion(core.log.versionKeeping(keep), this.#stable)
  }

  onReply(from: number, body: MessageBody<'RepOpReply'>): void {
    const { core, host } = this.#pg
    if (body.epoch < core.intervalSince || !core.isPrimary) return
    host.disk.heard(osdOf(from), body.roomBytes)
    this.inFlight.committed(versionFromPb(body.version), from)
  }
}

/** Whether a log entry changes the PG's info instead of an object. */
const isBookkeeping = ({ op }: WritePlan['entry']): boolean => op === LogOp.purged || op === LogOp.counted
