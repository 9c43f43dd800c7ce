// Writes an object from a call's body.

import { openUpload } from '../../http/verified-body.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { StoredHead } from '../../storage/buckets/versions/writes.ts'
import { announceWrite } from '../calls/announce.ts'
import { ownBucket } from '../calls/authorize.ts'
import { refuseHeaders, type S3Call } from '../calls/call.ts'
import { metadataOf } from './metadata.ts'
import { writeCondition } from './preconditions.ts'
import { decideWrite } from './write-decision.ts'

export interface WrittenObject {
  readonly bucket: Bucket
  readonly head: StoredHead
}

/** @param whenReceived runs once the body has arrived and the write is allowed. The PUT fails if it rejects. @throws S3Error. */
export async function putObject(call: S3Call, whenReceived?: () => Promise<void>): Promise<WrittenObject> {
  const { store, headers, signal } = call
  refuseHeaders(headers, { locks: true })
  const metadata = call.metadata ?? metadataOf(headers)
  const maxBytes = call.options.get('rgw_max_put_size_bytes')
  const upload = openUpload(call.body, headers, call.verified, { maxBytes })
  const bucket = await ownBucket(call)
  const condition = writeCondition(call, bucket)
  const decision = await decideWrite(call, bucket, metadata, { condition, whenReceived })
  if (condition) {
    // A precondition that already fails is rejected before the body is transferred. The write checks it again atomically.
    const current = await store.objects.peek(bucket, call.key, signal)
    condition(current)
  }
  const head = await store.objects.put(bucket, call.key, upload, decision.options)
  await announceWrite(call, decision.bucket, call.method === 'POST' ? 'Post' : 'Put', head)
  return { bucket: decision.bucket, head }
}
