// Lists the versions of a bucket on any S3 server, page by page.

import { reportedElsewhere } from '../../base/mod.ts'
import { type ListedEntry, listPages, textIn, unquoted, wrongAnswer } from '../../s3/client/mod.ts'
import type { Job, S3Bucket, Version } from './types.ts'

export const PAGE_SIZE = 1000

export interface ListRequest {
  readonly prefix: string
  /** If false, only the current objects are listed, which every server supports. */
  readonly withVersions: boolean
  readonly after?: Pick<Version, 'key' | 'id'> | undefined
}

function versionOf({ client, bucket }: S3Bucket, { key, size, element: entry }: ListedEntry): Version {
  const isMarker = entry.name === 'DeleteMarker'
  const version = {
    key,
    id: textIn(entry, 'VersionId') || 'null',
    mtimeMs: Date.parse(textIn(entry, 'LastModified')),
    size,
    etag: isMarker ? '' : unquoted(textIn(entry, 'ETag')),
    isMarker,
    isLatest: textIn(entry, 'IsLatest') !== 'false',
    owner: entry.one('Owner')?.one('ID')?.text ?? '',
  }
  if (version.mtimeMs >= 0) return version
  throw wrongAnswer(`the listing of ${client.origin}/${bucket}`, `has no valid date for the key ${JSON.stringify(key)}`)
}

export async function* listVersions(job: Job, place: S3Bucket, request: ListRequest): AsyncGenerator<Version[]> {
  const paging = {
    bucket: place.bucket,
    withOwners: true,
    rereadsShortPages: true,
    pageSize: job.pageSize ?? PAGE_SIZE,
    signal: job.signal,
  }
  for await (const page of listPages(place.client, { ...request, ...paging })) yield page.map((entry) => versionOf(place, entry))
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
    page.catch(reportedElsewhere)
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
