// Bucket listings. A listing merges the index with the keys that have pending entries, which it resolves by reading their heads. It
// applies prefix, delimiter and marker as S3 defines them. Keys are sorted by their UTF-8 bytes.
// With a delimiter, an OSD may return only the first key of each folder. Ceph and earlier releases return every key, and the listing then
// seeks past each folder with a read of its own.
// Pending entries are read as a packed page, which the OSD caches. A plain read would skip every removed entry until LevelDB compacts it.

import { pb } from '../../../../../proto/mod.ts'
import { compareUtf8, forEachLimit, unpackPairs } from '../../../../base/mod.ts'
import { isCode } from '../../../common/errors.ts'
import { logFailedRepair, type StoreContext } from '../context.ts'
import { type Bucket, type DirEntry, decodeRecord, encodeRecord, pendingName, SESSION_PREFIX, splitTagged } from '../layout.ts'
import { type BucketIndex, pendingEntries, readEntry } from './index.ts'
import { decodePending } from './pending.ts'
import { decodeSession, needsRecovery } from './sessions.ts'
import { Directory } from './shards/directory.ts'
import { IndexItem } from './shards/item.ts'
import { readAll, readPage } from './shards/read.ts'

export interface ListQuery {
  readonly prefix: string
  readonly delimiter: string
  /** Lists only keys after this marker. A common prefix is skipped if the marker equals it or starts with it. */
  readonly after: string
  readonly max: number
  /** Lists what the index has, even if lost records may have left it incomplete. */
  readonly acceptsGaps?: boolean | undefined
}
interface ListedPage {
  readonly commonPrefixes: readonly string[]
  readonly truncated: boolean
  /** The last key or common prefix in the page. */
  readonly last: string
}
export interface Listing extends ListedPage {
  readonly entries: readonly { readonly key: string; readonly entry: DirEntry }[]
}
/** A listing whose entries are not decoded. */
export interface RecordListing extends ListedPage {
  readonly items: readonly IndexItem[]
}

const HEADS_AT_A_TIME = 32
/** The number of queued index changes that a listing of folders leaves in their queue. */
const BACKLOG_MAX = 128
const PAGE_MAX = 1000
const LAST_CHARACTER = '\u{10ffff}'

/** The size of a read that seeks past a common prefix. */
const SEEK_SIZE = 4
/** The size of a read that looks in a folder for a key that is not pending. */
const PROBE_SIZE = 64

/** Returns some records after a key, in order, and the position after which more may follow. */
type Source = (after: string, max: number) => Promise<{ items: IndexItem[]; next: string | undefined }>

/** Walks one source, page by page. */
class Cursor {
  readonly #load: Source
  #items: IndexItem[] = []
  #at = 0
  #next: string | undefined
  #skipped: string | undefined
  /** The number of skipped keys at the end of the page. */
  #passed = 0
  /** Whether the source has returned several keys of one folder, so that a read yields fewer results than keys. */
  #hasRepeats = false
  #size: number

