// The client operations of a PG, from acceptance to reply. Operations wait until the PG can serve them, and operations on one object run in
// order. PgWrites (writes.ts) submits the writes.
import { OpCode, type pb } from '../../../proto/mod.ts'
import {
  ChurnSet,
  chunksLength,
  type ErrorCode,
  type Eversion,
  errno,
  type MaybePromise,
  POOLED_BYTES_MIN,
  releaseBuffer,
  releaseReceived,
  whenReady,
  ZERO_VERSION,
} from '../../base/mod.ts'
import type { TimerHandle } from '../../env/mod.ts'
import type { Change } from '../../store/mod.ts'
import type { StoreOp } from '../../store/types.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import type { ObjectState } from '../common/object-table.ts'
import type { RunningPg } from '../common/running-pg.ts'
import { planUnchanged, planWatchers, planWrite, type WritePlan, type WriteStamp } from '../common/write-plan.ts'
import { type CopiedSources, type CopyingPg, copiesFrom, fetchSources } from '../copy/sources.ts'
import {
  isSameRequest,
  keyOf,
  type LogDup,
  type ObjectContext,
  type ObjectInfo,
  type ObjectKey,
  osdOf,
  type ReqId,
  type SnapContext,
} from '../core/mod.ts'
import { transactionBytes } from '../disk/disk-space.ts'
import type { PgShards } from '../ec/shards.ts'
import { type OpOutcome, runSteps } from '../ops/mod.ts'
import type { OpResultData } from '../ops/result.ts'
import type { RepairHost } from '../scrub/host.ts'
import { isDamage, repairAndRetry } from '../scrub/read-repair.ts'
import { snapContextOf } from '../snaps/context.ts'
import type { ClonesHost } from '../snaps/host.ts'
import { objectAtSnapshot, recoverRollbackSource } from '../snaps/reads.ts'
import { bytesToRead, LARGE_BYTES } from '../throttling/large-reads.ts'
import { mayDiscard, planDiscard } from './discard.ts'
import type { PgHost } from './host.ts'
import type { PgWatches } from './watches.ts'
import type { PgWrites } from './writes.ts'

/** The fraction of a frame that step outputs may use. The rest is left for the encoding overhead. */
const REPLY_FRACTION = 0.9

/** The changes to each shard of an erasure-coded object. */
type ShardData = readonly (readonly Change[])[]

/** Whether a write step reads from another object. */
const needsOther = ({ code }: pb.Op.$Properties): boolean => code === OpCode.copyFrom || code === OpCode.rollback

const isStagedWrite = ({ code }: pb.Op.$Properties): boolean => code === OpCode.writeStaged
const lentBytesOf = (results: readonly OpResultData[]): number => results.reduce((sum, { lentBytes = 0 }) => sum + lentBytes, 0)

export interface OpsHost extends RepairHost, CopyingPg, ClonesHost, OpPg {
  readonly host: PgHost
  readonly shards: PgShards | undefined
  readonly writes: PgWrites
  readonly watches: PgWatches
  readonly recovery: RepairHost['recovery'] & CopyingPg['recovery']
  /** `holds` returns whether the operation must wait for a scrub, which resumes it later. */
  readonly scrubber: RepairHost['scrubber'] & { holds(op: ClientOp): boolean }
  readonly counters: { reads: number; readBytes: number; writes: number; writeBytes: number }
}

export class PgOps {
  readonly #pg: OpsHost
  /** The pending operations, in order of arrival. */
  readonly #all = new ChurnSet<ClientOp>()
  #waiting: ClientOp[] = []
  /** The pending operations for which followers wait (clients/leader.ts). */
  #followed: WeakMap<ClientOp, PromiseWithResolvers<void>> | undefined
  #wake: TimerHandle | undefined
  /** This PG's share of the in-flight write bytes that `DiskSpace` counts. */
  #orderedBytes = 0
  /** The large reads that hold bytes of the throttle. A read of shards never ends if its interval ends first. */
  readonly #largeReads = new Set<{ readonly bytes: number }>()

  constructor(pg: OpsHost) {
    this.#pg = pg
  }

  /** Returns the pending operations in order of arrival. */
  unanswered(): Iterable<ClientOp> {
    return this.#all
  }
  get size(): number {
    return this.#all.size
  }

