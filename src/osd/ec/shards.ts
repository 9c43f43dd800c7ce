// The erasure coding layer of a PG. Each member stores one shard of every object. The primary turns a write into one transaction per shard,
// reads from k shards and rebuilds lost shards.
//
// A write that reached some shards but fewer than k is unreadable. Each shard therefore keeps the content that a write replaces until the
// write is durable on all shards (roll forward). A new primary adopts the shortest log, and shards with later writes roll them back
// (core/log.ts).
import type { MessageBody } from '../../../proto/mod.ts'
import { type Eversion, SepiolaError, ZERO_VERSION } from '../../base/mod.ts'
import type { TimerHandle } from '../../env/mod.ts'
import { type Change, changesToPb, toStoreOps } from '../../store/mod.ts'
import type { StoreOp } from '../../store/types.ts'
import type { PgInterval } from '../common/interval.ts'
import type { WritePlan } from '../common/write-plan.ts'
import {
  hasRollbackObject,
  type LogEntry,
  type ObjectContext,
  type ObjectKey,
  type Restore,
  rollbackObjectOf,
  shardName,
  shardOf,
  soid,
  versionFromPb,
} from '../core/mod.ts'
import { persistOps } from '../disk/pg-store.ts'
import { indexed } from '../disk/snap-index.ts'
import type { ObjectReader, OpOutcome } from '../ops/mod.ts'
import { ErasureCode } from './codec/reed-solomon.ts'
import type { ShardsHost } from './host.ts'
import { ShardReads } from './reads.ts'
import { isOwnData, Layout, StripeEdits } from './stripes.ts'

/** The idle time after the last write before the shards are told to roll forward. */
const SETTLE_MS = 50

/** A write in the form in which one member receives it. */
export interface ShardWrite {
  readonly before: readonly LogEntry[]
  readonly entry: LogEntry
  readonly changes: readonly Change[]
}

/** Returns the operations that restore the content that divergent writes replaced. */
export const restoreOps = (cid: string, restore: readonly Restore[]): StoreOp[] =>
  restore.flatMap(({ from, to, snaps }) => [
    { op: 'rename', cid, oid: from, to },
    // The snapshot index may have extra entries, but must never lack one.
    ...(snaps.length > 0 ? toStoreOps(cid, to, [indexed(to, snaps)]) : []),
  ])

export class PgShards {
  readonly layout: Layout
  readonly reads: ShardReads
  /** The reader for operations. Data comes from all shards, and metadata from the local shard. */
  readonly #reader: Omit<ObjectReader, 'read'>
  readonly #pg: ShardsHost
  readonly code: ErasureCode
  #settling: TimerHandle | undefined

