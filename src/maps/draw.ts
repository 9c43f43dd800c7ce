// CRUSH's choice for a PG, with the OSDs whose weights decided it. A change of any other OSD's weight cannot change the choice, so a table
// of all PGs needs to repeat only a few draws when an OSD is marked in or out.
import { doRule, MAX_DEVICES } from '../crush/mod.ts'
import type { OSDMap } from './osdmap.ts'
import type { Pool } from './types.ts'

export interface Draw {
  readonly chosen: readonly number[]
  /** The OSDs whose weights CRUSH read, including the OSDs that it rejected. */
  readonly weighed: readonly number[]
}

/** Runs CRUSH for a PG. Does not use or fill the map's cache. */
export function drawPg(map: OSDMap, pool: Pool, seed: number): Draw {
  const weighed: number[] = []
  const at = (osd: number): number => {
    weighed.push(osd)
    return map.weight(osd)
  }
  const [crush, rule, input, size, , args] = map.crushCall(pool, seed)
  // The copies have no spare capacity, which matters in a table of several hundred thousand PGs.
  const chosen = doRule(crush, rule, input, size, { length: MAX_DEVICES, at }, args).slice()
  return { chosen, weighed: weighed.every((osd) => chosen.includes(osd)) ? chosen : weighed.slice() }
}