  /** Resolves when a write has been submitted or answered. Returns undefined if it is not pending, or is in the log already. */
  whenDecided(reqid: ReqId): Promise<void> | undefined {
    if (this.#pg.core.log.findRequest(reqid)) return undefined
    for (const op of this.#all) {
      if (!isSameRequest(op.reqid, reqid)) continue
      const decided = this.#followed?.get(op) ?? Promise.withResolvers()
      this.#followed ??= new WeakMap()
      this.#followed.set(op, decided)
      return decided.promise
    }
    return undefined
  }

  /** Called at the start of a new interval, after `stop`. */
  reset(): void {
    this.#wake = undefined
    // A primary restarts all pending operations in order. Writes that were already logged are answered from the log.
    if (this.#pg.core.isPrimary) this.#waiting = [...this.#all]
    else this.giveUp(() => true)
  }
  /** Retargets the operations whose objects are leaving this PG, so that their clients check for a newer map. */
  giveUp(leaves: (oid: ObjectKey) => boolean): void {
    for (const op of this.#all) {
      if (!leaves(op.oid)) continue
      this.#all.delete(op)
      this.#retarget(op)
    }
    this.#waiting = this.#waiting.filter((op) => this.#all.has(op))
  }
  /** Cancels the wake-up timer and releases the bytes of this PG's writes and large reads. */
  stop(): void {
    this.#wake?.cancel()
    if (this.#orderedBytes > 0) this.#endOrdered(this.#orderedBytes)
    for (const read of this.#largeReads) this.#endLarge(read)
  }

  accept(op: ClientOp): void {
    this.#all.add(op)
    if (this.#pg.core.isReadable() && this.#waiting.length === 0) this.#begin(op)
    else {
      this.#waiting.push(op)
      this.wake()
    }
  }
  /** Starts the waiting operations if the PG can now serve them. */
  wake(): void {
    const pg = this.#pg
    if (this.#waiting.length === 0 || !pg.core.isWriteable) return
    if (!pg.core.isReadable()) {
      const wait = pg.core.priorReadableUntil - pg.host.env.clock.monotonic()
      if (wait > 0 && !this.#wake) {
        this.#wake = pg.host.env.timers.after(wait, () => {
          this.#wake = undefined
          this.wake()
        })
        pg.publish()
      }
      return
    }
    const waiting = this.#waiting
    this.#waiting = []
    for (const op of waiting) this.#begin(op)
  }

  /** Requeues operations that were blocked elsewhere, in their order and ahead of later arrivals. */
  resume(ops: readonly ClientOp[]): void {
    this.#waiting.unshift(...ops)
    this.wake()
  }

  /** The shards of an erasure-coded object are consistent only when no write is in flight. */
  #begin(op: ClientOp, isUncommitted = op.isUncommitted === true && !this.#pg.shards): void {
    const pg = this.#pg
    if (!op.ahead && pg.scrubber.holds(op)) return
    const state = pg.objects.get(op.oid)
    const { interval } = pg
    const run = (): void => {
      if (interval !== pg.interval) return
      if (op.dialect && !this.#all.has(op)) state.release(op.isWrite)
      else this.#run(op, state, interval, isUncommitted)
    }
    if (op.ahead) state.acquireFirst(run)
    else if (isUncommitted) state.acquireUncommitted(run)
    else state.acquire(op.isWrite, run, op.dialect !== undefined)
  }
  /** Runs an operation. An attempt that throws must have had no effect, because it is retried after a read repair. */
  #run(op: ClientOp, state: ObjectState, interval: PgInterval, isUncommitted: boolean): void {
    this.#pg.host.stopwatch.of(op)?.('started')
    const attempt = (): MaybePromise<void> => (op.isWrite ? this.#runWrite(op, state, interval) : this.#runRead(op, state, interval))
    const recover = (error: unknown): void => {
      // A repair compares the replicas, so the read starts again behind the writes in flight.
      if (isUncommitted && interval === this.#pg.interval) {
        state.release(false)
        this.#begin(op, false)
      } else repairAndRetry(this.#pg, op, interval, error, attempt).catch((cause: unknown) => this.#failed(op, state, interval, cause))
    }
    try {
      attempt()?.catch(recover)
    } catch (error) {
      recover(error)
    }
  }
  #failed(op: ClientOp, state: ObjectState, interval: PgInterval, error: unknown): void {
    if (interval !== this.#pg.interval) return
    if (isDamage(error) && mayDiscard(this.#pg, op)) {
      this.#discard(op, state, interval)
      return
    }
    state.context = undefined
    const rval =
      typeof error === 'object' && error !== null && 'code' in error ? -(errno[error.code as keyof typeof errno] ?? errno.EIO) : undefined
    if (rval === undefined) {
      this.#pg.host.fatal(error)
      return
    }
    this.#pg.host.log.error({ pg: this.#pg.cid, object: op.oid.name, error: String(error) }, 'operation failed')
    state.release(op.isWrite)
    this.answer(op, interval, rval, undefined, [])
  }
  #discard(op: ClientOp, state: ObjectState, interval: PgInterval): void {
    if (!this.#sendBackFollower(op) && !this.#refuseFenced(op, interval)) {
      const plan = planDiscard(this.#pg, op, interval)
      this.#pg.writes.submit(interval, state, plan, () =>
        this.answerVersion(op, interval, 0, plan.entry.version, plan.entry.userVersion, []),
      )
    }
    state.release(true)
  }

  /** Sends a linked write back to its client, unless this OSD can keep it behind its leader. @returns whether it did. */
  #sendBackFollower(op: ClientOp): boolean {
    const isAlone = this.#pg.core.actingBackfill.length === 1
    if (!op.leader || (isAlone && op.leader.isOrdered())) return false
    if (this.#all.delete(op)) this.#retarget(op)
    return true
  }

  /** Whether the stored object has the same name and hash as the operation's, but a different locator key. */
  #isOfAnother({ locator }: ClientOp, { info }: ObjectContext): boolean {
    return info !== undefined && (info.locator ?? '') !== locator
  }
  #isAnother(op: ClientOp, interval: PgInterval, context: ObjectContext): boolean {
    if (!this.#isOfAnother(op, context)) return false
    this.answer(op, interval, -errno.EINVAL, undefined, [])
    return true
  }

  #runRead(op: ClientOp, state: ObjectState, interval: PgInterval): MaybePromise<void> {
    const pg = this.#pg
    if (op.snap !== 0 || pg.core.missing.has(op.oid)) return this.#fetchAndRead(op, state, interval)
    return whenReady(pg.contextOf(state), (context) => this.#read(op, state, interval, op.oid, context))
  }
  async #fetchAndRead(op: ClientOp, state: ObjectState, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    if (pg.core.missing.has(op.oid)) await pg.recovery.recovered(op.oid)
    if (interval !== pg.interval) return
    const head = await pg.contextOf(state)
    if (interval !== pg.interval) return
    const found = op.snap === 0 || this.#isOfAnother(op, head) ? undefined : await objectAtSnapshot(pg, op, head, interval)
    await this.#read(op, state, interval, found?.oid ?? op.oid, found?.context ?? head)
  }
  #read(op: ClientOp, state: ObjectState, interval: PgInterval, oid: ObjectKey, context: ObjectContext): MaybePromise<void> {
    const pg = this.#pg
    if (interval !== pg.interval) return
    if (oid === op.oid && this.#isAnother(op, interval, context)) {
      state.release(false)
      return
    }
    // Reads for copy_from bypass the throttle. The requesting OSD bounds their size, and a client may be waiting for the copy.
    const bytes = op.ahead ? 0 : bytesToRead(op.steps, context.info?.size ?? 0)
    if (bytes >= LARGE_BYTES) return this.#readLarge(op, state, interval, oid, context, bytes)
    return this.#readAndAnswer(op, state, interval, oid, context)
  }
  async #readLarge(
    op: ClientOp,
    state: ObjectState,
    interval: PgInterval,
    oid: ObjectKey,
    context: ObjectContext,
    bytes: number,
  ): Promise<void> {
    await this.#pg.host.answers.enter(op.session, bytes)
    const read = { bytes }
    this.#largeReads.add(read)
    try {
      if (interval === this.#pg.interval) await this.#readAndAnswer(op, state, interval, oid, context)
    } finally {
      this.#endLarge(read)
    }
  }
  #endLarge(read: { readonly bytes: number }): void {
    if (this.#largeReads.delete(read)) this.#pg.host.answers.leave(read.bytes)
  }
  #readAndAnswer(op: ClientOp, state: ObjectState, interval: PgInterval, oid: ObjectKey, context: ObjectContext): MaybePromise<void> {
    return whenReady(runOp(this.#pg, op, interval, oid, context), (outcome) => {
      if (interval === this.#pg.interval) this.#answerRead(op, state, interval, context, outcome)
    })
  }
  #answerRead(op: ClientOp, state: ObjectState, interval: PgInterval, context: ObjectContext, outcome: OpOutcome): void {
    const pg = this.#pg
    state.release(false)
    if (this.#refuseFenced(op, interval)) return
    if (!pg.core.isReadable()) {
      // The read lease expired during the read, so another primary may have accepted writes since.
      this.#waiting.push(op)
      this.wake()
      return
    }
    pg.counters.reads++
    pg.counters.readBytes += lentBytesOf(outcome.results)
    for (const { data } of outcome.results) for (const chunk of data) pg.counters.readBytes += chunk.length
    if (outcome.rval >= 0 && op.snap === 0 && pg.watches.carryOut(op, context, outcome.watchEffects, outcome.results)) return
    this.answer(op, interval, outcome.rval, context.info, outcome.results)
  }

  #runWrite(op: ClientOp, state: ObjectState, interval: PgInterval): MaybePromise<void> {
    const pg = this.#pg
    if (this.#refuseFenced(op, interval)) {
      state.release(true)
      return
    }
    const logged = pg.core.log.findRequest(op.reqid)
    if (logged) {
      // Reply before releasing the lock, because the next operation may complete synchronously.
      this.#answerLogged(op, interval, logged)
      state.release(true)
      return
    }
    return pg.core.isEverywhere(op.oid) && !op.steps.some(needsOther)
      ? whenReady(pg.contextOf(state), (context) => this.#change(op, state, interval, context))
      : this.#fetchAndChange(op, state, interval)
  }
  /** Recovers or fetches what the write needs before running it: the object, the source of a copy, or the clone for a rollback. */
  async #fetchAndChange(op: ClientOp, state: ObjectState, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    if (!pg.core.isEverywhere(op.oid)) {
      await pg.recovery.recovered(op.oid)
      if (interval !== pg.interval) return
    }
    const context = await pg.contextOf(state)
    if (interval !== pg.interval) return
    if (this.#isAnother(op, interval, context)) {
      state.release(true)
      return
    }
    const copied = copiesFrom(op.steps).length > 0 ? await fetchSources(pg, op, state, interval) : undefined
    if (interval !== pg.interval) return
    if (typeof copied === 'number') {
      if (!op.dialect) return this.#leaveUnchanged(op, state, interval, context, { rval: copied, results: [] })
      op.dialect.sourceFailed(copied)
      return this.#change(op, state, interval, context)
    }
    if (op.steps.some(({ code }) => code === OpCode.rollback)) {
      await recoverRollbackSource(pg, op, context, interval)
      if (interval !== pg.interval) return
    }
    await this.#change(op, state, interval, context, copied)
  }

