// Swift object metadata: converts between Swift's headers and the record that is shared with S3.

import { httpTime } from '../../http/response.ts'
import { headerText, standard } from '../../service/objects/metadata.ts'
import type { Head, Metadata } from '../../storage/buckets/layout.ts'
import { at, decodePath, isTrue, type SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'
import { deleteAtOf } from './expiry.ts'
import { timestamp } from './formats.ts'
import { changedItems, itemChanges, itemHeaders } from './metadata-items.ts'

const UNKNOWN_TYPE = 'application/octet-stream'
/** Swift clients expect the server to infer the content type from the file extension. */
const typesByExtension = new Map([
  ...['css', 'csv', 'html'].map((name) => [name, `text/${name}`] as const),
  ...['avif', 'gif', 'jpeg', 'png', 'webp'].map((name) => [name, `image/${name}`] as const),
  ...['json', 'pdf', 'wasm', 'xml', 'zip'].map((name) => [name, `application/${name}`] as const),
  ...Object.entries({ htm: 'text/html', js: 'text/javascript', txt: 'text/plain', jpg: 'image/jpeg', svg: 'image/svg+xml' }),
  ...Object.entries({ gz: 'application/gzip', tar: 'application/x-tar', mp3: 'audio/mpeg', mp4: 'video/mp4', webm: 'video/webm' }),
])

export const contentTypeOf = (metadata: Head['metadata']): string => metadata?.contentType || UNKNOWN_TYPE

/** @param kept the metadata to keep unless the request overrides it. @throws SwiftError 400. */
export function metadataOf(call: SwiftCall, kept: Metadata = {}): Metadata {
  const { headers, object } = call
  const metadata: Metadata = { ...kept, user: changedItems(kept.user ?? [], itemChanges(call, 'object')) }
  metadata.deleteAtMs = deleteAtOf(call, kept.deleteAtMs ?? 0) || undefined
  for (const [header, field] of Object.entries(standard)) metadata[field] = headers.get(header) || kept[field]
  if (!metadata.contentType || isTrue(headers.get('x-detect-content-type')))
    metadata.contentType = typesByExtension.get(/\.(\w+)$/.exec(object)?.[1]?.toLowerCase() ?? '') ?? UNKNOWN_TYPE
  const prefix = headers.get('x-object-manifest')
  if (prefix === undefined) return metadata
  if (kept.large?.etag) throw new SwiftError(400, 'x-object-manifest cannot be set on a static large object.')
  if (at(call, decodePath(prefix)).object === '') throw new SwiftError(400, 'x-object-manifest must be CONTAINER/PREFIX.')
  return { ...metadata, large: { prefix } }
}

/** Returns the metadata headers for GET and HEAD. They exclude the ETag, the length and ranges. */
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
    ...(metadata?.deleteAtMs ? { 'x-delete-at': String(metadata.deleteAtMs / 1000) } : {}),
    'last-modified': httpTime(mtimeMs),
    'x-timestamp': timestamp(mtimeMs),
  }
}
