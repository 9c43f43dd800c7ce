// The PG autoscaler. Following Ceph's rule, each OSD has a target number of PGs, which pools share in proportion to their data.
// With pg_autoscale_mode `on`, pg_num is adjusted automatically. With `warn`, a health check reports the difference.
import type { OSDMap, Pool } from '../../../maps/mod.ts'
import { PoolFlag } from '../../../maps/mod.ts'
import type { MonContext } from '../common/service.ts'
import type { PgMapService } from '../pgmap/service.ts'
import { doubleCountedBytes } from '../pgmap/shared-disks.ts'
import type { OsdMapSource } from './source.ts'

export const autoscaleModes = ['off', 'warn', 'on'] as const
export type AutoscaleMode = (typeof autoscaleModes)[number]
export const autoscaleMode = ({ options }: Pick<Pool, 'options'>): AutoscaleMode =>
  autoscaleModes.find((mode) => mode === options['pg_autoscale_mode']) ?? 'off'

/** Ceph's mon_target_pg_per_osd. */
const PGS_PER_OSD = 100
const PGS_MIN = 32
/** A pool is adjusted only when it is off by this factor, because moving PGs costs more than having a few too many. */
const THRESHOLD = 3

const nearestPowerOfTwo = (n: number): number => {
  if (n <= 1) return 1
  const above = 2 ** Math.ceil(Math.log2(n))
  return above - n > n - above / 2 ? above / 2 : above
}

interface Root {
  readonly id: number
  readonly osds: number
  readonly capacity: number
}
function rootOf(map: OSDMap, pgmap: PgMapService, pool: Pool): Root {
  const rule = map.crush.rules[pool.crushRule]
  const takes = rule ? map.crush.takesOf(rule) : []
  const osds = [...new Set(takes.flatMap((take) => map.crush.devicesUnder(take)))].filter((id) => map.isIn(id))
  const stats = osds.flatMap((id) => pgmap.osdStat(id) ?? [])
  const capacity = stats.reduce((sum, { totalBytes }) => sum + totalBytes, 0) - doubleCountedBytes(stats)
  return { id: takes[0] ?? 0, osds: osds.length, capacity }
}

export function poolTarget(map: OSDMap, pgmap: PgMapService, pool: Pool) {
  const root = rootOf(map, pgmap, pool)
  const rate = pool.size / (pool.dataChunks ?? 1)
  const sums = pgmap.poolSum(pool.id)
  const used = sums.bytes + sums.omapBytes
  const ratio = root.capacity > 0 ? (used * rate) / root.capacity : 0
  const ideal = (ratio * root.osds * PGS_PER_OSD) / rate
  const final = Math.max(PGS_MIN, nearestPowerOfTwo(ideal))
  const now = pool.pgNumTarget
  return { root, rate, used, ratio, ideal, final, now, adjust: final > now * THRESHOLD || final < now / THRESHOLD }
}

/** Called every second on the leader. Skips a pool until all of its PGs are active+clean and its PG counts have settled. */
export function autoscale(osdmap: OsdMapSource, pgmap: PgMapService, context: MonContext): void {
  const { pending } = osdmap
  for (const pool of pending.base.pools.values()) {
    if (autoscaleMode(pool) !== 'on' || (pool.flags & PoolFlag.nopgchange) !== 0 || pool.lastChange === pending.epoch) continue
    const { pgNum, pgNumTarget, pgpNum, pgpNumTarget } = pending.pool(pool.id) ?? pool
    if ([pgNumTarget, pgpNum, pgpNumTarget].some((n) => n !== pgNum)) continue
    const views = pgmap.views().filter(({ pg }) => pg.pool === pool.id)
    if (views.some(({ states }) => !states.has('active') || !states.has('clean'))) continue
    const { adjust, final, root } = poolTarget(pending.base, pgmap, pool)
    const copies = pending.pools.reduce((sum, other) => sum + (other.id === pool.id ? final : other.pgNumTarget) * other.size, 0)
    if (!adjust || root.osds === 0 || (final > pgNum && copies / root.osds > context.options.get('mon_max_pg_per_osd'))) continue
    context.clog('info', `pool '${pool.name}' pg_num target ${pgNum} -> ${final} (pg_autoscale_mode on)`)
    pending.editPool(pool.id, { pgNumTarget: final, pgpNumTarget: final })
  }
}
