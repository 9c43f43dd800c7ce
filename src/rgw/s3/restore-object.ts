// RestoreObject (POST /bucket/key?restore), and the storage class information in responses. An archived object is readable only while it is
// restored. A restore completes immediately.

import type { DirEntry, Head } from '../bucket/layout.ts'
import { classOf, isArchive } from '../bucket/storage-classes.ts'
import { S3Error } from '../common/errors.ts'
import { dueMs } from '../lifecycle/rules.ts'
import { readDocument } from '../request/verified-body.ts'
import { parseXml, type XmlNode } from '../xml/mod.ts'
import { openObject, ownBucket } from './authorize.ts'
import { announce } from './notifications.ts'
import { httpTime, isoTime, type Operation, type S3Call } from './operation.ts'

const DOCUMENT_MAX_BYTES = 64 << 10
const DAYS_MAX = 30_000

const isRestored = ({ store }: S3Call, { restoredUntilMs }: Head | DirEntry): boolean => restoredUntilMs > store.context.env.clock.now()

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

/** Returns the RestoreStatus element of a listing, if the client requests it. */
export const restoreStatus = (call: S3Call, entry: DirEntry): XmlNode | undefined =>
  call.headers.get('x-amz-optional-object-attributes')?.toLowerCase() === 'restorestatus' && isRestored(call, entry)
    ? { IsRestoreInProgress: false, RestoreExpiryDate: isoTime(entry.restoredUntilMs) }
    : undefined

export const restoreObject: Operation = async (call) => {
  const { store, options } = call
  const bucket = await ownBucket(call)
  const opened = await openObject(call, bucket, undefined)
  const document = parseXml((await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)).body, 'RestoreRequest')
  const days = Number(document.must('Days').text)
  if (days < 1 || days > DAYS_MAX)
    throw new S3Error('InvalidArgument', `Days in the restore request must be from 1 to ${DAYS_MAX}, not ${days}.`)
  if (!isArchive(opened.head.storageClass))
    throw new S3Error('InvalidObjectState', "Restore is not allowed for the object's current storage class", {
      StorageClass: classOf(opened.head),
    })
  const untilMs = dueMs(store.context.env.clock.now(), days, options.get('rgw_lc_debug_interval'))
  const restored = await store.transitions.restore(bucket, opened, untilMs)
  for (const event of ['Post', 'Completed']) await announce(call, bucket, `ObjectRestore:${event}`, restored)
  return { status: isRestored(call, opened.head) ? 200 : 202 }
}
