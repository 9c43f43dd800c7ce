// Checks the objects whose data `fsck --repair` could not read, so that the health names them before a client reads them. An object with
// other replicas needs no check, because a read repairs it.
import { isOfPg, type OSDMap, pgBits } from '../../../maps/mod.ts'
import { clearSuspects, readSuspects } from '../../disk/suspects.ts'
import type { PgsHost } from './advance.ts'
import { isSole } from './sole-replicas.ts'

/** Resolves when the loaded PGs have checked the objects. A repair may have moved an object, so every pool looks for it. */
export async function checkSuspects({ store, pgs }: PgsHost, map: OSDMap): Promise<void> {
  const oids = await readSuspects(store)
  if (oids.length === 0) return
  const checks = [...pgs.values()].flatMap(({ core, unreadable }) => {
    const pool = map.pools.get(core.pg.pool)
    if (!pool || !isSole(map, pool)) return []
    const bits = pgBits(core.pg.seed, pool.pgNum)
    return oids.filter(({ hash }) => isOfPg(hash, core.pg.seed, bits)).map((oid) => unreadable.suspect(oid))
  })
  await Promise.all(checks)
  await clearSuspects(store)
}
