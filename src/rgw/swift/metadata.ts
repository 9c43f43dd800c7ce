// An object's metadata between Swift's headers and the record that S3 shares.
import type { Head, Metadata } from '../bucket/layout.ts'
import { headerText, standard } from '../s3/metadata.ts'
import { httpTime } from '../s3/operation.ts'
import { at, decodePath, isTrue, type SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'
import { timestamp } from './formats.ts'
import { changedItems, itemChanges, itemHeaders } from './metadata-items.ts'

const UNKNOWN_TYPE = 'application/octet-stream'
/** Swift's clients leave it to the server to tell a type by the name's extension. */
const typesByExtension = new Map([
  ...['css', 'csv', 'html'].map((name) => [name, `text/${name}`] as const),
  ...['avif', 'gif', 'jpeg', 'png', 'webp'].map((name) => [name, `image/${name}`] as const),
  ...['json', 'pdf', 'wasm', 'xml', 'zip'].map((name) => [name, `application/${name}`] as const),
  ...Object.entries({ htm: 'text/html', js: 'text/javascript', txt: 'text/plain', jpg: 'image/jpeg', svg: 'image/svg+xml' }),
  ...Object.entries({ gz: 'application/gzip', tar: 'application/x-tar', mp3: 'audio/mpeg', mp4: 'video/mp4', webm: 'video/webm' }),
])

export const contentTypeOf = (metadata: Head['metadata']): string => metadata?.contentType || UNKNOWN_TYPE

/** @param kept what stays unless the request says otherwise. @throws SwiftError 400. */
export function metadataOf(call: SwiftCall, kept: Metadata = {}): Metadata {
  const { headers, object } = call
  const metadata: Metadata = { ...kept, user: changedItems(kept.user ?? [], itemChanges(call, 'object')) }
  for (const [header, field] of Object.entries(standard)) metadata[field] = headers.get(header) || kept[field]
  if (!metadata.contentType || isTrue(headers.get('x-detect-content-type')))
    metadata.contentType = typesByExtension.get(/\.(\w+)$/.exec(object)?.[1]?.toLowerCase() ?? '') ?? UNKNOWN_TYPE
  const prefix = headers.get('x-object-manifest')
  if (prefix === undefined) return metadata
  if (kept.large?.etag) throw new SwiftError(400, 'x-object-manifest: a static large object cannot be a dynamic one too.')
  if (at(call, decodePath(prefix)).object === '') throw new SwiftError(400, 'x-object-manifest must be CONTAINER/PREFIX.')
  return { ...metadata, large: { prefix } }
}

/** The headers of GET and HEAD, but for those that tell of the bytes. */
export function metadataHeaders(call: SwiftCall, { metadata, mtimeMs }: Head): Record<string, string> {
  const given = Object.entries(standard).flatMap(([header, field]) =>
    metadata?.[field] ? [[header, headerText(metadata[field])] as const] : [],
  )
  return {
    'content-type': UNKNOWN_TYPE,
    ...Object.fromEntries(given),
    ...itemHeaders(call, 'object', metadata?.user ?? []),
    ...(metadata?.large?.prefix ? { 'x-object-manifest': headerText(metadata.large.prefix) } : {}),
    ...(metadata?.large?.etag ? { 'x-static-large-object': 'True' } : {}),
    'last-modified': httpTime(mtimeMs),
    'x-timestamp': timestamp(mtimeMs),
  }
}
