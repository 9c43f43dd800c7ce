// Bucket listings. A listing merges the index shards with the keys that have pending entries, which it resolves by reading their heads. It
// applies prefix, delimiter and marker as S3 defines them. Keys are sorted by their UTF-8 bytes.

import { pb } from '../../../proto/mod.ts'
import { compareUtf8 } from '../../base/mod.ts'
import { isCode } from '../common/errors.ts'
import type { StoreContext } from './context.ts'
import { type BucketIndex, pendingEntries, readEntry } from './index.ts'
import { type Bucket, type DirEntry, decodeRecord, recordOf, shardName, splitTagged } from './layout.ts'

export interface ListQuery {
  readonly prefix: string
  readonly delimiter: string
  /** Lists only keys after this marker. A common prefix is skipped if the marker equals it or starts with it. */
  readonly after: string
  readonly max: number
}
export interface Listing {
  readonly entries: readonly { readonly key: string; readonly entry: DirEntry }[]
  readonly commonPrefixes: readonly string[]
  readonly truncated: boolean
  /** The last key or common prefix in the page. */
  readonly last: string
}

const HEADS_AT_A_TIME = 32
const LAST_CHARACTER = '\u{10ffff}'

/** Returns the records after a key, in order. An empty page is the last. */
type Source<T> = (after: string, max: number) => Promise<{ items: { key: string; value: T }[]; more: boolean }>

/** Walks one source, page by page. */
class Cursor<T> {
  readonly #load: Source<T>
  #items: { key: string; value: T }[] = []
  #at = 0
  #more = true
  #after: string
  #skipped: string | undefined

