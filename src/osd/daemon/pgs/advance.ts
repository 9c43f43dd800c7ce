// Takes PGs through each new map: they split where pg_num has grown, and merge where it has shrunk. All that a split or a merge changes on
// disk is one transaction with the record of the epoch it was done at, queued in the turn in which that epoch is reached: after a crash it
// has been done, or is done again on the way through the maps.
import { type PgId, pgIdString } from '../../../base/mod.ts'
import { ancestorOf, childrenOf, isOfPg, type OSDMap, type Pool, pgBits } from '../../../maps/mod.ts'
import type { StoreOp } from '../../../store/types.ts'
import { mergeCore, osdMapOf, PgCore, splitCore, viewFor } from '../../core/mod.ts'
import { PG_META, persistOps } from '../../disk/pg-store.ts'
import type { PgHost } from '../../pg/host.ts'
import { Pg } from '../../pg/pg.ts'
import { dropTemps } from '../../recovery/pieces.ts'

export interface PgsHost extends PgHost {
  readonly pgs: Map<string, Pg>
}

/** Takes every PG that is at `prev` to `next`. */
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
    if (children.length > 0) splitPg(host, pg, children, next)
    // Reports from before say nothing of what there is now.
    if (before.pgNum !== after.pgNum || before.pgNumPending !== after.pgNumPending) pg.publish()
  }
  for (const source of sources) {
    const { pool: id } = source.core.pg
    mergePg(host, source, prev.pools.get(id) as Pool, next, next.epoch === prev.epoch + 1)
  }
}

/** After loading PGs whose maps are gone: what happened to pg_num meanwhile, as far as it shows. `pgNum`: when a PG was last worked out. */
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

/** What shards have kept of replaced content is of no use once their PG's log is gone. */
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
    // Not of this pool as it is: something that nobody took away.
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

/** `before`: the pool when the source was a PG of it. Where `inOrder`, the map says how far both must be to be whole. */
function mergePg(host: PgsHost, source: Pg, before: Pool, map: OSDMap, inOrder: boolean): void {
  const pool = map.pools.get(source.core.pg.pool) as Pool
  const { seed } = source.core.pg
  host.pgs.delete(source.cid)
  const id = { ...source.core.pg, seed: ancestorOf(seed, pool.pgNum) }
  const target = host.pgs.get(pgIdString(id))
  if (!target) {
    // Both had the same members when they stopped: whoever has one alone is none of them.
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