  #change(op: ClientOp, state: ObjectState, interval: PgInterval, context: ObjectContext, copied?: CopiedSources): MaybePromise<void> {
    const pg = this.#pg
    if (interval !== pg.interval) return
    if (this.#isAnother(op, interval, context)) {
      state.release(true)
      return
    }
    return whenReady(runOp(pg, op, interval, op.oid, context, copied), (outcome) => {
      if (interval !== pg.interval) return
      if (!pg.shards || outcome.rval < 0 || outcome.changes.length === 0) return this.#order(op, state, interval, context, outcome)
      return pg.shards.prepared(op.oid, context, outcome, interval, op.span?.traceparent).then((shardData) => {
        if (interval === pg.interval) return this.#order(op, state, interval, context, outcome, shardData)
      })
    })
  }
  /** Plans and submits a write within one event-loop turn. */
  #order(
    op: ClientOp,
    state: ObjectState,
    interval: PgInterval,
    context: ObjectContext,
    ran: OpOutcome,
    shardData?: ShardData,
  ): MaybePromise<void> {
    const pg = this.#pg
    const { core } = pg
    if (this.#refuseFenced(op, interval)) {
      state.release(true)
      return
    }
    const { dialect } = op
    const snapContext = snapContextOf(pg.host.map.pools.get(core.pg.pool), op.snapContext)
    const outcome = dialect?.concluded(ran, context, snapContext) ?? ran
    const changes = outcome.changes.length > 0
    if (outcome.rval < 0 || !(changes || outcome.watchersChanged)) {
      if (outcome.rval >= 0) pg.watches.carryOut(op, context, outcome.watchEffects, outcome.results)
      this.#leaveUnchanged(op, state, interval, context, outcome)
      return
    }
    if (changes && pg.host.disk.detachedFile !== undefined) return this.#refuse(op, state, interval, context, 'EROFS')
    const bytes = transactionBytes(outcome.changes as readonly Change[] as readonly StoreOp[])
    const delay =
      op.leader?.wait() ??
      pg.host.holds.delay(core.pg.pool) ??
      pg.host.disk.delay(op.need, bytes, core.actingBackfill.map(osdOf), pg.host.whoami)
    if (delay) return delay.then(() => (interval === pg.interval ? this.#order(op, state, interval, context, ran, shardData) : undefined))
    if (this.#sendBackFollower(op)) {
      state.release(true)
      return
    }
    const spaceError = pg.refusal(op.need, bytes)
    if (spaceError) {
      if (dialect?.putOffForRoom()) this.#dropFrom(op, state)
      else this.#refuse(op, state, interval, context, spaceError)
      return
    }
    const plan = this.#plan(op, context, outcome, snapContext)
    if (typeof plan === 'string') this.#refuse(op, state, interval, context, plan)
    else if (op.steps.some(isStagedWrite) && !this.#claimStaged(op, plan)) this.#refuse(op, state, interval, context, 'ESTALE')
    else this.#submit(op, state, interval, context, plan, outcome, bytes, shardData)
  }
  /** Staged data is only on this OSD's disk, so it is of no use to a PG with other members. */
  #claimStaged({ lender }: ClientOp, { changes }: WritePlan): boolean {
    return this.#pg.core.actingBackfill.length === 1 && lender?.claim(changes) === true
  }

  #plan(op: ClientOp, context: ObjectContext, outcome: OpOutcome, snapContext: SnapContext): WritePlan | ErrorCode {
    const head = { oid: op.oid, context, version: this.#pg.core.nextVersion(), locator: op.locator }
    const { info } = context
    const plan =
      outcome.changes.length > 0 || !info
        ? planWrite(head, outcome, this.#standing(snapContext), this.#stamp(op, context, outcome.results))
        : planWatchers({ ...head, context: { ...context, info } }, outcome.watchers, op.reqid)
    return plan === 'E2BIG' ? plan : (op.dialect?.planRefusal(plan) ?? plan)
  }
  /** Submits a write and releases the object's lock. The reply is sent when the write is durable on every member. */
  #submit(
    op: ClientOp,
    state: ObjectState,
    interval: PgInterval,
    context: ObjectContext,
    plan: WritePlan,
    outcome: OpOutcome,
    bytes: number,
    shardData?: ShardData,
  ): void {
    const pg = this.#pg
    pg.counters.writes++
    pg.counters.writeBytes += op.data.length + lentBytesOf(outcome.results)
    const { version, userVersion } = plan.entry
    const created = !context.exists
    let isReleasedByStore = false
    const releaseBuffers = !pg.shards && isLargeWrite(op) ? () => void (isReleasedByStore = true) : undefined
    this.#orderedBytes += bytes
    pg.host.disk.ordered(bytes)
    const answer = (): void => {
      if (interval === pg.interval) this.#endOrdered(bytes)
      this.answerVersion(op, interval, 0, version, userVersion, outcome.results, created)
      // Every member has received the data, so no session will resend it.
      if (isReleasedByStore) releaseReceived(op.data)
    }
    pg.writes.submit(interval, state, plan, answer, shardData, op.span?.traceparent, releaseBuffers)
    this.#followed?.get(op)?.resolve()
    pg.watches.carryOut(op, plan.context, outcome.watchEffects, outcome.results)
    state.release(true)
  }
  #endOrdered(bytes: number): void {
    this.#orderedBytes -= bytes
    this.#pg.host.disk.ended(bytes)
  }
  #stamp(op: ClientOp, context: ObjectContext, results: readonly OpResultData[]): WriteStamp {
    const { core, host } = this.#pg
    const [mtimeMs, mtimeNs] = [op.mtimeMs || host.env.clock.now(), (op.mtimeNs ?? 0) % 1e6 || undefined]
    const usual = { reqid: op.reqid, userVersion: core.info.lastUserVersion + 1, mtimeMs, mtimeNs }
    return op.dialect?.stamped(usual, context, results) ?? usual
  }
  /** Drops a write and the later operations of its session on the same object, which must not overtake it. */
  #dropFrom(first: ClientOp, state: ObjectState): void {
    const all = [...this.#all]
    const key = keyOf(first.oid)
    for (const op of all.slice(all.indexOf(first))) if (op.session === first.session && keyOf(op.oid) === key) this.abandon(op)
    state.release(true)
  }
  #refuse(op: ClientOp, state: ObjectState, interval: PgInterval, context: ObjectContext, why: ErrorCode): void {
    if (op.dialect) this.#leaveUnchanged(op, state, interval, context, { rval: -errno[why], results: [] })
    else {
      state.release(true)
      this.answer(op, interval, -errno[why], undefined, [])
    }
  }
  /**
   * Replies to a write that changed nothing. The result may depend on writes that are not yet durable, so the reply waits for them. For
   * Ceph clients the result is also logged. They resend a write together with later writes that may have been applied, and the resent write
   * must not succeed then.
   */
  #leaveUnchanged(
    op: ClientOp,
    state: ObjectState,
    interval: PgInterval,
    context: ObjectContext,
    { rval, results }: Pick<OpOutcome, 'rval' | 'results'>,
  ): void {
    const { writes, core } = this.#pg
    const answer = (): void => this.answer(op, interval, rval, context.info, results)
    if (op.dialect) {
      const head = { oid: op.oid, context, version: core.nextVersion() }
      writes.submit(interval, state, planUnchanged(head, rval, this.#stamp(op, context, results)), answer)
    } else writes.inFlight.afterAllOf(state, answer)
    state.release(true)
  }
  /** Returns the snapshot context without removed snapshots. */
  #standing(snapContext: SnapContext): SnapContext {
    const { seq, snaps } = snapContext
    return snaps.length === 0 ? snapContext : { seq, snaps: snaps.filter((snap) => !this.#pg.isRemovedSnap(snap)) }
  }

  /**
   * Rejects an operation from a blocklisted client instance, however long it has been queued. The check runs in the same event-loop turn
   * that submits a write. A client that was served under a map with the blocklist entry therefore knows that no later write of the
   * blocklisted instance can take effect.
   */
  #refuseFenced(op: ClientOp, interval: PgInterval): boolean {
    if (!this.#pg.host.map.isBlocklisted(op.caller.instance)) return false
    this.answer(op, interval, -errno.ESHUTDOWN, undefined, [])
    return true
  }

  #answerLogged(op: ClientOp, interval: PgInterval, entry: LogDup): void {
    const results = (entry.outputs && op.dialect?.resultsOf(entry.outputs)) ?? []
    const answer = (): void => this.answerVersion(op, interval, entry.returnCode, entry.version, entry.userVersion, results)
    this.#pg.writes.inFlight.after(entry.version, answer)
  }
  /** Drops an operation without a reply, because another attempt of the same request replaces it. */
  abandon(op: ClientOp): void {
    this.#all.delete(op)
    op.span?.set({ 'rados.result': 'dropped' }).end()
    op.done()
  }
  answer(op: ClientOp, interval: PgInterval, rval: number, info: ObjectInfo | undefined, results: readonly OpResultData[]): void {
    this.answerVersion(op, interval, rval, info?.version ?? ZERO_VERSION, info?.userVersion ?? 0, results)
  }
  answerVersion(
    op: ClientOp,
    interval: PgInterval,
    rval: number,
    version: Eversion,
    userVersion: number,
    results: readonly OpResultData[],
    created = false,
  ): void {
    if (!interval.permits('a reply to a client') || !this.#all.delete(op)) return
    this.#followed?.get(op)?.resolve()
    // Send first, because `done` may admit an operation that completes synchronously.
    this.#send(op, rval, version, userVersion, results, created)
    op.done()
  }
  #send(op: ClientOp, rval: number, version: Eversion, userVersion: number, results: readonly OpResultData[], created: boolean): void {
    const { cid, core, host } = this.#pg
    const data: Uint8Array[] = []
    for (const result of results) data.push(...result.data)
    const readBytes = op.isWrite ? 0 : chunksLength(data)
    const tookMs = host.env.clock.monotonic() - op.arrivedMs
    host.history.note(cid, op, tookMs, host.options.get('osd_op_complaint_time_ms'))
    op.span?.endWith(rval)
    host.counters.answered(core.pg.pool, op, tookMs, (op.isWrite ? op.data.length : readBytes) + lentBytesOf(results))
    host.stopwatch.of(op)?.('done')
    if (op.session.closed) return
    if (host.env.rare('osd.reply lost')) {
      op.session.close()
      return
    }
    const sent = readBytes >= POOLED_BYTES_MIN ? () => data.forEach(releaseBuffer) : undefined
    if (op.dialect) {
      // With ENOENT, Ceph returns the PG's last user version. Any future version of the object will be higher.
      op.dialect.answer(rval, version, rval === -errno.ENOENT ? core.info.lastUserVersion : userVersion, results, sent)
      return
    }
    const { reqid, attempt } = op
    const body = {
      reqid,
      attempt,
      result: rval,
      version,
      userVersion,
      epoch: host.map.epoch,
      results: results.map((r) => r.result),
      created,
    }
    op.session.send('OsdOpReply', body, data, sent)
  }
  #retarget(op: ClientOp): void {
    op.span?.set({ 'rados.result': 'sent elsewhere' }).end()
    op.dialect?.retarget()
    op.done()
    if (!op.dialect && !op.session.closed)
      op.session.send('OsdOpReply', { reqid: op.reqid, attempt: op.attempt, epoch: this.#pg.host.map.epoch, retarget: true })
  }
}

/**
 * Whether a write has a large payload that consists only of object data. Parts of other payloads, such as a class's input, may be retained.
 */
const isLargeWrite = ({ data, steps }: ClientOp): boolean =>
  data.length >= POOLED_BYTES_MIN &&
  steps.every(({ code, dataLen }) => !dataLen || code === OpCode.write || code === OpCode.writeFull || code === OpCode.append)

/** The PG that an operation runs in. */
interface OpPg extends Pick<RunningPg, 'cid' | 'host'> {
  /** Set in an erasure-coded pool. */
  readonly shards: PgShards | undefined
  isRemovedSnap(snap: number): boolean
}

/**
 * Runs a client operation in a PG, with this OSD's limits, the caller's identity and the current time.
 * Returns the outcome synchronously unless a step waits for the store.
 */
function runOp(
  pg: OpPg,
  op: ClientOp,
  interval: PgInterval,
  oid: ObjectKey,
  context: ObjectContext,
  copied?: CopiedSources,
): MaybePromise<OpOutcome> {
  const { options, env, store } = pg.host
  const limits = {
    isRemovedSnap: pg.isRemovedSnap,
    objectBytesMax: options.get('osd_max_object_size_bytes'),
    answerBytesMax: options.get('ms_max_frame_bytes') * REPLY_FRACTION,
    writeBytesMax: options.get('osd_max_write_size_bytes'),
  }
  const origin = { caller: op.caller, nowMs: env.clock.now(), random: env.random, copied, runner: op.dialect, lender: op.lender }
  const outcome = runSteps(
    pg.shards?.readerIn(interval, op.span?.traceparent) ?? store,
    pg.cid,
    oid,
    context,
    op.steps,
    op.data,
    limits,
    origin,
  )
  // A write with an explicit mtime always changes at least the mtime.
  return op.isWrite && op.mtimeMs > 0 ? whenReady(outcome, withTime) : outcome
}
function withTime(outcome: OpOutcome): OpOutcome {
  if (outcome.rval >= 0 && outcome.exists && outcome.changes.length === 0) outcome.changes.push({ op: 'touch' })
  return outcome
}
