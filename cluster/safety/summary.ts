// Derives the copies that exist, and the state of scrubbing, from the PGs' own reports. Where a report leaves a doubt, it assumes the worst.
import type { Copies, Scrubs } from './types.ts'

/** An entry of `pg dump`. */
export interface PgReport {
  readonly pgid: string
  readonly state: string
  readonly acting: readonly number[]
  readonly last_deep_scrub: string
  readonly last_deep_scrub_stamp: string
  readonly stat_sum: Readonly<Record<'num_objects' | 'num_objects_degraded' | 'num_objects_unfound' | 'num_scrub_errors', number>>
}
export interface OsdPlace {
  readonly machine: string
  /** Unique in the cluster. */
  readonly disk: string
}
interface PoolShape {
  readonly id: number
  readonly size: number
  /** The number of data shards of an erasure-coded pool. Otherwise it is 0 or absent. */
  readonly dataChunks?: number | undefined
}

/** Returns how many copies each group holds, in descending order. The missing copies are taken from the smallest groups. */
function shares(groups: readonly string[], count: number): number[] {
  const sizes = [...Map.groupBy(groups, (name) => name).values()].map(({ length }) => length).sort((a, b) => b - a)
  return sizes.map((size, i) => Math.min(size, count - sum(sizes.slice(0, i)))).filter((size) => size > 0)
}
const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0)

function copiesOfPg({ acting, stat_sum }: PgReport, { size, dataChunks }: PoolShape, places: ReadonlyMap<number, OsdPlace>): Copies {
  const holders = acting.flatMap((osd) => places.get(osd) ?? [])
  const needed = dataChunks || 1
  // An absent OSD lacks every object. The other missing or damaged copies could all belong to one object.
  const missing = Math.max(0, stat_sum.num_objects_degraded - stat_sum.num_objects * Math.max(0, size - holders.length))
  const count = Math.min(holders.length, Math.max(needed, holders.length - missing - stat_sum.num_scrub_errors))
  const [disks = [], machines = []] = [holders.map(({ disk }) => disk), holders.map(({ machine }) => machine)].map((one) =>
    shares(one, count),
  )
  const spareDisks = disks.filter((_, i) => sum(disks.slice(i + 1)) >= needed).length
  return { count, wanted: size, needed, disks: disks.length, machines: machines.length, spareDisks }
}

const isServing = ({ state, stat_sum }: PgReport): boolean =>
  state.split('+').includes('active') && !state.includes('stale') && stat_sum.num_objects_unfound === 0

/** Empty PGs count too, because the next object can land in them. @param places of the OSDs that are up. */
export function copiesOf(pgs: readonly PgReport[], pools: readonly PoolShape[], places: ReadonlyMap<number, OsdPlace>): Copies | undefined {
  if (!pgs.every(isServing)) return undefined
  const byPool = Map.groupBy(pgs, ({ pgid }) => Number.parseInt(pgid, 10))
  const all = pools.flatMap((pool) => byPool.get(pool.id)?.map((pg) => copiesOfPg(pg, pool, places)) ?? [])
  if (all.some(({ count, needed }) => count < needed)) return undefined
  return all.sort((a, b) => a.spareDisks - b.spareDisks || a.machines - b.machines || a.count - b.count || b.wanted - a.wanted)[0]
}

/** A new PG has the time of its creation as its scrub stamp, so only the scrubbed version shows that a scrub has run. */
const wasScrubbed = ({ last_deep_scrub }: PgReport): boolean => last_deep_scrub !== "0'0"

export function scrubsOf(pgs: readonly PgReport[]): Scrubs {
  const timesOf = (some: readonly PgReport[]): number[] => some.map((pg) => Date.parse(pg.last_deep_scrub_stamp)).sort((a, b) => a - b)
  const scrubbed = timesOf(pgs.filter(wasScrubbed))
  return {
    latestMs: scrubbed.at(-1),
    // A PG that was empty at its stamp has no older data. A PG that has not reported has the stamp 0.
    completeMs: (scrubbed.length > 0 && timesOf(pgs)[0]) || undefined,
    isRunning: pgs.some(({ state }) => state.includes('deep')),
    errors: sum(pgs.map(({ stat_sum }) => stat_sum.num_scrub_errors)),
  }
}
