// ListObjects and ListObjectsV2: GET /bucket

import { plainBucketName } from '../access/accounts.ts'
import type { DirEntry } from '../bucket/layout.ts'
import { type Listing, listObjects } from '../bucket/list.ts'
import { STANDARD } from '../bucket/storage-classes.ts'
import { S3Error } from '../common/errors.ts'
import { wholeNumber } from '../request/request.ts'
import { escapeXml, Markup, type XmlNode, xmlDocument, xmlElements } from '../xml/mod.ts'
import { ownBucket } from './authorize.ts'
import { listedMetadata } from './list-metadata.ts'
import { encodeKey, encodingType, isoTime, type Operation, ownerNode, type S3Call } from './operation.ts'
import { restoreStatus } from './restore-object.ts'

const MAX_KEYS = 1000

/** Returns the display names of owners, with one lookup per distinct owner. */
export async function ownerNames(call: S3Call, owners: Iterable<string>): Promise<Map<string, string>> {
  const names = new Map([[call.owner.id, call.owner.displayName]])
  for (const owner of owners) {
    if (!names.has(owner)) names.set(owner, (await call.store.ownerName(owner).catch(() => undefined)) ?? owner)
  }
  return names
}
const ownersOf = ({ entries }: Listing): string[] => entries.map(({ entry }) => entry.owner)

/** A page has up to 1,000 of these elements, so their fixed parts are written as text. @param more further elements for each entry. */
function contents(
  call: S3Call,
  { entries }: Listing,
  encoding: string | undefined,
  owners: Map<string, string> | undefined,
  more: readonly XmlNode[] = [],
): Markup {
  const ownerTexts = new Map([...(owners ?? [])].map(([id, name]) => [id, xmlElements({ Owner: ownerNode(id, name) })]))
  const elements = entries.map(({ key, entry }, n) => {
    const { checksumAlgorithm, checksumType, restoredUntilMs, storageClass } = entry
    const checksum =
      (checksumAlgorithm && `<ChecksumAlgorithm>${escapeXml(checksumAlgorithm)}</ChecksumAlgorithm>`) +
      (checksumType && `<ChecksumType>${escapeXml(checksumType)}</ChecksumType>`)
    const rare = restoredUntilMs > 0 || more[n] ? xmlElements({ RestoreStatus: restoreStatus(call, entry), ...more[n] }) : ''
    return (
      `<Contents><Key>${escapeXml(encodeKey(key, encoding))}</Key><LastModified>${listedTime(entry)}</LastModified>` +
      `<ETag>&quot;${escapeXml(entry.etag)}&quot;</ETag>${checksum}<Size>${entry.size}</Size>${ownerTexts.get(entry.owner) ?? ''}` +
      `<StorageClass>${storageClass ? escapeXml(storageClass) : STANDARD}</StorageClass>${rare}</Contents>`
    )
  })
  return new Markup(elements.join(''))
}
const prefixes = ({ commonPrefixes }: Listing, encoding: string | undefined): XmlNode[] =>
  commonPrefixes.map((prefix) => ({ Prefix: encodeKey(prefix, encoding) }))

export function listParameters(call: S3Call): { prefix: string; delimiter: string; max: number; encoding: 'url' | undefined } {
  const { query } = call
  // Ceph's allow-unordered extension permits any order, so the sorted order is returned.
  if (query.get('allow-unordered') === 'true' && query.get('delimiter'))
    throw new S3Error('InvalidArgument', 'allow-unordered cannot be used with a delimiter.', { ArgumentName: 'allow-unordered' })
  return {
    prefix: query.get('prefix') ?? '',
    delimiter: query.get('delimiter') ?? '',
    max: wholeNumber('max-keys', query.get('max-keys'), MAX_KEYS, 0, MAX_KEYS),
    encoding: encodingType(query),
  }
}

export const listObjectsV1: Operation = async (call) => {
  const { prefix, delimiter, max, encoding } = listParameters(call)
  const marker = call.query.get('marker') ?? ''
  const bucket = await ownBucket(call)
  const listing = await listObjects(call.store.context, call.store.index, bucket, { prefix, delimiter, after: marker, max })
  const encode = (text: string): string => encodeKey(text, encoding)
  return {
    status: 200,
    body: xmlDocument('ListBucketResult', {
      Name: plainBucketName(bucket.name),
      Prefix: encode(prefix),
      Marker: encode(marker),
      // Without a delimiter, clients can use the last key. Some clients still require this element.
      NextMarker: listing.truncated ? encode(listing.last) : undefined,
      MaxKeys: max,
      Delimiter: delimiter === '' ? undefined : encode(delimiter),
      EncodingType: encoding,
      IsTruncated: listing.truncated,
      '': contents(call, listing, encoding, await ownerNames(call, ownersOf(listing))),
      CommonPrefixes: prefixes(listing, encoding),
    }),
  }
}

// A token is a format version character, followed by the last returned name in Base64.
export const tokenOf = (last: string): string => `1${Buffer.from(last, 'utf8').toString('base64url')}`
export function parseToken(token: string): string {
  const text = Buffer.from(token.slice(1), 'base64url').toString('utf8')
  if (tokenOf(text) !== token)
    throw new S3Error('InvalidArgument', 'The continuation token provided is incorrect', { ArgumentName: 'continuation-token' })
  return text
}

export const listObjectsV2: Operation = async (call) => {
  const { prefix, delimiter, max, encoding } = listParameters(call)
  const { query } = call
  const token = query.get('continuation-token')
  const startAfter = query.get('start-after')
  const after = token ? parseToken(token) : (startAfter ?? '')
  const bucket = await ownBucket(call)
  const listing = await listObjects(call.store.context, call.store.index, bucket, { prefix, delimiter, after, max })
  const encode = (text: string): string => encodeKey(text, encoding)
  const more = await listedMetadata(call, bucket, listing.entries)
  const owners = query.get('fetch-owner')?.toLowerCase() === 'true' ? await ownerNames(call, ownersOf(listing)) : undefined
  return {
    status: 200,
    body: xmlDocument('ListBucketResult', {
      Name: plainBucketName(bucket.name),
      Prefix: encode(prefix),
      StartAfter: startAfter === undefined ? undefined : encode(startAfter),
      ContinuationToken: token,
      NextContinuationToken: listing.truncated ? tokenOf(listing.last) : undefined,
      KeyCount: listing.entries.length + listing.commonPrefixes.length,
      MaxKeys: max,
      Delimiter: delimiter === '' ? undefined : encode(delimiter),
      EncodingType: encoding,
      IsTruncated: listing.truncated,
      '': contents(call, listing, encoding, owners, more),
      CommonPrefixes: prefixes(listing, encoding),
    }),
  }
}

/** An imported object keeps the milliseconds that its source listed. */
export function listedTime({ mtimeMs, origin }: DirEntry): string {
  return origin ? new Date(mtimeMs).toISOString() : isoTime(mtimeMs)
}
