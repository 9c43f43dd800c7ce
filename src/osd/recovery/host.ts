// Interface between recovery and backfill and their PG. They mend what they find damaged, too.

import type { RunningPg } from '../common/running-pg.ts'
import type { ObjectKey } from '../core/mod.ts'
import type { RepairHost } from '../scrub/host.ts'
import type { Reserver } from '../throttling/reserver.ts'
import type { Throttle } from '../throttling/throttle.ts'

export interface RecoveryHost extends RepairHost, Pick<RunningPg, 'queue' | 'whenDurable'> {
  readonly host: RepairHost['host'] & {
    readonly recoverySlots: Throttle
    /** PGs that this OSD recovers or backfills as their primary, and as another's member. */
    readonly localReserver: Reserver
    readonly remoteReserver: Reserver
  }
  /** Objects received in part, by the key of their record. */
  readonly temps: Map<string, ObjectKey>
  countRecovered(moved: { objects?: number; bytes?: number; keys?: number }): void
}
