// The decisions about an object that a PUT or a copy writes. They are made before the data arrives, so that a refusal comes early. The client
// then takes as long as it likes, so they are made again at the commit if the bucket has changed meanwhile.

import type { Bucket, Metadata } from '../../storage/buckets/layout.ts'
import type { PutOptions } from '../../storage/buckets/objects/objects.ts'
import { bucketNow, permit } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import { journalOf } from '../calls/journal.ts'
import { checkCryptCurrent, newCrypt } from './encryption.ts'
import { hasRetentionHeaders, newLock } from './locks.ts'
import { newObject, tagsOfMetadata } from './new-object.ts'

export interface WriteDecision {
  /** The record on which the latest decision rests. */
  bucket: Bucket
  readonly options: PutOptions
}

/** The caller has authorized the call's own action on `bucket`. @throws S3Error. */
export async function decideWrite(
  call: S3Call,
  bucket: Bucket,
  metadata: Metadata,
  { condition, whenReceived }: Pick<PutOptions, 'condition'> & { readonly whenReceived?: (() => Promise<void>) | undefined },
): Promise<WriteDecision> {
  const first = await newObject(call, bucket, metadata)
  const crypt = await newCrypt(call, bucket)
  const atCommit: PutOptions['atCommit'] = async (latest) => {
    const now = await bucketNow(call, bucket, latest)
    decision.bucket = now
    if (now !== bucket) {
      permit(call, now, { requestTags: tagsOfMetadata(metadata) })
      checkCryptCurrent(call, now, crypt)
    }
    const { owner, acl, lock } = now === bucket ? first : await newObject(call, now, metadata)
    if (whenReceived) await whenReceived()
    // A default retention counts from the commit.
    const isDefault = lock?.mode && !hasRetentionHeaders(call.headers)
    return { owner, acl, lock: isDefault ? newLock(call, now) : lock, beforeCommit: journalOf(call, now, 'REST.PUT.OBJECT') }
  }
  const { owner, acl, lock, placement } = first
  const beforeCommit = journalOf(call, bucket, 'REST.PUT.OBJECT')
  const options = { metadata, owner, acl, lock, placement, crypt, condition, beforeCommit, atCommit, signal: call.signal }
  const decision: WriteDecision = { bucket, options }
  return decision
}
