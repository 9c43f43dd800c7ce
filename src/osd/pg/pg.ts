// A running placement group. It feeds events to the peering core, executes the core's effects and owns the PG's components: client
// operations (ops.ts), write submission (writes.ts), recovery, scrub, snapshot trimming and watches.
//
// All of a PG's writes pass through its store queue in order. A peering message is sent only when everything queued before it is durable. A
// client write is one transaction on every member (object, log entry and info). It is acknowledged, in log order, when it is durable on all
// members.
import { eversionString, intervalsHave, type MaybePromise, pgIdString, whenReady } from '../../base/mod.ts'
import { PoolFlag } from '../../maps/mod.ts'
import type { StoreOp, WireBytes } from '../../store/types.ts'
import { PgInterval } from '../common/interval.ts'
import { type ObjectState, ObjectTable } from '../common/object-table.ts'
import type { RunningPg } from '../common/running-pg.ts'
import {
  decodeObjectInfo,
  type Effect,
  OBJECT_INFO_ATTR,
  type ObjectContext,
  type ObjectInfo,
  type ObjectKey,
  osdOf,
  osdsOf,
  type PgCore,
  type PgEvent,
  type Restore,
} from '../core/mod.ts'
import type { SpacePolicy } from '../disk/disk-space.ts'
import { createOps, persistOps } from '../disk/pg-store.ts'
import { StoreQueue } from '../disk/store-queue.ts'
import { PgShards, restoreOps } from '../ec/shards.ts'
import { dropTemps } from '../recovery/pieces.ts'
import { Recovery } from '../recovery/recovery.ts'
import { Scrubber } from '../scrub/scrubber.ts'
import { UnreadableObjects } from '../scrub/unreadable.ts'
import { reindexSnapshots } from '../snaps/reindex.ts'
import { SnapTrimmer } from '../snaps/trim.ts'
import type { PgHost } from './host.ts'
import { ObjectCounter } from './object-count.ts'
import { PgOps } from './ops.ts'
import { watchHost } from './watch-host.ts'
import { PgWatches } from './watches.ts'
import { PgWrites } from './writes.ts'

/** The OSD that hosts a PG and reports its state. */
export interface PgOwner extends PgHost {
  publish(pg: Pg): void
}

export class Pg {
  readonly core: PgCore
  readonly cid: string
  readonly host: PgOwner
  /** Set in an erasure-coded pool. */
  readonly shards: PgShards | undefined
  readonly ops: PgOps
  readonly writes: PgWrites
  readonly recovery: Recovery
  readonly trimmer: SnapTrimmer
  readonly scrubber: Scrubber
  readonly unreadable: UnreadableObjects
  readonly watches: PgWatches
  readonly counter: ObjectCounter
  /** Partly received objects, by the omap key that records them. */
  readonly temps = new Map<string, ObjectKey>()
  reindexing = false
  /** The number of PGs that have been merged into this one. */
  merges = 0
  objects: ObjectTable
  /** The current interval. Work that began in an earlier interval must stop. */
  interval: PgInterval
  removed = false
  /** The map epoch of the PG record on disk. */
  persistedEpoch = 0
  counters = { reads: 0, readBytes: 0, writes: 0, writeBytes: 0, recovered: 0, recoveredBytes: 0, recoveredKeys: 0 }
  /** State for the statistics reports. */
  reportedState = ''
  reportedSeq = 0
  lastChangeMs = 0
  lastActiveMs = 0
  lastCleanMs = 0

  readonly #store: StoreQueue

  constructor(host: PgOwner, core: PgCore) {
    this.host = host
    this.core = core
    this.objects = new ObjectTable(host.cachedObjectsPerPg)
    this.#store = new StoreQueue(host)
    this.cid = pgIdString(core.pg)
    this.interval = new PgInterval(this, core.intervalSince)
    const pool = core.map.pools.get(core.pg.pool)
    if (core.pg.shard !== undefined && pool?.dataChunks && pool.codingChunks && pool.stripeWidth) {
      const { dataChunks, codingChunks, stripeWidth } = pool
      this.shards = new PgShards(this, { dataChunks, codingChunks, stripeWidth })
    }
    this.ops = new PgOps(this)
    this.writes = new PgWrites(this)
    this.recovery = new Recovery(this)
    this.trimmer = new SnapTrimmer(this)
    this.scrubber = new Scrubber(this)
    this.unreadable = new UnreadableObjects(this)
    this.counter = new ObjectCounter(this)
    this.watches = new PgWatches(watchHost(this))
  }

