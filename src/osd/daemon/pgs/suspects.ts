// The objects whose data `fsck --repair` could not read. The OSD checks them at its next start, so that the health names them before a
// client reads them. An object with other replicas needs no check, because a read repairs it.
import { isOfPg, type OSDMap, pgBits } from '../../../maps/mod.ts'
import type { ObjectKey, ObjectStore } from '../../../store/types.ts'
import type { PgsHost } from './advance.ts'
import { isSole } from './sole-replicas.ts'

const SUSPECTS = 'suspect_objects'
/** These raise the health error, and `damage scan` finds the others. */
const SUSPECTS_MAX = 1000

export const noteSuspects = (store: ObjectStore, oids: readonly ObjectKey[]): Promise<void> =>
  store.setMeta(SUSPECTS, JSON.stringify(oids.slice(0, SUSPECTS_MAX)))

/** Resolves when the loaded PGs have checked the objects. A repair may have moved an object, so every pool looks for it. */
export async function checkSuspects({ store, pgs }: PgsHost, map: OSDMap): Promise<void> {
  const text = await store.getMeta(SUSPECTS)
  if (!text) return
  const oids = JSON.parse(text) as ObjectKey[]
  const checks = [...pgs.values()].flatMap(({ core, unreadable }) => {
    const pool = map.pools.get(core.pg.pool)
    if (!pool || !isSole(map, pool)) return []
    const bits = pgBits(core.pg.seed, pool.pgNum)
    return oids.filter(({ hash }) => isOfPg(hash, core.pg.seed, bits)).map((oid) => unreadable.suspect(oid))
  })
  await Promise.all(checks)
  await store.setMeta(SUSPECTS, '')
}
