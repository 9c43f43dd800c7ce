// The interface through which recovery and backfill copy one object to a member. Replicated pools copy whole objects (pull.ts, push.ts).
// Erasure-coded pools rebuild the member's shard (shard-copier.ts).
import type { Eversion } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import type { ObjectKey } from '../core/mod.ts'

export interface ObjectCopier {
  /** Recovers this version of an object on the primary. Returns false if no OSD that is up has it. */
  obtain(oid: ObjectKey, need: Eversion, interval: PgInterval): Promise<boolean>
  /**
   * Makes the object on these members match the primary's, which includes deleting it. `need` is the version to report if the primary does
   * not have the object. Returns false if `interval` has ended or the available shards are insufficient.
   */
  give(members: readonly number[], oid: ObjectKey, need: Eversion, interval: PgInterval, backfill: boolean): Promise<boolean>
}
