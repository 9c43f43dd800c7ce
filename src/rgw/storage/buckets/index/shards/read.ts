// Reads the entries of one kind from a bucket's shards, in key order. A read reflects every write to the index that finished before it began.

import { compareUtf8, decodeNameAt, forEachPair } from '../../../../../base/mod.ts'
import { isAbsentObject } from '../../../../../librados/pool/holes.ts'
import { type Directory, includes, isFrozen, objectsOf, positionAfter, positionOf, type Shard } from './directory.ts'
import { IndexItem } from './item.ts'
import { type Kind, recordOf } from './values.ts'

/**
 * 'ko' is the entries with and without a delete marker. A key moves between these kinds, so one operation reads both. Two reads could miss
 * the key, or find it twice. Only a frozen shard may therefore be read for 'o' alone.
 */
type Kinds = Exclude<Kind, 'o'> | 'ko'

export interface IndexRange {
  readonly kind: Kinds
  readonly prefix: string
  readonly after: string
  readonly max: number
  /** If set, a page may omit the keys that follow another key of the same folder. */
  readonly delimiter?: string
}
type ShardRange = Omit<IndexRange, 'kind'> & { readonly kind: Kind | Kinds }
interface ShardPage {
  readonly items: IndexItem[]
  readonly more: boolean
  /** Whether an object is frozen or missing, so that the directory may have replaced the shard. */
  readonly mayBeReplaced: boolean
  readonly isMissing: boolean
}

const PAGE_MAX = 1000

/** Returns one page for each kind. */
async function readObject({ context }: Directory, shard: Shard, oid: string, range: ShardRange): Promise<ShardPage[]> {
  const { kind, prefix, after, max, delimiter } = range
  const keysOf = (one: Kind) => ({ prefix: one + prefix, after: one + after, max: Math.min(max, PAGE_MAX) })
  const keys = keysOf(kind === 'ko' ? 'k' : kind)
  try {
    const [xattrs, ...pages] = await context.pools.index.operateRead(oid, (op) => {
      const first = delimiter ? op.getXattrs().omapGetGroups(keys, delimiter) : op.getXattrs().omapGetPacked(keys)
      if (kind !== 'ko') return first
      return delimiter ? first.omapGetGroups(keysOf('o'), delimiter) : first.omapGetPacked(keysOf('o'))
    })
    return pages.map(({ bytes, more }) => {
      const items: IndexItem[] = []
      forEachPair(bytes, (keyFrom, keyTo, from, to) => items.push(new IndexItem(decodeNameAt(bytes, keyFrom + 1, keyTo), bytes, from, to)))
      return { items, more, mayBeReplaced: isFrozen(shard, xattrs), isMissing: false }
    })
  } catch (error) {
    if (isAbsentObject(error)) return [{ items: [], more: false, mayBeReplaced: true, isMissing: true }]
    throw error
  }
}

/** Reads a page of one shard. The page may be shorter than requested, or longer if the shard is hashed or the range has two kinds. */
export async function readShard(directory: Directory, shard: Shard, range: ShardRange): Promise<ShardPage> {
  const objects = objectsOf(directory.bucketId, shard)
  if (shard.step === 0) return merged(await readObject(directory, shard, objects[0] as string, range))
  // The hashed objects still hold the keys that have been converted.
  const after = compareUtf8(range.after, shard.low) < 0 ? shard.low : range.after
  const share = range.max / objects.length
  const max = Math.ceil(share + 3 * Math.sqrt(share))
  return merged((await Promise.all(objects.map((oid) => readObject(directory, shard, oid, { ...range, after, max })))).flat())
}

/** The merged page is complete up to the first point at which one of the pages has more. */
function merged(pages: readonly ShardPage[]): ShardPage {
  if (pages.length === 1) return pages[0] as ShardPage
  const [end] = pages.flatMap(({ items, more }) => (more ? [(items.at(-1) as IndexItem).key] : [])).sort(compareUtf8)
  const items = pages.flatMap((page) => page.items).filter(({ key }) => end === undefined || compareUtf8(key, end) <= 0)
  return {
    items: items.sort((a, b) => compareUtf8(a.key, b.key)),
    more: end !== undefined,
    mayBeReplaced: pages.some((page) => page.mayBeReplaced),
    isMissing: pages.some((page) => page.isMissing),
  }
}

/**
 * Reads a page of the index, which may be empty. The values of entries are their records. @returns `next`, the position after which the next
 * page begins, unless this page is the last.
 */
export async function readPage(directory: Directory, range: IndexRange): Promise<{ items: IndexItem[]; next: string | undefined }> {
  const { kind, prefix, after } = range
  for (let list = await directory.get(); ; ) {
    const at = Math.max(positionAfter(list, after), positionOf(list, prefix))
    const shard = list.shards[at] as Shard
    const page = await readShard(directory, shard, range)
    const high = list.shards[at + 1]?.low
    if (page.mayBeReplaced) {
      list = await directory.reload()
      if (!includes(list, shard)) continue
    }
    const items = kind === 'k' || kind === 'ko' ? page.items.map((item) => recordOf(shard, item)) : page.items
    return { items, next: page.more ? items.at(-1)?.key : high?.startsWith(prefix) ? high : undefined }
  }
}

/** Lists all items of one kind under a prefix. @param max the size of each read. */
export async function* readAll(directory: Directory, kind: Kinds, prefix = '', max = PAGE_MAX): AsyncGenerator<IndexItem> {
  for (let after: string | undefined = ''; after !== undefined; ) {
    const { items, next } = await readPage(directory, { kind, prefix, after, max })
    yield* items
    after = next
  }
}

/** Returns the first item of one kind under a prefix. */
export async function readFirst(directory: Directory, kind: Kinds, prefix = ''): Promise<IndexItem | undefined> {
  for await (const item of readAll(directory, kind, prefix, 1)) return item
  return undefined
}
