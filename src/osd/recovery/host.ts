// The parts of a PG that recovery and backfill use. Both also repair any damaged objects that they read.

import type { ObjectKey } from '../core/mod.ts'
import type { RepairHost } from '../scrub/host.ts'
import type { Reserver } from '../throttling/reserver.ts'
import type { Throttle } from '../throttling/throttle.ts'

export interface RecoveryHost extends RepairHost {
  readonly host: RepairHost['host'] & {
    readonly recoverySlots: Throttle
    /** The recovery and backfill reservations that this OSD holds as a primary (local) and grants to other primaries (remote). */
    readonly localReserver: Reserver
    readonly remoteReserver: Reserver
  }
  /** Partly received objects, by the omap key that records them. */
  readonly temps: Map<string, ObjectKey>
  countRecovered(moved: { objects?: number; bytes?: number; keys?: number }): void
}
