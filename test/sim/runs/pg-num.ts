// Raises and lowers pg_num of the workload's pool during the other faults, so that PGs split and merge and pgp_num follows.
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { begin, moveAway, newestMap } from '../faults/moves.ts'
import type { FaultLanes } from '../scenario.ts'

const PG_NUMS = [1, 2, 3, 4, 6, 8, 12, 16]

/** Uses a separate lane and separate random streams, so that the other faults of a seed do not change. */
export function changePgNum(lanes: FaultLanes, random: SimRandom, chases: SimRandom): void {
  const { cluster, sleep } = lanes.context
  const { pool } = cluster
  lanes.start(async () => {
    while (!lanes.over) {
      await sleep(random.float() * (random.chance(0.3) ? 500 : 5000))
      if (lanes.over || !pool) return
      const pgNum = random.pick(PG_NUMS)
      lanes.count('pgNum')
      const change = (): void => cluster.command({ prefix: 'osd pool set', pool: pool.name, var: 'pg_num', val: String(pgNum) })
      if (random.chance(0.2)) await whileAway(lanes, random, change)
      else change()
      if (chases.chance(0.4)) await chase(lanes, chases)
      if (random.chance(0.3))
        cluster.command({ prefix: 'osd pool set', pool: pool.name, var: 'pgp_num', val: String(1 + random.below(pgNum)) })
    }
  })
}

/** Makes an OSD miss the change. It is marked out, and returns afterwards with its old PGs. */
async function whileAway(lanes: FaultLanes, random: SimRandom, change: () => void): Promise<void> {
  const { cluster, sleep, busy } = lanes.context
  const id = random.pick(cluster.osdIds)
  const osd = `osd.${id}`
  if (busy.has(osd)) return
  busy.add(osd)
  lanes.count('pgNumMissed')
  cluster.kill(osd)
  cluster.command({ prefix: 'osd out', ids: [String(id)] })
  await sleep(1000 + random.float() * 3000)
  change()
  await sleep(2000 + random.float() * 8000)
  cluster.start(osd)
  cluster.command({ prefix: 'osd in', ids: [String(id)] })
  busy.delete(osd)
}

const CHASE_MS_MAX = 3000
/** Moves the PGs that a split has just created to other OSDs, before their first primary has sent any message. */
async function chase(lanes: FaultLanes, random: SimRandom): Promise<void> {
  const { cluster } = lanes.context
  const { pool } = cluster
  const before = newestMap(cluster)?.pools.get(pool?.id ?? -1)?.pgNum
  if (!pool || pool.erasure || before === undefined) return
  for (let waitedMs = 0; waitedMs < CHASE_MS_MAX; waitedMs++) {
    const newest = newestMap(cluster)
    const made = newest ? [...newest.pgsOfPool(pool.id)].filter(({ seed }) => seed >= before) : []
    if (!newest || made.length === 0) {
      await cluster.world.sleep(1)
      continue
    }
    lanes.count('pgChased')
    begin(
      cluster,
      made.map((pg) => moveAway(cluster, random, newest, pg, pool.size)),
    )
    return
  }
}
