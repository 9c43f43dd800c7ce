// The list of buckets: all buckets for an administrator, and an S3 user's own buckets.
import { ownerOf, splitBucketName } from '../../../../src/rgw/access/accounts.ts'
import type { Store } from '../../../../src/rgw/mod.ts'
import { bucketNames } from '../../../../src/rgw/service/admin/mod.ts'
import { textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml } from '../../../../src/s3/xml/mod.ts'
import { type BucketEntry, type BucketUsage, PAGE_ENTRIES, type Page, type Versioning } from '../../../contract/browse.ts'
import { HttpError } from '../../http/route.ts'
import type { SendS3 } from '../../s3/gateways.ts'

interface BucketQuery {
  readonly search: string
  /** The last name of the previous page. */
  readonly after: string
}

const PROBES_AT_A_TIME = 16

const isDenied = (error: unknown): boolean => error instanceof HttpError && error.status === 403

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

/** Returns the buckets of a user's account, without an access decision. */
export async function bucketsOfAccount(store: Store, user: Parameters<typeof ownerOf<string>>[0]): Promise<BucketEntry[]> {
  return (await store.buckets.list(ownerOf(user))).map(({ name, createdMs }) => ({ name: splitBucketName(name).name, createdMs }))
}

/**
 * Lists an S3 user's buckets with ListBuckets. A key for one bucket may not call that, so it gets the buckets of its account whose
 * contents the gateway allows it to list, as in MinIO.
 */
export async function ownBuckets(
  ask: SendS3,
  ofAccount: () => Promise<BucketEntry[]>,
  { search, after }: BucketQuery,
): Promise<Page<BucketEntry>> {
  const isWanted = ({ name }: BucketEntry): boolean => name > after && name.startsWith(search)
  const found = await listed(ask).then(
    (buckets) => buckets.filter(isWanted),
    async (error) => {
      if (!isDenied(error)) throw error
      return firstReadable(ask, (await ofAccount()).filter(isWanted))
    },
  )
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

/** Stops when it has found more buckets than a page holds. */
async function firstReadable(ask: SendS3, buckets: readonly BucketEntry[]): Promise<BucketEntry[]> {
  const probe = (bucket: BucketEntry): Promise<BucketEntry[]> =>
    ask({ method: 'HEAD', bucket: bucket.name }).then(
      () => [bucket],
      (error: HttpError) => (isDenied(error) || error.status === 404 ? [] : Promise.reject(error)),
    )
  const found: BucketEntry[] = []
  for (let at = 0; at < buckets.length && found.length <= PAGE_ENTRIES; at += PROBES_AT_A_TIME)
    found.push(...(await Promise.all(buckets.slice(at, at + PROBES_AT_A_TIME).map(probe))).flat())
  return found
}
