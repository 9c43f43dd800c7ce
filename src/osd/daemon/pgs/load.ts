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
  const found = await readPgs(host.store)
  if (!newest) return found.size === 0 ? [] : undefined
  if (found.size > 0) {
    const epochs = [...found].map(([cid, stored]) => (typeof stored === 'string' ? blankEpoch(cid, newest) : stored.epoch))
    const needed = Math.max(Math.min(...epochs), maps.oldest)
    if (Math.max(...epochs) > newest.epoch || (await maps.unbrokenFrom(needed)) > needed) return undefined
  }

  const afterGap = new Map<Pg, number>()
  const stale = new Map<Pg, string[]>()
  const flaws: string[] = []
  for (const [cid, stored] of found) {
    if (typeof stored === 'string') {
      flaws.push(`PG ${cid}: ${stored}`)
      await loadBlank(host, cid, maps, newest, common)
      continue
    }
    for (const flaw of stored.flaws) flaws.push(`PG ${cid}: ${flaw}`)
    const epoch = Math.max(stored.epoch, 1)
    // The PG's epoch has been trimmed. Either the skipped maps did not affect this PG, or a peer will supply the intervals.
    const hasGap = !maps.has(epoch)
    const core = restoreCore(host, stored, await maps.get(hasGap ? maps.oldest : epoch), common)
    if (hasGap) core.beginAfterGap(stored.epoch)
    const pg = new Pg(host, core)
    pg.persistedEpoch = stored.epoch
    if (hasGap && stored.pgNum > 0) afterGap.set(pg, stored.pgNum)
    if (stored.stale.length > 0) stale.set(pg, stored.stale)
    dropLeftovers(pg, stored)
    host.pgs.set(cid, pg)
  }
  reconcilePgs(host, afterGap)
  for (const [pg, keys] of stale) if (!pg.removed) pg.persist([], [{ op: 'omapRm', cid: pg.cid, oid: PG_META, keys }])
  await catchUp(host, maps, newest)
  return flaws
}

/** The epoch of a PG whose record is lost. If the stored maps do not have its pool yet, that record must have had a later epoch. */
const blankEpoch = (cid: string, newest: OSDMap): number => newest.epoch + Number((parsePgId(cid)?.pool ?? 0) > newest.poolMax)

function restoreCore(host: PgsHost, stored: StoredPg, map: OSDMap, common: CommonOptions): PgCore {
  const { pg, info, log, missing, past } = stored
  const core = new PgCore({ pg, whoami: memberOf(host.whoami, pg.shard), map: viewFor(map, pg), info, log, missing, past, ...common })
  core.snapIndexStale = stored.snapIndexStale
  return core
}

/** Removes the PG's temporary objects and its damaged records. */
function dropLeftovers(pg: Pg, stored: StoredPg): void {
  for (const oid of stored.temps) pg.temps.set(tempKey(oid), oid)
  if (pg.temps.size > 0) pg.queue(dropTemps(pg))
  for (const kind of stored.damaged) pg.queue([{ op: 'omapRmRange', cid: pg.cid, oid: PG_META, gte: kind, lt: afterKind(kind) }])
}

/** Advances all PGs to the newest map, and removes those whose pool has been deleted. */
async function catchUp(host: PgsHost, maps: MapStore, newest: OSDMap): Promise<void> {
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
}
