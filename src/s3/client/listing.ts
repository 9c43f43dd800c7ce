// Lists a bucket on any S3 server, page by page. A page is used only if it says whether more follows, and if it leads further.
// Entries come in the server's order, which is not always that of their keys: SeaweedFS sorts each folder by itself.
import { rethrowUnless, SepiolaError } from '../../base/mod.ts'
import type { XmlElement } from '../xml/mod.ts'
import type { S3Client } from './client.ts'
import { isRefusal, textIn, wrongAnswer } from './errors.ts'
import type { HeaderValues } from './types.ts'

/** AWS returns empty pages while it skips delete markers. */
const EMPTY_PAGES_MAX = 100_000
const ENTRIES = ['Contents', 'Version', 'DeleteMarker']

export interface ListRequest {
  readonly bucket: string
  readonly prefix: string
  /** If false, only the current objects are listed, which every server supports. */
  readonly withVersions?: boolean
  readonly withOwners?: boolean
  /** The version after which a listing of versions starts. Without an ID, it starts after all versions of the key. */
  readonly after?: { readonly key: string; readonly id?: string } | undefined
  /** Default: the server's, which is usually 1,000. */
  readonly pageSize?: number | undefined
  readonly headers?: HeaderValues
  /** Requests a page twice if it has fewer than `pageSize` entries, and uses the longer answer. */
  readonly rereadsShortPages?: boolean
  readonly signal?: AbortSignal | undefined
}

export interface ListedEntry {
  readonly key: string
  /** 0 for a delete marker. */
  readonly size: number
  /** The Contents, Version or DeleteMarker element. */
  readonly element: XmlElement
}

type Position = Readonly<Record<string, string | undefined>>
type Decode = (element: XmlElement, name: string) => string

/** Decodes a key in a listing with encoding-type=url. A key that is not UTF-8 stays encoded, so the server will not find it. */
const keyIn: Decode = (element, name) => {
  try {
    return decodeURIComponent(textIn(element, name).replaceAll('+', ' '))
  } catch (error) {
    rethrowUnless(error, 'URIError')
    return textIn(element, name)
  }
}

const lengthOf = (page: XmlElement): number => page.children.filter(({ name }) => ENTRIES.includes(name)).length

function positionAfter(page: XmlElement, decode: Decode, last: ListedEntry | undefined, withVersions: boolean): Position {
  // radosgw does not encode its markers.
  const markerIn = (name: string): string | undefined => (textIn(page, name) === last?.key ? last.key : decode(page, name) || last?.key)
  if (withVersions) {
    const key = markerIn('NextKeyMarker')
    // Without an ID, the listing would continue after all versions of the key.
    const lastId = last && textIn(page, 'NextKeyMarker') === '' ? textIn(last.element, 'VersionId') : ''
    return { 'key-marker': key, 'version-id-marker': textIn(page, 'NextVersionIdMarker') || lastId || undefined }
  }
  const token = textIn(page, 'NextContinuationToken')
  // A server that knows only the first version of ListObjects has markers instead of tokens.
  return token ? { 'continuation-token': token } : { marker: markerIn('NextMarker'), 'start-after': markerIn('NextMarker') }
}

/** A server answers a listing with NoSuchKey only if it has taken the bucket's name for a key. That must not count as a missing object. */
function explainHostedBucket({ origin }: S3Client, bucket: string, cause: unknown): unknown {
  if (!isRefusal(cause) || cause.s3Code !== 'NoSuchKey') return cause
  const { protocol, host, hostname } = new URL(origin)
  const [first, ...rest] = host.split('.')
  const [named, server] = rest.length > 0 && /[a-z]/.test(hostname) ? [first, rest.join('.')] : ['BUCKET', 'SERVER']
  return new SepiolaError(
    'EINVAL',
    `the host of ${origin} already names a bucket, so '${bucket}' is a folder in it; write the URL as ${protocol}//${server}/${named}/${bucket}, and pass --virtual-hosted if the server requires it`,
    { cause },
  )
}

/** Recognizes a listing that runs in a circle, with constant memory (Brent's algorithm). */
class Trail {
  #steps = 0
  #previous = ''
  #milestone = ''

