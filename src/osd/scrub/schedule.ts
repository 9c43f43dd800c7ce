// Scrub scheduling: whether a PG can be scrubbed now, and whether a scheduled scrub is due.
import { PoolFlag, scrubIntervalMs } from '../../maps/mod.ts'
import { scrubDue } from '../core/mod.ts'
import type { ScrubHost } from './host.ts'

/** A scrub requires the primary of a clean PG, so that it compares all replicas that exist. */
export function mayBegin({ core, host, removed }: ScrubHost): boolean {
  return !removed && core.isPrimary && core.isReadable() && core.clean && !core.needsRecovery && host.map.pools.has(core.pg.pool)
}

/**
 * Returns the scheduled scrub that is due, based on the pool's or the OSD's intervals, the map and pool flags, the load and any running
 * recovery.
 */
export function dueNow({ core, host, cid }: ScrubHost): 'scrub' | 'deep' | undefined {
  const { options, map } = host
  if (host.scrubs.recovering && !options.get('osd_scrub_during_recovery')) return undefined
  const pool = map.pools.get(core.pg.pool)
  const flags = pool?.flags ?? 0
  return scrubDue(
    cid,
    core.info.history.scrub,
    {
      minMs: scrubIntervalMs(pool, 'scrub_min_interval', options.get('osd_scrub_min_interval_ms')),
      maxMs: scrubIntervalMs(pool, 'scrub_max_interval', options.get('osd_scrub_max_interval_ms')),
      deepMs: scrubIntervalMs(pool, 'deep_scrub_interval', options.get('osd_deep_scrub_interval_ms')),
      randomizeRatio: options.get('osd_scrub_interval_randomize_ratio'),
      deepRandomizeRatio: options.get('osd_deep_scrub_randomize_ratio'),
    },
    {
      noscrub: map.hasFlag('noscrub') || (flags & PoolFlag.noscrub) !== 0,
      nodeepScrub: map.hasFlag('nodeep-scrub') || (flags & PoolFlag.nodeepScrub) !== 0,
      get loaded() {
        return host.scrubs.loaded
      },
    },
    host.env.clock.now(),
  )
}
