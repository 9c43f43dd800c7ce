// `ceph osd reweight-by-utilization`, `reweight-by-pg` and their `test-` forms. They lower the override weight of overloaded OSDs and raise
// that of underloaded OSDs, for a few OSDs and by a small step at a time.
import type { OSDMap } from '../../../../maps/mod.ts'
import { answer, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { pgDistribution } from '../../pgmap/distribution.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { floatArg, invalid, isSet, mapOf, missing, optionalIntegerArg } from '../args.ts'

const FULL_WEIGHT = 0x10000

interface Loads {
  readonly average: number
  readonly byOsd: readonly (readonly [osd: number, load: number])[]
}
interface Limits {
  /** The percentage of the average load at which an OSD is overloaded. */
  readonly oload: number
  readonly maxChange: number
  readonly maxOsds: number
  readonly increasing: boolean
}
interface Change {
  readonly osd: number
  readonly weight: number
  readonly next: number
}

/** Returns each OSD's utilisation and the overall average. */
function usedShares(map: OSDMap, pgmap: PgMapService): Loads {
  const stats = pgmap.osdStatsUp(map).filter(({ osd, totalBytes }) => map.isIn(osd) && totalBytes > 0)
  const [used, total] = [stats.reduce((sum, s) => sum + s.usedBytes, 0), stats.reduce((sum, s) => sum + s.totalBytes, 0)]
  if (total === 0) throw missing('cannot reweight: no OSD has reported its utilization yet; try again in a moment')
  return { average: used / total, byOsd: stats.map((s) => [s.osd, s.usedBytes / s.totalBytes]) }
}

/** Returns each OSD's number of PG replicas per unit of CRUSH weight. */
function pgsPerWeight(map: OSDMap, pools: readonly number[]): Loads {
  const counts = new Map<number, number>()
  const weights = new Map<number, number>()
  for (const id of pools) {
    const rule = map.crush.rules[map.pools.get(id)?.crushRule ?? -1]
    for (const take of rule ? map.crush.takesOf(rule) : [])
      for (const osd of map.crush.devicesUnder(take)) if (map.isIn(osd)) weights.set(osd, map.crush.itemWeight(osd) / FULL_WEIGHT)
    for (const pg of map.pgsOfPool(id)) for (const osd of map.pgToUpActing(pg).up) counts.set(osd, (counts.get(osd) ?? 0) + 1)
  }
  const weighted = [...weights].filter(([, weight]) => weight > 0)
  const sum = weighted.reduce((total, [, weight]) => total + weight, 0)
  const copies = weighted.reduce((total, [osd]) => total + (counts.get(osd) ?? 0), 0)
  if (copies === 0) throw missing('cannot reweight: the selected pools have no PGs on any OSD')
  return { average: copies / sum, byOsd: weighted.map(([osd, weight]) => [osd, (counts.get(osd) ?? 0) / weight]) }
}

/**
 * Computes the changes, starting with the OSD furthest from the average. A weight decreases only at or above the overload threshold, and
 * increases whenever the OSD is below the average.
 */
function reweigh(map: OSDMap, { average, byOsd }: Loads, { oload, maxChange, maxOsds, increasing }: Limits): Change[] {
  const step = Math.floor(maxChange * FULL_WEIGHT)
  const changes: Change[] = []
  const uneven = [...byOsd].sort((a, b) => Math.abs(b[1] - average) - Math.abs(a[1] - average) || a[0] - b[0])
  for (const [osd, load] of uneven) {
    if (changes.length >= maxOsds) break
    const weight = map.osd(osd)?.weight ?? 0
    if (weight === 0) continue
    const even = load > 0 ? Math.floor((average / load) * weight) : FULL_WEIGHT
    let next = weight
    if (load >= (average * oload) / 100) next = Math.max(even, weight - step, 1)
    else if (increasing && load <= average) next = Math.max(weight, Math.min(even, weight + step, FULL_WEIGHT))
    if (next !== weight) changes.push({ osd, weight, next })
  }
  return changes
}

export function reweightCommands(osdmap: OsdMapService, pgmap: PgMapService): Command[] {
  const limitsOf = (request: CommandRequest): Limits => {
    const oload = optionalIntegerArg(request, 'oload') ?? 120
    // A threshold at or below the average would always find overloaded OSDs, so reweighting would never converge.
    if (oload <= 100)
      throw invalid(
        `You must give a percentage higher than 100. The reweighting threshold will be calculated as <average-utilization> times <input-percentage>. For example, an argument of 200 would reweight OSDs which are twice as utilized as the average OSD.`,
      )
    const maxChange = textArg(request, 'max_change') === undefined ? 0.05 : floatArg(request, 'max_change', { min: 0, max: 1 })
    if (maxChange === 0) throw invalid('max_change 0 must be positive')
    const maxOsds = optionalIntegerArg(request, 'max_osds', { min: 1 }) ?? 4
    return { oload, maxChange, maxOsds, increasing: !isSet(request, 'no_increasing') }
  }
  const poolsOf = (request: CommandRequest, map: OSDMap): number[] => {
    const names = [request.args['pools'] ?? []].flat().map(String)
    return names.length === 0
      ? [...map.pools.keys()]
      : names.map((name) => {
          const pool = map.poolByName(name)
          if (!pool) throw missing(`pool '${name}' does not exist`)
          return pool.id
        })
  }

  const run = (request: CommandRequest, { byPg, dry }: { byPg: boolean; dry: boolean }): CommandResult => {
    const map = mapOf(osdmap)
    const limits = limitsOf(request)
    const pools = byPg ? poolsOf(request, map) : [...map.pools.keys()]
    const loads = byPg ? pgsPerWeight(map, pools) : usedShares(map, pgmap)
    const changes = reweigh(map, loads, limits)
    const newOsds = changes.map(({ osd, next }) => ({ ...map.osd(osd), weight: next }))
    const spread = pgDistribution(
      map,
      map.apply({ fsid: map.fsid, epoch: map.epoch + 1, newOsds } as Parameters<OSDMap['apply']>[0]),
      pools,
    )
    if (!dry) for (const { osd, next } of changes) osdmap.pending.editOsd(osd, { weight: next, autoOut: false })
    const threshold = (loads.average * limits.oload) / 100
    const share = (weight: number): number => weight / FULL_WEIGHT
    const json = {
      overload_min: limits.oload,
      max_change: limits.maxChange,
      max_change_osds: limits.maxOsds,
      average_utilization: loads.average,
      overload_utilization: threshold,
      reweights: changes.map(({ osd, weight, next }) => ({ osd, weight: share(weight), new_weight: share(next) })),
      utilization: spread.json,
    }
    const text = (): string =>
      [
        spread.text,
        '',
        `oload ${limits.oload}`,
        `max_change ${limits.maxChange}`,
        `max_change_osds ${limits.maxOsds}`,
        `average_utilization ${loads.average.toFixed(4)}`,
        `overload_utilization ${threshold.toFixed(4)}`,
        ...changes.map(({ osd, weight, next }) => `osd.${osd} weight ${share(weight).toFixed(4)} -> ${share(next).toFixed(4)}`),
      ].join('\n')
    const result = answer(request, json, text)
    return dry || changes.length === 0 ? { ...result, outs: 'no change' } : { ...result, afterCommit: true }
  }

  const limits = ['oload?', 'max_change?', 'max_osds?']
  const forms = [
    {
      what: 'reweight-by-utilization',
      byPg: false,
      args: limits,
      by: 'utilization',
      or: '; with --no-increasing, weights are only lowered',
    },
    { what: 'reweight-by-pg', byPg: true, args: [...limits, 'pools*'], by: 'PG distribution', or: '' },
  ]
  return forms.flatMap(({ what, byPg, args, by, or }): Command[] => [
    {
      prefix: `osd ${what}`,
      description: `reweight OSDs by ${by}${or}`,
      args,
      permission: 'rw',
      run: (request) => run(request, { byPg, dry: false }),
    },
    {
      prefix: `osd test-${what}`,
      description: `dry run of reweight OSDs by ${by}${or}`,
      args,
      permission: 'r',
      run: (request) => run(request, { byPg, dry: true }),
    },
  ])
}
