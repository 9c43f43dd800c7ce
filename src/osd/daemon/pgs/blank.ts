// Loading of a PG whose record is missing or unreadable. The PG becomes a blank replica that claims no data. Its objects stay in the store
// until they can be synchronised with other replicas. The stored maps show which OSDs may have written to the PG. For older epochs, the
// other members supply the past intervals.
import { type PgId, parsePgId } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import type { ObjectKey } from '../../../store/types.ts'
import { blankInfo, type CommonOptions, memberOf, PgCore, viewFor } from '../../core/mod.ts'
import type { MapStore } from '../../disk/map-store.ts'
import { isMember, PG_META } from '../../disk/pg-store.ts'
import { Pg } from '../../pg/pg.ts'
import type { PgsHost } from './advance.ts'

const PAGE = 1000

export async function loadBlank(host: PgsHost, cid: string, maps: MapStore, newest: OSDMap, common: CommonOptions): Promise<void> {
  const id = parsePgId(cid) as PgId
  const pool = newest.pools.get(id.pool)
  const drop = (): Promise<void> => host.store.queueTransaction([{ op: 'removeCollection', cid }])
  if (!pool) return drop()
  const created = Math.max(1, pool.createdEpoch)
  // Before the last change of pg_num, the PG may have been part of another PG.
  const oldest = await maps.unbrokenFrom(created)
  let from = Math.max(created, pool.pgNumEpoch, oldest)
  if (id.seed >= pool.pgNum) {
    // The PG has since been merged, and must replay the merge. Without the maps of that time it can be dropped, because all its data was on
    // every member.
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
  // Remove the remaining metadata, which would otherwise be mistaken for that of the new replica.
  pg.persist(others, [
    { op: 'remove', cid, oid: PG_META },
    { op: 'touch', cid, oid: PG_META },
  ])
}

/** Counts the PG's objects and lists the other entries in its collection: partly received objects and rollback objects. */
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
