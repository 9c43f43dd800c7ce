// HeadBucket: HEAD /bucket

import { Query } from '../../http/request.ts'
import { isAllowed, ownBucket } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { type Bucket, regionOf } from '../../storage/buckets/layout.ts'
import type { Operation } from './operation.ts'

/** Ceph's `read-stats` extension. Only the bucket's own account learns the quotas, and only if they are enabled. */
async function statsOf({ store, owner }: S3Call, bucket: Bucket): Promise<Record<string, number>> {
  const { objects, size } = await store.usage.ofBucket(bucket)
  const stats = { 'x-rgw-object-count': objects, 'x-rgw-bytes-used': size }
  if (owner.id !== bucket.owner) return stats
  const [{ quota: ofOwner }, ofBucket] = [await store.usage.quotasOfOwner(owner.id), await store.usage.quotaOfBucket(bucket)]
  return {
    ...stats,
    'x-rgw-quota-max-buckets': owner.maxBuckets,
    ...(ofOwner.enabled ? { 'x-rgw-quota-user-size': ofOwner.maxSize, 'x-rgw-quota-user-objects': ofOwner.maxObjects } : {}),
    ...(ofBucket.enabled ? { 'x-rgw-quota-bucket-size': ofBucket.maxSize, 'x-rgw-quota-bucket-objects': ofBucket.maxObjects } : {}),
  }
}

export const headBucket: Operation = {
  name: 'HeadBucket',
  request: 'HEAD /bucket',
  action: 's3:ListBucket',
  async run(call) {
    const bucket = await ownBucket(call)
    // A caller that may list only a prefix must not learn the totals.
    const hasStats = call.query.get('read-stats') === 'true' && isAllowed({ ...call, query: new Query([]) }, bucket, {})
    const stats = hasStats ? await statsOf(call, bucket) : {}
    return { status: 200, headers: { 'x-amz-bucket-region': regionOf(bucket, call.region), ...stats }, body: new Uint8Array(0) }
  },
}
