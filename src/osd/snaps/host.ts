// The parts of a PG that snapshot reads, indexing and trimming use.

import type { RunningPg } from '../common/running-pg.ts'
import type { RepairHost } from '../scrub/host.ts'
import type { Throttle } from '../throttling/throttle.ts'

export interface ClonesHost extends Pick<RunningPg, 'core' | 'interval' | 'readObjectInfo'>, Pick<RepairHost, 'recovery'> {
  /** Whether a snapshot is known to be removed, whether or not trimming has finished. */
  isRemovedSnap(snap: number): boolean
}

export interface ReindexHost extends Pick<RunningPg, 'cid' | 'core' | 'host' | 'interval' | 'removed' | 'whenDurable'> {
  reindexing: boolean
  /** The number of PGs that have been merged into this one. */
  readonly merges: number
  readonly trimmer: { kick(): void }
}

export interface TrimHost extends RepairHost {
  /** `snapTrims` limits the number of PGs that trim concurrently. */
  readonly host: RepairHost['host'] & { readonly snapTrims: Throttle }
}
