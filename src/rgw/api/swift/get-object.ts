// GET and HEAD of a Swift object: preconditions, single and multiple ranges, and raw manifests.

import { quoted, type S3Response } from '../../http/response.ts'
import { NO_DATA } from '../../service/objects/object-data.ts'
import { checkRead, rangeHolds } from '../../service/objects/preconditions.ts'
import { expectedRangeOf, parseRange, spanOf } from '../../service/objects/ranges.ts'
import type { SwiftCall, SwiftOperation } from './call.ts'
import { bytesContent, type Content, jsonContent, open, type StoredContent } from './content.ts'
import { SwiftError } from './errors.ts'
import { isStatic, largeContent, orManifest, staticSegments } from './large-objects.ts'
import { metadataHeaders } from './metadata.ts'
import { tempUrlHeaders } from './temp-url.ts'
import { versionHeader } from './write.ts'

const RANGES_MAX = 50

interface Span {
  readonly from: number
  readonly to: number
}

interface Piece extends Span {
  readonly content: Content
}

/** Returns no ranges for an invalid header, so that the whole object is sent, as HTTP requires. @throws SwiftError 416. */
function spansOf(header: string | undefined, size: number): Span[] {
  const ranges = header?.split(',').map((one, n) => (n === 0 ? one : `bytes=${one}`)) ?? []
  if (ranges.length === 0 || !ranges.every(parseRange)) return []
  const refuse = (message: string): SwiftError => new SwiftError(416, message, { 'content-range': `bytes */${size}` })
  if (ranges.length > RANGES_MAX) throw refuse(`The Range header has more than the limit of ${RANGES_MAX} ranges.`)
  const inside = ranges.filter((text) => {
    const { first, last = 0 } = parseRange(text) ?? {}
    return (first ?? Math.max(0, size - last)) < size
  })
  if (inside.length === 0) throw refuse('The requested range is outside the object.')
  return inside.map((text) => spanOf(text, size))
}

/** Reads the first bytes before the status is sent, so that a bad first segment causes an error response instead of a closed connection. */
async function begun(chunks: AsyncGenerator<Uint8Array, void>): Promise<AsyncIterable<Uint8Array>> {
  const first = [await chunks.next()]
  const iterator: AsyncIterator<Uint8Array, void> = { next: async () => first.pop() ?? chunks.next(), return: () => chunks.return() }
  return { [Symbol.asyncIterator]: () => iterator }
}

const contentRange = ({ from, to }: Span, size: number): string => `bytes ${from}-${to - 1}/${size}`

function severalRanges(boundary: string, content: Content, spans: readonly Span[], headers: Record<string, string>): S3Response {
  const opening = (span: Span): Buffer =>
    Buffer.from(
      `\r\n--${boundary}\r\nContent-Type: ${headers['content-type']}\r\nContent-Range: ${contentRange(span, content.size)}\r\n\r\n`,
      'latin1',
    )
  const text = (bytes: Uint8Array): Piece => ({ content: bytesContent(bytes), from: 0, to: bytes.byteLength })
  const pieces = [...spans.flatMap((span) => [text(opening(span)), { content, ...span }]), text(Buffer.from(`\r\n--${boundary}--`))]
  async function* resume(offset: number): AsyncGenerator<Uint8Array> {
    let skip = offset
    for (const { content, from, to } of pieces) {
      if (skip < to - from) yield* content.read(from + skip, to)
      skip = Math.max(0, skip - (to - from))
    }
  }
  const length = pieces.reduce((sum, { from, to }) => sum + to - from, 0)
  const multipart = { ...headers, 'content-type': `multipart/byteranges; boundary=${boundary}` }
  return { status: 206, headers: multipart, length, body: resume(0), resume }
}

/** Returns the content that the client requests (the object, its segments or its manifest) and the matching headers. */
async function viewOf(call: SwiftCall, stored: StoredContent): Promise<[Content, Record<string, string>]> {
  const joined = await largeContent(call, stored)
  // Swift clients take a quoted ETag to mean that it is not the MD5 of the bytes.
  if (joined) return [joined, { etag: quoted(joined.etag) }]
  if (!isStatic(stored)) return [stored, { etag: stored.head.parts > 0 ? quoted(stored.etag) : stored.etag }]
  const segments = await staticSegments(call, stored)
  const asPut = segments.map(({ name, hash, bytes, range }) => ({ path: name, etag: hash, size_bytes: bytes, range }))
  const manifest = jsonContent(call.query.get('format') === 'raw' ? asPut : segments)
  call.memory.charge(manifest.size)
  return [manifest, { etag: manifest.etag, 'content-type': 'application/json; charset=utf-8' }]
}

export const getObject: SwiftOperation = async (call) => {
  const range = call.headers.get('range')
  const stored = await open(call, orManifest(call.method === 'HEAD' ? NO_DATA : expectedRangeOf(call)), range?.includes(','))
  const [content, own] = await viewOf(call, stored)
  const all = { ...metadataHeaders(call, stored.head), ...own, ...versionHeader(stored), 'accept-ranges': 'bytes' }
  const headers = call.tempUrlCovers ? tempUrlHeaders(call, all) : all
  const { size, etag } = content
  const head = { ...stored.head, etag }
  if (checkRead(call.headers, head) === 'not modified') return { status: 304, headers }
  if (call.method === 'HEAD') return { status: 200, headers, length: size }
  const spans = call.headers.get('if-range') === etag || rangeHolds(call.headers, head) ? spansOf(range, size) : []
  if (spans.length > 1) return severalRanges(call.id, content, spans, headers)
  const [span] = spans
  const { from, to } = span ?? { from: 0, to: size }
  const resume = (offset: number): AsyncGenerator<Uint8Array, void> => content.read(from + offset, to)
  const ranged = { ...headers, 'content-range': span && contentRange(span, size) }
  return { status: span ? 206 : 200, headers: ranged, length: to - from, body: await begun(resume(0)), resume }
}
