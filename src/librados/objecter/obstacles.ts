// Obstacles: what the OSD map shows about why a PG serves no requests.

import { OpFlag } from '../../../proto/mod.ts'
import type { Obstacle } from '../../base/causes.ts'
import { describeOutage } from '../../base/describe-outage.ts'
import type { PgId } from '../../base/mod.ts'
import type { OSDMap, Pool } from '../../maps/mod.ts'

function flagObstacle(map: OSDMap, flags: number): Obstacle | undefined {
  const isPaused = ((flags & OpFlag.write) !== 0 && map.hasFlag('pausewr')) || ((flags & OpFlag.read) !== 0 && map.hasFlag('pauserd'))
  return isPaused ? { kind: 'paused' } : undefined
}

const downObstacle = (map: OSDMap, osd: number): Obstacle => ({ kind: map.hasFlag('noup') ? 'osd-kept-down' : 'osd-down', osd })

/** A new OSD, and an OSD that the monitors have marked out, need no `osd in`. */
function comesInAtBoot(map: OSDMap, id: number): boolean {
  const osd = map.osd(id)
  return osd !== undefined && !osd.up && (osd.autoOut || osd.upFrom === 0)
}

/** Explains why CRUSH selects too few OSDs for a pool. */
function placementObstacle(map: OSDMap, pool: Pool, selected: number): Obstacle {
  const osds = map.osds.filter(({ exists }) => exists).map(({ id }) => id)
  const out = osds.find((id) => !map.isIn(id) && !comesInAtBoot(map, id))
  const weightless = osds.find((id) => !(map.crush.itemWeight(id) > 0))
  const down = osds.find((id) => !map.isUp(id))
  if (osds.length === 0) return { kind: 'no-osd' }
  if (out !== undefined) return { kind: 'osd-out', osd: out }
  if (down !== undefined) return downObstacle(map, down)
  if (weightless !== undefined) return { kind: map.crush.parentOf(weightless) ? 'osd-weightless' : 'osd-not-in-crush', osd: weightless }
  const light = osds.find((id) => map.weight(id) < 0x10000)
  if (light !== undefined && osds.length >= pool.minSize) return { kind: 'osd-reweighted', osd: light }
  if (selected === 0) return { kind: 'rule-selects-none', pool: pool.name }
  return { kind: 'too-few-osds', pool: pool.name, minSize: pool.minSize, selected }
}

/** Returns why a PG serves no operation with these flags, or undefined if the map shows no reason. */
export function obstacleOfPg(map: OSDMap, pg: PgId, flags: number): Obstacle | undefined {
  const pool = map.pools.get(pg.pool)
  const paused = flagObstacle(map, flags)
  if (!pool || paused) return paused
  if (map.pgToUpActing(pg).acting.filter((osd) => map.isUp(osd)).length >= pool.minSize) return undefined
  const selected = map.pgToUpmapped(pg).filter((osd) => map.exists(osd))
  const down = selected.find((osd) => !map.isUp(osd))
  return down === undefined ? placementObstacle(map, pool, selected.length) : downObstacle(map, down)
}

/** Returns the first obstacle to reading and writing in these pools. */
export function firstObstacle(map: OSDMap, pools: readonly Pool[]): Obstacle | undefined {
  for (const { id } of pools) {
    for (const pg of map.pgsOfPool(id)) {
      const obstacle = obstacleOfPg(map, pg, OpFlag.read | OpFlag.write)
      if (obstacle) return obstacle
    }
  }
  return undefined
}

/** Describes the first obstacle to reading and writing in these pools, with the command that repairs it. */
export function obstacleOfPools(map: OSDMap, pools: readonly Pool[]): string | undefined {
  const obstacle = firstObstacle(map, pools)
  return obstacle && describeOutage(obstacle)
}
