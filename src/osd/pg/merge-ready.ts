// Tells the monitors that a PG has stopped for a merge, and how far it is, again and again until a map ends the waiting.

import type { RunningPg } from '../common/running-pg.ts'
import { osdsOf } from '../core/mod.ts'
import type { PgHost } from './host.ts'
import type { PgWrites } from './writes.ts'

interface MergingPg extends Pick<RunningPg, 'core' | 'removed'> {
  readonly host: PgHost
  readonly writes: PgWrites
}

/** `soon`: it has just become active, and may be clean in a moment. */
export function reportMergeReadiness(pg: MergingPg, soon: boolean): void {
  const { core, host } = pg
  if (pg.removed || !core.premerge || !core.isPrimary || core.phase !== 'active') return
  // Nobody may still read by an earlier lease once either PG takes writes as part of the other.
  const waits = pg.writes.inFlight.size > 0 || host.env.clock.monotonic() < core.priorReadableUntil
  if (core.clean ? waits : soon) return
  const { epoch } = core.map
  const body = {
    osd: host.whoami,
    epoch,
    pg: core.pg,
    ready: core.clean,
    interval: core.intervalSince,
    acting: osdsOf(core, core.now.acting),
  }
  host.report('OsdPgReadyToMerge', { ...body, version: core.info.lastUpdate })
}
