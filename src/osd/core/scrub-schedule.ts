// The scrub schedule of a PG, by Ceph's rules. A scrub is due after the minimum interval plus a random delay that spreads the PGs out. High
// load can postpone it until the maximum interval. A scrub is deep when the deep scrub interval has passed, and otherwise with a small
// probability.
import { utf8, xxh32 } from '../../base/mod.ts'
import type { ScrubHistory } from './scrub-history.ts'

export interface ScrubIntervals {
  readonly minMs: number
  readonly maxMs: number
  readonly deepMs: number
  /** The maximum random delay, as a fraction of the minimum interval. */
  readonly randomizeRatio: number
  /** The fraction of scrubs that are deep before the deep scrub interval has passed. */
  readonly deepRandomizeRatio: number
}
export interface ScrubConditions {
  readonly noscrub: boolean
  readonly nodeepScrub: boolean
  /** Whether the machine or the OSD is under high load. */
  readonly loaded: boolean
}

/**
 * Returns two numbers in [0, 1) that stay constant between two scrubs. They are derived from the PG id and the last scrub time, so every
 * primary computes the same values.
 */
function drawn(pgid: string, stampMs: number): { delay: number; deep: number } {
  const draw = (salt: number): number => xxh32(utf8(`${pgid}/${stampMs}`), salt) / 2 ** 32
  return { delay: draw(1), deep: draw(2) }
}

/** Returns the wall-clock time in milliseconds at which the PG's next scrub is due. */
const scrubDueMs = (pgid: string, { lastScrubMs }: ScrubHistory, { minMs, randomizeRatio }: ScrubIntervals): number =>
  lastScrubMs + minMs * (1 + randomizeRatio * drawn(pgid, lastScrubMs).delay)

/** Returns the kind of scheduled scrub that should start now, if any. */
export function scrubDue(
  pgid: string,
  history: ScrubHistory,
  intervals: ScrubIntervals,
  conditions: ScrubConditions,
  nowMs: number,
): 'scrub' | 'deep' | undefined {
  // A clock that was set back must not postpone scrubs by the amount that it was ahead.
  const overdue = nowMs - history.lastScrubMs >= intervals.maxMs || history.lastScrubMs > nowMs
  if (!overdue) {
    // Every PG calls this once per second, so skip the hashing and the reading of the load until a scrub can be due.
    if (nowMs < history.lastScrubMs + intervals.minMs || nowMs < scrubDueMs(pgid, history, intervals) || conditions.loaded) return undefined
  }
  const deepDue = nowMs - history.lastDeepScrubMs >= intervals.deepMs || history.lastDeepScrubMs > nowMs
  const deep = deepDue || drawn(pgid, history.lastScrubMs).deep < intervals.deepRandomizeRatio
  if (deep && !conditions.nodeepScrub) return 'deep'
  return conditions.noscrub ? undefined : 'scrub'
}
