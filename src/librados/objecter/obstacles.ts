// Obstacles: what the OSD map shows about why a PG serves no requests, with the command that repairs it.
import { OpFlag } from '../../../proto/mod.ts'
import type { PgId } from '../../base/mod.ts'
import type { OSDMap, Pool } from '../../maps/mod.ts'

const run = (words: string): string => `run 'sepiola ${words}'`
/** A name that a shell would interpret is replaced by a placeholder, so that the command is safe to paste. */
const poolWord = ({ name }: Pool): string => (/^[\w.][\w.-]*$/.test(name) ? name : 'POOL')

function flagObstacle(map: OSDMap, flags: number): string | undefined {
  const isPaused = ((flags & OpFlag.write) !== 0 && map.hasFlag('pausewr')) || ((flags & OpFlag.read) !== 0 && map.hasFlag('pauserd'))
  return isPaused ? `the flag pause is set; ${run('osd unpause')}` : undefined
}

function downObstacle(map: OSDMap, osd: number): string {
  return map.hasFlag('noup') ? `osd.${osd} is down, and the flag noup keeps it down; ${run('osd unset noup')}` : `osd.${osd} is down`
}

/** A new OSD, and an OSD that the monitors have marked out, need no `osd in`. */
function comesInAtBoot(map: OSDMap, id: number): boolean {
  const osd = map.osd(id)
  return osd !== undefined && !osd.up && (osd.autoOut || osd.upFrom === 0)
}

/** Explains why CRUSH selects too few OSDs for a pool. */
function placementObstacle(map: OSDMap, pool: Pool, selected: number): string {
  const osds = map.osds.filter(({ exists }) => exists).map(({ id }) => id)
  const out = osds.find((id) => !map.isIn(id) && !comesInAtBoot(map, id))
  const weightless = osds.find((id) => !(map.crush.itemWeight(id) > 0))
  const down = osds.find((id) => !map.isUp(id))
  if (osds.length === 0) return `the cluster has no OSD; ${run('cluster add-osd')}`
  if (out !== undefined) return `osd.${out} is out; ${run(`osd in ${out}`)}`
  if (down !== undefined) return downObstacle(map, down)
  if (weightless !== undefined && !map.crush.parentOf(weightless))
    return `osd.${weightless} is not in the CRUSH map; ${run(`osd crush set osd.${weightless} 1 root=default`)}`
  if (weightless !== undefined) return `osd.${weightless} has the CRUSH weight 0; ${run(`osd crush reweight osd.${weightless} 1`)}`
  const light = osds.find((id) => map.weight(id) < 0x10000)
  if (light !== undefined && osds.length >= pool.minSize) return `osd.${light} has been reweighted; ${run(`osd reweight ${light} 1`)}`
  const set = `osd pool set ${poolWord(pool)}`
  if (selected === 0)
    return `the CRUSH rule of pool ${pool.name} selects no OSD; ${run(`${set} crush_rule RULE`)} with another rule, or move the OSDs back with 'sepiola osd crush move'`
  return `pool ${pool.name} needs ${pool.minSize} OSDs (min_size) but has ${selected}; add OSDs, or ${run(`${set} min_size ${selected}`)}`
}

/** Returns why a PG serves no operation with these flags, or undefined if the map shows no reason. */
export function obstacleOfPg(map: OSDMap, pg: PgId, flags: number): string | undefined {
  const pool = map.pools.get(pg.pool)
  const paused = flagObstacle(map, flags)
  if (!pool || paused) return paused
  if (map.pgToUpActing(pg).acting.filter((osd) => map.isUp(osd)).length >= pool.minSize) return undefined
  const selected = map.pgToUpmapped(pg).filter((osd) => map.exists(osd))
  const down = selected.find((osd) => !map.isUp(osd))
  return down === undefined ? placementObstacle(map, pool, selected.length) : downObstacle(map, down)
}

/** Returns the first obstacle to reading and writing in these pools. */
export function obstacleOfPools(map: OSDMap, pools: readonly Pool[]): string | undefined {
  for (const { id } of pools) {
    for (const pg of map.pgsOfPool(id)) {
      const obstacle = obstacleOfPg(map, pg, OpFlag.read | OpFlag.write)
      if (obstacle) return obstacle
    }
  }
  return undefined
}
