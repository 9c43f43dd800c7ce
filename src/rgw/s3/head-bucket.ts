// HeadBucket: HEAD /bucket
import type { Bucket } from '../bucket/layout.ts'
import { allVersions } from '../bucket/list-versions.ts'
import { Query } from '../request/request.ts'
import { isAllowed, ownBucket } from './authorize.ts'
import { type Operation, regionOf, type S3Call } from './operation.ts'

/** Ceph's `read-stats` extension, which lists the whole bucket. */
async function statsOf({ store }: S3Call, bucket: Bucket): Promise<Record<string, number>> {
  let [objects, bytes] = [0, 0]
  for await (const { entry, marker } of allVersions(store.context, store.index, bucket)) {
    if (!marker) objects++
    bytes += entry.size
  }
  return { 'x-rgw-object-count': objects, 'x-rgw-bytes-used': bytes }
}

export const headBucket: Operation = async (call) => {
  const bucket = await ownBucket(call)
  // A caller that may list only a prefix must not learn the totals.
  const hasStats = call.query.get('read-stats') === 'true' && isAllowed({ ...call, query: new Query([]) }, bucket, {})
  const stats = hasStats ? await statsOf(call, bucket) : {}
  return { status: 200, headers: { 'x-amz-bucket-region': regionOf(bucket, call.region), ...stats }, body: new Uint8Array(0) }
}