  constructor(after: string, size: number, load: Source) {
    this.#next = after
    this.#size = size
    this.#load = load
  }
  get item(): IndexItem | undefined {
    return this.#items[this.#at]
  }
  get needsLoad(): boolean {
    return this.#at >= this.#items.length && this.#next !== undefined
  }
  next(): void {
    this.#at++
  }
  /** Skips the keys that start with the prefix. */
  skip(prefix: string): void {
    this.#skipped = prefix
    const from = this.#at
    while (this.item?.key.startsWith(prefix)) this.#at++
    if (this.#at - from > 1) this.#hasRepeats = true
    if (!this.needsLoad) return
    this.#passed = this.#at - from
    const past = prefix + LAST_CHARACTER
    if (compareUtf8(past, this.#next as string) > 0) this.#next = past
  }
  /** @param wanted the number of keys that fill the listing, if none is skipped. */
  async load(wanted: number): Promise<void> {
    while (this.needsLoad) {
      // While one common prefix fills a whole read, the reads stay small. They grow when they hold several prefixes or keys.
      const isSeeking = this.#passed > 1 && this.#passed >= Math.min(this.#items.length, 16 * SEEK_SIZE)
      if (isSeeking) this.#size = SEEK_SIZE
      const { items, next } = await this.#load(this.#next as string, this.#hasRepeats ? this.#size : Math.min(this.#size, wanted))
      this.#size = Math.min(PAGE_MAX, 4 * this.#size)
      this.#items = items
      this.#at = 0
      this.#passed = 0
      this.#next = next
      // A key may continue with the highest code point, and thus sort after the skip marker.
      if (this.#skipped !== undefined) this.skip(this.#skipped)
    }
  }
}

/** Returns the common prefix that a key is rolled up into, or undefined if the key itself is listed. */
export function folderOf({ prefix, delimiter }: Pick<ListQuery, 'prefix' | 'delimiter'>, key: string): string | undefined {
  const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length)
  return at < 0 ? undefined : key.slice(0, at + delimiter.length)
}

interface Sources {
  readonly index: Source
  /** With a delimiter, it is read after the index, whose folders save it work. */
  readonly heads?: Source | undefined
  readonly nameOf?: (key: string) => string
}

/** Merges the sources into one page. */
async function page({ pools }: StoreContext, query: ListQuery, { index, heads, nameOf = (key) => key }: Sources): Promise<RecordListing> {
  const { prefix, max } = query
  const items: IndexItem[] = []
  const commonPrefixes: string[] = []
  let last = ''
  if (max === 0) return { items, commonPrefixes, truncated: false, last }
  const groupOf = (key: string): string | undefined => folderOf(query, nameOf(key))
  const size = query.delimiter !== '' && pools.monitors.protocol === 'ceph' ? 16 * SEEK_SIZE : PAGE_MAX
  const cursors = (heads ? [index, heads] : [index]).map((source) => new Cursor(query.after, size, source))
  const together = query.delimiter === '' ? cursors : cursors.slice(0, 1)
  const shown = query.after.startsWith(prefix) ? groupOf(query.after) : undefined
  if (shown !== undefined) for (const cursor of cursors) cursor.skip(shown)
  for (;;) {
    if (cursors.some((cursor) => cursor.needsLoad)) {
      const wanted = max + 1 - items.length - commonPrefixes.length
      await Promise.all(together.map((cursor) => cursor.load(wanted)))
      await cursors[together.length]?.load(wanted)
    }
    let least: Cursor | undefined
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

export const decodeEntry = ({ value }: IndexItem): DirEntry => decodeRecord(pb.RgwDirEntry, value, 'an index entry')
const decoded = ({ items, ...rest }: RecordListing): Listing => ({
  ...rest,
  entries: items.map((item) => ({ key: item.key, entry: decodeEntry(item) })),
})

/**
 * Lists one page of objects. It is not a point-in-time snapshot, but it reflects every write and deletion that was acknowledged before the
 * call.
 */
export const listObjects = (context: StoreContext, index: BucketIndex, bucket: Bucket, query: ListQuery): Promise<Listing> =>
  listRecords(context, index, bucket, query).then(decoded)
/** Like `listObjects`, but includes keys whose newest version is a delete marker. */
export const listAllKeys = (context: StoreContext, index: BucketIndex, bucket: Bucket, query: ListQuery): Promise<Listing> =>
  listRecords(context, index, bucket, query, bucket.versioning === '' ? 'k' : 'ko').then(decoded)

/** Like `listObjects`, but does not decode the entries. @throws UnrepairedLoss. */
export function listRecords(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  query: ListQuery,
  kind: 'k' | 'ko' = 'k',
): Promise<RecordListing> {
  const read = (): Promise<RecordListing> => readRecords(context, index, bucket, query, kind)
  return query.acceptsGaps ? read() : context.pools.lostRecords.complete(bucket.id, read)
}
async function readRecords(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  query: ListQuery,
  kind: 'k' | 'ko',
): Promise<RecordListing> {
  // Pending keys are read before the shards, so that a change that completes between the two reads is found in the shards.
  const open = await fewOpenKeys(context, index, bucket, query)
  const directory = index.directoryOf(bucket)
  const { prefix, delimiter } = query
  const indexed = new Set<string>()
  const all: Source = (after, max) => readPage(directory, { kind, prefix, delimiter, after, max })
  const source =
    open.size === 0 ? all : withoutOpenKeys(all, query, open, indexed, (folder) => readAll(directory, kind, folder, PROBE_SIZE))
  const isNeeded = (key: string): boolean => !indexed.has(folderOf(query, key) ?? '')
  const heads = open.size > 0 ? headSource(context, index, bucket, [...open].sort(compareUtf8), kind === 'ko', isNeeded) : undefined
  return page(context, query, { index: source, heads })
}

/**
 * Like `openKeys`, but first completes this gateway's queued changes if the listing would have to read many heads. That takes two durable
 * writes. A listing of folders can usually do without them, because it reads no head in a folder that the index shows.
 */
async function fewOpenKeys(context: StoreContext, index: BucketIndex, bucket: Bucket, query: ListQuery): Promise<Set<string>> {
  if (query.delimiter !== '' && index.backlog(bucket) <= BACKLOG_MAX) {
    const open = await openKeys(context, index, bucket, query)
    if ([...open].filter((key) => folderOf(query, key) === undefined).length <= HEADS_AT_A_TIME / 4) return open
  }
  await index.catchUp(bucket)
  return openKeys(context, index, bucket, query)
}

/**
 * Drops the entries of pending keys, which may be outdated. Such a key may stand for others that the OSD has omitted, so it is kept if
 * its folder has a key that is not pending.
 * @param indexed collects the folders that have such a key.
 */
function withoutOpenKeys(
  source: Source,
  query: ListQuery,
  open: ReadonlySet<string>,
  indexed: Set<string>,
  keysOf: (folder: string) => AsyncIterable<IndexItem>,
): Source {
  const probed = new Set<string>()
  const probe = async (folder: string): Promise<void> => {
    probed.add(folder)
    for await (const { key } of keysOf(folder)) if (!open.has(key)) return void indexed.add(folder)
  }
  return async (after, max) => {
    const { items, next } = await source(after, max)
    const doubtful = new Set<string>()
    for (const { key } of items) {
      const folder = folderOf(query, key)
      if (folder !== undefined) (open.has(key) ? doubtful : indexed).add(folder)
    }
    const unknown = [...doubtful].filter((folder) => !indexed.has(folder) && !probed.has(folder))
    await forEachLimit(unknown, HEADS_AT_A_TIME, probe)
    return { items: items.filter(({ key }) => !open.has(key) || indexed.has(folderOf(query, key) ?? '')), next }
  }
}

/**
 * Returns the keys in the query's range that have a pending entry. What exited gateways have left is repaired in the background.
 * @param minAgeMs skips younger entries.
 */
export async function openKeys(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  { prefix, after }: Pick<ListQuery, 'prefix' | 'after'>,
  minAgeMs = 0,
): Promise<Set<string>> {
  const open = new Set<string>()
  try {
    // An OSD caches packed pages. Any other read would step over every removed entry that its store has not compacted yet.
    const [pending, sessions] = await context.pools.index.operateRead(
      pendingName(bucket.id),
      (op) =>
        op
          .omapGetPacked({ prefix: `p${prefix}`, after: `p${after}`, max: PAGE_MAX })
          .omapGetPacked({ prefix: SESSION_PREFIX, max: PAGE_MAX }),
      // An entry is removed only after the index has its change, so a write in flight can hide nothing.
      { uncommitted: true },
    )
    const abandoned = unpackPairs(sessions.bytes)
      .map(decodeSession)
      .filter((session) => needsRecovery(context, session))
    if (abandoned.length > 0) index.recover(bucket, abandoned).catch(logFailedRepair(context))
    const first = unpackPairs(pending.bytes)
    const last = pending.more ? first.at(-1)?.[0].slice(1) : undefined
    const rest = last === undefined ? [] : await Array.fromAsync(pendingEntries(context, bucket.id, { prefix, after: last }))
    for (const { key, tag, startedMs } of [...first.map(decodePending), ...rest]) {
      const ageMs = Math.max(0, context.env.clock.now() - startedMs)
      if (ageMs >= minAgeMs && compareUtf8(key, after) > 0 && key.startsWith(prefix)) open.add(key)
      if (ageMs >= context.limits.pendingStaleMs) {
        index.reconcile(bucket, key, tag, { abandoned: true }).catch(logFailedRepair(context))
      }
    }
  } catch (error) {
    if (!isCode(error, 'ENOENT')) throw error
  }
  return open
}

/** Resolves sorted keys from their heads, as far as the listing needs them. */
function headSource(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  keys: readonly string[],
  markers: boolean,
  isNeeded: (key: string) => boolean,
): Source {
  const resolve = async (key: string): Promise<IndexItem[]> => {
    const { entry, head } = (await readEntry(context, bucket, key)) ?? {}
    if (head) await index.confirm(bucket, key, head)
    return entry && (markers || !entry.marker) ? [new IndexItem(key, encodeRecord(pb.RgwDirEntry, entry))] : []
  }
  let at = 0
  return async (after, max) => {
    while (at < keys.length && compareUtf8(keys[at] as string, after) <= 0) at++
    const some: string[] = []
    for (; at < keys.length && some.length < Math.min(max, HEADS_AT_A_TIME); at++)
      if (isNeeded(keys[at] as string)) some.push(keys[at] as string)
    return { items: (await Promise.all(some.map(resolve))).flat(), next: at < keys.length ? some.at(-1) : undefined }
  }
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
  const directory = new Directory(context, bucket.id)
  const nameOf = (name: string): string => splitTagged(`m${name}`).key
  let { delimiter } = query
  const source: Source = async (after, max) => {
    const found = await readPage(directory, { kind: 'm', prefix: query.prefix, delimiter, after, max })
    if (delimiter === '' || found.items.every(({ key }) => folderOf(query, key) === folderOf(query, nameOf(key)))) return found
    // The delimiter occurs in an upload ID, so the OSD may have omitted other uploads of that key.
    delimiter = ''
    return source(after, max)
  }
  const { items, ...rest } = await page(context, query, { index: source, nameOf })
  const uploads = items.map(({ key, value }) => {
    const { key: name, tag } = splitTagged(`m${key}`)
    return { key: name, uploadId: tag, upload: decodeRecord(pb.RgwUpload, value, 'an upload') }
  })
  return { ...rest, uploads }
}
