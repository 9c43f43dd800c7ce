// The usage log: the number of requests and of transferred bytes for each owner, bucket, hour and category, as in Ceph's gateway.
//
// A request only adds to counters in memory. The first request after a write starts a timer for the next write, so an idle gateway does
// nothing. A write compares and replaces whole records, so the figures of several gateways add up. A gateway that is killed loses the
// figures that it has not written. No request is counted twice.
import { pb } from '../../../../proto/mod.ts'
import { compareUtf8, forEachLimit } from '../../../base/mod.ts'
import { Lock, sleep, Worker } from '../../../env/mod.ts'
import { isCode } from '../../common/errors.ts'
import { EVEN_IF_FULL } from '../../common/rados.ts'
import { type OnOthers, threadsOf } from '../../common/threads/mod.ts'
import type { UsageNote } from '../../http/notes.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import { decodeRecord, encodeRecord } from '../../storage/buckets/layout.ts'

export interface UsageFigures {
  ops: number
  successfulOps: number
  bytesSent: number
  bytesReceived: number
}
export interface UsageEntry extends Readonly<UsageFigures> {
  readonly owner: string
  /** '' for requests without a bucket, and '-' for requests to buckets that do not exist. */
  readonly bucket: string
  /** The start of the hour. */
  readonly hourMs: number
  readonly category: string
}
/** Selects the entries whose hour starts at or after `startMs`, and before `endMs`. */
export interface UsageFilter {
  readonly owner?: string | undefined
  readonly bucket?: string | undefined
  readonly startMs?: number | undefined
  readonly endMs?: number | undefined
}
export const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
/** The number of unwritten records that starts a write early. Twice as many are kept while a write is slow, and the rest are dropped. */
const RECORDS_PER_WRITE = 10_000
const KEYS_PER_OPERATION = 200
const OWNERS_AT_A_TIME = 8
const ATTEMPTS = 20

type ByOperation = Map<string, UsageFigures>
/** The unwritten figures of one hour, by owner and bucket. */
type ByOwner = Map<string, Map<string, ByOperation>>

const objectName = (owner: string): string => `usage.${owner}`
const HOUR_DIGITS = 8
const hourPrefix = (hour: number): string => String(Math.min(Math.max(0, hour), 10 ** HOUR_DIGITS - 1)).padStart(HOUR_DIGITS, '0')
const firstKeyAt = (ms: number): string => hourPrefix(Math.ceil(ms / HOUR_MS))
const noFigures = (): UsageFigures => ({ ops: 0, successfulOps: 0, bytesSent: 0, bytesReceived: 0 })

function entryIn<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  let value = map.get(key)
  if (value === undefined) {
    value = create()
    map.set(key, value)
  }
  return value
}

function decode(bytes: Uint8Array | undefined): Map<string, UsageFigures> {
  const categories = bytes ? (decodeRecord(pb.RgwUsage, bytes, 'a usage record').categories as pb.RgwUsageCategory[]) : []
  return new Map(
    categories.map(({ name, ops, successfulOps, bytesSent, bytesReceived }) => [name, { ops, successfulOps, bytesSent, bytesReceived }]),
  )
}

/** The categories of the usage log, which are the names that Ceph's gateway gives its operations. */
const CATEGORIES: Readonly<Record<string, string>> = {
  ListObjects: 'list_bucket',
  ListObjectsV2: 'list_bucket',
  ListObjectVersions: 'list_bucket',
  HeadBucket: 'stat_bucket',
  HeadObject: 'get_obj',
  Website: 'get_obj',
  SelectObjectContent: 'get_obj',
  UploadPart: 'put_obj',
  UploadPartCopy: 'put_obj',
  DeleteObjects: 'multi_object_delete',
  CreateMultipartUpload: 'init_multipart',
  CompleteMultipartUpload: 'complete_multipart',
  AbortMultipartUpload: 'abort_multipart',
  ListParts: 'list_multipart',
  ListMultipartUploads: 'list_bucket_multiparts',
  GetBucketAcl: 'get_acls',
  GetObjectAcl: 'get_acls',
  PutBucketAcl: 'put_acls',
  PutObjectAcl: 'put_acls',
  GetBucketCors: 'get_cors',
  PutBucketCors: 'put_cors',
  DeleteBucketCors: 'delete_cors',
  GetBucketLifecycleConfiguration: 'get_lifecycle',
  PutBucketLifecycleConfiguration: 'put_lifecycle',
  DeleteBucketLifecycle: 'delete_lifecycle',
  GetObjectAttributes: 'get_obj_attrs',
  GetUsage: 'get_self_usage',
  '': 'other',
}

