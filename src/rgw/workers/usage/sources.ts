// Measures what a bucket stores, from its index: the versions of each key, and the parts of each incomplete multipart upload.
import { forEachLimit } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { Buckets } from '../../storage/buckets/buckets.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import { olderVersions } from '../../storage/buckets/history.ts'
import { type BucketIndex, readEntry } from '../../storage/buckets/index.ts'
import { type Bucket, splitTagged } from '../../storage/buckets/layout.ts'
import { listAllKeys, listUploads } from '../../storage/buckets/list.ts'
import { MAX_PARTS, type Multipart } from '../../storage/buckets/multipart.ts'
import type { Page, Source } from './counter.ts'
import { NOTHING, ofObject, ofPart, plus, type Totals } from './totals.ts'

export interface Readers {
  readonly context: StoreContext
  readonly buckets: Buckets
  readonly index: BucketIndex
  readonly multipart: Multipart
}

const PAGE = 1000
const AT_A_TIME = 16
const pageAfter = (after: string) => ({ prefix: '', delimiter: '', after, max: PAGE })

/** The name of an upload in `partSource`. */
export const uploadItem = (key: string, uploadId: string): string => `${key}\u0000${uploadId}`

/** Returns the cached record of a bucket, which may be newer than the given one. */
export async function currentRecord({ buckets }: Readers, bucket: Bucket): Promise<Bucket> {
  const found = await buckets.find(bucket.name)
  return found?.id === bucket.id ? found : bucket
}

async function measureAll(names: readonly string[], measure: Source['measure']): Promise<Page['items']> {
  const items: [string, Totals][] = []
  await forEachLimit(names, AT_A_TIME, async (name) => void items.push([name, await measure(name)]))
  return items
}

export function objectSource({ context, index }: Readers, bucket: Bucket): Source {
  const ofEntry = (entry: { marker?: boolean | null; size?: number | null } | undefined): Totals =>
    entry && !entry.marker ? ofObject(entry.size ?? 0) : NOTHING
  const ofHistory = async (key: string): Promise<Totals> => {
    let total = NOTHING
    for (let after = ''; ; ) {
      const { versions, more } = await olderVersions(context, bucket.id, key, after, PAGE)
      for (const { marker, entry } of versions) total = plus(total, ofEntry({ marker, size: entry?.size }))
      if (!more) return total
      after = versions.at(-1)?.id ?? after
    }
  }
  return {
    async page(after) {
      const { entries, truncated, last } = await listAllKeys(context, index, bucket, pageAfter(after))
      const single = entries.filter(({ entry }) => !entry.more).map(({ key, entry }) => [key, ofEntry(entry)] as const)
      const several = entries.filter(({ entry }) => entry.more).map(({ key }) => key)
      return { items: [...single, ...(await measureAll(several, ofHistory))], last: truncated ? last : undefined }
    },
    async measure(key) {
      const entry = (await readEntry(context, bucket, key))?.entry
      return entry?.more ? ofHistory(key) : ofEntry(entry)
    },
  }
}

/** Returns up to `max` parts after the part number `after`. An upload that has ended has none. */
export async function partsOf(
  { multipart }: Readers,
  bucket: Bucket,
  item: string,
  { after = 0, max = MAX_PARTS } = {},
): Promise<readonly { readonly number: number; readonly size: number }[]> {
  const { key, tag } = splitTagged(`m${item}`)
  try {
    return (await multipart.listParts(bucket, key, tag, after, max)).parts
  } catch (error) {
    if (error instanceof S3Error && error.code === 'NoSuchUpload') return []
    throw error
  }
}

export function partSource(readers: Readers, bucket: Bucket): Source {
  const measure = async (item: string): Promise<Totals> =>
    (await partsOf(readers, bucket, item)).reduce((total, { size }) => plus(total, ofPart(size)), NOTHING)
  return {
    measure,
    async page(after) {
      const { uploads, truncated, last } = await listUploads(readers.context, bucket, pageAfter(after))
      const names = uploads.map(({ key, uploadId }) => uploadItem(key, uploadId))
      return { items: await measureAll(names, measure), last: truncated ? last : undefined }
    },
  }
}
