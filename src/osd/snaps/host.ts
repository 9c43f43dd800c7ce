// Interfaces between reading, indexing and trimming clones and their PG.

import type { RunningPg } from '../common/running-pg.ts'
import type { RepairHost } from '../scrub/host.ts'
import type { Throttle } from '../throttling/throttle.ts'

export interface ClonesHost extends Pick<RunningPg, 'core' | 'interval' | 'readObjectInfo'>, Pick<RepairHost, 'recovery'> {
  /** Known to have been removed: it is being trimmed, or has been. */
  isRemovedSnap(snap: number): boolean
}

export interface ReindexHost extends Pick<RunningPg, 'cid' | 'core' | 'host' | 'persist' | 'queue' | 'removed' | 'whenDurable'> {
  reindexing: boolean
  /** How often another PG was merged into this one. */
  readonly merges: number
  readonly trimmer: { kick(): void }
}

export interface TrimHost extends RepairHost, Pick<RunningPg, 'queue'> {
  /** `snapTrims`: PGs that trim snapshots. */
  readonly host: RepairHost['host'] & { readonly snapTrims: Throttle }
}
