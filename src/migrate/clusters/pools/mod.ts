// Selects the pools to migrate. The internal pools of gateways, file systems and daemons are never copied as plain pools.
import { SepiolaError } from '../../../base/mod.ts'
import type { Job, Part } from '../job.ts'
import { LEDGER_POOL } from '../ledger.ts'
import { PoolMigration } from './pool.ts'
import { INTERNAL, roleOf } from './roles.ts'
import type { TargetPools } from './targets.ts'

/** @throws SepiolaError ENOENT or EINVAL for a named pool that cannot be migrated. */
export async function poolParts(job: Job, targets: TargetPools): Promise<Part[]> {
  const { from, selection, report } = job
  for (const name of selection.named('pool')) {
    const pool = from.rados.osdMap.poolByName(name)
    if (!pool) throw new SepiolaError('ENOENT', `the source has no pool '${name}'`)
    const role = roleOf(from.kind, pool)
    if (role !== 'plain') throw new SepiolaError('EINVAL', `cannot migrate '${name}' as a plain pool: ${INTERNAL[role]}`)
  }
  const parts: Part[] = []
  for (const pool of [...from.rados.osdMap.pools.values()].filter(({ name }) => selection.hasPool(name))) {
    const role = roleOf(from.kind, pool)
    if (role === 'plain') parts.push(new PoolMigration(job, targets, pool, await from.rados.openPool(pool.id)))
    else if (role === 'radosgw' || (role === 'migration' && pool.name !== LEDGER_POOL))
      report.leave('pool', `pool ${pool.name}`, INTERNAL[role])
    else if (role === 'daemons') report.note(`pool '${pool.name}' is not copied: ${INTERNAL[role]}`)
  }
  return parts
}
