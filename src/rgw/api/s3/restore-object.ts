// RestoreObject (POST /bucket/key?restore), and the state of a restore in listings. A restore completes immediately.

import { S3Error } from '../../common/errors.ts'
import { isoTime } from '../../http/response.ts'
import { readDocument } from '../../http/verified-body.ts'
import { parseXml, type RequestDocument, type XmlNode } from '../../http/xml/mod.ts'
import { integer, oneOf, structure, text, unsupported } from '../../http/xml/schema.ts'
import { announce } from '../../service/calls/announce.ts'
import { bucketNow, openObject, ownBucket, permitHead } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { isRestored } from '../../service/objects/archived.ts'
import type { DirEntry } from '../../storage/buckets/layout.ts'
import { classOf, isArchive } from '../../storage/buckets/storage-classes.ts'
import { dueMs } from '../../workers/lifecycle/rules.ts'
import type { Operation } from './operation.ts'

const DOCUMENT_MAX_BYTES = 64 << 10
const DAYS_MAX = 30_000

/** Returns the RestoreStatus element of a listing, if the client requests it. */
export const restoreStatus = (call: S3Call, entry: DirEntry): XmlNode | undefined =>
  call.headers.get('x-amz-optional-object-attributes')?.toLowerCase() === 'restorestatus' && isRestored(call, entry)
    ? { IsRestoreInProgress: false, RestoreExpiryDate: isoTime(entry.restoredUntilMs) }
    : undefined

const restoreTier = oneOf('Standard', 'Bulk', 'Expedited')
const RESTORE_REQUEST: RequestDocument = {
  root: 'RestoreRequest',
  schema: structure({
    Days: integer,
    Description: text,
    Tier: restoreTier,
    GlacierJobParameters: structure({ Tier: restoreTier }),
    Type: unsupported,
    SelectParameters: unsupported,
    OutputLocation: unsupported,
  }),
}

export const restoreObject: Operation = {
  name: 'RestoreObject',
  request: 'POST /bucket/key?restore',
  action: 's3:RestoreObject',
  async run(call) {
    const { store, options } = call
    const seen = await ownBucket(call)
    const opened = await openObject(call, seen, undefined)
    const document = parseXml((await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)).body, RESTORE_REQUEST)
    const days = Number(document.must('Days').text)
    if (days < 1 || days > DAYS_MAX)
      throw new S3Error('InvalidArgument', `Days in the restore request must be from 1 to ${DAYS_MAX}, not ${days}.`)
    if (!isArchive(opened.head.storageClass))
      throw new S3Error('InvalidObjectState', "Restore is not allowed for the object's current storage class", {
        StorageClass: classOf(opened.head),
      })
    const bucket = await bucketNow(call, seen)
    permitHead(call, bucket, opened.head)
    const untilMs = dueMs(store.context.env.clock.now(), days, options.get('rgw_lc_debug_interval'))
    const restored = await store.transitions.restore(bucket, opened, untilMs)
    for (const event of ['Post', 'Completed']) await announce(call, bucket, `ObjectRestore:${event}`, restored)
    return { status: isRestored(call, opened.head) ? 200 : 202 }
  },
}
