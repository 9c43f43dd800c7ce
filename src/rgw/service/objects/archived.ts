// Archived objects, which are readable only while they are restored, and the headers that report a storage class.
import { S3Error } from '../../common/errors.ts'
import { httpTime } from '../../http/response.ts'
import type { DirEntry, Head } from '../../storage/buckets/layout.ts'
import { isArchive } from '../../storage/buckets/storage-classes.ts'
import type { S3Call } from '../calls/call.ts'

export const isRestored = ({ store }: S3Call, { restoredUntilMs }: Head | DirEntry): boolean =>
  restoredUntilMs > store.context.env.clock.now()

/** @throws S3Error InvalidObjectState. */
export function checkReadable(call: S3Call, head: Head): void {
  if (isArchive(head.storageClass) && !isRestored(call, head))
    throw new S3Error('InvalidObjectState', undefined, { StorageClass: head.storageClass })
}

/** Returns the storage class headers for GET and HEAD. They are omitted for STANDARD. */
export function classHeaders(call: S3Call, head: Head): Record<string, string> | undefined {
  if (!head.storageClass) return undefined
  const restore = `ongoing-request="false", expiry-date="${httpTime(head.restoredUntilMs)}"`
  return { 'x-amz-storage-class': head.storageClass, ...(isRestored(call, head) ? { 'x-amz-restore': restore } : {}) }
}
