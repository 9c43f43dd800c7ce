// Listing versions: keys in order as any listing has them, and of each its versions, newest first. The index tells of keys with one version all there
// is; for others their histories are read, as far as the page goes.
import { pb } from '../../../proto/mod.ts'
import { compareUtf8 } from '../../base/mod.ts'
import type { StoreContext } from './context.ts'
import { clientVersionId, olderVersions, readHistory, type Version } from './history.ts'
import type { BucketIndex } from './index.ts'
import type { Bucket, DirEntry } from './layout.ts'
import { folderOf, type Listing, type ListQuery, listAllKeys } from './list.ts'

export interface ListedVersion {
  readonly key: string
  /** As clients know it. */
  readonly id: string
  readonly marker: boolean
  readonly latest: boolean
  readonly entry: DirEntry
  /** The newer one's, since which this one is not current; undefined for the latest. */
  readonly supersededMs: number | undefined
}
export interface VersionListing {
  readonly versions: readonly ListedVersion[]
  readonly commonPrefixes: readonly string[]
  readonly truncated: boolean
  /** Where the next page begins. */
  readonly last: { readonly key: string; readonly id: string | undefined }
}
export interface VersionQuery extends ListQuery {
  /** Of `after`: versions of this key that are older than this one come first. */
  readonly afterId?: string | undefined
}

const nothing = pb.RgwDirEntry.decode(new Uint8Array(0))
const HISTORIES_AT_A_TIME = 16
const FIRST_LOOK = 16

const listed = (key: string, version: Version, newer: Version | undefined): ListedVersion => ({
  key,
  id: clientVersionId(version),
  marker: version.marker,
  latest: newer === undefined,
  entry: (version.entry ?? nothing) as DirEntry,
  supersededMs: newer && (newer.entry?.mtimeMs ?? 0),
})
const only = (key: string, entry: DirEntry): ListedVersion => ({
  key,
  id: entry.versionId || 'null',
  marker: entry.marker,
  latest: true,
  entry,
  supersededMs: undefined,
})

/** Up to `max` versions of a key after one of them, and whether there are more. */
async function versionsOf(
  context: StoreContext,
  bucketId: string,
  key: string,
  max: number,
  after?: Version,
): Promise<{ found: ListedVersion[]; more: boolean }> {
  const { versions, more } = await olderVersions(context, bucketId, key, after?.id ?? '', max)
  return { found: versions.map((version, n) => listed(key, version, versions[n - 1] ?? after)), more }
}

/** What is left of the key in which the page before ended. */
async function restOf(
  context: StoreContext,
  bucketId: string,
  { after: key, afterId, max, ...query }: VersionQuery,
): Promise<{ found: ListedVersion[]; more: boolean }> {
  const isShown = afterId !== undefined && key.startsWith(query.prefix) && folderOf(query, key) === undefined
  const history = isShown ? await readHistory(context, bucketId, key, { id: afterId }, 1) : undefined
  if (!history) return { found: [], more: false }
  // Without its null version nobody knows where that was: rather twice than not at all.
  const after = afterId === 'null' ? history.nullVersion : history.named
  const { versions, more } = await olderVersions(context, bucketId, key, afterId === 'null' ? (after?.id ?? '') : (afterId as string), max)
  const newest = history.newest[0]
  const newerOf = (n: number): Version | undefined => versions[n - 1] ?? after ?? newest
  return { found: versions.map((version, n) => listed(key, version, version.id === newest?.id ? undefined : newerOf(n))), more }
}

/** Reads of keys with several versions, in order, a few ahead. */
function readAhead<T>({ entries }: Listing, read: (key: string) => Promise<T>): () => Promise<T> {
  const keys = entries.filter(({ entry }) => entry.more).map(({ key }) => key)
  const reads: Promise<T>[] = []
  return () => {
    while (reads.length < HISTORIES_AT_A_TIME && keys.length > 0) {
      const begun = read(keys.shift() as string)
      begun.catch(() => {})
      reads.push(begun)
    }
    return reads.shift() as Promise<T>
  }
}

/** As of no single moment, as with objects. @param query.max more than 0. */
export async function listVersions(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  query: VersionQuery,
): Promise<VersionListing> {
  const { max } = query
  const begun = await restOf(context, bucket.id, query)
  const versions = begun.found
  const commonPrefixes: string[] = []
  const left = (): number => max - versions.length - commonPrefixes.length
  const end = (truncated: boolean, last = versions.at(-1)): VersionListing => {
    const prefix = commonPrefixes.at(-1)
    const isPrefix = prefix !== undefined && (!last || compareUtf8(prefix, last.key) > 0)
    return { versions, commonPrefixes, truncated, last: isPrefix ? { key: prefix, id: undefined } : { key: last?.key ?? '', id: last?.id } }
  }
  if (begun.more) return end(true)
  for (let after = query.after; ; ) {
    // One more than there is room for: it tells whether the page is the last.
    const keys = await listAllKeys(context, index, bucket, { ...query, after, max: left() + 1 })
    const ahead = readAhead(keys, (key) => versionsOf(context, bucket.id, key, Math.min(FIRST_LOOK, left() + 1)))
    const rows = [...keys.entries, ...keys.commonPrefixes.map((key) => ({ key, entry: undefined }))]
    for (const { key, entry } of rows.sort((a, b) => compareUtf8(a.key, b.key))) {
      if (left() === 0) return end(true)
      if (!entry) commonPrefixes.push(key)
      else if (!entry.more) versions.push(only(key, entry))
      else {
        let { found, more } = await ahead()
        if (more && found.length < left()) ({ found, more } = await versionsOf(context, bucket.id, key, left() + 1))
        const room = left()
        versions.push(...found.slice(0, room))
        if (more || found.length > room) return end(true)
      }
    }
    if (!keys.truncated) return end(false)
    after = keys.last
  }
}

/** Every version of a bucket, or below a prefix, in the order of a listing. */
export async function* allVersions(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  { prefix = '', after = '' }: { readonly prefix?: string; readonly after?: string } = {},
): AsyncGenerator<ListedVersion> {
  for (let query: VersionQuery = { prefix, delimiter: '', after, max: 1000 }; ; ) {
    const { versions, truncated, last } = await listVersions(context, index, bucket, query)
    yield* versions
    if (!truncated) return
    query = { ...query, after: last.key, afterId: last.id }
  }
}
