// Assigns a call to an owner and a bucket of the usage log. As in Ceph, the bucket's owner is charged, regardless of who sent the request.
import type { UsageNote } from '../../http/notes.ts'
import type { S3Call } from './call.ts'

/**
 * Returns undefined for an anonymous call without a bucket. The name of a bucket that does not exist is not recorded, so a client cannot
 * make the log grow by inventing names.
 */
export function usageNoteOf(
  { access, owner, bucket, method, store }: S3Call,
  operation: string,
  isSuccess: boolean,
): UsageNote | undefined {
  const { log } = store.usage
  if (access.bucket) {
    const meter = isSuccess && access.bucket.settings.length > 0 ? store.usage.rates.meterOf(access.bucket, method) : undefined
    return { log, owner: access.bucket.owner, bucket: access.bucket.name, operation, meter }
  }
  if (access.requester.uid === undefined) return undefined
  return { log, owner: owner.id, bucket: isSuccess || bucket === '' ? bucket : '-', operation }
}
