// The requests of a restore about one key: they describe and compare versions, and make a version or a delete marker the latest.
import { SepiolaError } from '../../base/mod.ts'
import {
  evenPartSizes,
  type HeaderValues,
  ignoring,
  inheritedHeaders,
  isRefusal,
  pathOf,
  repeatedHeaders,
  type S3Request,
  sendVersion,
  textIn,
} from '../client/mod.ts'
import { IF_LATEST_HEADER } from '../extensions.ts'
import { canonicalQuery, uriEncode } from '../signature.ts'
import { type BucketAccess, latestOf, objectIn, type Version } from './history.ts'

const COMPARED_BYTES = 4 << 20
const CLASS = 'x-amz-storage-class'

export interface KeyAccess extends BucketAccess {
  readonly key: string
}

const about = ({ bucket, key, signal }: KeyAccess, { id }: Version, query?: S3Request['query']) =>
  ({ bucket, key, signal, query: { ...query, versionId: id } }) as const

export const headOf = async (access: KeyAccess, version: Version, query?: S3Request['query']): Promise<HeaderValues> =>
  (await access.client.send({ method: 'HEAD', ...about(access, version, query) })).headers

const hasArchiveClass = (head: HeaderValues): boolean => head[CLASS] === 'GLACIER' || head[CLASS] === 'DEEP_ARCHIVE'
export const isArchived = (head: HeaderValues): boolean => hasArchiveClass(head) && !head['x-amz-restore']?.includes('expiry-date')

/** Returns the tags in the form of x-amz-tagging. */
async function tagsOf(access: KeyAccess, version: Version): Promise<string> {
  const document = await access.client.document('Tagging', { method: 'GET', ...about(access, version, { tagging: '' }) })
  return canonicalQuery((document.one('TagSet')?.all('Tag') ?? []).map((tag) => [textIn(tag, 'Key'), textIn(tag, 'Value')]))
}

/** Lifecycle rules and the bucket's default encryption change the storage class and the encryption, so these do not count. */
async function attributesOf(access: KeyAccess, version: Version, head: HeaderValues): Promise<string> {
  const tags = Number(head['x-amz-tagging-count']) > 0 ? await tagsOf(access, version) : ''
  return JSON.stringify([Object.entries(inheritedHeaders(head)).sort(), head['x-amz-website-redirect-location'], tags])
}

async function haveSameBytes(access: KeyAccess, one: Version, other: Version): Promise<boolean> {
  for (let at = 0; at < one.size; at += COMPARED_BYTES) {
    const headers = { range: `bytes=${at}-${at + COMPARED_BYTES - 1}` }
    const read = async (version: Version) => (await access.client.send({ method: 'GET', ...about(access, version), headers })).body
    if (!(await read(one)).equals(await read(other))) return false
  }
  return true
}

/** The ETag of a multipart object ends with the number of its parts. */
const partCountOf = ({ etag }: Version): string | undefined => /-(\d{1,5})"?$/.exec(etag)?.[1]

/**
 * Whether two versions have the same data, metadata and tags. A version that cannot be read equals no other.
 * @param mayBeCopy whether the data is compared even if the ETags differ. A copy usually keeps its ETag, but not if it needs other parts,
 * or if the ETag comes from another server.
 */
export async function areEqual(access: KeyAccess, one: Version, other: Version, mayBeCopy: boolean): Promise<boolean> {
  const hasSameEtag = one.etag === other.etag
  if (one.size !== other.size || !(hasSameEtag || mayBeCopy || partCountOf(one) !== partCountOf(other))) return false
  try {
    const attributes = async (version: Version) => attributesOf(access, version, await headOf(access, version))
    return (await attributes(one)) === (await attributes(other)) && (hasSameEtag || (await haveSameBytes(access, one, other)))
  } catch (error) {
    if (isRefusal(error)) return false
    throw error
  }
}

/** A write has `moved` if another version became the latest first. That can be its own earlier attempt, whose response was lost. */
type Written = 'written' | 'moved'

/** Adds a version on top of `latest`, and never two. The request has S3's own conditions too, for a server without Sepiola's. */
function addVersion(access: KeyAccess, latest: Version, request: S3Request): Promise<Written> {
  const { client, bucket, key, signal } = access
  const hasMoved = async () => ((await latestOf(access, key))?.id === latest.id ? undefined : 'moved')
  async function attempt(): Promise<Written> {
    try {
      const { headers } = await client.sendOnce({ ...request, headers: { ...request.headers, [IF_LATEST_HEADER]: latest.id }, signal })
      if ((headers['x-amz-version-id'] ?? 'null') !== 'null') return 'written'
      throw new SepiolaError('EINVAL', `the versioning of ${bucket} was suspended during the restore; enable it, and preview again`)
    } catch (error) {
      if (isRefusal(error) && (await hasMoved())) return 'moved'
      throw error
    }
  }
  return client.retry(attempt, signal, hasMoved)
}

export function addMarker(access: KeyAccess, latest: Version): Promise<Written> {
  const headers = { 'if-match': latest.etag, 'x-amz-if-match-last-modified-time': new Date(latest.modifiedMs).toUTCString() }
  return addVersion(access, latest, { method: 'DELETE', bucket: access.bucket, key: access.key, headers })
}

async function partSizesOf(access: KeyAccess, version: Version): Promise<number[] | undefined> {
  if (partCountOf(version) === undefined) return undefined
  const sizes: number[] = []
  for (let count = 1; sizes.length < count; ) {
    const head = await headOf(access, version, { partNumber: `${sizes.length + 1}` })
    count = Number(head['x-amz-mp-parts-count'])
    if (!(count > 0)) return undefined
    sizes.push(Number(head['content-length']))
  }
  return sizes
}

/** Copies a version inside the server. A multipart object is copied in its original parts, so that it keeps its ETag. */
export async function addCopy(access: KeyAccess, latest: Version, source: Version, head: HeaderValues): Promise<Written> {
  const { client, bucket, key, signal } = access
  const from = { 'x-amz-copy-source': `${pathOf(access)}?versionId=${uriEncode(source.id)}` }
  const condition: HeaderValues = objectIn(latest) ? { 'if-match': latest.etag } : { 'if-none-match': '*' }
  const repeated = repeatedHeaders(head)
  // A copy in an archive could not be read.
  if (hasArchiveClass(head)) delete repeated[CLASS]
  const partSizes = (await partSizesOf(access, source)) ?? evenPartSizes(source.size)
  if (!partSizes) return addVersion(access, latest, { method: 'PUT', bucket, key, headers: { ...from, ...repeated, ...condition } })
  const tagging = await tagsOf(access, source)
  // The target has no signal, so that a cancelled upload is still aborted.
  return sendVersion(client, {
    target: { bucket, key },
    headers: { ...inheritedHeaders(head), ...repeated, ...(tagging && { 'x-amz-tagging': tagging }) },
    size: source.size,
    partSizes,
    async payload(start, end) {
      signal?.throwIfAborted()
      return end > start ? { headers: { ...from, 'x-amz-copy-source-range': `bytes=${start}-${end - 1}` } } : {}
    },
    async create(request) {
      const written = await addVersion(access, latest, { ...request, headers: condition })
      if (written === 'moved')
        await client.send({ method: 'DELETE', bucket, key, query: request.query ?? {} }).catch(ignoring('NoSuchUpload'))
      return written
    },
  })
}
