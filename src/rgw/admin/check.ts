// `radosgw-admin bucket check`: compares a bucket index with the head objects, and repairs the index from them.

import { pb } from '../../../proto/mod.ts'
import { checkOptions, forEachLimit } from '../../base/mod.ts'
import { newTag } from '../bucket/context.ts'
import { olderVersions, readHistory } from '../bucket/history.ts'
import { readEntry } from '../bucket/index.ts'
import { type Bucket, type DirEntry, decodeRecord, historyName, keyOfHead } from '../bucket/layout.ts'
import { restoreIndex } from '../bucket/shards/lifetime.ts'
import { readAll } from '../bucket/shards/read.ts'
import type { Store } from '../store.ts'
import type { BulkOptions } from './buckets.ts'
import { damageInBucket } from './damage.ts'
import { inBucket } from './open-store.ts'
import { count, newTally, objectsOf, type Tally, uploadsOf, uploadUsage, usageJson } from './usage.ts'

const CONCURRENCY = 32

export interface CheckOptions extends BulkOptions {
  /** Whether to repair the problems that are found. */
  readonly fix: boolean
  /** Whether to check every head object, including unindexed ones. This lists all objects in the data pool, and names known damage. */
  readonly heads: boolean
}

/** Returns the totals in the index and the calculated totals, as `radosgw-admin bucket check` prints them. @throws SepiolaError ENOENT. */
export async function checkBucket(store: Store, name: string, options: CheckOptions): Promise<object> {
  checkOptions(options, { fix: 'boolean', heads: 'boolean', atOnce: 'number', signal: 'signal', onProgress: 'function' })
  return inBucket(name, async () => {
    const bucket = await store.buckets.get(name)
    if (options.fix && options.heads) await restoreIndex(store.context, bucket)
    if (options.fix) await store.index.recover(bucket).then(() => store.index.tidy(bucket))
    const invalid = await danglingUploads(store, bucket, options.fix)
    const uploads = await uploadUsage(store, bucket)
    const indexed = new Map<string, DirEntry>()
    const existing = newTally()
    for await (const [key, entry] of indexEntries(store, bucket)) {
      await countKey(store, bucket, existing, key, entry)
      if (options.heads) indexed.set(key, entry)
    }
    const calculated = newTally()
    const wrong = options.heads ? await compareHeads(store, bucket, indexed, calculated, options) : undefined
    if (!wrong) for await (const { entry } of objectsOf(store, bucket)) count(calculated, entry.size)
    const damaged = options.heads ? await damageInBucket(store, bucket, options.signal) : []
    const usage = (main: Tally): object => ({ usage: usageJson({ main, uploads }) })
    return {
      invalid_multipart_entries: invalid,
      ...(wrong ? { objects: wrong } : {}),
      ...(damaged.length > 0 ? { damaged_objects: damaged } : {}),
      check_result: { existing_header: usage(existing), calculated_header: usage(calculated) },
    }
  })
}

/** Lists all index entries, including delete markers. */
async function* indexEntries({ index }: Store, bucket: Bucket): AsyncGenerator<[string, DirEntry]> {
  for (const kind of bucket.versioning === '' ? (['k'] as const) : (['k', 'o'] as const)) {
    for await (const { key, value } of readAll(index.directoryOf(bucket), kind))
      yield [key, decodeRecord(pb.RgwDirEntry, value, 'an index entry')]
  }
}

/** Adds all versions of a key to the tally. */
async function countKey(
  { context }: Store,
  bucket: Bucket,
  tally: Tally,
  key: string,
  { size, more }: pb.RgwDirEntry.$Properties,
): Promise<void> {
  count(tally, size ?? 0)
  if (!more) return
  const newest = (await readHistory(context, bucket.id, key, {}, 1))?.newest[0]
  for (let page = { versions: newest ? [newest] : [], more: newest !== undefined }; page.more; ) {
    page = await olderVersions(context, bucket.id, key, page.versions.at(-1)?.id ?? '', 1000)
    for (const { entry } of page.versions) count(tally, entry?.size ?? 0)
  }
}

/** Finds uploads that are in the index but have no record, which can happen after a crash. */
async function danglingUploads(store: Store, bucket: Bucket, fix: boolean): Promise<string[]> {
  const found: string[] = []
  for await (const { key, uploadId } of uploadsOf(store, bucket)) {
    if (await store.multipart.has(bucket, key, uploadId)) continue
    found.push(`_multipart_${key}.${uploadId}.meta`)
    if (fix) await store.multipart.abort(bucket, key, uploadId)
  }
  return found
}

/** @returns the sorted keys whose index entry differs from the head. */
async function compareHeads(
  store: Store,
  bucket: Bucket,
  indexed: ReadonlyMap<string, DirEntry>,
  calculated: Tally,
  { fix, atOnce = CONCURRENCY, signal, onProgress }: CheckOptions,
): Promise<string[]> {
  const keys = new Set(indexed.keys())
  for await (const { oid } of store.context.pools.data.list()) {
    signal?.throwIfAborted()
    const key = keyOfHead(bucket.id, oid)
    if (key !== undefined) keys.add(key)
  }
  const histories = historyName(bucket.id, '')
  if (bucket.versioning !== '') {
    for await (const { oid } of store.context.pools.index.list()) if (oid.startsWith(histories)) keys.add(oid.slice(histories.length))
  }
  const wrong: string[] = []
  let done = 0
  await forEachLimit(keys, atOnce, async (key) => {
    signal?.throwIfAborted()
    const head = await readEntry(store.context, bucket, key)
    if (head?.entry) await countKey(store, bucket, calculated, key, head.entry)
    if (!isSame(indexed.get(key), head?.entry)) {
      wrong.push(key)
      if (fix) await store.index.reconcile(bucket, key, newTag(store.context))
    }
    done++
    onProgress?.(done)
  })
  return wrong.sort()
}

function isSame(entry: DirEntry | undefined, head: pb.RgwDirEntry.$Properties | undefined): boolean {
  if (!entry || !head) return !entry === !head
  const isSameVersion = entry.versionId === (head.versionId ?? '') && entry.marker === (head.marker ?? false)
  const isSameData = entry.size === (head.size ?? 0) && entry.etag === (head.etag ?? '')
  return isSameVersion && isSameData && entry.mtimeMs === head.mtimeMs && entry.owner === head.owner
}
