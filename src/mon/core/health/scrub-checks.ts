// Scrub-related health checks: scrub errors, overdue scrubs, and OSDs with too many repairs or with lost records.
import { stamp } from '../../../base/mod.ts'
import { scrubIntervalMs } from '../../../maps/mod.ts'
import { type Check, check, type HealthInputs } from './result.ts'

const LARGE_OMAP_HINT = "Search the cluster log for 'Large omap object found' for more details."

export function* checkScrubs({ map, pgmap, context }: HealthInputs): Generator<Check | undefined> {
  if (!map) return
  const views = pgmap.views()
  const errors = views.reduce((sum, { report }) => sum + (report?.scrub?.shallowErrors ?? 0) + (report?.scrub?.deepErrors ?? 0), 0)
  yield check('OSD_SCRUB_ERRORS', 'HEALTH_ERR', `${errors} scrub errors`, [], errors)

  const repairs = pgmap.osdStatsUp(map).filter(({ shardsRepaired }) => shardsRepaired > context.options.get('mon_osd_warn_num_repaired'))
  yield check(
    'OSD_TOO_MANY_REPAIRS',
    'HEALTH_WARN',
    `Too many repaired reads on ${repairs.length} OSDs`,
    repairs.map(({ osd, shardsRepaired }) => `osd.${osd} had ${shardsRepaired} reads repaired`),
  )

  const large = new Map<string, number>()
  for (const { pg, report } of views) {
    const name = map.pools.get(pg.pool)?.name ?? String(pg.pool)
    const found = report?.scrub?.largeOmapObjects ?? 0
    if (found > 0) large.set(name, (large.get(name) ?? 0) + found)
  }
  const largeObjects = [...large.values()].reduce((sum, found) => sum + found, 0)
  yield check(
    'LARGE_OMAP_OBJECTS',
    'HEALTH_WARN',
    `${largeObjects} large omap objects`,
    [...[...large].map(([name, found]) => `${found} large objects found in pool '${name}'`), LARGE_OMAP_HINT],
    largeObjects,
  )

  const lost = pgmap.osdStatsUp(map).filter(({ lostRecords, doubtfulPgs }) => lostRecords !== '' || doubtfulPgs > 0)
  yield check(
    'OSD_RECORDS_LOST',
    'HEALTH_WARN',
    `${lost.length} osds have lost records of their stores`,
    lost.map(({ osd, lostRecords, doubtfulPgs }) => {
      const why = lostRecords || 'it restarted without some writes that it had acknowledged'
      if (doubtfulPgs > 0)
        return `osd.${osd}: ${why}; ${doubtfulPgs} of its pgs are yet to be compared with other copies: have all OSDs up, and wait`
      return `osd.${osd}: ${why}; its pgs have been compared with other copies since: check its disk, then run 'tell osd.${osd} clear_shards_repaired'`
    }),
  )

  const { options } = context
  const late = (isDeep: boolean, defaultMs: number, ratio: number): string[] =>
    views.flatMap(({ id, pg, report }) => {
      const lastMs = (isDeep ? report?.scrub?.lastDeepScrubMs : report?.scrub?.lastScrubMs) ?? 0
      const intervalMs = scrubIntervalMs(map.pools.get(pg.pool), isDeep ? 'deep_scrub_interval' : 'scrub_max_interval', defaultMs)
      // Do not count time spent in a cluster snapshot or skipped by a clock jump, because no scrub could run.
      const sinceMs = context.isClockMoved ? 0 : context.nowMs - Math.max(lastMs, options.get('mon_restored_ms'))
      if (ratio === 0 || lastMs === 0 || sinceMs <= intervalMs * (1 + ratio)) return []
      return [`pg ${id} not ${isDeep ? 'deep-' : ''}scrubbed since ${stamp(lastMs)}`]
    })
  const scrub = late(false, options.get('osd_scrub_max_interval_ms'), options.get('mon_warn_pg_not_scrubbed_ratio'))
  yield check('PG_NOT_SCRUBBED', 'HEALTH_WARN', `${scrub.length} pgs not scrubbed in time`, scrub)
  const deep = late(true, options.get('osd_deep_scrub_interval_ms'), options.get('mon_warn_pg_not_deep_scrubbed_ratio'))
  yield check('PG_NOT_DEEP_SCRUBBED', 'HEALTH_WARN', `${deep.length} pgs not deep-scrubbed in time`, deep)
}
