// Admin commands that change the quotas of buckets, users and accounts, and the rate limits of buckets.
import { NO_QUOTA, type Quota, quotaOf, quotaRecord } from '../../storage/identities/quota.ts'
import { invalid } from '../../storage/identities/records.ts'
import { type RateLimit, rateLimitOf, withRateLimit } from '../../workers/usage/rate-limits.ts'
import type { Store } from '../store.ts'
import { inBucket } from './open-store.ts'
import { checkOwner } from './owners.ts'

/** An absent field keeps its value. A negative limit removes the limit. */
export type QuotaChange = { readonly [field in keyof Quota]?: Quota[field] | undefined }
/** The changes of an owner's quota for all its buckets together, and of its default for each bucket. */
export interface OwnerQuotaChange {
  readonly quota?: QuotaChange | undefined
  readonly bucketQuota?: QuotaChange | undefined
}

function limit(value: number): number {
  if (!Number.isSafeInteger(value)) throw invalid(`invalid quota ${value}: expected an integer below 2^53, or -1 for no limit`)
  return Math.max(-1, value)
}
const changed = (before: Quota = NO_QUOTA, change: QuotaChange = {}): Quota => ({
  enabled: change.enabled ?? before.enabled,
  maxSize: limit(change.maxSize ?? before.maxSize),
  maxObjects: limit(change.maxObjects ?? before.maxObjects),
})

/** Changes a bucket's own quota. @throws SepiolaError ENOENT, EINVAL. */
export async function changeBucketQuota(store: Store, name: string, change: QuotaChange): Promise<void> {
  await inBucket(name, () =>
    store.buckets.update(name, (bucket) => ({ ...bucket, quota: quotaRecord(changed(quotaOf(bucket.quota), change)) })),
  )
}

/** Changes the quotas of an account or of a standalone user. @throws SepiolaError ENOENT, EINVAL. */
export async function changeOwnerQuota(store: Store, id: string, change: OwnerQuotaChange): Promise<void> {
  await checkOwner(store, id, 'have a quota')
  const apply = <T extends { readonly quota?: Quota | undefined; readonly bucketQuota?: Quota | undefined }>(owner: T): T => ({
    ...owner,
    quota: changed(owner.quota, change.quota),
    bucketQuota: changed(owner.bucketQuota, change.bucketQuota),
  })
  await ((await store.accounts.find(id)) ? store.accounts.update(id, apply) : store.users.update(id, apply))
}

/** Returns a bucket's rate limit, as `radosgw-admin ratelimit get` prints it. @throws SepiolaError ENOENT. */
export function rateLimitJson(store: Store, name: string): Promise<object> {
  store.buckets.forget(name)
  return inBucket(name, async () => ({ bucket_ratelimit: rateLimitOf(await store.buckets.get(name)) }))
}

/** Changes the given fields of a bucket's rate limit. @throws SepiolaError ENOENT, EINVAL. */
export async function changeRateLimit(
  store: Store,
  name: string,
  given: { readonly [field in keyof RateLimit]?: RateLimit[field] | undefined },
): Promise<void> {
  const change = Object.entries(given).filter(([, value]) => value !== undefined)
  if (change.length === 0) throw invalid('no rate limit is given: set a limit such as max-read-ops, or enable or disable the limits')
  await inBucket(name, () =>
    store.buckets.update(name, (bucket) => withRateLimit(bucket, { ...rateLimitOf(bucket), ...Object.fromEntries(change) })),
  )
}