/** @param operation AWS's name of an operation. Unless Ceph has another name, PutObjectTagging becomes `put_obj_tags`, and so on. */
const categoryOf = (operation: string): string =>
  CATEGORIES[operation] ??
  operation
    .replace(/(?<=.)[A-Z]/g, '_$&')
    .toLowerCase()
    .replace('_object', '_obj')
    .replace('_tagging', '_tags')

function merged(stored: Uint8Array | undefined, added: ByOperation): Uint8Array {
  const categories = decode(stored)
  for (const [operation, figures] of added) {
    const sums = entryIn(categories, categoryOf(operation), noFigures)
    for (const field of Object.keys(sums) as (keyof UsageFigures)[]) sums[field] += figures[field]
  }
  const sorted = [...categories].sort(([a], [b]) => compareUtf8(a, b))
  return encodeRecord(pb.RgwUsage, { categories: sorted.map(([name, figures]) => ({ name, ...figures })) })
}

export class UsageLog {
  readonly #context: StoreContext
  #hours = new Map<number, ByOwner>()
  #records = 0
  #dropped = 0
  /** Flushes the figures some time after the first request that they count. */
  readonly #flusher: Worker
  readonly #writes = new Lock()
  /** A write that has been queued, and has not taken the unwritten figures yet. */
  #next: Promise<void> | undefined
  readonly #flushOthers: OnOthers<[]>

  constructor(context: StoreContext) {
    this.#flushOthers = threadsOf(context).onOthers('flush usage', () => this.flush())
    this.#context = context
    this.#flusher = new Worker(context.env, () => void this.flush())
  }

