// The PG autoscaler. Following Ceph's rule, each OSD has a target number of PGs, which pools share in proportion to their data. A pool also
// gets enough PGs for the balancer to even out the smallest disk.
// With pg_autoscale_mode `on`, pg_num is adjusted automatically. With `warn`, a health check reports the difference. A pool whose mode has
// never been set is `on`, but only grows, and only as far as its data requires. Small clusters therefore keep their few PGs.
import type { OSDMap, Pool } from '../../../maps/mod.ts'
import { devicesOf, PoolFlag } from '../../../maps/mod.ts'
import type { MonContext } from '../common/service.ts'
import type { PgMapService } from '../pgmap/service.ts'
import { doubleCountedBytes, ownCapacities } from '../pgmap/shared-disks.ts'
import type { OsdMapSource } from './source.ts'

export const autoscaleModes = ['off', 'warn', 'on'] as const
export type AutoscaleMode = (typeof autoscaleModes)[number]
export const autoscaleMode = ({ options }: Pick<Pool, 'options'>): AutoscaleMode =>
  autoscaleModes.find((mode) => mode === options['pg_autoscale_mode']) ?? 'on'
export const isBulk = ({ options }: Pick<Pool, 'options'>): boolean => options['bulk'] === '1'
/** Returns a numeric pool option, or 0 if it is not set. */
export const optionOf = ({ options }: Pick<Pool, 'options'>, name: string): number => Number(options[name] ?? 0)
/** Returns the factor by which a pool gets more PGs than its share of the data calls for. */
export const biasOf = (pool: Pick<Pool, 'options'>): number => optionOf(pool, 'pg_autoscale_bias') || 1

export const PG_NUM_MAX = 65_536
/** Ceph's mon_target_pg_per_osd. */
const PGS_PER_OSD = 100
const PGS_MIN = 32
/** A pool is adjusted only when it is off by this factor, because moving PGs costs more than having a few too many. */
const THRESHOLD = 3
/** The largest share of the smallest disk that one PG should take. The balancer moves whole PGs. */
const PG_SHARE_MAX = 0.02
/** Data alone gives a pool at most this many PGs for each mon_balancer_min_bytes, which is 1 MiB for each PG by default. */
const PGS_PER_MIN_BYTES = 64

const powerOfTwoAbove = (n: number): number => 2 ** Math.ceil(Math.log2(Math.max(1, n)))
const powerOfTwoBelow = (n: number): number => 2 ** Math.floor(Math.log2(Math.max(1, n)))
const nearestPowerOfTwo = (n: number): number => (powerOfTwoAbove(n) - n > n - powerOfTwoBelow(n) ? powerOfTwoBelow(n) : powerOfTwoAbove(n))

interface Root {
  readonly id: number
  readonly osds: number
  readonly capacity: number
  readonly smallest: number
}
function rootOf(map: OSDMap, pgmap: PgMapService, ruleId: number): Root {
  const rule = map.crush.rules[ruleId]
  const takes = rule ? map.crush.takesOf(rule) : []
  const osds = [...(rule ? devicesOf(map.crush, rule) : [])].filter((id) => map.isIn(id))
  const stats = osds.map((id) => pgmap.osdStat(id)).filter((stat) => stat !== undefined)
  const capacity = stats.reduce((sum, { totalBytes }) => sum + totalBytes, 0) - doubleCountedBytes(stats)
  const smallest = Math.min(...stats.map(ownCapacities(stats)).filter((bytes) => bytes > 0))
  return { id: takes[0] ?? 0, osds: osds.length, capacity, smallest }
}

interface Usage {
  readonly pool: Pool
  readonly root: Root
  readonly rate: number
  readonly used: number
  /** The pool's share of the root's capacity: as stored, and with target_size_bytes. */
  readonly actualRatio: number
  readonly sizeRatio: number
}
function usages(map: OSDMap, pgmap: PgMapService): Usage[] {
  const roots = new Map<number, Root>()
  return [...map.pools.values()].map((pool) => {
    const root = roots.get(pool.crushRule) ?? rootOf(map, pgmap, pool.crushRule)
    roots.set(pool.crushRule, root)
    const { bytes, omapBytes } = pgmap.poolSum(pool.id)
    const [rate, used] = [pool.size / (pool.dataChunks ?? 1), bytes + omapBytes]
    const shareOf = (stored: number): number => (root.capacity > 0 ? (stored * rate) / root.capacity : 0)
    const sizeRatio = Math.min(1, shareOf(Math.max(used, optionOf(pool, 'target_size_bytes'))))
    return { pool, root, rate, used, actualRatio: shareOf(used), sizeRatio }
  })
}

