// Changes a bucket's record. Rights are checked on the record that is about to be replaced. An earlier decision may rest on a cached record, and a
// request's document may have arrived much later: the caller may have lost its rights since, or another user may have created a bucket of that name.
import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { permit } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import type { Store } from '../store.ts'

/** One change of a bucket's record. */
export interface BucketEdit {
  /** The calls that must all be allowed. */
  readonly needs: readonly [S3Call, ...S3Call[]]
  /** Runs once they are, and receives the result of the previous edit. @throws S3Error to refuse the whole request. */
  readonly apply: (bucket: Bucket) => Bucket | Promise<Bucket>
}
/** The changes that a request makes to a given record. */
export type BucketEdits = (current: Bucket) => Iterable<BucketEdit>

/** Returns the record after the edits. Each is decided on `current`, so that one edit cannot grant the next. @throws S3Error. */
export async function edited(current: Bucket, edits: BucketEdits): Promise<Bucket> {
  let bucket = current
  for (const { needs, apply } of edits(current)) {
    for (const call of needs) permit(call, current)
    bucket = await apply(bucket)
  }
  return bucket
}

/**
 * Makes all of the edits or none. @param seen the bucket as the request first found it.
 * @throws S3Error NoSuchBucket, AccessDenied, OperationAborted, and what an edit throws.
 */
export async function editBucket({ buckets }: Store, seen: Pick<Bucket, 'name' | 'owner'>, edits: BucketEdits): Promise<Bucket> {
  const bucket = await buckets.update(seen.name, async (current) => {
    const changed = await edited(current, edits)
    if (current.owner !== seen.owner) throw new S3Error('OperationAborted')
    return changed
  })
  // The first read after versioning began stops the unversioned writes of other gateways.
  return bucket.versioning !== '' && !bucket.closed ? buckets.get(seen.name) : bucket
}

/** Makes the one change that the call's action allows, after `ownBucket`. @throws S3Error as `editBucket`. */
export const updateBucket = (call: S3Call, change: (current: Bucket) => Bucket): Promise<Bucket> =>
  editBucket(call.store, { name: call.bucket, owner: call.access.bucket?.owner ?? '' }, () => [{ needs: [call], apply: change }])
