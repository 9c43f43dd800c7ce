// Usage figures and quotas: what a bucket or an owner stores, the usage log, and the enforcement of quotas.

import { forEachLimit, SepiolaError } from '../../../base/mod.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { Sums } from '../../storage/buckets/sums.ts'
import { type Quota, quotaRecord } from '../../storage/identities/quota.ts'
import { bucketQuotaOf, inForce } from './limits.ts'
import { UsageLog } from './log.ts'
import { type QuotaParts, Quotas } from './quotas.ts'
import { RateLimits } from './rate-limits.ts'
import { measureBucket } from './sources.ts'
import { NOTHING, plus, type Totals } from './totals.ts'

export type { UsageEntry, UsageFilter } from './log.ts'
export type { Totals }

export interface Freshness {
  /** Accepts a figure of up to this age, for callers that poll. Default: the figure reflects every change before the call. */
  readonly maxAgeMs?: number | undefined
}

interface BucketUsage extends Totals {
  readonly name: string
  /** The figures without incomplete uploads. */
  readonly indexed: Sums
}

const AT_A_TIME = 8

export class Usage {
  readonly log: UsageLog
  readonly quotas: Quotas
  readonly rates: RateLimits
  readonly #given: QuotaParts

  constructor(given: QuotaParts) {
    this.#given = given
    this.log = new UsageLog(given.context)
    this.quotas = new Quotas(given)
    this.rates = new RateLimits(given.context.env.clock, threadsOf(given.context))
  }

  /** Returns what a bucket stores, as quotas count it. */
  async ofBucket(bucket: Bucket, freshness?: Freshness): Promise<Totals> {
    return (await measureBucket(this.#given, bucket, freshness)).total
  }

  /** Returns the totals of each bucket that a user or an account owns, sorted by name. */
  async byBucket(owner: string, freshness?: Freshness): Promise<BucketUsage[]> {
    const { buckets } = this.#given
    const listed = await buckets.list(owner)
    const totals = new Map<string, BucketUsage>()
    await forEachLimit(listed, AT_A_TIME, async ({ name }) => {
      const bucket = await buckets.find(name)
      if (bucket?.owner !== owner) return
      const { total, indexed } = await measureBucket(this.#given, bucket, freshness)
      totals.set(name, { name, ...total, indexed })
    })
    return listed.flatMap(({ name }) => totals.get(name) ?? [])
  }

  /** Returns what all buckets of a user or an account store. */
  async ofOwner(owner: string, freshness?: Freshness): Promise<Totals> {
    return (await this.byBucket(owner, freshness)).reduce<Totals>(plus, NOTHING)
  }

  /** Returns the quotas of a user or an account that are in force: for all its buckets together, and the default for each bucket. */
  async quotasOfOwner(id: string): Promise<{ readonly quota: Quota; readonly bucketQuota: Quota }> {
    const owner = await this.#given.ownerOf(id)
    return { quota: inForce(owner?.quota), bucketQuota: inForce(owner?.bucketQuota) }
  }
  /** Returns the quota that applies to a bucket, which may be its owner's default or come from Swift's metadata. */
  async quotaOfBucket(bucket: Bucket): Promise<Quota> {
    return bucketQuotaOf(bucket, await this.#given.ownerOf(bucket.owner))
  }

  /** Sets a bucket's own quota. Other gateways apply it within 5 seconds. @throws S3Error NoSuchBucket; SepiolaError EINVAL. */
  async setBucketQuota(name: string, quota: Quota): Promise<Bucket> {
    for (const limit of [quota.maxSize, quota.maxObjects]) {
      if (!Number.isSafeInteger(limit))
        throw new SepiolaError('EINVAL', `invalid quota ${limit}: expected an integer below 2^53, or -1 for no limit`)
    }
    return this.#given.buckets.update(name, (bucket) => ({ ...bucket, quota: quotaRecord(quota) }))
  }

  /** Ends background counts, and writes the usage log. */
  async stop(): Promise<void> {
    await Promise.all([this.quotas.stop(), this.log.stop()])
  }
}
