// Checks the listings of the source's pools against its statistics. The copy and the comparison both rely on listings, so neither would
// notice an object that a listing omits.
import { monitorsOf } from '../../backup/shared.ts'
import { ask } from '../../base/commands/ask.ts'
import { forEachLimit, range, SepiolaError } from '../../base/mod.ts'
import type { Pool } from '../../maps/mod.ts'
import type { Job } from './job.ts'
import { roleOf } from './pools/roles.ts'

const PGS_AT_A_TIME = 16

/** The monitors' figures lag by seconds, whereas those of the PGs are current. */
async function objectsInPgs({ from, signal }: Job, { id, pgNum }: Pool): Promise<number> {
  let objects = 0
  await forEachLimit(range(0, pgNum), PGS_AT_A_TIME, async (seed) => {
    const { json } = await from.rados.tellPg(`${id}.${seed.toString(16)}`, { prefix: 'query', format: 'json' }, { signal })
    objects += (json as { info: { stats: { stat_sum: { num_objects: number } } } }).info.stats.stat_sum.num_objects
  })
  return objects
}

/** The statistics of a pool that has had snapshots include their clones, which no listing shows. */
function isChecked({ from, selection }: Job, pool: Pool): boolean {
  const role = roleOf(from.kind, pool)
  return pool.snapSeq === 0 && (role === 'plain' ? selection.hasPool(pool.name) : role === 'gateway' && selection.all('buckets'))
}

export async function checkTotals(job: Job): Promise<void> {
  const { from, report, signal } = job
  report.step("checking the source's totals")
  try {
    // Unlike `pg dump`, this command does not wait for Ceph's manager.
    const { pools } = await ask(monitorsOf(from), { prefix: 'df' })
    for (const { id, stats } of pools) {
      const [pool, reported] = [from.rados.osdMap.pools.get(id), stats.objects]
      if (!pool || !isChecked(job, pool)) continue
      let listed = 0
      for await (const _ of (await from.rados.openPool(id)).list({ allNamespaces: true, signal })) listed++
      const counted = listed < reported ? Math.min(reported, await objectsInPgs(job, pool)) : listed
      if (listed < counted)
        report.note(
          `the source counts ${counted} objects in pool '${pool.name}', but lists only ${listed}; the others were neither copied nor ` +
            'compared. Stop its writers, deep-scrub the pool, and run the command again',
        )
    }
  } catch (error) {
    signal.throwIfAborted()
    if (!(error instanceof SepiolaError) || error.code === 'ESHUTDOWN') throw error
    report.note(`the source's totals could not be checked: ${error.message}`)
  }
}
