// Faults that move PGs, within one epoch, to OSDs that do not have them.

import type { Fault } from '../../../cluster/simulation/faults/context.ts'
import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { PgId } from '../../../src/base/mod.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'

/** Returns the newest map that any OSD has. A newly started OSD has none yet. */
export const newestMap = (cluster: SimCluster): OSDMap | undefined => {
  const daemons = [...cluster.osds.values()].map(({ daemon }) => daemon).filter(({ epoch }) => epoch > 0)
  return daemons.sort((a, b) => b.epoch - a.epoch)[0]?.map
}

interface Move {
  readonly pgid: string
  /** The current acting set. */
  readonly from: readonly number[]
  /** The new acting set, which prefers OSDs that do not have the PG. */
  readonly to: readonly number[]
}
export function moveAway(cluster: SimCluster, random: SimRandom, map: OSDMap, pg: PgId, size: number): Move {
  const { acting } = map.pgToUpActing(pg)
  const others = random.shuffle(cluster.osdIds.filter((id) => !acting.includes(id)))
  return { pgid: `${pg.pool}.${pg.seed.toString(16)}`, from: acting, to: [...others, ...random.shuffle([...acting])].slice(0, size) }
}
/** Applies the moves with pg-upmap. Healing removes them at the latest. */
export function begin(cluster: SimCluster, moves: readonly Move[]): void {
  for (const { pgid, to } of moves) {
    cluster.undo.push({ prefix: 'osd rm-pg-upmap', pgid })
    cluster.command({ prefix: 'osd pg-upmap', pgid, id: to.map(String) })
  }
}

/** Moves several PGs together, and delays the messages from their old OSDs to the other OSDs. */
export const moved: Fault = async ({ cluster, random, sleep, busy }) => {
  const { pool } = cluster
  const map = newestMap(cluster)
  if (!pool || pool.erasure || !map || busy.has('links')) return
  busy.add('links')
  const { slowLinks: slow } = cluster.world.network
  const lateMs = random.pick([0, 300, 2000])
  const pgs = [...map.pgsOfPool(pool.id)].filter(() => random.chance(0.7))
  const moves = pgs.map((pg) => moveAway(cluster, random, map, pg, pool.size))
  if (lateMs > 0) {
    for (const { from } of moves)
      for (const had of from) for (const osd of cluster.osdIds) if (!from.includes(osd)) slow.set(`osd.${had}>osd.${osd}`, lateMs)
  }
  begin(cluster, moves)
  await sleep(random.float() * 3000)
  slow.clear()
  busy.delete('links')
  if (random.chance(0.5)) for (const { pgid } of moves) cluster.command({ prefix: 'osd rm-pg-upmap', pgid })
  await sleep(random.float() * 1000)
}
