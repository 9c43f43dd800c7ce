// A batch of access log records, which becomes one object in the target bucket.
import type { Options } from '../../../base/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { targetOf } from './target.ts'

export const BATCH_BYTES = 4 << 20

export interface Batch {
  /** The bucket record at the time of the first log record. */
  readonly source: Bucket
  readonly firstMs: number
  readonly lines: string[]
}
/** Writes a batch. @returns the key of the log object. */
export type Deliver = (batch: Batch) => Promise<string>

/** Returns how long a record may wait for others. */
export const rollMsOf = (source: Bucket, options: Options): number =>
  1000 * (targetOf(source)?.rollSeconds ?? options.get('rgw_bucket_logging_obj_roll_time'))