  constructor(after: string, load: Source<T>) {
    this.#after = after
    this.#load = load
  }
  get item(): { key: string; value: T } | undefined {
    return this.#items[this.#at]
  }
  get needsLoad(): boolean {
    return this.#at >= this.#items.length && this.#more
  }
  next(): void {
    this.#at++
  }
  /** Skips the keys that start with the prefix. */
  skip(prefix: string): void {
    this.#skipped = prefix
    while (this.item?.key.startsWith(prefix)) this.#at++
    const past = prefix + LAST_CHARACTER
    if (this.needsLoad && compareUtf8(past, this.#after) > 0) this.#after = past
  }
  async load(max: number): Promise<void> {
    while (this.needsLoad) {
      const { items, more } = await this.#load(this.#after, max)
      this.#items = items
      this.#at = 0
      this.#more = more
      const last = items.at(-1)
      if (last) this.#after = last.key
      // A key may continue with the highest code point, and thus sort after the skip marker.
      if (this.#skipped !== undefined) while (this.item?.key.startsWith(this.#skipped)) this.#at++
    }
  }
}

/** Returns the common prefix that a key is rolled up into, or undefined if the key itself is listed. */
export function folderOf({ prefix, delimiter }: Pick<ListQuery, 'prefix' | 'delimiter'>, key: string): string | undefined {
  const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length)
  return at < 0 ? undefined : key.slice(0, at + delimiter.length)
}

const shardsOf = (bucket: Bucket): string[] => Array.from({ length: bucket.shards }, (_, n) => shardName(bucket.id, n))

/** Merges the sources into one page. */
async function page<T>(
  query: ListQuery,
  sources: readonly Source<T>[],
  nameOf: (key: string) => string = (key) => key,
): Promise<{ items: { key: string; value: T }[]; commonPrefixes: string[]; truncated: boolean; last: string }> {
  const { prefix, max } = query
  const items: { key: string; value: T }[] = []
  const commonPrefixes: string[] = []
  let last = ''
  if (max === 0) return { items, commonPrefixes, truncated: false, last }
  const groupOf = (key: string): string | undefined => folderOf(query, nameOf(key))
  const cursors = sources.map((source) => new Cursor<T>(query.after, source))
  const shown = query.after.startsWith(prefix) ? groupOf(query.after) : undefined
  if (shown !== undefined) for (const cursor of cursors) cursor.skip(shown)
  let loadSize = Math.min(1000, Math.ceil((max + 1) / sources.length) + 10)
  for (;;) {
    const empty = cursors.filter((cursor) => cursor.needsLoad)
    if (empty.length > 0) {
      await Promise.all(empty.map((cursor) => cursor.load(loadSize)))
      loadSize = Math.min(1000, loadSize * 2)
    }
    let least: Cursor<T> | undefined
    for (const cursor of cursors) {
      const key = cursor.item?.key
      if (key !== undefined && (!least || compareUtf8(key, least.item?.key as string) < 0)) least = cursor
    }
    const item = least?.item
    if (!least || !item) return { items, commonPrefixes, truncated: false, last }
    if (items.length + commonPrefixes.length === max) return { items, commonPrefixes, truncated: true, last }
    const group = groupOf(item.key)
    if (group === undefined) {
      items.push(item)
      last = item.key
      least.next()
    } else {
      commonPrefixes.push(group)
      last = group
      for (const cursor of cursors) cursor.skip(group)
    }
  }
}

/**
 * Lists one page of objects. It is not a point-in-time snapshot, but it reflects every write and deletion that was acknowledged before the
 * call.
 */
export const listObjects = (context: StoreContext, index: BucketIndex, bucket: Bucket, query: ListQuery): Promise<Listing> =>
  listKeys(context, index, bucket, query, ['k'])
/** Like `listObjects`, but includes keys whose newest version is a delete marker. */
export const listAllKeys = (context: StoreContext, index: BucketIndex, bucket: Bucket, query: ListQuery): Promise<Listing> =>
  listKeys(context, index, bucket, query, bucket.versioning === '' ? ['k'] : ['k', 'o'])

async function listKeys(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  query: ListQuery,
  kinds: readonly ('k' | 'o')[],
): Promise<Listing> {
  await index.flush(bucket)
  // Pending keys are read before the shards, so that a change that completes between the two reads is found in the shards.
  const open = await openKeys(context, index, bucket, query)
  const shards = shardsOf(bucket).flatMap((shard) =>
    kinds.map(
      (kind): Source<DirEntry> =>
        (after, max) =>
          readShard(context, shard, kind, query, open, after, max),
    ),
  )
  const heads: Source<DirEntry> = (after, max) => readHeads(context, bucket, open, after, max, kinds.includes('o'))
  const { items, ...rest } = await page<DirEntry>(query, open.size > 0 ? [...shards, heads] : shards)
  return { ...rest, entries: items.map(({ key, value }) => ({ key, entry: value })) }
}

/** Returns the sorted keys in the query's range that have a pending entry. Stale entries are repaired in the background. */
async function openKeys(context: StoreContext, index: BucketIndex, bucket: Bucket, { prefix, after }: ListQuery): Promise<Set<string>> {
  const open = new Set<string>()
  try {
    for await (const { key, tag, startedMs } of pendingEntries(context, bucket.id, { prefix, after })) {
      if (compareUtf8(key, after) > 0) open.add(key)
      if (context.env.clock.now() - startedMs >= context.limits.pendingStaleMs) {
        index.reconcile(bucket, key, tag, { abandoned: true }).catch(() => {})
      }
    }
  } catch (error) {
    if (!isCode(error, 'ENOENT')) throw error
  }
  return new Set([...open].sort(compareUtf8))
}

interface IndexPage {
  readonly entries: readonly { readonly key: string; readonly record: Uint8Array }[]
  readonly more: boolean
}
/**
 * Reads the entries (`k`), delete markers (`o`) or uploads (`m`) of a shard. With a delimiter, the OSD returns only the first key of each
 * common prefix.
 */
async function readIndex(
  context: StoreContext,
  shard: string,
  kind: 'k' | 'm' | 'o',
  { prefix, delimiter }: Pick<ListQuery, 'prefix' | 'delimiter'>,
  after: string,
  max: number,
): Promise<IndexPage> {
  const { index } = context.pools
  try {
    if (delimiter === '') {
      const { entries, more } = await index.omapGet(shard, { prefix: kind + prefix, after: kind + after, max })
      return { entries: entries.map(([name, value]) => ({ key: name.slice(1), record: kind === 'm' ? value : recordOf(value) })), more }
    }
    const method = { k: 'bucket_list', m: 'bucket_list_uploads', o: 'bucket_list_markers' }[kind]
    const input = pb.RgwListOp.encode({ prefix, delimiter, marker: after, max })
    const [reply] = await index.operateRead(shard, (op) => op.exec('rgw', method, input))
    const { entries, truncated } = pb.RgwListReply.decode(reply)
    return { entries: entries.map(({ key, entry }) => ({ key: key ?? '', record: entry ?? new Uint8Array(0) })), more: truncated }
  } catch (error) {
    if (isCode(error, 'ENOENT')) return { entries: [], more: false }
    throw error
  }
}

async function readShard(
  context: StoreContext,
  shard: string,
  kind: 'k' | 'o',
  query: Pick<ListQuery, 'prefix' | 'delimiter'>,
  open: ReadonlySet<string>,
  after: string,
  max: number,
): ReturnType<Source<DirEntry>> {
  for (let from = after; ; ) {
    const { entries, more } = await readIndex(context, shard, kind, query, from, max)
    const items: { key: string; value: DirEntry }[] = []
    for (const { key, record } of entries) {
      if (!open.has(key)) items.push({ key, value: decodeRecord(pb.RgwDirEntry, record, 'an index entry') })
      else {
        // This key is resolved from its head. Another key with the same common prefix may still represent that prefix.
        const folder = folderOf(query, key)
        const others =
          folder === undefined ? [] : (await readShard(context, shard, kind, { prefix: folder, delimiter: '' }, open, key, 100)).items
        items.push(...others.slice(0, 1))
      }
    }
    const last = entries.at(-1)?.key
    // A page that contains only pending keys must still advance the listing.
    if (items.length > 0 || !more || last === undefined) return { items, more }
    from = last
  }
}

async function readHeads(
  context: StoreContext,
  bucket: Bucket,
  open: ReadonlySet<string>,
  after: string,
  max: number,
  markers: boolean,
): ReturnType<Source<DirEntry>> {
  const keys = [...open].filter((key) => compareUtf8(key, after) > 0)
  const items: { key: string; value: DirEntry }[] = []
  let at = 0
  while (at < keys.length && items.length < max) {
    const some = keys.slice(at, at + HEADS_AT_A_TIME)
    at += some.length
    const heads = await Promise.all(some.map((key) => readEntry(context, bucket, key)))
    heads.forEach((head, n) => {
      if (head?.entry && (markers || !head.entry.marker))
        items.push({ key: some[n] as string, value: pb.RgwDirEntry.decode(pb.RgwDirEntry.encode(head.entry)) })
    })
  }
  return { items, more: at < keys.length }
}

export interface OpenUpload {
  readonly key: string
  readonly uploadId: string
  readonly upload: pb.RgwUpload
}

/** Lists multipart uploads in progress, sorted by key and upload ID. `after` is a key, or a key followed by NUL and an upload ID. */
export async function listUploads(
  context: StoreContext,
  bucket: Bucket,
  query: ListQuery,
): Promise<{ uploads: OpenUpload[]; commonPrefixes: readonly string[]; truncated: boolean; last: string }> {
  const source = async (shard: string, after: string, max: number): ReturnType<Source<Uint8Array>> => {
    const { entries, more } = await readIndex(context, shard, 'm', query, after, max)
    return { items: entries.map(({ key, record }) => ({ key, value: record })), more }
  }
  const { items, ...rest } = await page<Uint8Array>(
    query,
    shardsOf(bucket).map((shard) => (after, max) => source(shard, after, max)),
    (name) => splitTagged(`m${name}`).key,
  )
  const uploads = items.map(({ key, value }) => {
    const { key: name, tag } = splitTagged(`m${key}`)
    return { key: name, uploadId: tag, upload: decodeRecord(pb.RgwUpload, value, 'an upload') }
  })
  return { ...rest, uploads }
}

/** Counts a bucket's objects and bytes from its index. */
export async function bucketUsage(context: StoreContext, index: BucketIndex, bucket: Bucket): Promise<{ objects: number; bytes: number }> {
  let objects = 0
  let bytes = 0
  let after = ''
  for (;;) {
    const { entries, truncated, last } = await listObjects(context, index, bucket, { prefix: '', delimiter: '', after, max: 1000 })
    objects += entries.length
    for (const { entry } of entries) bytes += entry.size
    if (!truncated) return { objects, bytes }
    after = last
  }
}
