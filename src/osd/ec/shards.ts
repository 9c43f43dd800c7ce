// Shards of an erasure-coded PG's objects, one on every member. The primary cuts a write into one transaction for each shard, reads from k of
// them, and makes lost ones anew.
//
// A write is not to be half there: some shards with it and fewer than k are worth nothing. So each shard keeps what a change replaces until all
// shards have the change durable (roll forward); a new primary takes the shortest of the logs, and shards with more undo it (core/log.ts).
import type { MessageBody } from '../../../proto/mod.ts'
import { type Eversion, SepiolaError, ZERO_VERSION } from '../../base/mod.ts'
import type { TimerHandle } from '../../env/mod.ts'
import { type Change, changesToPb, toStoreOps } from '../../store/mod.ts'
import type { StoreOp } from '../../store/types.ts'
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

/** So long after the last write the shards are told that they need not keep what it replaced. */
const SETTLE_MS = 50

/** One write as it goes to a member. */
export interface ShardWrite {
  readonly before: readonly LogEntry[]
  readonly entry: LogEntry
  readonly changes: readonly Change[]
}

/** What divergent writes replaced is put back. */
export const restoreOps = (cid: string, restore: readonly Restore[]): StoreOp[] =>
  restore.flatMap(({ from, to, snaps }) => [
    { op: 'rename', cid, oid: from, to },
    // The snapshot index may have too much, never too little.
    ...(snaps.length > 0 ? toStoreOps(cid, to, [indexed(to, snaps)]) : []),
  ])

export class PgShards {
  readonly layout: Layout
  readonly reads: ShardReads
  /** Where operations read: data from all shards, the rest from our own. */
  readonly reader: ObjectReader
  readonly #pg: ShardsHost
  readonly code: ErasureCode
  #settling: TimerHandle | undefined

  constructor(pg: ShardsHost, shape: { readonly dataChunks: number; readonly codingChunks: number; readonly stripeWidth: number }) {
    this.#pg = pg
    this.layout = new Layout(shape.dataChunks, shape.stripeWidth)
    this.code = new ErasureCode(shape.dataChunks, shape.codingChunks)
    this.reads = new ShardReads(pg, this.layout, this.code, (member, oid, version) => this.#damaged(member, oid, version))
    const { store } = pg.host
    this.reader = {
      noOmap: true,
      read: (_cid, oid, offset, length) => this.reads.read(oid, offset, length),
      extents: async (_cid, _oid, offset, length) => (length > 0 ? [{ offset, length }] : []),
      getAttr: (cid, oid, name) => store.getAttr(cid, oid, name),
      getAttrs: (cid, oid) => store.getAttrs(cid, oid),
      omapHeader: (cid, oid) => store.omapHeader(cid, oid),
      omapGet: (cid, oid, keys) => store.omapGet(cid, oid, keys),
      omapRange: (cid, oid, range) => store.omapRange(cid, oid, range),
    }
  }
  /** The reader whose reads of shards are part of a trace, if there is one. */
  readerIn(traceparent: string | undefined): ObjectReader {
    if (!traceparent) return this.reader
    return { ...this.reader, read: (_cid, oid, offset, length) => this.reads.read(oid, offset, length, traceparent) }
  }

  reset(): void {
    this.reads.reset()
    this.#settling?.cancel()
    this.#settling = undefined
  }

  /** A shard that is not as it should be counts as missing, and is made anew. */
  #damaged(member: number, oid: ObjectKey, version: Eversion): void {
    const pg = this.#pg
    const { core, host } = pg
    // One that the others cannot make anew is not given up: it may be readable the next time.
    if (this.reads.sources(oid, version, new Set([member])).size < this.layout.k) return
    const item = { oid, need: version, have: ZERO_VERSION }
    host.log.warn({ pg: pg.cid, object: oid.name, shard: this.reads.describe(member) }, 'a damaged shard is made anew')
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
    pg.run(core.noteScrub({ ...scrub, repaired: scrub.repaired + 1 }))
    pg.recovery.kick()
  }
  /** Too little of an object could be read. Once it is whole again, it is worth another try. */
  async repaired(oid: ObjectKey): Promise<boolean> {
    const { core, recovery } = this.#pg
    if (!core.missing.has(oid) && core.missingOn(oid).length === 0) return false
    await recovery.recovered(oid)
    return true
  }

  // --- writes ---
  /** What an operation does to the data, shard by shard: read, changed and coded before the write is ordered. */
  async prepare(oid: ObjectKey, context: ObjectContext, outcome: OpOutcome, traceparent = ''): Promise<Change[][]> {
    if (!outcome.exists) return []
    const edits = new StripeEdits(this.layout, context.exists ? { oid, size: context.info?.size ?? 0 } : undefined)
    for (const change of outcome.changes) {
      if (change.op === 'clone' && change.oid) edits.replace(change.oid, (await this.#pg.readObjectInfo(change.oid))?.size ?? 0)
      else if (!change.oid) edits.apply(change)
    }
    return edits.finish(this.code, (base, offset, length) => this.reads.read(base, offset, length, traceparent))
  }

  /** The same; a shard that turned out to be damaged meanwhile is made anew before the write is ordered. */
  async prepared(oid: ObjectKey, context: ObjectContext, outcome: OpOutcome, interval: object, traceparent = ''): Promise<Change[][]> {
    for (;;) {
      try {
        const data = await this.prepare(oid, context, outcome, traceparent)
        if (interval === this.#pg.interval) await this.repaired(oid)
        return data
      } catch (error) {
        const damaged = error instanceof SepiolaError && error.code === 'EIO'
        if (interval !== this.#pg.interval || !damaged || !(await this.repaired(oid))) throw error
      }
    }
  }

  /** A write as the shard of `member` gets it. One that does not apply it yet only logs it. */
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
  /** Fields of a RepOp and its data. */
  repOp({ before, entry, changes }: ShardWrite): { fields: object; data: readonly Uint8Array[] } {
    const encoded = changesToPb(changes)
    return { fields: { before, entry, changes: encoded.changes }, data: encoded.data }
  }
  /** A write on this shard: what it replaces is put aside first; what need not be kept any more goes. */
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
  /** No write is under way: when it stays so, nothing need be kept. */
  settle(): void {
    const pg = this.#pg
    this.#settling?.cancel()
    const { interval } = pg
    this.#settling = pg.host.env.timers.after(SETTLE_MS, () => {
      this.#settling = undefined
      if (interval === pg.interval && pg.writes.inFlight.size === 0) this.rollForward(pg.core.info.lastUpdate)
    })
  }
  rollForward(to: Eversion): void {
    const { core, host } = this.#pg
    for (const member of core.actingBackfill) {
      if (member !== core.whoami) host.send(member, 'EcRollForward', { epoch: core.map.epoch, pg: core.pg, to })
    }
    this.#roll(to)
  }
  #roll(to: Eversion): void {
    const pg = this.#pg
    const ops = this.#rolled(to)
    pg.queue([...ops, ...persistOps(pg.core, pg.core.map.epoch, false)])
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
    this.#roll(versionFromPb(body.to))
  }
}
