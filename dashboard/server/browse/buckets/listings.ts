// S3 listings: a folder of a bucket, and the versions of a key.

import { compareUtf8 } from '../../../../src/base/mod.ts'
import { textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml, type XmlElement } from '../../../../src/s3/xml/mod.ts'
import { type Entry, type KeyVersion, PAGE_ENTRIES, type Page } from '../../../contract/browse.ts'
import type { SendS3 } from '../../s3/gateways.ts'

/** The largest page that S3 returns. */
const LONG_PAGE_ENTRIES = 1000

const paged = (isLong: boolean) => ({ 'encoding-type': 'url', 'max-keys': String(isLong ? LONG_PAGE_ENTRIES : PAGE_ENTRIES) })
export const keyIn = (element: XmlElement, name: string): string => decodeURIComponent(textIn(element, name).replaceAll('+', ' '))
export const isSo = (element: XmlElement, name: string): boolean => textIn(element, name) === 'true'
const modified = (element: XmlElement): number => Date.parse(textIn(element, 'LastModified'))

export async function keysBelow(ask: SendS3, bucket: string, prefix: string, cursor: string, delimiter?: '/', isLong = false) {
  const query = { ...paged(isLong), 'list-type': '2', prefix, delimiter, 'continuation-token': cursor || undefined }
  const result = parseTrustedXml((await ask({ method: 'GET', bucket, query })).body, 'ListBucketResult')
  return {
    result,
    keys: result.all('Contents').map((one) => keyIn(one, 'Key')),
    next: textIn(result, 'NextContinuationToken') || undefined,
  }
}

export interface ListedObject {
  readonly key: string
  readonly size: number
  readonly etag: string
  readonly modifiedMs: number
}

/** Yields the objects of a folder and of all folders in it. */
export async function* objectsBelow(ask: SendS3, bucket: string, prefix: string): AsyncGenerator<ListedObject> {
  for (let cursor: string | undefined = ''; cursor !== undefined; ) {
    const { result, next } = await keysBelow(ask, bucket, prefix, cursor, undefined, true)
    cursor = next
    const objects = result
      .all('Contents')
      .map((one) => ({ key: keyIn(one, 'Key'), size: Number(textIn(one, 'Size')), etag: textIn(one, 'ETag'), modifiedMs: modified(one) }))
    // A substring would keep the whole response in memory.
    yield* structuredClone(objects)
  }
}

/** Its cursor is "VERSION/KEY". */
async function versionsBelow(ask: SendS3, bucket: string, prefix: string, cursor: string, isLong = false) {
  const [, version, key] = /^([^/]*)\/(.*)$/s.exec(cursor) ?? []
  const query = { ...paged(isLong), versions: '', prefix, delimiter: '/', 'key-marker': key, 'version-id-marker': version || undefined }
  const { body } = await ask({ method: 'GET', bucket, query })
  const result = parseTrustedXml(body, 'ListVersionsResult')
  const next = isSo(result, 'IsTruncated') ? `${textIn(result, 'NextVersionIdMarker')}/${keyIn(result, 'NextKeyMarker')}` : undefined
  return { body, result, next }
}

/** Returns the folders that contain no current object. @param folders the folders on the page of versions that follows `after`. */
async function deletedAmong(ask: SendS3, bucket: string, prefix: string, after: string, folders: readonly string[]): Promise<Set<string>> {
  const deleted = new Set(folders)
  const last = folders.at(-1)
  for (let token: string | undefined = ''; last !== undefined && token !== undefined; ) {
    const position = token ? { 'continuation-token': token } : { 'start-after': after || undefined }
    const query = { ...paged(folders.length > PAGE_ENTRIES), 'list-type': '2', prefix, delimiter: '/', ...position }
    const result = parseTrustedXml((await ask({ method: 'GET', bucket, query })).body, 'ListBucketResult')
    const current = result.all('CommonPrefixes').map((one) => keyIn(one, 'Prefix'))
    for (const folder of current) deleted.delete(folder)
    const names = [...current, ...result.all('Contents').map((one) => keyIn(one, 'Key'))]
    token = names.some((name) => compareUtf8(name, last) >= 0) ? undefined : textIn(result, 'NextContinuationToken') || undefined
  }
  return deleted
}

interface FolderQuery {
  readonly bucket: string
  readonly prefix: string
  readonly search: string
  readonly cursor: string
  readonly withDeleted: boolean
  readonly isLong: boolean
}

export async function listFolder(ask: SendS3, { bucket, prefix, search, cursor, withDeleted, isLong }: FolderQuery): Promise<Page<Entry>> {
  const { result, next } = await (withDeleted
    ? versionsBelow(ask, bucket, prefix + search, cursor, isLong)
    : keysBelow(ask, bucket, prefix + search, cursor, '/', isLong))
  const latest = (name: string): XmlElement[] => result.all(name).filter((one) => isSo(one, 'IsLatest'))
  const common = (one: XmlElement) => ({ name: keyIn(one, 'Key').slice(prefix.length), modifiedMs: modified(one) })
  const folders = result.all('CommonPrefixes').map((one) => keyIn(one, 'Prefix'))
  const deleted = await deletedAmong(ask, bucket, prefix + search, cursor.slice(cursor.indexOf('/') + 1), withDeleted ? folders : [])
  const entries = [
    ...folders.map((folder): Entry => ({ kind: deleted.has(folder) ? 'deletedFolder' : 'folder', name: folder.slice(prefix.length) })),
    ...[...result.all('Contents'), ...latest('Version')].map(
      (one): Entry => ({ kind: 'file', ...common(one), size: Number(textIn(one, 'Size')) }),
    ),
    ...latest('DeleteMarker').map((one): Entry => ({ kind: 'deleted', ...common(one) })),
  ]
  // Hide the empty object that only serves as the folder's placeholder, and its delete marker.
  return { entries: entries.filter(({ name, size }) => name !== '' || size), next }
}

/** Newest first. */
export async function listVersions(ask: SendS3, bucket: string, key: string, cursor: string): Promise<Page<KeyVersion>> {
  const { body, result, next } = await versionsBelow(ask, bucket, key, cursor)
  const entries = ['Version', 'DeleteMarker'].flatMap((kind) =>
    result
      .all(kind)
      .filter((one) => keyIn(one, 'Key') === key)
      .map((one) => ({
        id: textIn(one, 'VersionId'),
        isLatest: isSo(one, 'IsLatest'),
        isMarker: kind === 'DeleteMarker',
        size: Number(textIn(one, 'Size')),
        modifiedMs: modified(one),
      })),
  )
  // The parser loses the order between versions and delete markers, and timestamps may be equal.
  const place = ({ id }: KeyVersion): number => body.indexOf(`<VersionId>${id}<`)
  return { entries: entries.sort((a, b) => place(a) - place(b)), next: keyIn(result, 'NextKeyMarker') === key ? next : undefined }
}
