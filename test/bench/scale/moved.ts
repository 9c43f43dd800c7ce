// Counts the PGs that CRUSH moves when one OSD goes out, over all of a map.
import { type OSDMap, type Pool, stableMod } from '../../../src/maps/mod.ts'

/** The share of a pool's objects that each PG has: with a pg_num that is no power of two, some have twice as many as others. */
function sharesOf({ pgNum, pgNumMask }: Pool): Float64Array {
  const shares = new Float64Array(pgNum)
  for (let hash = 0; hash <= pgNumMask; hash++) {
    const seed = stableMod(hash, pgNum, pgNumMask)
    shares[seed] = (shares[seed] as number) + 1 / (pgNumMask + 1)
  }
  return shares
}

/** The data that moves to another OSD, relative to the data of the OSD that is out. The minimum is 1. */
export function movedAgainstIdeal(before: OSDMap, after: OSDMap, out: number): number {
  let moved = 0
  let lost = 0
  for (const pool of before.pools.values()) {
    const shares = sharesOf(pool)
    for (const pg of before.pgsOfPool(pool.id)) {
      const [was, is] = [before.pgToUpActing(pg).up, after.pgToUpActing(pg).up]
      const share = shares[pg.seed] as number
      if (was.includes(out)) lost += share
      for (const osd of is) if (!was.includes(osd)) moved += share
    }
  }
  return moved / lost
}
