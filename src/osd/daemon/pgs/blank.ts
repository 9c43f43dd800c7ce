// Loads a PG whose record is gone or cannot be read, as a copy that claims nothing. Its objects stay where they are until the PG has found
// others to bring them in line with. The maps tell who may have written to it, as far back as they are kept; before that, its other members
// do.
import { type PgId, parsePgId } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import type { ObjectKey } from '../../../store/types.ts'
import { blankInfo, memberOf, PgCore, viewFor } from '../../core/mod.ts'
import type { MapStore } from '../../disk/map-store.ts'
import { isMember, PG_META } from '../../disk/pg-store.ts'
import { Pg } from '../../pg/pg.ts'
import type { PgsHost } from './advance.ts'
import type { CommonOptions } from './load.ts'

const PAGE = 1000

export async function loadBlank(host: PgsHost, cid: string, maps: MapStore, newest: OSDMap, common: CommonOptions): Promise<void> {
  const id = parsePgId(cid) as PgId
  const pool = newest.pools.get(id.pool)
  const drop = (): Promise<void> => host.store.queueTransaction([{ op: 'removeCollection', cid }])
  if (!pool) return drop()
  const created = Math.max(1, pool.createdEpoch)
  // Before pg_num last changed it may have been part of another PG.
  const oldest = await maps.unbrokenFrom(created)
  let from = Math.max(created, pool.pgNumEpoch, oldest)
  if (id.seed >= pool.pgNum) {
    // It has been merged since, which it is yet to learn. Without the maps of that time it is of no use: all that it had was on every member.
    for (from--; from >= oldest && ((await maps.get(from)).pools.get(id.pool)?.pgNum ?? 0) <= id.seed; ) from--
    if (from < oldest) return drop()
  }
  const info = blankInfo(id, newest.epoch)
  Object.assign(info.history, {
    epochCreated: created,
    epochPoolCreated: created,
    sameUpSince: created,
    sameIntervalSince: created,
    samePrimarySince: created,
  })
  const { objects, others } = await scanObjects(host, cid)
  info.objects = objects
  info.statsInvalid = true
  const map = viewFor(await maps.get(from), id)
  const core = new PgCore({ pg: id, whoami: memberOf(host.whoami, id.shard), map, info, ...common })
  if (from > created) core.beginAfterGap(created)
  core.snapIndexStale = pool.snapSeq > 0
  const pg = new Pg(host, core)
  host.pgs.set(cid, pg)
  // What is left of its records would be taken for those of the copy that it becomes.
  pg.persist(others, [
    { op: 'remove', cid, oid: PG_META },
    { op: 'touch', cid, oid: PG_META },
  ])
}

/** How many objects there are, and what is there beside them: half received, or kept for changes that might have been undone. */
async function scanObjects({ store }: PgsHost, cid: string): Promise<{ objects: number; others: ObjectKey[] }> {
  const others: ObjectKey[] = []
  let objects = 0
  for (let after: ObjectKey | undefined; ; ) {
    const page = await store.listObjects(cid, after ? { after, max: PAGE } : { max: PAGE })
    for (const oid of page.objects) {
      if (isMember(oid)) objects++
      else if (oid.name !== '' || oid.namespace !== '') others.push(oid)
    }
    if (page.end) return { objects, others }
    after = page.objects.at(-1)
  }
}
