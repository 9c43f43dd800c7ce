// A PG's current state, derived from its last report and its placement.
import { sameList } from '../../../base/mod.ts'
import type { OSDMap, UpActing } from '../../../maps/mod.ts'
import type { PgReport, PgState, StateGroup } from './types.ts'

// The order in which Ceph writes the words of a PG's state.
const STATE_ORDER = [
  'stale',
  'creating',
  'unknown',
  'active',
  'activating',
  'clean',
  'recovery_wait',
  'recovery_toofull',
  'recovering',
  'forced_recovery',
  'down',
  'recovery_unfound',
  'backfill_unfound',
  'undersized',
  'degraded',
  'remapped',
  'premerge',
  'scrubbing',
  'deep',
  'inconsistent',
  'peering',
  'repair',
  'backfill_wait',
  'backfilling',
  'forced_backfill',
  'backfill_toofull',
  'incomplete',
  'peered',
  'snaptrim',
  'snaptrim_wait',
  'snaptrim_error',
  'failed_repair',
  'laggy',
  'wait',
] as const
const stateRank = new Map<string, number>(STATE_ORDER.map((word, i) => [word, i]))
/** The states that end with a PG's interval. */
const OF_INTERVAL = [
  'active',
  'clean',
  'activating',
  'peered',
  'recovering',
  'recovery_wait',
  'backfilling',
  'backfill_wait',
  'recovery_toofull',
  'backfill_toofull',
  'scrubbing',
  'deep',
]

/** The state that the map adds to a report: `stale` if the PG has no primary, and `peering` if the report is from an earlier interval. */
export type Correction = 'stale' | 'peering' | undefined

export function correctionOf(map: OSDMap, report: PgReport, placed: UpActing): Correction {
  if (placed.acting.length === 0 || placed.actingPrimary < 0) return 'stale'
  const isRestarted = report.acting.some((id) => (map.osd(id)?.upFrom ?? 0) > report.reportedEpoch)
  const isResized = report.reportedEpoch < (map.pools.get(report.pg?.pool ?? 0)?.pgNumEpoch ?? 0)
  return !isRestarted && !isResized && sameList(report.acting, placed.acting) && sameList(report.up, placed.up) ? undefined : 'peering'
}

/** Returns the words of a PG's state in Ceph's order. */
export function stateWords(reported: readonly string[], correction: Correction): string[] {
  const states = new Set(reported.length > 0 ? reported : ['unknown'])
  if (correction === 'peering') for (const word of OF_INTERVAL) states.delete(word)
  if (correction) states.add(correction)
  return [...states].sort((a, b) => (stateRank.get(a) ?? 99) - (stateRank.get(b) ?? 99))
}

/** Returns the number of PGs whose state passes a test. */
export const countPgs = (groups: readonly StateGroup[], which: (state: PgState) => boolean = () => true): number =>
  groups.reduce((sum, group) => sum + (which(group) ? group.count : 0), 0)
