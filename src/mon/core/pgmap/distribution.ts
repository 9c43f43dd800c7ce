// The distribution of PGs across the OSDs that are up and in, and how another map would change it. Used by `ceph osd utilization` and
// `reweight-by-utilization`.
import type { OSDMap } from '../../../maps/mod.ts'

interface Distribution {
  readonly pgs: ReadonlyMap<number, number>
  readonly avg: number
  readonly deviation: number
}

function distributionOf(map: OSDMap, pools: readonly number[]): Distribution {
  const pgs = new Map(map.osds.filter(({ id }) => map.isUp(id) && map.isIn(id)).map(({ id }) => [id, 0]))
  for (const pool of pools) {
    for (const pg of map.pgsOfPool(pool)) for (const id of map.pgToUpActing(pg).up) if (pgs.has(id)) pgs.set(id, (pgs.get(id) ?? 0) + 1)
  }
  const counts = [...pgs.values()]
  const avg = counts.length > 0 ? counts.reduce((sum, n) => sum + n, 0) / counts.length : 0
  const deviation = counts.length > 0 ? Math.sqrt(counts.reduce((sum, n) => sum + (n - avg) ** 2, 0) / counts.length) : 0
  return { pgs, avg, deviation }
}

/** Counts the PG replicas that the new map moves to a different OSD, and the total number of replicas. */
function moves(map: OSDMap, next: OSDMap, pools: readonly number[]): { moved: number; total: number } {
  let [moved, total] = [0, 0]
  for (const pool of pools) {
    for (const pg of map.pgsOfPool(pool)) {
      const { up } = map.pgToUpActing(pg)
      total += up.length
      moved += next.pgToUpActing(pg).up.filter((id) => !up.includes(id)).length
    }
  }
  return { moved, total }
}

/** Formats a number like a C++ stream, as Ceph does. */
const short = (n: number): string => String(Number(n.toPrecision(6)))

/** @param next A map to compare with. @param pools Defaults to all pools. */
export function pgDistribution(
  map: OSDMap,
  next?: OSDMap,
  pools: readonly number[] = [...map.pools.keys()],
): { json: object; text: string } {
  const now = distributionOf(map, pools)
  const then = next && distributionOf(next, pools)
  const change = next && moves(map, next, pools)
  const sorted = [...now.pgs].sort((a, b) => a[1] - b[1] || a[0] - b[0])
  const baseline = now.pgs.size > 0 ? Math.sqrt(now.avg * (1 - 1 / now.pgs.size)) : 0
  const after = (n: number | undefined): string => (n === undefined ? '' : ` -> ${short(n)}`)
  const line = (which: 'min' | 'max', [id, pgs]: readonly [number, number]): string => {
    const later = then && (then.pgs.get(id) ?? 0)
    const mean = now.avg > 0 ? short(pgs / now.avg) : '0'
    const meanLater = then && later !== undefined && then.avg > 0 ? later / then.avg : undefined
    return `${which} osd.${id} with ${pgs}${after(later)} pgs (${mean}${after(meanLater)} * mean)`
  }
  const ends = [...(sorted[0] ? [['min', sorted[0]] as const] : []), ...(sorted[0] ? [['max', sorted.at(-1) ?? sorted[0]] as const] : [])]
  const json = {
    ...(change ? { moved_pgs: change.moved, total_pgs: change.total } : {}),
    avg_pgs: now.avg,
    std_dev: now.deviation,
    expected_baseline_std_dev: baseline,
    ...(then ? { new_std_dev: then.deviation } : {}),
    ...Object.fromEntries(
      ends.flatMap(([which, [id, pgs]]) => [
        [`${which}_osd`, id],
        [`${which}_osd_pgs`, pgs],
        ...(then ? [[`new_${which}_osd_pgs`, then.pgs.get(id) ?? 0]] : []),
      ]),
    ),
  }
  const text = [
    ...(change ? [`moved ${change.moved} / ${change.total} (${short(change.total > 0 ? (100 * change.moved) / change.total : 0)}%)`] : []),
    `avg ${short(now.avg)}`,
    `stddev ${short(now.deviation)}${after(then?.deviation)} (expected baseline ${short(baseline)})`,
    ...ends.map(([which, end]) => line(which, end)),
  ].join('\n')
  return { json, text }
}
