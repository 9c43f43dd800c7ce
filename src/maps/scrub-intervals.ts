// Per-pool scrub intervals. A pool setting in seconds (`osd pool set POOL scrub_min_interval 3600`) overrides the configuration option.
import type { Pool } from './types.ts'

/** The names of the pool options that set scrub intervals. */
export const SCRUB_INTERVALS = ['scrub_min_interval', 'scrub_max_interval', 'deep_scrub_interval'] as const

/** Returns a pool's scrub interval in milliseconds, or `defaultMs` if the pool does not set it. */
export function scrubIntervalMs(
  pool: Pick<Pool, 'options'> | undefined,
  name: (typeof SCRUB_INTERVALS)[number],
  defaultMs: number,
): number {
  const seconds = Number(pool?.options[name] ?? 0)
  return seconds > 0 ? seconds * 1000 : defaultMs
}
