// Records the changes of S3 operations in a bucket whose log has Ceph's type Journal.

import { encodeKey } from '../../http/response.ts'
import { type Bucket, regionOf } from '../../storage/buckets/layout.ts'
import { type JournalRecord, journalLineOf } from '../../workers/logs/record.ts'
import { checkTarget, findTarget, targetOf } from '../../workers/logs/target.ts'
import type { S3Call } from './call.ts'

type Change = Omit<JournalRecord, 'operation' | 'key'>

/**
 * Returns the function that records a change of the key, or undefined if the bucket's journal does not cover it. Await that function after
 * authorization and before the change. It throws if the record cannot be written.
 */
export function journalOf(
  call: S3Call,
  bucket: Bucket,
  operation: string,
  key = call.key,
): ((change: Change) => Promise<void>) | undefined {
  const target = targetOf(bucket)
  if (!target?.journal || !key.startsWith(target.journal.prefix) || !key.endsWith(target.journal.suffix)) return undefined
  const { store, logs } = call
  return async ({ size, versionId, etag }) => {
    const nowMs = store.context.env.clock.now()
    checkTarget(bucket, await findTarget(store.buckets, bucket, target), target, {
      region: regionOf(bucket, call.region),
      nowMs,
      options: call.options,
    })
    await logs.journal.append(bucket, journalLineOf(bucket, nowMs, { operation, key: encodeKey(key, 'url'), size, versionId, etag }))
  }
}

/** As in Ceph, a removal succeeds even if its record cannot be written. */
export async function journalRemoval(call: S3Call, bucket: Bucket, operation: string, key: string, change: Change): Promise<void> {
  await journalOf(
    call,
    bucket,
    operation,
    key,
  )?.(change).catch((error: unknown) =>
    call.store.context.log.warn({ id: call.id, bucket: bucket.name, err: String(error) }, 'the journal record of a removal was dropped'),
  )
}
