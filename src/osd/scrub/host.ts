// Interface between scrubs, and whoever mends a damaged object, and their PG.

import type { ClientOp } from '../common/client-op.ts'
import type { PgOsd, RunningPg } from '../common/running-pg.ts'
import type { ObjectKey } from '../core/mod.ts'
import type { PgShards } from '../ec/shards.ts'
import type { ScrubExchange } from './exchange.ts'
import type { OsdScrubs } from './osd-scrubs.ts'

/** Of whoever reads objects and may meet a damaged one. */
export interface RepairHost
  extends Pick<
    RunningPg,
    'cid' | 'contextOf' | 'core' | 'interval' | 'objects' | 'persist' | 'publish' | 'readObjectInfo' | 'removed' | 'run' | 'writes'
  > {
  readonly host: PgOsd & { readonly scrubs: OsdScrubs }
  /** Of a PG of an erasure-coded pool. */
  readonly shards: PgShards | undefined
  readonly scrubber: { readonly exchange: ScrubExchange }
  readonly recovery: {
    kick(): void
    /** Resolves once the object is on every member that should have it; never, if the interval ends first. */
    recovered(oid: ObjectKey): Promise<void>
  }
  /** Objects have been restored: those that stood in the way of trimming may be among them. */
  readonly trimmer: { retry(): void }
}

export interface ScrubHost extends RepairHost {
  /** Clients' operations that have waited for a chunk go on. */
  readonly ops: { resume(ops: readonly ClientOp[]): void }
}