  // --- the store ---
  /** Queues a transaction. `then` runs once it is durable. The other arguments are passed to the store's `queueTransaction`. */
  queue(ops: readonly StoreOp[], then?: () => void, releaseBuffers?: () => void, wireBytes?: WireBytes): void {
    this.#store.queue(ops, then, releaseBuffers, wireBytes)
  }
  /** Runs `run` once everything queued so far is durable, after all previously registered callbacks. */
  whenDurable(run: () => void): void {
    this.#store.whenDurable(run)
  }

  /** Creates the collection of a PG that is new on this OSD. */
  create(): void {
    this.persistedEpoch = this.core.map.epoch
    this.queue([...createOps(this.core.pg), ...persistOps(this.core, this.core.map.epoch, true)])
  }
  persist(remove: readonly ObjectKey[] = [], extra: readonly StoreOp[] = [], restore: readonly Restore[] = []): void {
    const ops: StoreOp[] = [...extra]
    this.persistedEpoch = this.core.map.epoch
    for (const oid of remove) {
      ops.push({ op: 'remove', cid: this.cid, oid })
      this.objects.forget(oid)
    }
    ops.push(...restoreOps(this.cid, restore))
    for (const { to } of restore) this.objects.forget(to)
    ops.push(...persistOps(this.core, this.core.map.epoch, true))
    this.queue(ops)
  }

  countRecovered({ objects = 0, bytes = 0, keys = 0 }): void {
    this.counters.recovered += objects
    this.counters.recoveredBytes += bytes
    this.counters.recoveredKeys += keys
    this.host.counters.recovered(this.core.pg.pool, objects, bytes)
  }

  /** Schedules a report of the PG's state to the monitors. */
  publish(): void {
    this.host.publish(this)
  }

  // --- the core ---
  step(event: PgEvent): void {
    if (this.removed) return
    this.run(this.core.step(event))
    if (this.host.env.runsCostlyChecks && event.type !== 'retry') this.core.assertInvariants()
    if (event.type === 'activate' || event.type === 'retry') this.trimmer.kick()
    if (event.type === 'retry') {
      this.counter.kick()
      reportMergeReadiness(this, false)
    }
    if (event.type === 'activate') {
      reindexSnapshots(this)
      this.watches.onMap()
      this.recovery.kick()
      this.shards?.reads.onMap()
    }
  }
  run(effects: readonly Effect[]): void {
    const { host, core } = this
    for (const effect of effects) {
      switch (effect.kind) {
        case 'persist':
          this.persist(effect.remove, [], effect.restore)
          break
        case 'send':
          // The interval may have ended by then. The message has the epoch of this step, so its receiver ignores it in that case.
          this.whenDurable(() => {
            if (!this.removed) host.send(effect.to, effect.type, effect.body)
          })
          break
        case 'afterCommit':
          this.whenDurable(() => this.step(effect.event))
          break
        case 'wantUpThru':
          host.wantUpThru(effect.epoch)
          break
        case 'wantPgTemp':
          host.wantPgTemp(core.pg, osdsOf(core, effect.osds))
          break
        case 'rollForward':
          this.shards?.rollForward(effect.to, this.interval)
          break
        case 'newInterval':
          this.#onNewInterval()
          break
        case 'regressed':
          host.scrubs.clog(
            'error',
            `${this.cid} osd.${osdOf(effect.osd)} has lost records: its last update is ${eversionString(effect.to)}, but it had acknowledged later writes`,
          )
          break
        case 'activated':
          this.lastActiveMs = host.env.clock.now()
          // Below min_size nothing is acknowledged, and the members' writes may still be rolled back.
          this.writes.beginInterval(core.isWriteable ? core.now.acting : [])
          this.recovery.search()
          this.recovery.kick()
          this.unreadable.checkSuspectsSoon()
          this.ops.wake()
          break
        case 'clean':
          this.lastCleanMs = host.env.clock.now()
          this.trimmer.kick()
          this.counter.kick()
          reportMergeReadiness(this, true)
          break
        case 'publish':
          this.publish()
          break
      }
    }
  }