export interface PoolTarget extends Usage {
  /** The pool's target_size_ratio, relative to the others under its root. */
  readonly targetRatio: number
  readonly ratio: number
  readonly ideal: number
  readonly final: number
  readonly now: number
  readonly adjust: boolean
}

/** @param peers The pools under the same root, including this one. */
function targetOf(usage: Usage, peers: readonly Usage[], { options }: MonContext): PoolTarget {
  const { pool, root, used } = usage
  const sum = (of: (peer: Usage) => number): number => peers.reduce((total, peer) => total + of(peer), 0)
  const weightOf = (peer: Usage): number => optionOf(peer.pool, 'target_size_ratio')
  const unreserved = Math.max(0, 1 - sum((peer) => (optionOf(peer.pool, 'target_size_bytes') > 0 ? peer.sizeRatio : 0)))
  const targetRatio = weightOf(usage) > 0 ? (unreserved * weightOf(usage)) / sum(weightOf) : 0
  // Bulk pools share the PGs that the other pools do not need.
  const bulkRatio = isBulk(pool)
    ? (1 - sum((peer) => (isBulk(peer.pool) ? 0 : peer.sizeRatio))) / sum((peer) => Number(isBulk(peer.pool)))
    : 0
  const ratio = Math.max(usage.sizeRatio, targetRatio, bulkRatio)
  const ideal = (ratio * root.osds * PGS_PER_OSD * biasOf(pool)) / pool.size
  const now = pool.pgNumTarget

  const amount = used / options.get('mon_balancer_min_bytes')
  const dataLimit = amount < 1 ? 1 : powerOfTwoBelow(amount * PGS_PER_MIN_BYTES)
  const budget = powerOfTwoBelow((options.get('mon_max_pg_per_osd') * root.osds) / 2 / pool.size)
  const fine = powerOfTwoAbove(used / (pool.dataChunks ?? 1) / (root.smallest * PG_SHARE_MAX))
  const forBalance = root.osds > pool.size ? Math.min(fine, dataLimit, budget) : 1

  const isDefault = pool.options['pg_autoscale_mode'] === undefined
  const forShare = isDefault && ratio <= usage.actualRatio ? Math.min(nearestPowerOfTwo(ideal), dataLimit) : nearestPowerOfTwo(ideal)
  const [least, most] = [optionOf(pool, 'pg_num_min'), optionOf(pool, 'pg_num_max') || PG_NUM_MAX]
  const final = Math.min(most, Math.max(isDefault ? now : least || PGS_MIN, least, forShare, forBalance))
  const isRequired = now < Math.min(most, Math.max(least, forBalance)) || now > most
  return { ...usage, targetRatio, ratio, ideal, final, now, adjust: isRequired || final > now * THRESHOLD || final < now / THRESHOLD }
}

export function poolTargets(map: OSDMap, pgmap: PgMapService, context: MonContext): PoolTarget[] {
  const all = usages(map, pgmap)
  const byRoot = Map.groupBy(all, ({ root }) => root.id)
  return all.map((usage) => targetOf(usage, byRoot.get(usage.root.id) ?? [], context))
}

/** Called every second on the leader. Skips a pool until all of its PGs are active+clean and its PG counts have settled. */
export function autoscale(osdmap: OsdMapSource, pgmap: PgMapService, context: MonContext): void {
  const { pending } = osdmap
  for (const { pool, root, adjust, final } of poolTargets(pending.base, pgmap, context)) {
    if (!adjust || root.osds === 0 || autoscaleMode(pool) !== 'on' || (pool.flags & PoolFlag.nopgchange) !== 0) continue
    // An upgrade moves no data by itself until it is finalized.
    if (pool.options['pg_autoscale_mode'] === undefined && pending.base.format < 3) continue
    const { pgNum, pgNumTarget, pgpNum, pgpNumTarget } = pool
    if (pending.pool(pool.id) !== pool || [pgNumTarget, pgpNum, pgpNumTarget].some((n) => n !== pgNum)) continue
    if (!pgmap.isCurrent || pgmap.groups(pool.id).some(({ states }) => !(states.has('active') && states.has('clean')))) continue
    const others = pending.pools.reduce((sum, other) => sum + (other.id === pool.id ? 0 : other.pgNumTarget * other.size), 0)
    const fitting = powerOfTwoBelow((context.options.get('mon_max_pg_per_osd') * root.osds - others) / pool.size)
    const next = final > pgNum ? Math.max(pgNum, Math.min(final, fitting)) : final
    if (next === pgNum) continue
    context.clog('info', `pool '${pool.name}' pg_num target ${pgNum} -> ${next} (pg_autoscale_mode on)`)
    pending.editPool(pool.id, { pgNumTarget: next, pgpNumTarget: next })
  }
}