  has(mark: string): boolean {
    return mark === this.#previous || mark === this.#milestone
  }
  add(mark: string): void {
    this.#previous = mark
    if ((this.#steps & ++this.#steps) === 0) this.#milestone = mark
  }
}

/** @throws SepiolaError EOPNOTSUPP if the server does not list versions as S3 does, and the errors of `S3Client.send`. */
export async function* listPages(client: S3Client, request: ListRequest): AsyncGenerator<ListedEntry[]> {
  const { bucket, prefix, withVersions = false, after, headers = {}, signal } = request
  const name = `the listing of ${client.origin}/${bucket}`
  const kind = withVersions ? { versions: '' } : { 'list-type': '2', 'fetch-owner': request.withOwners ? 'true' : undefined }
  const common = { ...kind, prefix, 'encoding-type': 'url', 'max-keys': request.pageSize?.toString() }
  const roots = withVersions ? ['ListVersionsResult', 'ListBucketResult'] : ['ListBucketResult']
  const [positions, ends] = [new Trail(), new Trail()]
  let emptyPages = 0

  async function read(position: Position): Promise<{ entries: ListedEntry[]; next: Position | undefined }> {
    const get = (): Promise<XmlElement> =>
      client.documentOnce(roots, { method: 'GET', bucket, query: { ...common, ...position }, headers, signal })
    const first = await get().catch((error: unknown) => Promise.reject(explainHostedBucket(client, bucket, error)))
    const second = request.rereadsShortPages && lengthOf(first) < (request.pageSize ?? 0) ? await get() : first
    const page = lengthOf(first) > lengthOf(second) ? first : second
    if (page.name !== roots[0]) throw new SepiolaError('EOPNOTSUPP', `${client.origin} does not list the versions of ${bucket} as S3 does`)
    const decode = page.all('EncodingType')[0]?.text === 'url' ? keyIn : textIn
    const entries = page.children
      .filter((element) => ENTRIES.includes(element.name))
      .map((element) => {
        const size = element.name === 'DeleteMarker' ? 0 : Number(textIn(element, 'Size') || Number.NaN)
        return { key: decode(element, 'Key'), size, element }
      })
    const invalid = entries.find(({ key, size }) => key === '' || !(size >= 0 && Number.isSafeInteger(size)))
    if (invalid) throw wrongAnswer(name, `has no valid name or size for the key ${JSON.stringify(invalid.key)}`)
    const [count, truncated] = [Number(textIn(page, 'KeyCount')), textIn(page, 'IsTruncated').toLowerCase()]
    if (count > entries.length + page.all('CommonPrefixes').length) throw wrongAnswer(name, `has ${entries.length} of ${count} entries`)
    if (truncated !== 'true' && truncated !== 'false') throw wrongAnswer(name, 'does not say whether it is truncated')

    const last = entries.at(-1)
    const end = last && JSON.stringify([last.key, textIn(last.element, 'VersionId')])
    if (truncated === 'false') return { entries, next: undefined }
    const next = positionAfter(page, decode, last, withVersions)
    const isStuck = end === undefined ? emptyPages >= EMPTY_PAGES_MAX : ends.has(end)
    if (isStuck || !Object.values(next).some(Boolean) || positions.has(JSON.stringify(next)))
      throw wrongAnswer(name, 'is truncated but does not advance')
    if (end !== undefined) ends.add(end)
    emptyPages = last ? 0 : emptyPages + 1
    return { entries, next }
  }

  for (let position: Position | undefined = { 'key-marker': after?.key, 'version-id-marker': after?.id }; position; ) {
    const at: Position = position
    positions.add(JSON.stringify(at))
    const { entries, next } = await client.retry(() => read(at), signal)
    yield entries
    position = next
  }
}

/** Lists the current objects under a prefix. */
export async function* listObjects(client: S3Client, bucket: string, prefix: string, signal?: AbortSignal): AsyncGenerator<ListedEntry> {
  for await (const page of listPages(client, { bucket, prefix, signal })) yield* page.filter(({ key }) => key.startsWith(prefix))
}