  constructor(pg: ShardsHost, shape: { readonly dataChunks: number; readonly codingChunks: number; readonly stripeWidth: number }) {
    this.#pg = pg
    this.layout = new Layout(shape.dataChunks, shape.stripeWidth)
    this.code = new ErasureCode(shape.dataChunks, shape.codingChunks)
    this.reads = new ShardReads(pg, this.layout, this.code, (member, oid, version, interval) =>
      this.#damaged(member, oid, version, interval),
    )
    const { store } = pg.host
    this.#reader = {
      noOmap: true,
      extents: async (_cid, _oid, offset, length) => (length > 0 ? [{ offset, length }] : []),
      getAttr: (cid, oid, name) => store.getAttr(cid, oid, name),
      getAttrs: (cid, oid) => store.getAttrs(cid, oid),
      omapHeader: (cid, oid) => store.omapHeader(cid, oid),
      omapGet: (cid, oid, keys) => store.omapGet(cid, oid, keys),
      omapRange: (cid, oid, range) => store.omapRange(cid, oid, range),
    }
  }
  /** Returns a reader whose shard reads belong to the interval, and to the trace if there is one. */
  readerIn(interval: PgInterval, traceparent: string | undefined): ObjectReader {
    return { ...this.#reader, read: (_cid, oid, offset, length) => this.reads.read(oid, offset, length, interval, traceparent) }
  }

  reset(): void {
    this.reads.reset()
    this.#settling?.cancel()
    this.#settling = undefined
  }

  /** Adds a damaged shard to the missing set, so that recovery rebuilds it. */
  #damaged(member: number, oid: ObjectKey, version: Eversion, interval: PgInterval): void {
    const pg = this.#pg
    const { core, host } = pg
    // Keep a shard that cannot be rebuilt from the others, because it may be readable next time.
    if (this.reads.sources(oid, version, new Set([member])).size < this.layout.k) return
    const item = { oid, need: version, have: ZERO_VERSION }
    host.log.warn({ pg: pg.cid, object: oid.name, shard: this.reads.describe(member) }, 'rebuilding a damaged shard')
    host.scrubs.clog(
      'error',
      `${pg.cid} shard ${shardName(core.pg, member)} soid ${soid(core.pg, oid)} : damaged, is made anew from the others`,
    )
    if (member === core.whoami) {
      core.missing.set(item)
      host.scrubs.repaired++
    } else core.peerMissing.get(member)?.set(item)
    core.clean = false
    const { scrub } = core.info.history
    interval.run(core.noteScrub({ ...scrub, repaired: scrub.repaired + 1 }))
    pg.recovery.kick()
  }
  /** Waits for recovery if any shard of the object is missing. Returns whether it waited, in which case a failed read is worth retrying. */
  async repaired(oid: ObjectKey): Promise<boolean> {
    const { core, recovery } = this.#pg
    if (!core.missing.has(oid) && core.missingOn(oid).length === 0) return false
    await recovery.recovered(oid)
    return true
  }

  // --- writes ---
  /** Computes each shard's data changes for an operation. The read-modify-encode cycle happens before the write is submitted. */
  async prepare(oid: ObjectKey, context: ObjectContext, outcome: OpOutcome, interval: PgInterval, traceparent = ''): Promise<Change[][]> {
    if (!outcome.exists) return []
    const edits = new StripeEdits(this.layout, context.exists ? { oid, size: context.info?.size ?? 0 } : undefined)
    for (const change of outcome.changes) {
      if (change.op === 'clone' && change.oid) edits.replace(change.oid, (await this.#pg.readObjectInfo(change.oid))?.size ?? 0)
      else if (!change.oid) edits.apply(change)
    }
    return edits.finish(this.code, (base, offset, length) => this.reads.read(base, offset, length, interval, traceparent))
  }

  /** Like `prepare`, but first rebuilds any shard that the reads found damaged. */
  async prepared(oid: ObjectKey, context: ObjectContext, outcome: OpOutcome, interval: PgInterval, traceparent = ''): Promise<Change[][]> {
    for (;;) {
      try {
        const data = await this.prepare(oid, context, outcome, interval, traceparent)
        if (interval === this.#pg.interval) await this.repaired(oid)
        return data
      } catch (error) {
        const damaged = error instanceof SepiolaError && error.code === 'EIO'
        if (interval !== this.#pg.interval || !damaged || !(await this.repaired(oid))) throw error
      }
    }
  }

  /** Returns the write for the shard of `member`. A member that does not apply the write yet gets only the log entries. */
  outgoing(plan: WritePlan, data: readonly (readonly Change[])[], member: number, applies: boolean): ShardWrite {
    if (!applies) return { before: plan.before, entry: plan.entry, changes: [] }
    if (plan.unkept) return { before: plan.before, entry: plan.entry, changes: plan.changes }
    const undoable = (entry: LogEntry): LogEntry => {
      const trimmed = plan.unindexed?.find(({ key }) => key === entry.oid)
      return { ...entry, undoable: true, ...(trimmed ? { snaps: trimmed.snaps } : {}) }
    }
    const common = plan.changes.filter((change) => !isOwnData(change))
    return {
      before: plan.before.map(undoable),
      entry: undoable(plan.entry),
      changes: [...common, ...(data[shardOf(member)] ?? [])],
    }
  }
  /** Returns the fields and the data of a RepOp message. */
  repOp({ before, entry, changes }: ShardWrite): { fields: object; data: readonly Uint8Array[] } {
    const encoded = changesToPb(changes)
    return { fields: { before, entry, changes: encoded.changes }, data: encoded.data }
  }
  /** Returns the store operations for a write on this shard. They save the replaced content first, and remove obsolete rollback objects. */
  storeOps({ before, entry, changes }: ShardWrite, committedTo: Eversion): StoreOp[] {
    const { cid } = this.#pg
    const entries = [...before, entry].filter(hasRollbackObject)
    return [
      ...entries.map((one): StoreOp => ({ op: 'clone', cid, oid: one.oid, to: rollbackObjectOf(one) })),
      ...toStoreOps(cid, entry.oid, changes),
      ...this.#rolled(committedTo),
    ]
  }
  #rolled(to: Eversion): StoreOp[] {
    const { cid, core } = this.#pg
    return core.rollForward(to).map((oid) => ({ op: 'remove', cid, oid }))
  }

  // --- roll forward ---
  /** Called when no write is in flight. Rolls forward if the PG stays idle. */
  settle(): void {
    const pg = this.#pg
    this.#settling?.cancel()
    const { interval } = pg
    this.#settling = pg.host.env.timers.after(SETTLE_MS, () => {
      this.#settling = undefined
      if (interval === pg.interval && pg.writes.inFlight.size === 0) this.rollForward(pg.core.info.lastUpdate, interval)
    })
  }
  rollForward(to: Eversion, interval: PgInterval): void {
    const { core } = this.#pg
    for (const member of core.actingBackfill) {
      if (member !== core.whoami) interval.send(member, 'EcRollForward', { epoch: core.map.epoch, pg: core.pg, to })
    }
    this.#roll(to, interval)
  }
  #roll(to: Eversion, interval: PgInterval): void {
    const pg = this.#pg
    const ops = this.#rolled(to)
    interval.queue([...ops, ...persistOps(pg.core, pg.core.map.epoch, false)])
  }

  // --- messages ---
  #isOld(epoch: number): boolean {
    return epoch < this.#pg.core.intervalSince
  }
  onRead(from: number, body: MessageBody<'EcRead'>): void {
    if (!this.#isOld(body.epoch)) this.reads.onRead(from, body)
  }
  onReadReply(_from: number, body: MessageBody<'EcReadReply'>, data: Uint8Array): void {
    if (!this.#isOld(body.epoch)) this.reads.onReadReply(body, data)
  }
  onRollForward(from: number, body: MessageBody<'EcRollForward'>): void {
    const { core } = this.#pg
    if (this.#isOld(body.epoch) || core.phase !== 'replica' || from !== core.now.actingPrimary) return
    this.#roll(versionFromPb(body.to), this.#pg.interval)
  }
}
