// Quotas as they are stored on accounts, users and buckets.
import type { pb } from '../../../../proto/mod.ts'

export interface Quota {
  readonly enabled: boolean
  /** The maximum number of bytes, or -1 for no limit. */
  readonly maxSize: number
  /** The maximum number of objects, or -1 for no limit. */
  readonly maxObjects: number
}

export const NO_QUOTA: Quota = { enabled: false, maxSize: -1, maxObjects: -1 }

export const quotaOf = (record: pb.RgwQuota.$Properties | null | undefined): Quota | undefined =>
  record ? { enabled: record.enabled ?? false, maxSize: record.maxSize ?? -1, maxObjects: record.maxObjects ?? -1 } : undefined

const limit = (value: number): number | undefined => (value < 0 ? undefined : value)
export const quotaRecord = (quota: Quota | undefined): pb.RgwQuota.$Properties | undefined =>
  quota && { enabled: quota.enabled, maxSize: limit(quota.maxSize), maxObjects: limit(quota.maxObjects) }
