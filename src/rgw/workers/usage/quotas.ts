// Enforces quotas: keeps a meter for each bucket that a quota applies to, and gives each operation its gauge. A bucket without a quota has
// no meter, and its operations cost no additional RADOS operation.
import { forEachLimit } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { type Tally, type Threads, threadsOf } from '../../common/threads/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { Commit, Gauge, GaugeOf } from '../../storage/buckets/metering.ts'
import { bucketOnFirst, fromPortable, type PortableBucket, portable } from '../../storage/buckets/portable.ts'
import type { Quota } from '../../storage/identities/quota.ts'
import { type Allowance, BucketGauge, type GaugeParts } from './gauge.ts'
import { bucketQuotaOf, excessOf, inForce, isLimiting, type OwnerQuotas } from './limits.ts'
import { Meter, type MeterParts, TRUSTED_MS } from './meter.ts'
import { NOTHING, plus, type Totals } from './totals.ts'

export interface QuotaParts extends GaugeParts {
  /** Returns the cached record of a user or an account. */
  ownerOf(id: string): Promise<OwnerQuotas | undefined>
}

/** The meters of an owner's buckets, by bucket ID. */
interface OwnerMeters {
  readonly meters: Map<string, Meter>
  listed: Promise<void> | undefined
  listedMs: number
}

const AT_A_TIME = 16
/** Above this number of meters, meters that have not been used for IDLE_MS are dropped. */
const METERS_KEPT = 10_000
const IDLE_MS = 60 * 60_000
/** A refusal looks at this many buckets of an owner. More buckets are checked every second at most, so that refusals stay cheap. */
const FEW_BUCKETS = 16

type ResetMeter = (bucketId: string) => unknown

/** The gauge of a bucket without a quota. A quota may be set before the commit, and its meter then has to count again. */
class OpenGauge implements Gauge {
  readonly isMetered = false
  readonly #resetMeter: ResetMeter
  readonly #bucketId: string

  constructor(resetMeter: ResetMeter, bucketId: string) {
    this.#resetMeter = resetMeter
    this.#bucketId = bucketId
  }
  async expect(): Promise<number> {
    return Number.POSITIVE_INFINITY
  }
  async #run<T>(commit: Commit<T>): Promise<T> {
    try {
      return await commit()
    } finally {
      const resetting = this.#resetMeter(this.#bucketId)
      if (resetting) await resetting
    }
  }
  put<T>(_key: string, _size: number, commit: Commit<T>): Promise<T> {
    return this.#run(commit)
  }
  putPart<T>(_key: string, _size: number, _part: unknown, commit: Commit<T>): Promise<T> {
    return this.#run(commit)
  }
  complete<T>(_key: string, _size: number, _uploadId: string, commit: Commit<T>): Promise<T> {
    return this.#run(commit)
  }
  remove<T>(_key: string, _versionId: unknown, commit: Commit<T>): Promise<T> {
    return this.#run(commit)
  }
  abort<T>(_key: string, _uploadId: string, commit: Commit<T>): Promise<T> {
    return this.#run(commit)
  }
}

type Change = Exclude<keyof Gauge, 'isMetered' | 'expect'>

/**
 * The gauges of a gateway's further threads. The first thread has all meters. It locks, measures and reserves as for its own operations,
 * and the calling thread commits.
 * @param gaugeOf is called on the first thread.
 */
function remoteGauges(threads: Threads, gaugeOf: GaugeOf): (bucket: Bucket) => Gauge {
  const expect = bucketOnFirst(threads, 'expect growth', async (bucket, ...args: Parameters<Gauge['expect']>) =>
    (await gaugeOf(bucket)).expect(...args),
  )
  const metered = threads.aroundOnFirst('metered change', async (commit, bucket: PortableBucket, change: Change, ...args: unknown[]) => {
    const gauge = await gaugeOf(fromPortable(bucket))
    await Reflect.apply(gauge[change], gauge, [...args, commit])
  })
  return (bucket) => ({
    isMetered: true,
    expect: (...args) => expect(bucket, ...args),
    put: (key, size, commit) => metered(commit, portable(threads, bucket), 'put', key, size),
    putPart: (key, size, part, commit) => metered(commit, portable(threads, bucket), 'putPart', key, size, part),
    complete: (key, size, uploadId, commit) => metered(commit, portable(threads, bucket), 'complete', key, size, uploadId),
    remove: (key, versionId, commit) => metered(commit, portable(threads, bucket), 'remove', key, versionId),
    abort: (key, uploadId, commit) => metered(commit, portable(threads, bucket), 'abort', key, uploadId),
  })
}

export class Quotas {
  readonly #given: QuotaParts & MeterParts
  readonly #stopping = new AbortController()
  readonly #meters = new Map<string, Meter>()
  readonly #owners = new Map<string, OwnerMeters>()
  #sweepsAt = METERS_KEPT
  /** Tells all threads which buckets have meters. */
  readonly #metered: Tally
  readonly #resetOnFirst: ResetMeter
  readonly #resetMeter: ResetMeter = (id) => this.#metered.get(id) > 0 && this.#resetOnFirst(id)
  readonly #remoteGauge: (bucket: Bucket) => Gauge

