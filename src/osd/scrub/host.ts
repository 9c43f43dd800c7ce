// The parts of a PG that scrub and read repair use.

import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import type { PgOsd, RunningPg } from '../common/running-pg.ts'
import type { ObjectKey, ObjectVerdict } from '../core/mod.ts'
import type { PgShards } from '../ec/shards.ts'
import type { ScrubExchange } from './exchange.ts'
import type { OsdScrubs } from './osd-scrubs.ts'

/** The interface for code that reads objects and may have to repair a damaged one. */
export interface RepairHost
  extends Pick<
    RunningPg,
    'cid' | 'contextOf' | 'core' | 'interval' | 'objects' | 'publish' | 'readObjectInfo' | 'removed' | 'whenDurable' | 'writes'
  > {
  readonly host: PgOsd & { readonly scrubs: OsdScrubs }
  /** Set in an erasure-coded pool. */
  readonly shards: PgShards | undefined
  readonly scrubber: { readonly exchange: ScrubExchange }
  /** The list of objects that have no intact replica (unreadable.ts). */
  readonly unreadable: {
    readonly overflows: number
    add(verdict: ObjectVerdict, interval: PgInterval): Promise<void>
    addUnrecoverable(oid: ObjectKey, interval: PgInterval): void
    remove(oid: ObjectKey, interval: PgInterval): void
    noteScrub(
      verdicts: readonly ObjectVerdict[],
      isScrubbed: (oid: ObjectKey) => boolean,
      objects: readonly { readonly oid: ObjectKey }[],
      interval: PgInterval,
    ): Promise<ObjectVerdict[]>
  }
  readonly recovery: {
    kick(): void
    /** Resolves when every member that should have the object does. Never resolves if the interval ends first. */
    recovered(oid: ObjectKey): Promise<void>
  }
  /** `retry` is called after a repair, because the repaired objects may have blocked trimming. */
  readonly trimmer: { retry(): void }
}

export interface ScrubHost extends RepairHost {
  /** `resume` restarts the client operations that waited for a chunk. */
  readonly ops: { resume(ops: readonly ClientOp[]): void }
}
