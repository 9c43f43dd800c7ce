// DeleteBucket: DELETE /bucket. Incomplete multipart uploads are aborted. The request fails if the bucket contains objects.
import { ownBucket } from '../calls/authorize.ts'
import type { Operation } from '../calls/call.ts'

export const deleteBucket: Operation = async (call) => {
  const { store } = call
  store.buckets.forget(call.bucket)
  const bucket = await ownBucket(call)
  await store.buckets.remove(bucket, (key, uploadId) => store.multipart.abortIfOpen(bucket, key, uploadId))
  store.events.announceBucket(call, bucket, 'BucketRemoved:*')
  return { status: 204 }
}
