// Detects S3 objects that exist in the gateway's pools, but that no listing shows. Copiers and comparisons walk the buckets' indexes, so they
// would miss these objects. The listed keys go into a Bloom filter of a fixed size, against which the pools' own listings are checked.
import { pb } from '../../../proto/mod.ts'
import { SepiolaError, xxh32 } from '../../base/mod.ts'
import { absent } from '../../librados/mod.ts'
import type { Pool } from '../../maps/mod.ts'
import type { Store } from '../../rgw/service/store.ts'
import {
  type Bucket,
  decodeRecord,
  ensurePools,
  keyOfHead,
  listIndexRecords,
  pendingName,
  readEntry,
  S3Error,
} from '../../rgw/stored-format.ts'
import { hasCode } from '../errors.ts'
import { listedEntry, storeOn } from '../gateway-store.ts'
import { hasGateway, strayAmongBuckets } from './pool-contents.ts'
import type { Detector, Found, Source } from './source.ts'

/** The filter overlooks one in 10,000 unlisted keys beside a million listed keys, and one in 20 beside ten million. */
const FILTER_BYTES = 8 << 20
const PROBES = [0, 1, 2]
const PAGE = 1000
const HISTORY_PREFIX = '.ver.'
/** Each suspect is checked twice, so only this many are remembered. */
const SUSPECTS_MAX = 1000

class KeyFilter {
  readonly #bits = new Uint8Array(FILTER_BYTES)
  #positions(bucketId: string, key: string): number[] {
    const bytes = Buffer.from(`${bucketId}_${key}`)
    const [start, step] = [xxh32(bytes, 0), xxh32(bytes, 1)]
    return PROBES.map((probe) => (start + probe * step) % (8 * FILTER_BYTES))
  }
  add(bucketId: string, key: string): void {
    for (const at of this.#positions(bucketId, key)) this.#bits[at >> 3] = (this.#bits[at >> 3] as number) | (1 << (at & 7))
  }
  mayHave(bucketId: string, key: string): boolean {
    return this.#positions(bucketId, key).every((at) => ((this.#bits[at >> 3] as number) & (1 << (at & 7))) !== 0)
  }
}

/** Returns the buckets by ID, and whether every record was readable. */
async function bucketsIn({ context: { pools } }: Store): Promise<{ buckets: Map<string, Bucket>; isWhole: boolean }> {
  const found = { buckets: new Map<string, Bucket>(), isWhole: true }
  for await (const { oid } of pools.buckets.list()) {
    try {
      const bytes = await absent(pools.buckets.read(oid))
      const bucket = bytes && decodeRecord(pb.RgwBucket, bytes, `the record of bucket '${oid}'`)
      if (bucket) found.buckets.set(bucket.id, bucket)
    } catch (error) {
      if (!hasCode(error, 'EIO')) throw error
      found.isWhole = false
    }
  }
  return found
}

/** Returns the bucket's ID and the key of a history, or of a head that is not a version's. */
function keyOf(oid: string): [id: string, key: string] | undefined {
  const end = oid.indexOf('_')
  if (oid.startsWith(HISTORY_PREFIX)) return [oid.slice(HISTORY_PREFIX.length, end), oid.slice(end + 1)]
  const id = oid.slice(0, Math.max(0, end))
  const key = keyOfHead(id, oid)
  return key === undefined ? undefined : [id, key]
}

/** Ignores a damaged or deleted index. After any other failure, the survey must report that it could not check. */
function skipBucket(cause: unknown): undefined {
  if (hasCode(cause, 'EIO', 'ENOENT', 'NoSuchBucket')) return undefined
  throw cause instanceof S3Error ? new SepiolaError('EAGAIN', cause.message, { cause }) : cause
}

async function* unlistedIn(store: Store, { rados, signal }: Source): AsyncGenerator<Found> {
  const { context, index } = store
  const { buckets } = await bucketsIn(store)
  const listed = new KeyFilter()
  /** The copier reports a bucket whose index it cannot read, or that has been deleted meanwhile. */
  const skipped = new Set<string>()
  for (const bucket of buckets.values()) {
    for (let after: string | undefined = ''; after !== undefined; signal.throwIfAborted()) {
      const query: Parameters<typeof listIndexRecords>[3] = { after, prefix: '', delimiter: '', max: PAGE }
      const page = await listIndexRecords(context, index, bucket, query, 'ko').catch(skipBucket)
      for (const { key } of page?.items ?? []) listed.add(bucket.id, key)
      if (!page) skipped.add(bucket.id)
      after = page?.truncated ? page.last : undefined
    }
  }
  const exists = async (bucket: Bucket, key: string): Promise<boolean> => (await readEntry(context, bucket, key))?.entry !== undefined
  // A client may be creating or deleting the key.
  const isUnlisted = async (bucket: Bucket, key: string): Promise<boolean> =>
    (await exists(bucket, key)) && !(await listedEntry(store, bucket, key)) && exists(bucket, key)
  const [suspects, unknown] = [new Map<string, [Bucket, string]>(), new Set<string>()]
  for (const io of [context.pools.data, context.pools.index]) {
    const pool = rados.osdMap.pools.get(io.poolId) as Pool
    for await (const object of io.list({ allNamespaces: true, signal })) {
      const stray = strayAmongBuckets(pool, object)
      if (stray !== undefined) yield ['strayObjects', stray]
      const [id, key] = (stray === undefined && object.namespace === '' && keyOf(object.oid)) || []
      if (id === undefined || key === undefined || suspects.size >= SUSPECTS_MAX) continue
      const bucket = buckets.get(id)
      if (!bucket && unknown.size < SUSPECTS_MAX) unknown.add(id)
      if (bucket && !skipped.has(id) && !listed.mayHave(id, key) && (await isUnlisted(bucket, key)))
        suspects.set(`${bucket.name}/${key}`, [bucket, key])
    }
  }
  for (const [name, [bucket, key]] of suspects) if (await isUnlisted(bucket, key)) yield name
  const now = unknown.size > 0 ? await bucketsIn(store) : undefined
  // A bucket's index is deleted before its record.
  for (const id of now?.isWhole ? unknown : [])
    if (!now?.buckets.has(id) && (await absent(context.pools.index.stat(pendingName(id))))) yield `all of bucket ${id}, which has no record`
}

const withStore = (find: (store: Store, source: Source) => AsyncIterable<Found>): Detector =>
  async function* (source) {
    if (!hasGateway(source)) return
    const { rados } = source
    const store = storeOn(rados, await ensurePools(rados))
    try {
      yield* find(store, source)
    } finally {
      await store.stop()
    }
  }

export const unlistedKeys = withStore(unlistedIn)

/** These buckets are missing from their owners' lists on purpose. */
export const unlinkedBuckets = withStore(async function* (store) {
  for (const { name, unlinked } of (await bucketsIn(store)).buckets.values()) if (unlinked) yield name
})
