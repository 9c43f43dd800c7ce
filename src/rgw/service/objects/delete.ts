// Deletes an object or one of its versions.

import type { RemoveResult } from '../../storage/buckets/versions/writes.ts'
import { metadataToRemove } from '../../workers/events/removals.ts'
import { announceRemoval } from '../calls/announce.ts'
import { ownBucket } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import { journalRemoval } from '../calls/journal.ts'
import { versionOf } from '../calls/version-ids.ts'
import { bypassOf } from './locks.ts'
import { removalCondition, removalPreconditions, withLatestVersion } from './preconditions.ts'

/** @throws S3Error. */
export async function deleteObject(call: S3Call): Promise<RemoveResult> {
  const versionId = versionOf(call.query)
  const bucket = await ownBucket(call)
  const ofObject = removalCondition(call, bucket, { key: call.key, versionId }, removalPreconditions(call.headers))
  const condition = withLatestVersion(call, bucket, ofObject)
  const metadata = await metadataToRemove(call.store.objects, bucket, call.key, versionId)
  const removed = await call.store.objects.remove(bucket, call.key, condition, {
    versionId,
    owner: call.owner.id,
    bypass: bypassOf(call, bucket),
  })
  await journalRemoval(call, bucket, 'REST.DELETE.OBJECT', call.key, removed)
  await announceRemoval(call, bucket, call.key, versionId, removed, metadata)
  return removed
}
