// DeleteBucket: DELETE /bucket. Incomplete multipart uploads are aborted. The request fails if the bucket contains objects.
import { S3Error } from '../common/errors.ts'
import { ownBucket } from './authorize.ts'
import type { Operation } from './operation.ts'

export const deleteBucket: Operation = async (call) => {
  const { store } = call
  store.buckets.forget(call.bucket)
  const bucket = await ownBucket(call)
  await store.buckets.remove(bucket, async (key, uploadId) => {
    try {
      await store.multipart.abort(bucket, key, uploadId)
    } catch (error) {
      if (!(error instanceof S3Error && error.code === 'NoSuchUpload')) throw error
    }
  })
  store.events.announceBucket(call, bucket, 'BucketRemoved:*')
  return { status: 204 }
}
