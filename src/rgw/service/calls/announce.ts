// Publishes the events of a call to the topics of its bucket's notifications, and notes the objects that it has removed or replaced.

import { noteObject } from '../../http/notes.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { OpenedObject } from '../../storage/buckets/objects/objects.ts'
import { effectOf, type RemoveResult, type StoredHead } from '../../storage/buckets/versions/writes.ts'
import type { KeyChange } from '../../workers/events/record.ts'
import type { S3Call } from './call.ts'

/** Shared, so that a request without subscribers allocates no promise. */
const UNHEARD = Promise.resolve()

/** Publishes an event to its subscribers. Durable once resolved. @param event an event name such as ObjectCreated:Put. */
export function announce(call: S3Call, bucket: Bucket, event: string, change: Omit<KeyChange, 'key'> & { key?: string }): Promise<void> {
  const { events } = call.store
  return events.isHeard(bucket) ? events.announce(call, bucket, event, { ...change, key: change.key ?? call.key }) : UNHEARD
}

/**
 * Publishes the event of a write.
 * @param event the part of its name after `ObjectCreated:`. @param effect what the write has done to an existing key, if the head does not say it.
 */
export function announceWrite(
  call: S3Call,
  bucket: Bucket,
  event: string,
  head: StoredHead,
  effect?: 'replaced' | 'restored',
): Promise<void> {
  const { notes, key } = call
  if (effect || head.hasReplaced)
    noteObject(notes, { bucket: bucket.name, bucketId: bucket.id, key, versionId: head.versionId, effect: effect ?? 'replaced' })
  return announce(call, bucket, `ObjectCreated:${event}`, head)
}

/** Publishes MinIO's event for a GET or HEAD. The read succeeds even if the event cannot be stored, as on a full cluster. */
export async function announceRead(call: S3Call, bucket: Bucket, { head, versionId }: OpenedObject): Promise<void> {
  try {
    await announce(call, bucket, `ObjectAccessed:${call.method === 'HEAD' ? 'Head' : 'Get'}`, { ...head, key: call.key, versionId })
  } catch (error) {
    call.store.context.log.warn({ id: call.id, bucket: bucket.name, err: String(error) }, 'the event of a read was dropped')
  }
}

/** Publishes the event of a deletion. @param asked the version ID in the request. @param removed the result of the deletion. */
export const announceRemoval = (
  call: S3Call,
  bucket: Bucket,
  key: string,
  asked: string | undefined,
  removed: RemoveResult,
  removedMetadata: KeyChange['removedMetadata'],
): Promise<void> => {
  const { versionId } = removed
  if (!removed.wasAbsent)
    noteObject(call.notes, { bucket: bucket.name, bucketId: bucket.id, key, versionId, effect: effectOf(removed, asked) })
  const isMarked = removed.marker === true && asked === undefined
  return announce(call, bucket, `ObjectRemoved:${isMarked ? 'DeleteMarkerCreated' : 'Delete'}`, {
    key,
    versionId,
    removedMetadata,
  })
}
