// Checks the objects whose data the store knows to be damaged (store/suspects.ts), before a client reads them. The only replica is read, so
// that the health names the object. Any other replica is marked as unchecked, which makes its primary repair the PG.
import { isOfPg, type OSDMap, pgBits } from '../../../maps/mod.ts'
import { noteSuspects, readSuspects, SUSPECTS_MAX } from '../../../store/mod.ts'
import { CopyDoubt } from '../../core/mod.ts'
import type { Pg } from '../../pg/pg.ts'
import type { PgsHost } from './advance.ts'
import { isSole } from './sole-replicas.ts'

/** Resolves when the mark is durable. */
function markUnchecked(pg: Pg): Promise<void> {
  pg.core.info.doubt = Math.max(pg.core.info.doubt, CopyDoubt.unchecked)
  pg.persist()
  return new Promise((resolve) => pg.whenDurable(resolve))
}

/**
 * Runs after the PGs are loaded and before they peer. A repair may have moved an object, so every pool looks for it.
 * @param onFailure receives an error of the checks, which continue in the background.
 */
export async function checkSuspects({ store, pgs }: PgsHost, map: OSDMap, onFailure: (error: unknown) => void): Promise<void> {
  const oids = await readSuspects(store)
  if (oids.length === 0) return
  const checks: Promise<void>[] = []
  for (const pg of pgs.values()) {
    const { core, unreadable } = pg
    const pool = map.pools.get(core.pg.pool)
    if (!pool) continue
    const bits = pgBits(core.pg.seed, pool.pgNum)
    const own = oids.filter(({ hash }) => isOfPg(hash, core.pg.seed, bits))
    if (isSole(map, pool)) checks.push(...own.map((oid) => unreadable.suspect(oid)))
    if (oids.length >= SUSPECTS_MAX || (own.length > 0 && !isSole(map, pool))) checks.push(markUnchecked(pg))
  }
  Promise.all(checks)
    .then(() => noteSuspects(store, []))
    .catch(onFailure)
}
