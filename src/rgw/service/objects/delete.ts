// DeleteObject: DELETE /bucket/key

import { S3Error } from '../../common/errors.ts'
import type { RemoveResult } from '../../storage/buckets/versions.ts'
import { metadataToRemove } from '../../workers/events/removals.ts'
import { announceRemoval } from '../calls/announce.ts'
import { ownBucket } from '../calls/authorize.ts'
import type { Operation } from '../calls/call.ts'
import { journalRemoval } from '../calls/journal.ts'
import { versionHeaders, versionOf } from '../calls/version-ids.ts'
import { bypassOf } from './locks.ts'
import { removalCondition, removalPreconditions } from './preconditions.ts'

export const deleteObject: Operation = async (call) => {
  // In MinIO this header deletes all versions of all keys with the prefix.
  if (call.headers.get('x-minio-force-delete') === 'true')
    throw new S3Error('NotImplemented', "x-minio-force-delete is not implemented. Use 'mc rm --recursive --versions --force' instead.")
  const versionId = versionOf(call.query)
  const bucket = await ownBucket(call)
  const condition = removalCondition(call, bucket, { key: call.key, versionId }, removalPreconditions(call.headers))
  const metadata = await metadataToRemove(call.store.objects, bucket, call.key, versionId)
  const removed = await call.store.objects.remove(bucket, call.key, condition, {
    versionId,
    owner: call.owner.id,
    bypass: bypassOf(call, bucket),
  })
  await journalRemoval(call, bucket, 'REST.DELETE.OBJECT', call.key, removed)
  await announceRemoval(call, bucket, call.key, versionId, removed, metadata)
  return { status: 204, headers: { ...versionHeaders(removed.versionId), ...markerHeader(removed) } }
}

const markerHeader = ({ marker }: RemoveResult): Record<string, string> => (marker ? { 'x-amz-delete-marker': 'true' } : {})
