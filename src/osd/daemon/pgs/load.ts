// Loading of PGs at OSD startup. Each PG is advanced from its persisted epoch to the newest stored map.
import { parsePgId } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import { isLostCollection } from '../../../store/mod.ts'
import type { ObjectStore } from '../../../store/types.ts'
import { type CommonOptions, memberOf, PgCore, viewFor } from '../../core/mod.ts'
import type { MapStore } from '../../disk/map-store.ts'
import { loadPg, PG_META, type StoredPg, tempKey } from '../../disk/pg-store.ts'
import { Pg } from '../../pg/pg.ts'
import { dropTemps } from '../../recovery/pieces.ts'
import { BENCH } from '../commands/bench.ts'
import { advancePgs, type PgsHost, reconcilePgs } from './advance.ts'
import { loadBlank } from './blank.ts'

/** Returns the first key that sorts after all keys with this prefix. */
const afterKind = (kind: string): string => kind.slice(0, -1) + String.fromCharCode(kind.charCodeAt(kind.length - 1) + 1)

async function readPgs(store: ObjectStore): Promise<Map<string, StoredPg | string>> {
  const found = new Map<string, StoredPg | string>()
  for (const cid of await store.listCollections()) {
    if (cid === BENCH) await store.queueTransaction([{ op: 'removeCollection', cid }])
    else if (cid !== 'meta' && !isLostCollection(cid)) found.set(cid, await loadPg(store, cid))
  }
  return found
}

/**
 * @returns the problems found in the PGs' records. Returns undefined, without loading anything, if required maps are missing.
 * @throws SepiolaError EIO if a newer release wrote the records.
 */
export async function loadPgs(
  host: PgsHost,
  maps: MapStore,
  newest: OSDMap | undefined,
  common: CommonOptions,
): Promise<string[] | undefined> {
  const afterGap = new Map<Pg, number>()
  const stale = new Map<Pg, string[]>()
  const flaws: string[] = []
  const found = await readPgs(host.store)
  // If the stored maps do not have the PG's pool yet, the lost record must have had a later epoch.
  const blankEpoch = (cid: string): number => (newest ? newest.epoch + Number((parsePgId(cid)?.pool ?? 0) > newest.poolMax) : 1)
  const epochs = [...found].map(([cid, one]) => (typeof one === 'string' ? blankEpoch(cid) : one.epoch))
  if (epochs.length > 0) {
    const needed = Math.max(Math.min(...epochs), maps.oldest)
    if (!newest || Math.max(...epochs) > newest.epoch || (await maps.unbrokenFrom(needed)) > needed) return undefined
  }
  for (const [cid, stored] of found) {
    if (!newest) break
    if (typeof stored === 'string') {
      flaws.push(`PG ${cid}: ${stored}`)
      await loadBlank(host, cid, maps, newest, common)
      continue
    }
    for (const flaw of stored.flaws) flaws.push(`PG ${cid}: ${flaw}`)
    let epoch = Math.max(stored.epoch, 1)
    // The PG's epoch has been trimmed. Either the skipped maps did not affect this PG, or a peer will supply the intervals.
    const gapAt = maps.has(epoch) ? undefined : maps.oldest
    if (gapAt !== undefined) epoch = gapAt
    const core = new PgCore({
      pg: stored.pg,
      whoami: memberOf(host.whoami, stored.pg.shard),
      map: viewFor(await maps.get(epoch), stored.pg),
      info: stored.info,
      log: stored.log,
      missing: stored.missing,
      past: stored.past,
      ...common,
    })
    core.snapIndexStale = stored.snapIndexStale
    if (gapAt !== undefined) core.beginAfterGap(stored.epoch)
    const pg = new Pg(host, core)
    pg.persistedEpoch = stored.epoch
    if (gapAt !== undefined && stored.pgNum > 0) afterGap.set(pg, stored.pgNum)
    if (stored.stale.length > 0) stale.set(pg, stored.stale)
    for (const oid of stored.temps) pg.temps.set(tempKey(oid), oid)
    if (pg.temps.size > 0) pg.queue(dropTemps(pg))
    for (const kind of stored.damaged) pg.queue([{ op: 'omapRmRange', cid, oid: PG_META, gte: kind, lt: afterKind(kind) }])
    host.pgs.set(cid, pg)
  }
  if (!newest) return flaws
  reconcilePgs(host, afterGap)
  for (const [pg, keys] of stale) if (!pg.removed) pg.persist([], [{ op: 'omapRm', cid: pg.cid, oid: PG_META, keys }])
  let at = Math.min(newest.epoch, ...[...host.pgs.values()].map((pg) => pg.core.map.epoch))
  for (let prev = await maps.get(at); at < newest.epoch; at++) {
    const next = await maps.get(at + 1)
    advancePgs(host, prev, next)
    prev = next
  }
  for (const pg of [...host.pgs.values()]) {
    if (newest.pools.has(pg.core.pg.pool)) continue
    host.pgs.delete(pg.cid)
    pg.remove()
  }
  return flaws
}
