// Usage figures and quotas: what a bucket or an owner stores, the usage log, and the enforcement of quotas.
import { forEachLimit, SepiolaError } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import { type Bucket, pendingName } from '../../storage/buckets/layout.ts'
import { type Quota, quotaRecord } from '../../storage/identities/quota.ts'
import { Counter } from './counter.ts'
import { bucketQuotaOf, inForce } from './limits.ts'
import { UsageLog } from './log.ts'
import { type QuotaParts, Quotas } from './quotas.ts'
import { RateLimits } from './rate-limits.ts'
import { currentRecord, objectSource, partSource } from './sources.ts'
import { NOTHING, plus, type Totals } from './totals.ts'

export type { UsageEntry, UsageFilter } from './log.ts'
export type { Totals }

export interface Freshness {
  /** Accepts a figure of up to this age, for callers that poll. Default: the figure reflects every change before the call. */
  readonly maxAgeMs?: number | undefined
}

interface Counted {
  readonly objects: Totals
  readonly parts: Totals
  readonly startedMs: number
  /** The version of the pending-entries object, if it was empty. The objects are unchanged while that version is current. */
  readonly version: number | undefined
}

const AT_A_TIME = 8
const COUNTS_KEPT = 10_000

export class Usage {
  readonly log: UsageLog
  readonly quotas: Quotas
  readonly rates: RateLimits
  readonly #given: QuotaParts
  readonly #counted = new Map<string, Counted>()

  constructor(given: QuotaParts) {
    this.#given = given
    this.log = new UsageLog(given.context)
    this.quotas = new Quotas(given)
    this.rates = new RateLimits(given.context.env.clock)
  }

  /** Returns what a bucket stores, as quotas count it. This lists the bucket, unless it has not changed since the last call. */
  async ofBucket(bucket: Bucket, { maxAgeMs = 0 }: Freshness = {}): Promise<Totals> {
    const given = this.#given
    const startedMs = given.context.env.clock.monotonic()
    const known = this.#counted.get(bucket.id)
    if (known && startedMs - known.startedMs < maxAgeMs) return plus(known.objects, known.parts)
    const version = await this.#restingVersion(bucket)
    let objects = version !== undefined && version === known?.version ? known.objects : undefined
    if (!objects) {
      // A listing with a record from before versioning was enabled would miss versions.
      given.buckets.forget(bucket.name)
      objects = await new Counter().count(objectSource(given, await currentRecord(given, bucket)))
    }
    const parts = await new Counter().count(partSource(given, bucket))
    if (this.#counted.size >= COUNTS_KEPT) this.#counted.clear()
    this.#counted.set(bucket.id, { objects, parts, startedMs, version })
    return plus(objects, parts)
  }

  async #restingVersion(bucket: Bucket): Promise<number | undefined> {
    const { context, index } = this.#given
    await index.flush(bucket)
    try {
      const [stat, { keys }] = await context.pools.index.operateRead(pendingName(bucket.id), (op) => op.stat().omapGetKeys({ max: 1 }))
      return keys.length === 0 ? stat.version : undefined
    } catch (error) {
      if (isCode(error, 'ENOENT')) return undefined
      throw error
    }
  }

  /** Returns the totals of each bucket that a user or an account owns, sorted by name. */
  async byBucket(owner: string, freshness?: Freshness): Promise<(Totals & { readonly name: string })[]> {
    const { buckets } = this.#given
    const listed = await buckets.list(owner)
    const totals = new Map<string, Totals>()
    await forEachLimit(listed, AT_A_TIME, async ({ name }) => {
      const bucket = await buckets.find(name)
      if (bucket?.owner === owner) totals.set(name, await this.ofBucket(bucket, freshness))
    })
    return listed.filter(({ name }) => totals.has(name)).map(({ name }) => ({ name, ...(totals.get(name) as Totals) }))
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
