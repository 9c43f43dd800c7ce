// The report to the monitors that a PG has stopped for a merge, with its last update. It is repeated until a new map ends the premerge
// state.

import type { RunningPg } from '../common/running-pg.ts'
import { osdsOf } from '../core/mod.ts'
import type { PgHost } from './host.ts'
import type { PgWrites } from './writes.ts'

interface MergingPg extends Pick<RunningPg, 'core' | 'removed'> {
  readonly host: PgHost
  readonly writes: PgWrites
}

/** `soon` is set if the PG has just become active and may become clean shortly. */
export function reportMergeReadiness(pg: MergingPg, soon: boolean): void {
  const { core, host } = pg
  if (pg.removed || !core.premerge || !core.isPrimary || core.phase !== 'active') return
  // All earlier read leases must have expired before the merged PG accepts writes.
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
