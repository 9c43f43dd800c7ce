// Measures what a bucket stores, as quotas count it: the totals of its index, and the parts of each incomplete multipart upload.
import { forEachLimit } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { Buckets } from '../../storage/buckets/buckets.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import type { BucketIndex } from '../../storage/buckets/index/index.ts'
import { readAll } from '../../storage/buckets/index/shards/read.ts'
import { type BucketTotals, readTotals, type TotalsOptions } from '../../storage/buckets/index/totals.ts'
import { type Bucket, splitTagged } from '../../storage/buckets/layout.ts'
import { MAX_PARTS, type Multipart } from '../../storage/buckets/objects/multipart.ts'
import { NOTHING, ofPart, plus, type Totals } from './totals.ts'

export interface Readers {
  readonly context: StoreContext
  readonly buckets: Buckets
  readonly index: BucketIndex
  readonly multipart: Multipart
}

const AT_A_TIME = 16

/** The name of an upload in the index. */
export const uploadItem = (key: string, uploadId: string): string => `${key}\u0000${uploadId}`

/** Returns the cached record of a bucket, which may be newer than the given one. */
export async function currentRecord({ buckets }: Readers, bucket: Bucket): Promise<Bucket> {
  const found = await buckets.find(bucket.name)
  return found?.id === bucket.id ? found : bucket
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

export const measureUpload = async (readers: Readers, bucket: Bucket, item: string): Promise<Totals> =>
  (await partsOf(readers, bucket, item)).reduce((total, { size }) => plus(total, ofPart(size)), NOTHING)

export async function measureBucket(
  readers: Readers,
  bucket: Bucket,
  options: TotalsOptions = {},
): Promise<{ total: Totals; indexed: BucketTotals }> {
  const indexed = await readTotals(readers.context, readers.index, bucket, options)
  let total = plus(NOTHING, indexed)
  if (indexed.uploads === 0) return { total, indexed }
  await forEachLimit(readAll(readers.index.directoryOf(bucket), 'm'), AT_A_TIME, async ({ key }) => {
    options.signal?.throwIfAborted()
    const parts = await measureUpload(readers, bucket, key)
    total = plus(total, parts)
  })
  return { total, indexed }
}
