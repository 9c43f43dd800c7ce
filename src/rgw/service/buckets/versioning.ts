// The rules for a change of a bucket's versioning.
import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { hasObjectLock } from '../../storage/buckets/locks.ts'
import { configurationOf } from '../../workers/replication/rules.ts'

/** Returns the record with versioning enabled or suspended. @throws S3Error InvalidBucketState. */
export function withVersioning(bucket: Bucket, versioning: 'Enabled' | 'Suspended', nowMs: number): Bucket {
  if (versioning === 'Suspended' && hasObjectLock(bucket)) {
    const message = 'An Object Lock configuration is present on this bucket, so the versioning state cannot be changed.'
    throw new S3Error('InvalidBucketState', message)
  }
  if (versioning === 'Suspended' && configurationOf(bucket)) {
    const message = 'A replication configuration is present on this bucket, so you cannot change the versioning state. Delete it first.'
    throw new S3Error('InvalidBucketState', message)
  }
  return { ...bucket, versioning, versionedMs: bucket.versionedMs || nowMs }
}
