// The quotas that apply to a bucket, and the check of a change against them.

import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { NO_QUOTA, type Quota, quotaOf } from '../../storage/identities/quota.ts'
import type { Totals } from './totals.ts'

/** The quotas of a user or an account. */
export interface OwnerQuotas {
  readonly quota?: Quota | undefined
  readonly bucketQuota?: Quota | undefined
}

/** The names of the metadata items in which the owner of a Swift container sets its quota. */
export const SWIFT_QUOTA_ITEMS = ['quota-bytes', 'quota-count']
export const isSwiftLimit = (value: string): boolean => /^\d{1,15}$/.test(value)

const enabled = (quota: Quota | undefined): Quota | undefined => (quota?.enabled ? quota : undefined)
const lower = (a: number, b: number): number => (a < 0 || b < 0 ? Math.max(a, b) : Math.min(a, b))

export const isLimiting = (quota: Quota): boolean => quota.maxSize >= 0 || quota.maxObjects >= 0

/** Returns a quota if it is enabled, and otherwise a quota without limits. */
export const inForce = (quota: Quota | undefined): Quota => enabled(quota) ?? NO_QUOTA

/** Returns a bucket's own quota, or otherwise its owner's default. Swift's metadata can lower the limits, but cannot raise them. */
export function bucketQuotaOf(bucket: Bucket, owner: OwnerQuotas | undefined): Quota {
  const quota = enabled(quotaOf(bucket.quota)) ?? inForce(owner?.bucketQuota)
  if (bucket.swiftMetadata.length === 0) return quota
  const [size = -1, objects = -1] = SWIFT_QUOTA_ITEMS.map((item) => {
    const value = bucket.swiftMetadata.find(({ name }) => name === item)?.value ?? ''
    return isSwiftLimit(value) ? Number(value) : -1
  })
  return size < 0 && objects < 0
    ? quota
    : { enabled: true, maxSize: lower(quota.maxSize, size), maxObjects: lower(quota.maxObjects, objects) }
}

/**
 * Returns the error for a change that a quota does not allow. A figure that does not grow is never refused. The message omits the owner's
 * figures, because the sender may belong to another account.
 */
export function excessOf(quota: Quota, used: Totals, growth: Totals, scope: 'bucket' | 'owner'): S3Error | undefined {
  const exceeds = (max: number, field: keyof Totals): boolean => max >= 0 && growth[field] > 0 && used[field] + growth[field] > max
  const isSize = exceeds(quota.maxSize, 'size')
  if (!isSize && !exceeds(quota.maxObjects, 'objects')) return undefined
  const limit =
    scope === 'bucket'
      ? `the bucket's quota of ${isSize ? `${quota.maxSize} bytes` : `${quota.maxObjects} objects`}`
      : `the bucket owner's quota for ${isSize ? 'size' : 'the number of objects'}`
  return new S3Error('QuotaExceeded', `The request would exceed ${limit}. Delete objects or incomplete uploads, or have the quota raised.`)
}
