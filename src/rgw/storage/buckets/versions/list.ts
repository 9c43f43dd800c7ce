// Version listings: keys in the usual order, and the versions of each key newest first. The index entry fully describes a key with one
// version. For other keys, the history is read as far as the page requires.
import { pb } from '../../../../../proto/mod.ts'
import { compareUtf8, reportedElsewhere } from '../../../../base/mod.ts'
import type { StoreContext } from '../context.ts'
import { clientVersionId, isVersionId, olderVersions, readHistory, type Version } from '../history.ts'
import type { BucketIndex } from '../index/index.ts'
import { folderOf, type Listing, type ListQuery, listAllKeys } from '../index/list.ts'
import type { Bucket, DirEntry } from '../layout.ts'

export interface ListedVersion {
  readonly key: string
  /** The version ID that clients see. */
  readonly id: string
  readonly marker: boolean
  readonly latest: boolean
  readonly entry: DirEntry
  /** The time at which a newer version made this one noncurrent. Undefined for the latest version. */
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
  /** If set, the listing starts with the versions of the key `after` that are older than this version. */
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

/** Returns up to `max` versions of a key that are older than `after`, and whether there are more. */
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

/** Returns the remaining versions of the key at which the previous page ended. */
async function restOf(
  context: StoreContext,
  bucketId: string,
  { after: key, afterId, max, ...query }: VersionQuery,
): Promise<{ found: ListedVersion[]; more: boolean }> {
  const isShown = afterId !== undefined && key.startsWith(query.prefix) && folderOf(query, key) === undefined
  const history = isShown ? await readHistory(context, bucketId, key, { id: afterId }, 1) : undefined
  if (!history) return { found: [], more: false }
  // If the null version or an imported version was deleted, its position is unknown. Listing versions twice is better than omitting them.
  const after = history.named
  const position = after?.id ?? (isVersionId(afterId as string) ? (afterId as string) : '')
  const { versions, more } = await olderVersions(context, bucketId, key, position, max)
  const newest = history.newest[0]
  const newerOf = (n: number): Version | undefined => versions[n - 1] ?? after ?? newest
  return { found: versions.map((version, n) => listed(key, version, version.id === newest?.id ? undefined : newerOf(n))), more }
}

/** Reads the keys that have several versions in order, with a few reads in flight. */
function readAhead<T>({ entries }: Listing, read: (key: string) => Promise<T>): () => Promise<T> {
  const keys = entries.filter(({ entry }) => entry.more).map(({ key }) => key)
  const reads: Promise<T>[] = []
  return () => {
    while (reads.length < HISTORIES_AT_A_TIME && keys.length > 0) {
      const begun = read(keys.shift() as string)
      begun.catch(reportedElsewhere)
      reads.push(begun)
    }
    return reads.shift() as Promise<T>
  }
}

/** Lists one page of versions. Like an object listing, it is not a point-in-time snapshot. @param query.max must be positive. */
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
    // One extra key shows whether this page is the last.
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
        const remaining = left()
        versions.push(...found.slice(0, remaining))
        if (more || found.length > remaining) return end(true)
      }
    }
    if (!keys.truncated) return end(false)
    after = keys.last
  }
}

/** Lists every version in a bucket or under a prefix, in listing order. */
export async function* allVersions(
  context: StoreContext,
  index: BucketIndex,
  bucket: Bucket,
  { prefix = '', after = '', acceptsGaps }: Partial<Pick<ListQuery, 'prefix' | 'after' | 'acceptsGaps'>> = {},
): AsyncGenerator<ListedVersion> {
  for (let query: VersionQuery = { prefix, delimiter: '', after, max: 1000, acceptsGaps }; ; ) {
    const { versions, truncated, last } = await listVersions(context, index, bucket, query)
    yield* versions
    if (!truncated) return
    query = { ...query, after: last.key, afterId: last.id }
  }
}
