// Lists everything below a folder that the caller may list, in the order of the keys, with one page in memory for each level.
//
// One listing covers all subfolders if the caller may request it. Otherwise the walk descends folder by folder, and reports each folder that
// it may not list.
import { compareUtf8, unless } from '../../../../../src/base/mod.ts'
import { textIn } from '../../../../../src/s3/client/mod.ts'
import { parseTrustedXml, type XmlElement } from '../../../../../src/s3/xml/mod.ts'
import type { SpaceKind } from '../../../../contract/survey.ts'
import { hasStatus } from '../../../http/route.ts'
import type { SendS3 } from '../../../s3/gateways.ts'
import { isSo, keyIn } from '../listings.ts'

/** One of S3's listings of a bucket. */
export interface Listing {
  readonly query: Readonly<Record<string, string>>
  readonly root: string
  /** What it lists. */
  readonly kinds: readonly SpaceKind[]
  /** Returns the parameters that request the page after this one. */
  after(page: XmlElement): Record<string, string | undefined>
}

const markers = (parameter: string, element: string) => (page: XmlElement) => ({
  'key-marker': keyIn(page, 'NextKeyMarker'),
  [parameter]: textIn(page, element) || undefined,
})
export const OBJECTS: Listing = {
  query: { 'list-type': '2' },
  root: 'ListBucketResult',
  kinds: ['current'],
  after: (page) => ({ 'continuation-token': textIn(page, 'NextContinuationToken') }),
}
export const VERSIONS: Listing = {
  query: { versions: '' },
  root: 'ListVersionsResult',
  kinds: ['current', 'old'],
  after: markers('version-id-marker', 'NextVersionIdMarker'),
}
export const UPLOADS: Listing = {
  query: { uploads: '' },
  root: 'ListMultipartUploadsResult',
  kinds: ['uploads'],
  after: markers('upload-id-marker', 'NextUploadIdMarker'),
}

export interface Found {
  readonly key: string
  readonly kind: SpaceKind
  /** The entry of the listing. Absent if `key` is a folder in which the caller may not list this kind. */
  readonly element?: XmlElement
}

function kindOf(element: XmlElement): SpaceKind {
  if (element.name === 'Upload') return 'uploads'
  return element.name === 'Contents' || isSo(element, 'IsLatest') ? 'current' : 'old'
}

const entriesOf = (page: XmlElement): { key: string; element: XmlElement }[] =>
  ['Contents', 'Version', 'DeleteMarker', 'Upload', 'CommonPrefixes']
    .flatMap((name) => page.all(name).map((element) => ({ key: keyIn(element, name === 'CommonPrefixes' ? 'Prefix' : 'Key'), element })))
    .sort((a, b) => compareUtf8(a.key, b.key))

export class Walk {
  readonly #ask: SendS3
  readonly #bucket: string
  readonly #listings: readonly [Listing, ...Listing[]]

  /** @param listings the wanted listing, and then the listings that can replace a part of it. */
  constructor(ask: SendS3, bucket: string, ...listings: [Listing, ...Listing[]]) {
    this.#ask = ask
    this.#bucket = bucket
    this.#listings = listings
  }

  /** @param after a key below `prefix` after which a walk of OBJECTS continues, or ''. */
  async *below(prefix: string, after = ''): AsyncGenerator<Found> {
    const denied = (listed: readonly SpaceKind[]): Found[] =>
      this.#listings[0].kinds.filter((kind) => after === '' && !listed.includes(kind)).map((kind) => ({ key: prefix, kind }))
    for (const delimiter of [undefined, '/']) {
      for (const listing of this.#listings) {
        const read = (position: object) => this.#page(listing, { prefix, delimiter, ...position })
        let page = await unless(read({ 'start-after': after || undefined }), hasStatus(403))
        if (!page) continue
        yield* denied(listing.kinds)
        const slash = after.indexOf('/', prefix.length)
        if (delimiter && slash >= 0) yield* this.below(after.slice(0, slash + 1), after)
        for (; page; page = isSo(page, 'IsTruncated') ? await read(listing.after(page)) : undefined) {
          for (const { key, element } of entriesOf(page)) {
            if (element.name !== 'CommonPrefixes') yield { key, kind: kindOf(element), element }
            else if (!after.startsWith(key)) yield* this.below(key)
          }
        }
        return
      }
    }
    yield* denied([])
  }

  async #page({ query, root }: Listing, more: Record<string, string | undefined>): Promise<XmlElement> {
    const { body } = await this.#ask({ method: 'GET', bucket: this.#bucket, query: { ...query, 'encoding-type': 'url', ...more } })
    return parseTrustedXml(body, root)
  }
}
