// Lists the versions of a bucket on any S3 server, page by page.
import { SepiolaError } from '../../base/mod.ts'
import { keyIn, textIn } from '../../rgw/s3-client/mod.ts'
import type { XmlElement } from '../../rgw/xml/mod.ts'
import type { Job, S3Bucket, Version } from './types.ts'

export const PAGE_SIZE = 1000
export const unquoted = (etag = ''): string => etag.replace(/^(?:W\/)?"(.*)"$/s, '$1')

export interface ListRequest {
  readonly prefix: string
  /** If false, only the current objects are listed, which every server supports. */
  readonly withVersions: boolean
  readonly after?: Pick<Version, 'key' | 'id'> | undefined
}

const badListing = ({ client, bucket }: S3Bucket, what: string): SepiolaError =>
  new SepiolaError('EBADMSG', `the listing of ${client.origin}/${bucket} ${what}; check that the server is compatible with S3`)

function versionOf(place: S3Bucket, entry: XmlElement, key: string): Version {
  const isMarker = entry.name === 'DeleteMarker'
  const version = {
    key,
    id: textIn(entry, 'VersionId') || 'null',
    mtimeMs: Date.parse(textIn(entry, 'LastModified')),
    size: isMarker ? 0 : Number(textIn(entry, 'Size') || Number.NaN),
    etag: isMarker ? '' : unquoted(textIn(entry, 'ETag')),
    isMarker,
    isLatest: textIn(entry, 'IsLatest') !== 'false',
    owner: entry.one('Owner')?.one('ID')?.text ?? '',
  }
  if (key === '' || !(version.mtimeMs >= 0 && version.size >= 0 && Number.isSafeInteger(version.size)))
    throw badListing(place, `has no valid name, date or size for the key ${JSON.stringify(key)}`)
  return version
}

/** A key that is not UTF-8 stays encoded. The server then does not find it, and it is reported as left behind. */
function decodedIn(element: XmlElement, name: string): string {
  try {
    return keyIn(element, name)
  } catch {
    return textIn(element, name)
  }
}

export async function* listVersions(job: Job, place: S3Bucket, { prefix, withVersions, after }: ListRequest): AsyncGenerator<Version[]> {
  const { client, bucket } = place
  const common = { prefix, 'encoding-type': 'url', 'max-keys': String(job.pageSize ?? PAGE_SIZE) }
  const kind = withVersions ? { versions: '' } : { 'list-type': '2', 'fetch-owner': 'true' }
  let position: Record<string, string | undefined> = { 'key-marker': after?.key, 'version-id-marker': after?.id }
  for (;;) {
    const query = { ...common, ...kind, ...position }
    const root = withVersions ? 'ListVersionsResult' : 'ListBucketResult'
    const page = await client.document(root, { method: 'GET', bucket, query, signal: job.signal })
    const decode = page.all('EncodingType')[0]?.text === 'url' ? decodedIn : textIn
    const entries = page.children.filter(({ name }) => name === 'Version' || name === 'DeleteMarker' || name === 'Contents')
    const versions = entries.map((entry) => versionOf(place, entry, decode(entry, 'Key')))
    const last = versions.at(-1)
    const isTruncated = textIn(page, 'IsTruncated') === 'true'
    const token = textIn(page, 'NextContinuationToken')
    // radosgw does not encode NextKeyMarker.
    const keyMarker = last?.key === textIn(page, 'NextKeyMarker') ? last?.key : decode(page, 'NextKeyMarker') || last?.key
    const next = withVersions
      ? { 'key-marker': keyMarker, 'version-id-marker': textIn(page, 'NextVersionIdMarker') || undefined }
      : token
        ? { 'continuation-token': token }
        : { marker: last?.key, 'start-after': last?.key }
    if (isTruncated && (!Object.values(next).some(Boolean) || JSON.stringify(next) === JSON.stringify(position)))
      throw badListing(place, 'is truncated but does not advance')
    position = next
    yield versions
    if (!isTruncated) return
  }
}

/** Reads pages one item at a time, and one page ahead. */
export class Cursor<T> {
  readonly #pages: AsyncIterator<readonly T[]>
  #ahead: Promise<IteratorResult<readonly T[]>>
  #page: readonly T[] = []
  #at = 0

  constructor(pages: AsyncIterable<readonly T[]>) {
    this.#pages = pages[Symbol.asyncIterator]()
    this.#ahead = this.#fetch()
  }
  #fetch(): Promise<IteratorResult<readonly T[]>> {
    const page = this.#pages.next()
    page.catch(() => {})
    return page
  }
  async next(): Promise<T | undefined> {
    while (this.#at === this.#page.length) {
      const { done, value } = await this.#ahead
      if (done) return undefined
      ;[this.#page, this.#at, this.#ahead] = [value, 0, this.#fetch()]
    }
    return this.#page[this.#at++]
  }
}