  constructor(given: QuotaParts) {
    const threads = threadsOf(given.context)
    this.#metered = threads.tally('meters')
    this.#resetOnFirst = threads.onFirst('reset meter', (id: string) => this.#meters.get(id)?.reset())
    this.#remoteGauge = remoteGauges(threads, (bucket) => this.gaugeOf(bucket))
    this.#given = { ...given, stopped: this.#stopping.signal }
  }

  async gaugeOf(bucket: Bucket): Promise<Gauge> {
    const owner = await this.#given.ownerOf(bucket.owner)
    const [ofBucket, ofOwner] = [bucketQuotaOf(bucket, owner), inForce(owner?.quota)]
    if (!isLimiting(ofBucket) && !isLimiting(ofOwner)) return new OpenGauge(this.#resetMeter, bucket.id)
    if (!threadsOf(this.#given.context).isFirst) return this.#remoteGauge(bucket)
    const meter = this.#meterOf(bucket)
    return new BucketGauge(this.#given, bucket, meter, this.#allowanceOf(bucket, meter, ofBucket, ofOwner))
  }

  #now(): number {
    return this.#given.context.env.clock.monotonic()
  }

  #meterOf(bucket: Bucket): Meter {
    if (this.#meters.size >= this.#sweepsAt) this.#sweep()
    const meter = this.#meters.get(bucket.id) ?? new Meter(this.#given, bucket)
    if (meter.bucket.owner !== bucket.owner) this.#owners.get(meter.bucket.owner)?.meters.delete(bucket.id)
    meter.bucket = bucket
    meter.usedMs = this.#now()
    if (!this.#meters.has(bucket.id)) this.#metered.add(1, bucket.id)
    this.#meters.set(bucket.id, meter)
    this.#owners.get(bucket.owner)?.meters.set(bucket.id, meter)
    return meter
  }

  #sweep(): void {
    const oldest = this.#now() - IDLE_MS
    for (const [id, meter] of this.#meters) {
      if (meter.usedMs > oldest) continue
      this.#meters.delete(id)
      this.#metered.add(-1, id)
      const owner = this.#owners.get(meter.bucket.owner)
      owner?.meters.delete(id)
      if (owner?.meters.size === 0) this.#owners.delete(meter.bucket.owner)
    }
    this.#sweepsAt = Math.max(METERS_KEPT, 2 * this.#meters.size)
  }

  #allowanceOf(bucket: Bucket, meter: Meter, ofBucket: Quota, ofOwner: Quota): Allowance {
    const owner = isLimiting(ofOwner) ? this.#ownerMeters(bucket, meter) : undefined
    const ownerUses = (): Totals => [...(owner?.meters.values() ?? [])].reduce((sum, { charged }) => plus(sum, charged), NOTHING)
    const free = ({ maxSize }: Quota, used: Totals): number => (maxSize < 0 ? Number.POSITIVE_INFINITY : Math.max(0, maxSize - used.size))
    return {
      excess: (growth) => excessOf(ofBucket, meter.charged, growth, 'bucket') ?? excessOf(ofOwner, ownerUses(), growth, 'owner'),
      freeBytes: () => Math.min(free(ofBucket, meter.charged), free(ofOwner, ownerUses())),
      refresh: async (isLastResort) => {
        const maxAgeMs = !isLastResort ? TRUSTED_MS : (owner?.meters.size ?? 1) > FEW_BUCKETS ? 1000 : 0
        if (owner) await this.#relist(bucket.owner, owner, maxAgeMs)
        const nowMs = this.#now()
        const due = [...(owner?.meters.values() ?? [meter])].filter((one) => one.isDue(nowMs, maxAgeMs))
        if (due.length > 0) await forEachLimit(due, AT_A_TIME, (one) => one.refresh(maxAgeMs))
      },
    }
  }

  #ownerMeters(bucket: Bucket, meter: Meter): OwnerMeters {
    const owner = this.#owners.get(bucket.owner) ?? { meters: new Map(), listed: undefined, listedMs: Number.NEGATIVE_INFINITY }
    this.#owners.set(bucket.owner, owner)
    owner.meters.set(bucket.id, meter)
    return owner
  }

  /** Adds the meters of an owner's new buckets, and removes those of the buckets that it no longer has. */
  #relist(id: string, owner: OwnerMeters, maxAgeMs: number): Promise<void> | undefined {
    if (owner.listed || this.#now() - owner.listedMs < maxAgeMs) return owner.listed
    const { buckets } = this.#given
    const list = async (): Promise<void> => {
      const startedMs = this.#now()
      const gone = new Map(owner.meters)
      const listed = (await buckets.list(id)).map(({ name }) => name)
      await forEachLimit(new Set([...listed, ...[...gone.values()].map(({ bucket }) => bucket.name)]), AT_A_TIME, async (name) => {
        const bucket = await buckets.find(name)
        if (bucket?.owner === id) gone.delete(this.#meterOf(bucket).bucket.id)
      })
      for (const bucketId of gone.keys()) owner.meters.delete(bucketId)
      owner.listedMs = startedMs
    }
    owner.listed = list().finally(() => {
      owner.listed = undefined
    })
    return owner.listed
  }

  /** Ends the counts in progress. */
  async stop(): Promise<void> {
    this.#stopping.abort(new S3Error('ServiceUnavailable'))
    await Promise.all([...this.#meters.values()].map((meter) => meter.idle()))
  }
}