  /** Counts a finished request. */
  add({ owner, bucket, operation }: UsageNote, isSuccess: boolean, bytesSent: number, bytesReceived: number): void {
    const { env, options } = this.#context
    if (!options.get('rgw_enable_usage_log') || this.#flusher.isStopped) return
    const hour = Math.floor(env.clock.now() / HOUR_MS)
    const operations = this.#hours.get(hour)?.get(owner)?.get(bucket) ?? this.#newRecord(hour, owner, bucket)
    if (!operations) return
    const figures = entryIn(operations, operation, noFigures)
    figures.ops++
    if (isSuccess) figures.successfulOps++
    figures.bytesSent += bytesSent
    figures.bytesReceived += bytesReceived
  }

  #newRecord(hour: number, owner: string, bucket: string): ByOperation | undefined {
    const { options } = this.#context
    if (this.#records >= 2 * RECORDS_PER_WRITE) {
      this.#dropped++
      return undefined
    }
    if (++this.#records === RECORDS_PER_WRITE) this.#flusher.wake()
    else if (!this.#next) this.#flusher.wakeAfter(1000 * options.get('rgw_usage_log_tick_interval'))
    const owners = entryIn(this.#hours, hour, (): ByOwner => new Map())
    const buckets = entryIn(owners, owner, () => new Map<string, ByOperation>())
    return entryIn(buckets, bucket, (): ByOperation => new Map())
  }

  /** Writes the figures of all requests that have been counted. A failure is logged, and the figures are lost. */
  flush(): Promise<void> {
    this.#next ??= this.#writes.run(() => this.#writeAll())
    return this.#next
  }

  async #writeAll(): Promise<void> {
    const { log } = this.#context
    const byOwner = new Map<string, [key: string, added: ByOperation][]>()
    for (const [hour, owners] of this.#hours)
      for (const [owner, buckets] of owners)
        for (const [bucket, added] of buckets) entryIn(byOwner, owner, () => []).push([hourPrefix(hour) + bucket, added])
    if (this.#dropped > 0) log.warn({ requests: this.#dropped }, 'requests are missing from the usage log because its writes were too slow')
    this.#next = undefined
    this.#hours = new Map()
    this.#records = this.#dropped = 0
    await forEachLimit([...byOwner], OWNERS_AT_A_TIME, async ([owner, records]) => {
      try {
        while (records.length > 0) await this.#write(objectName(owner), records.splice(0, KEYS_PER_OPERATION))
      } catch (error) {
        log.warn({ owner, err: String(error) }, 'cannot write the usage log')
      }
    })
  }

  async #write(oid: string, records: readonly [key: string, added: ByOperation][]): Promise<void> {
    const { env, options, pools } = this.#context
    const keys = records.map(([key]) => key)
    const oldest = firstKeyAt(env.clock.now() - DAY_MS * options.get('rgw_usage_log_retention_days'))
    for (let attempt = 1; ; attempt++) {
      const stored = await pools.usage.omapGetByKeys(oid, keys).catch((error: unknown) => {
        if (isCode(error, 'ENOENT')) return new Map<string, Uint8Array>()
        throw error
      })
      try {
        await pools.usage.operate(oid, (op) => {
          op.create()
          for (const key of keys) op.omapCmp(key, 'eq', stored.get(key) ?? '')
          // Expired records are removed when a new record is added, which is enough to limit the size of the log.
          // Ceph requires this step to precede omapSet.
          if (stored.size < keys.length) op.omapRmRange('', oldest)
          op.omapSet(records.map(([key, added]) => [key, merged(stored.get(key), added)]))
        })
        return
      } catch (error) {
        if (!isCode(error, 'ECANCELED') || attempt === ATTEMPTS) throw error
      }
      await sleep(env.timers, env.random.below(5 * attempt))
    }
  }

  async #owners({ owner }: UsageFilter): Promise<string[]> {
    await Promise.all([this.flush(), this.#flushOthers()])
    if (owner !== undefined) return [owner]
    const owners: string[] = []
    for await (const { oid } of this.#context.pools.usage.list()) owners.push(oid.slice(objectName('').length))
    return owners.sort(compareUtf8)
  }

  async *#stored(owner: string, { bucket, startMs = 0, endMs = Number.POSITIVE_INFINITY }: UsageFilter) {
    const first = Math.ceil(startMs / HOUR_MS)
    const range = first > 0 ? { after: `${hourPrefix(first - 1)}\u{10ffff}` } : {}
    try {
      for await (const [key, bytes] of this.#context.pools.usage.omapEntries(objectName(owner), range)) {
        const record = { key, bytes, hourMs: Number(key.slice(0, HOUR_DIGITS)) * HOUR_MS, bucket: key.slice(HOUR_DIGITS) }
        if (record.hourMs >= endMs) return
        if (record.hourMs >= startMs && (bucket ?? record.bucket) === record.bucket) yield record
      }
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
  }

  /** Lists entries by owner, hour, bucket and category. They include every request that this gateway has finished. */
  async *read(filter: UsageFilter = {}): AsyncGenerator<UsageEntry> {
    for (const owner of await this.#owners(filter))
      for await (const { bytes, hourMs, bucket } of this.#stored(owner, filter))
        for (const [category, figures] of decode(bytes)) yield { owner, bucket, hourMs, category, ...figures }
  }

  /** Removes entries. */
  async trim(filter: UsageFilter = {}): Promise<void> {
    for (const owner of await this.#owners(filter)) {
      const keys: string[] = []
      const remove = () => this.#context.pools.usage.operate(objectName(owner), (op) => op.omapRmKeys(keys), EVEN_IF_FULL)
      for await (const { key } of this.#stored(owner, filter)) {
        if (keys.push(key) < KEYS_PER_OPERATION) continue
        await remove()
        keys.length = 0
      }
      if (keys.length > 0) await remove()
    }
  }

  /** Writes the remaining figures. Later requests are not counted. */
  stop(): Promise<void> {
    void this.#flusher.stop()
    return this.flush()
  }
}