  #onNewInterval(): void {
    this.objects = new ObjectTable(this.host.cachedObjectsPerPg)
    this.writes.endInterval()
    this.#cancelWork()
    if (this.temps.size > 0) this.queue(dropTemps(this))
    this.ops.reset()
  }

  /** Cancels all work started in this interval. */
  #cancelWork(): void {
    this.interval = new PgInterval(this, this.core.intervalSince)
    this.counter.reset()
    this.recovery.reset()
    this.shards?.reset()
    this.trimmer.reset()
    this.scrubber.reset()
    this.unreadable.reset()
    this.watches.reset()
    this.ops.stop()
  }

  /** Deletes the PG from this OSD. */
  remove(): void {
    this.detach()
    this.host.store.queueTransaction([{ op: 'removeCollection', cid: this.cid }]).catch((error) => this.host.fatal(error))
  }
  /** Stops the PG but keeps its data on disk, for example for a merge into another PG. */
  detach(): void {
    this.removed = true
    this.#cancelWork()
    this.ops.giveUp(() => true)
    this.writes.inFlight.reset()
    this.#store.close()
  }
  /** Stops the PG at OSD shutdown. Pending operations get no reply. */
  stop(): void {
    this.removed = true
    this.#cancelWork()
    this.writes.inFlight.reset()
    this.#store.close()
  }

  /** Returns the error if a write of this size cannot be submitted now. */
  refusal(need: SpacePolicy, bytes: number): 'ENOSPC' | 'EDQUOT' | undefined {
    const { core, host } = this
    const poolFlags = (host.map.pools.get(core.pg.pool)?.flags ?? 0) | (host.map.hasFlag('full') ? PoolFlag.full : 0)
    const refusal = host.disk.refusal(need, bytes, poolFlags, core.actingBackfill.map(osdOf), host.whoami)
    if (refusal === 'ENOSPC') host.disk.refused.note(host.env.clock.monotonic(), host.map)
    return refusal
  }

  /** Returns the object's state as the next write will see it. */
  contextOf(state: ObjectState): MaybePromise<ObjectContext> {
    if (state.context && !this.host.env.rare('osd.context read anew')) return state.context
    const { store } = this.host
    const { cid } = this
    const stored = store.getAttrSoon ? store.getAttrSoon(cid, state.oid, OBJECT_INFO_ATTR) : store.getAttr(cid, state.oid, OBJECT_INFO_ATTR)
    return whenReady(stored, (bytes) => {
      const info = bytes && decodeObjectInfo(bytes)
      state.context = { exists: info !== undefined && !info.whiteout, info }
      return state.context
    })
  }
  async readObjectInfo(oid: ObjectKey): Promise<ObjectInfo | undefined> {
    const bytes = await this.host.store.getAttr(this.cid, oid, OBJECT_INFO_ATTR)
    return bytes ? decodeObjectInfo(bytes) : undefined
  }
  /** Whether a snapshot is known to be removed, whether or not trimming has finished. */
  readonly isRemovedSnap = (snap: number): boolean =>
    intervalsHave(this.host.map.pools.get(this.core.pg.pool)?.removedSnaps ?? [], snap) || intervalsHave(this.core.info.purgedSnaps, snap)
}

interface MergingPg extends Pick<RunningPg, 'core' | 'removed'> {
  readonly host: PgHost
  readonly writes: PgWrites
}

/**
 * Reports to the monitors that a PG has stopped for a merge, with its last update. The report is repeated until a new map ends the premerge
 * state.
 * `soon` is set if the PG has just become active and may become clean shortly.
 */
function reportMergeReadiness(pg: MergingPg, soon: boolean): void {
  const { core, host } = pg
  if (pg.removed || !core.premerge || !core.isPrimary || core.phase !== 'active') return
  // All earlier read leases must have expired before the merged PG accepts writes.
  const waits = pg.writes.inFlight.size > 0 || host.env.clock.monotonic() < core.priorReadableUntil
  if (core.clean ? waits : soon) return
  const { epoch } = core.map
  const body = {
    osd: host.whoami,
    epoch,
    pg: core.pg,
    ready: core.clean,
    interval: core.intervalSince,
    acting: osdsOf(core, core.now.acting),
  }
  host.report('OsdPgReadyToMerge', { ...body, version: core.info.lastUpdate })
}
