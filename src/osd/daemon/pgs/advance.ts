// Advancing PGs through new maps. PGs split when pg_num grows and merge when it shrinks. All disk changes of a split or merge form one
// transaction with the PG's new epoch, and it is queued in the event-loop turn in which that epoch is reached. After a crash, the split or
// merge has therefore either completed or is repeated when the maps are replayed.
import { type PgId, pgIdString } from '../../../base/mod.ts'
import { ancestorOf, childrenOf, isOfPg, type OSDMap, type Pool, pgBits } from '../../../maps/mod.ts'
import type { StoreOp } from '../../../store/types.ts'
import { mergeCore, osdMapOf, PgCore, splitCore, viewFor } from '../../core/mod.ts'
import { PG_META, persistOps } from '../../disk/pg-store.ts'
import { Pg, type PgOwner } from '../../pg/pg.ts'
import { dropTemps } from '../../recovery/pieces.ts'

export interface PgsHost extends PgOwner {
  readonly pgs: Map<string, Pg>
}

/** Advances every PG that is at `prev` to `next`. */
export function advancePgs(host: PgsHost, prev: OSDMap, next: OSDMap): void {
  const sources: Pg[] = []
  for (const pg of [...host.pgs.values()]) {
    const { pool: id, seed } = pg.core.pg
    const [before, after] = [prev.pools.get(id), next.pools.get(id)]
    if (!before || !after || pg.core.map.epoch !== prev.epoch) continue
    if (seed >= after.pgNum) {
      sources.push(pg)
      continue
    }
    const children = childrenOf(seed, before.pgNum, after.pgNum)
    if (children.length > 0) pg.ops.giveUp((oid) => !isOfPg(oid.hash, seed, pgBits(seed, after.pgNum)))
    pg.step({ type: 'advance', prev: viewFor(prev, pg.core.pg), next: viewFor(next, pg.core.pg) })
    if (before.reservedSnaps?.metadataPool !== after.reservedSnaps?.metadataPool) {
      // Until now the pool may have had clones without having allocated an id, and its splits and merges did not index them.
      pg.core.snapIndexStale = true
      pg.persist()
    }
    if (children.length > 0) splitPg(host, pg, children, next)
    // Earlier statistics are obsolete after this change.
    if (before.pgNum !== after.pgNum || before.pgNumPending !== after.pgNumPending) pg.publish()
  }
  for (const source of sources) {
    const { pool: id } = source.core.pg
    mergePg(host, source, prev.pools.get(id) as Pool, next, next.epoch === prev.epoch + 1)
  }
}

/** Applies the net change of pg_num to PGs that were loaded after a gap in the maps. `pgNums` has each PG's last known pg_num. */
export function reconcilePgs(host: PgsHost, pgNums: ReadonlyMap<Pg, number>): void {
  for (const [pg, pgNum] of pgNums) {
    const { pg: id } = pg.core
    const map = osdMapOf(pg.core.map)
    const now = map.pools.get(id.pool)
    if (!now) continue
    const children = childrenOf(id.seed, pgNum, now.pgNum)
    if (children.length > 0) splitPg(host, pg, children, map)
  }
  for (const [pg, pgNum] of pgNums) {
    const { pg: id } = pg.core
    const map = osdMapOf(pg.core.map)
    const now = map.pools.get(id.pool)
    if (now && id.seed >= now.pgNum) mergePg(host, pg, { ...now, pgNum: Math.max(pgNum, id.seed + 1) }, map, false)
  }
}

/** Removes a shard's rollback objects, which are useless once the PG's log is discarded. */
const dropRollbackObjects = ({ cid, core }: Pg): StoreOp[] => core.rollForward(core.log.head).map((oid) => ({ op: 'remove', cid, oid }))
const hasSnapshots = ({ snapSeq }: Pool): boolean => snapSeq > 0

function splitPg(host: PgsHost, parent: Pg, seeds: readonly number[], map: OSDMap): void {
  const pool = map.pools.get(parent.core.pg.pool) as Pool
  const ids = seeds.map((seed): PgId => ({ ...parent.core.pg, seed }))
  const ops = dropTemps(parent)
  const stale = parent.core.snapIndexStale || hasSnapshots(pool)
  for (const options of splitCore(parent.core, ids, pool.pgNum, viewFor(map, parent.core.pg))) {
    const { pg: id } = options
    const cid = pgIdString(id)
    // An existing PG with this id is a leftover from an earlier pg_num.
    host.pgs.get(cid)?.remove()
    const core = new PgCore(options)
    core.priorReadableUntil = parent.core.priorReadableUntil
    core.snapIndexStale = stale
    ops.push({ op: 'splitCollection', cid: parent.cid, to: cid, bits: pgBits(id.seed, pool.pgNum), seed: id.seed })
    ops.push({ op: 'touch', cid, oid: PG_META }, ...persistOps(core, map.epoch, true))
    const child = new Pg(host, core)
    child.persistedEpoch = map.epoch
    host.pgs.set(cid, child)
    host.publish(child)
  }
  parent.persistedEpoch = map.epoch
  parent.queue([...ops, ...persistOps(parent.core, map.epoch, true)])
  host.log.info({ pg: parent.cid, children: ids.map(pgIdString), epoch: map.epoch }, 'split')
}

/** `before` is the pool before the merge. If `inOrder` is set, the map has the versions at which both PGs count as complete. */
function mergePg(host: PgsHost, source: Pg, before: Pool, map: OSDMap, inOrder: boolean): void {
  const pool = map.pools.get(source.core.pg.pool) as Pool
  const { seed } = source.core.pg
  host.pgs.delete(source.cid)
  const id = { ...source.core.pg, seed: ancestorOf(seed, pool.pgNum) }
  const target = host.pgs.get(pgIdString(id))
  if (!target) {
    // Both PGs had the same members when they stopped, so an OSD that has only the source was not a member.
    source.remove()
    return
  }
  source.detach()
  const kept = [...dropRollbackObjects(target), ...dropRollbackObjects(source)]
  const merge = inOrder ? pool.merges.find((one) => one.source === seed && one.target === id.seed) : undefined
  mergeCore(target.core, source.core, map.epoch, merge && { source: merge.sourceVersion, target: merge.targetVersion })
  target.merges++
  target.core.snapIndexStale ||= source.core.snapIndexStale || hasSnapshots(pool)
  target.persistedEpoch = map.epoch
  target.queue([
    ...dropTemps(target),
    ...dropTemps(source),
    ...kept,
    { op: 'mergeCollection', cid: source.cid, to: target.cid, bits: pgBits(seed, before.pgNum), seed },
    ...persistOps(target.core, map.epoch, true),
  ])
  const whole = target.core.info.lastBackfill === 'max'
  host.log.info({ pg: target.cid, source: source.cid, epoch: map.epoch, whole }, 'merged')
}
