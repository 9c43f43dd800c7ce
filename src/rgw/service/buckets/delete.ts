// Deletes a bucket that contains no objects. Its incomplete multipart uploads are aborted.
import { ownBucket } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'

/** @throws S3Error NoSuchBucket, AccessDenied, BucketNotEmpty. */
export async function deleteBucket(call: S3Call): Promise<void> {
  const { store } = call
  store.buckets.forget(call.bucket)
  const bucket = await ownBucket(call)
  await store.buckets.remove(bucket, (key, uploadId) => store.multipart.abortIfOpen(bucket, key, uploadId))
  await store.events.announceBucket(call, bucket, 'BucketRemoved:*')
}
