// The number of replicas of the whole cluster: the default pool size, together with the replicated pools that have that size.
// A higher size raises min_size too. It is applied only when every PG already has that many complete replicas, so no PG stops serving.
import { SepiolaError } from '../../../base/mod.ts'
import { PoolFlag, PoolType, RuleOp } from '../../../maps/mod.ts'
import { integerArg, invalid, mapOf } from '../commands/args.ts'
import { minSizeFor } from '../commands/pool/pools.ts'
import { committed } from '../common/command-output.ts'
import type { CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { bytesText } from '../common/text.ts'
import type { PendingMap } from '../osdmap/pending.ts'
import { doubleCountedBytes } from '../pgmap/shared-disks.ts'
import type { PgState } from '../pgmap/types.ts'
import { type MachineDependencies, run } from './dependencies.ts'

type Pools = PendingMap['pools']

/** Returns the replicated pools that have the default size and may change it. */
export const poolsOfDefaultSize = ({ pools }: PendingMap, { options }: MonContext): Pools =>
  pools.filter(
    ({ type, size, flags }) =>
      type === PoolType.replicated && size === options.get('osd_pool_default_size') && !(flags & PoolFlag.nosizechange),
  )

/** Returns true if every PG of these pools would continue to serve with this size. */
export function keepsServing({ pgmap }: MachineDependencies, pools: Pools, size: number, context: MonContext): boolean {
  const needed = minSizeFor(size, context)
  const affected = pools.filter(({ minSize }) => minSize < needed)
  const isWhole = ({ states }: PgState): boolean => states.has('active') && !states.has('degraded')
  return affected.every(
    ({ id }) => pgmap.isCurrent && pgmap.groups(id).every(isWhole) && pgmap.views(id).every(({ placed }) => placed.acting.length >= needed),
  )
}

export function resize(parts: MachineDependencies, pools: Pools, size: number, context: MonContext): void {
  for (const { name } of pools) run(parts, context, { prefix: 'osd pool set', pool: name, var: 'size', val: size })
  run(parts, context, { prefix: 'config set', who: 'global', name: 'osd_pool_default_size', value: String(size) })
}

/** @param isSpread The monitors adapt the rules to the size. @throws SepiolaError EINVAL if the pools' rules cannot place this many replicas. */
function checkDomains(pending: PendingMap, pools: Pools, size: number, isSpread: boolean): void {
  const { crush } = pending
  for (const id of new Set([0, ...pools.map(({ crushRule }) => crushRule)])) {
    const rule = crush.rules[id]
    if (!rule) continue
    const osds = crush.takesOf(rule).flatMap((take) => crush.devicesUnder(take))
    const usable = new Set(osds.filter((osd) => pending.base.isUp(osd) && pending.base.isIn(osd) && crush.itemWeight(osd) > 0))
    const type = rule.steps.findLast(({ op }) => op === RuleOp.chooseleafFirstn)?.arg2 ?? 0
    const count = type === 0 || isSpread ? usable.size : new Set([...usable].map((osd) => crush.ancestorOfType(osd, type))).size
    if (count < size)
      throw invalid(
        `cannot keep ${size} replicas: CRUSH rule ${crush.ruleNames.get(id)} can place only ${count}; add a disk or a machine first`,
      )
  }
}

/** @throws SepiolaError ENOSPC if the additional replicas do not fit. */
function checkSpace({ osdmap, pgmap }: MachineDependencies, pools: Pools, size: number): void {
  const map = mapOf(osdmap)
  const stats = pgmap.osdStatsIn(map)
  const total = (key: 'totalBytes' | 'usedBytes'): number => stats.reduce((sum, stat) => sum + stat[key], 0)
  const ratio = map.backfillfullRatio || 1
  const stored = pools.reduce((sum, { id }) => sum + pgmap.poolSum(id).bytes, 0)
  const existing = stored * (pools[0]?.size ?? 0)
  const needed = stored * size - existing
  // A disk holds at most one replica of an object, so the rest of a very large disk does not help.
  const usable = stats.reduce((sum, { totalBytes }) => sum + Math.min(Math.floor(totalBytes * ratio), stored), 0)
  const free = Math.max(0, Math.min(usable - existing, (total('totalBytes') - doubleCountedBytes(stats)) * ratio - total('usedBytes')))
  if (needed > free)
    throw new SepiolaError(
      'ENOSPC',
      `cannot keep ${size} replicas: they need ${bytesText(needed)} more, but only ${bytesText(Math.round(free))} of them fit; add a disk first`,
    )
}

/** `osd pool set-replicas`: raises the number of replicas. */
export function setReplicas(parts: MachineDependencies, request: CommandRequest, context: MonContext): CommandResult {
  const map = mapOf(parts.osdmap)
  const { pending } = parts.osdmap
  const [size, before] = [integerArg(request, 'replicas', { min: 1, max: 10 }), context.options.get('osd_pool_default_size')]
  if (size === before) return committed(`the default pool size is already ${size}`)
  if (size < before)
    throw invalid(
      `cannot lower the number of replicas from ${before} to ${size} for all pools; use 'osd pool set POOL size ${size}' for each`,
    )
  const pools = poolsOfDefaultSize(pending, context)
  checkDomains(pending, pools, size, parts.records.get('spread') !== undefined && context.options.get('osd_crush_chooseleaf_type') === 0)
  if (map.osds.some(({ id }) => map.isUp(id) && map.isIn(id) && !parts.pgmap.osdStat(id)))
    throw new SepiolaError('EAGAIN', 'an OSD has not reported its free space yet; try again in a moment')
  checkSpace(parts, pools, size)
  if (!keepsServing(parts, pools, size, context)) {
    const step = minSizeFor(size, context) > before ? `run 'osd pool set-replicas ${before + 1}' first, and ` : ''
    throw new SepiolaError(
      'EBUSY',
      `cannot keep ${size} replicas yet: PGs with fewer than ${minSizeFor(size, context)} would stop serving; ${step}wait until all PGs are active+clean`,
    )
  }
  resize(parts, pools, size, context)
  return committed(`set the size of ${pools.length} pool${pools.length === 1 ? '' : 's'}, and of new pools, to ${size}`)
}
