// `sepiola pg force-create PGID`: creates a PG again after all of its replicas have been lost.
//
// The new PG treats every OSD as a former member. Peering therefore finds any replica that is left, and the PG is empty only if there is none.
import { type PgId, pgIdString, SepiolaError } from '../../../base/mod.ts'
import { sleep } from '../../../env/mod.ts'
import type { Pool } from '../../../maps/mod.ts'
import type { CommandReply } from '../../common/pg-command.ts'
import { createdInfo, memberOf, type PastInterval } from '../../core/mod.ts'
import type { CommandHost } from './host.ts'

const CREATION_POLL_MS = 100
const CREATION_POLLS = 50

/** Whether this OSD is the PG's primary, but lacks it. That is normal for a moment, until a replica notifies a new primary. */
export const isLost = ({ map, pgs, whoami }: CommandHost, pg: PgId): boolean =>
  !pgs.has(pgIdString(pg)) && map.pgToUpActing({ pool: pg.pool, seed: pg.seed }).actingPrimary === whoami

/** Resolves when this OSD has the PG or is no longer its primary. @throws SepiolaError ENOENT after a few seconds. */
export async function untilCreated(host: CommandHost, pg: PgId): Promise<void> {
  for (let polls = 0; isLost(host, pg); polls++) {
    if (polls === CREATION_POLLS) {
      const name = pgIdString({ pool: pg.pool, seed: pg.seed })
      const advice = `Start every OSD that had it. If they are lost, run 'sepiola pg force-create ${name}'.`
      throw new SepiolaError(
        'ENOENT',
        `cannot query pg ${name}: no OSD has reported a replica to its primary, osd.${host.whoami}. ${advice}`,
      )
    }
    await sleep(host.env.timers, CREATION_POLL_MS)
  }
}

/** @param pg a PG that this OSD should serve but does not have. @throws SepiolaError EBUSY if an OSD that is down may have the PG. */
export function forceCreate(host: CommandHost, pool: Pool, pg: PgId): CommandReply {
  const { map, mapStore, env } = host
  const name = pgIdString({ pool: pg.pool, seed: pg.seed })
  const down = map.osds.find(({ up, upFrom, lostAt }) => !up && upFrom > 0 && lostAt <= upFrom)
  if (down)
    throw new SepiolaError(
      'EBUSY',
      `cannot create pg ${name}: osd.${down.id} is down and may have its data. Start or replace that OSD, or give it up with 'sepiola osd lost N'.`,
    )
  const created = Math.max(1, pool.createdEpoch)
  // Before the last change of pg_num, the PG may have been part of another PG.
  const from = Math.max(created, pool.pgNumEpoch, mapStore.oldest)
  const shards = pg.shard === undefined ? [undefined] : Array.from({ length: pool.size }, (_, shard) => shard)
  const everyone = map.osds.flatMap(({ id, up }) => (up ? shards.map((shard) => memberOf(id, shard)) : []))
  const past: PastInterval = { first: created, last: from, up: everyone, acting: everyone, primary: -1, maybeWentRw: true, unknown: false }
  const { history } = createdInfo(pg, created, env.clock.now())
  host.create(pg, from, { ...history, sameUpSince: from, sameIntervalSince: from, samePrimarySince: from }, [past])
  host.log.warn({ pg: name }, 'creating a lost PG on request')
  return { text: `pg ${name} is being created; it will be empty unless an OSD still has its data` }
}
