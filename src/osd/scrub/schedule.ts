// Decides whether a PG may be scrubbed now, and whether a scrub is due that nobody has asked for.
import { PoolFlag, scrubIntervalMs } from '../../maps/mod.ts'
import { scrubDue } from '../core/mod.ts'
import type { ScrubHost } from './host.ts'

/** A clean primary with every copy at hand: what is compared is all there is. */
export function mayBegin({ core, host, removed }: ScrubHost): boolean {
  return !removed && core.isPrimary && core.isReadable() && core.clean && !core.needsRecovery && host.map.pools.has(core.pg.pool)
}

/** By the intervals of the pool or of this OSD, the flags of the map and the pool, and what clients and recovery are doing. */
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
      loaded: host.scrubs.loaded,
    },
    host.env.clock.now(),
  )
}
