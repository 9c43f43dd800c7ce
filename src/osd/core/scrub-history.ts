// A PG's scrub history. It is part of the PG history, so every member has it and the newest one takes precedence.
import type { pb } from '../../../proto/mod.ts'
import { type Eversion, ZERO_VERSION } from '../../base/mod.ts'
import { type UnreadableList, unreadableFromPb, withinLimits } from './unreadable.ts'

export interface ScrubHistory extends UnreadableList {
  readonly lastScrub: Eversion
  readonly lastScrubMs: number
  readonly lastDeepScrub: Eversion
  readonly lastDeepScrubMs: number
  /** The time of the last scrub that found no errors. */
  readonly lastCleanScrubMs: number
  /** The number of objects repaired by scrubs and reads. */
  readonly repaired: number
  /** The omap totals from the last deep scrub. They are not updated between deep scrubs. */
  readonly omapBytes: number
  readonly omapKeys: number
  readonly largeOmapObjects: number
}
export const NEVER_SCRUBBED: ScrubHistory = {
  lastScrub: ZERO_VERSION,
  lastScrubMs: 0,
  lastDeepScrub: ZERO_VERSION,
  lastDeepScrubMs: 0,
  lastCleanScrubMs: 0,
  shallowErrors: 0,
  deepErrors: 0,
  repaired: 0,
  omapBytes: 0,
  omapKeys: 0,
  largeOmapObjects: 0,
  unreadable: [],
  unreadableOverflow: false,
  unreadableRevision: 0,
}
/** Returns the scrub times for a PG that was never scrubbed, so that its first scrub is scheduled from now. */
export function scrubTimesFrom(nowMs: number): Pick<ScrubHistory, 'lastScrubMs' | 'lastDeepScrubMs' | 'lastCleanScrubMs'> {
  const atMs = Math.max(1, nowMs)
  return { lastScrubMs: atMs, lastDeepScrubMs: atMs, lastCleanScrubMs: atMs }
}
export const scrubErrors = (scrub: ScrubHistory): number => scrub.shallowErrors + scrub.deepErrors
/** Whether `a` records a later scrub than `b`, or more repairs and changes of the unreadable objects since the same scrub. */
export const isLaterScrub = (a: ScrubHistory, b: ScrubHistory): boolean =>
  a.lastScrubMs !== b.lastScrubMs ? a.lastScrubMs > b.lastScrubMs : a.repaired + a.unreadableRevision > b.repaired + b.unreadableRevision

/**
 * Divides the history among the `parts` PGs of a split. Each child gets `part`, with an equal share of the counts, and the parent keeps
 * `rest`.
 */
export function splitHistory(scrub: ScrubHistory, parts: number): { part: ScrubHistory; rest: ScrubHistory } {
  const [omapBytes, omapKeys] = [Math.floor(scrub.omapBytes / parts), Math.floor(scrub.omapKeys / parts)]
  const others = parts - 1
  // The next deep scrubs determine which PG has the large omap objects.
  return {
    part: { ...scrub, omapBytes, omapKeys, largeOmapObjects: 0 },
    rest: { ...scrub, omapBytes: scrub.omapBytes - others * omapBytes, omapKeys: scrub.omapKeys - others * omapKeys },
  }
}

export const scrubFromPb = (p: pb.PgScrubInfo.$Properties | null | undefined): ScrubHistory =>
  p
    ? {
        lastScrub: { epoch: p.lastScrub?.epoch ?? 0, version: p.lastScrub?.version ?? 0 },
        lastScrubMs: p.lastScrubMs ?? 0,
        lastDeepScrub: { epoch: p.lastDeepScrub?.epoch ?? 0, version: p.lastDeepScrub?.version ?? 0 },
        lastDeepScrubMs: p.lastDeepScrubMs ?? 0,
        lastCleanScrubMs: p.lastCleanScrubMs ?? 0,
        shallowErrors: p.shallowErrors ?? 0,
        deepErrors: p.deepErrors ?? 0,
        repaired: p.repaired ?? 0,
        omapBytes: p.omapBytes ?? 0,
        omapKeys: p.omapKeys ?? 0,
        largeOmapObjects: p.largeOmapObjects ?? 0,
        unreadable: withinLimits((p.unreadable ?? []).map(unreadableFromPb)),
        unreadableOverflow: p.unreadableOverflow ?? false,
        unreadableRevision: p.unreadableRevision ?? 0,
      }
    : NEVER_SCRUBBED
