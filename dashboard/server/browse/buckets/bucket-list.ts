// The list of buckets: all buckets for an administrator, and an S3 user's own buckets.
import { unless } from '../../../../src/base/mod.ts'
import type { Store } from '../../../../src/rgw/mod.ts'
import { bucketNames } from '../../../../src/rgw/service/admin/mod.ts'
import { textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml } from '../../../../src/s3/xml/mod.ts'
import { type BucketEntry, type BucketUsage, PAGE_ENTRIES, type Page, type Versioning } from '../../../contract/browse.ts'
import { HttpError, hasStatus } from '../../http/route.ts'
import type { SendS3 } from '../../s3/gateways.ts'

interface BucketQuery {
  readonly search: string
  /** The last name of the previous page. */
  readonly after: string
}

/** Reads the bucket records directly, like `sepiola bucket list`, because S3 lists only the caller's own buckets. */
export async function allBuckets(store: Store, { search, after }: BucketQuery): Promise<Page<BucketEntry>> {
  const names = (await bucketNames(store, undefined)).filter((name) => name > after && name.replace('/', ':').startsWith(search))
  const buckets = await Promise.all(names.slice(0, PAGE_ENTRIES).map((name) => store.buckets.find(name)))
  const entries = buckets
    .filter((bucket) => bucket !== undefined)
    // S3 addresses a tenant's bucket as TENANT:BUCKET.
    .map(({ name, owner, createdMs, versioning }) => ({
      name: name.replace('/', ':'),
      owner,
      createdMs,
      versioning: (versioning || 'Off') as Versioning,
    }))
  return { entries, next: names.length > PAGE_ENTRIES ? names[PAGE_ENTRIES - 1] : undefined }
}

/** Lists an S3 user's buckets with ListBuckets, which refuses a user that may see no bucket. */
export async function ownBuckets(ask: SendS3, { search, after }: BucketQuery): Promise<Page<BucketEntry>> {
  const found = ((await unless(listed(ask), hasStatus(403))) ?? []).filter(({ name }) => name > after && name.startsWith(search))
  return { entries: found.slice(0, PAGE_ENTRIES), next: found.length > PAGE_ENTRIES ? found[PAGE_ENTRIES - 1]?.name : undefined }
}

/** @throws HttpError 403 unless the caller may list the whole bucket. */
export async function usageOf(ask: SendS3, bucket: string): Promise<BucketUsage> {
  const { headers } = await ask({ method: 'HEAD', bucket, query: { 'read-stats': 'true' } })
  const [size, objects] = [headers['x-rgw-bytes-used'], headers['x-rgw-object-count']]
  if (size === undefined) throw new HttpError(403, `the size of the bucket '${bucket}' requires the permission to list all of it`)
  return { size: Number(size), objects: Number(objects) }
}

async function listed(ask: SendS3): Promise<BucketEntry[]> {
  const result = parseTrustedXml((await ask({ method: 'GET', bucket: '' })).body, 'ListAllMyBucketsResult')
  const buckets = result.one('Buckets')?.all('Bucket') ?? []
  return buckets.map((one) => ({ name: textIn(one, 'Name'), createdMs: Date.parse(textIn(one, 'CreationDate')) }))
}
