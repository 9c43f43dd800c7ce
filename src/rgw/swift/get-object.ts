// GET and HEAD of an object: conditions, one range or several, and manifests as such.
import { checkRead, rangeHolds } from '../s3/conditions.ts'
import { guess, parseRange, spanOf } from '../s3/get-object.ts'
import { quoted, type S3Response } from '../s3/operation.ts'
import type { SwiftCall, SwiftOperation } from './call.ts'
import { type Content, jsonContent, open, type Stored } from './content.ts'
import { SwiftError } from './errors.ts'
import { isStatic, largeContent, staticSegments } from './large.ts'
import { metadataHeaders } from './metadata.ts'
import { tempUrlHeaders } from './temp-url.ts'

const RANGES_MAX = 50

interface Span {
  readonly from: number
  readonly to: number
}

/** None for a header that is not valid: HTTP answers that with the whole. @throws SwiftError 416. */
function spansOf(header: string | undefined, size: number): Span[] {
  const ranges = header?.split(',').map((one, n) => (n === 0 ? one : `bytes=${one}`)) ?? []
  if (ranges.length === 0 || !ranges.every(parseRange)) return []
  const refuse = (message: string): SwiftError => new SwiftError(416, message, { 'content-range': `bytes */${size}` })
  if (ranges.length > RANGES_MAX) throw refuse(`A request has at most ${RANGES_MAX} ranges.`)
  const inside = ranges.filter((text) => {
    const { first, last = 0 } = parseRange(text) ?? {}
    return (first ?? Math.max(0, size - last)) < size
  })
  if (inside.length === 0) throw refuse('The range lies outside of the object.')
  return inside.map((text) => spanOf(text, size))
}

/** Reads the first bytes before the status is sent: a bad first segment gets an error, not a cut connection. */
async function begun(chunks: AsyncGenerator<Uint8Array, void>): Promise<AsyncIterable<Uint8Array>> {
  const first = await chunks.next()
  return (async function* () {
    if (!first.done) yield first.value
    yield* chunks
  })()
}

const contentRange = ({ from, to }: Span, size: number): string => `bytes ${from}-${to - 1}/${size}`

function severalRanges(boundary: string, content: Content, spans: readonly Span[], headers: Record<string, string>): S3Response {
  const opening = (span: Span): Buffer =>
    Buffer.from(
      `\r\n--${boundary}\r\nContent-Type: ${headers['content-type']}\r\nContent-Range: ${contentRange(span, content.size)}\r\n\r\n`,
      'latin1',
    )
  const closing = Buffer.from(`\r\n--${boundary}--`)
  async function* parts(): AsyncGenerator<Uint8Array> {
    for (const span of spans) {
      yield opening(span)
      yield* content.read(span.from, span.to)
    }
    yield closing
  }
  const length = spans.reduce((sum, span) => sum + opening(span).byteLength + span.to - span.from, closing.byteLength)
  return { status: 206, headers: { ...headers, 'content-type': `multipart/byteranges; boundary=${boundary}` }, length, body: parts() }
}

/** The bytes that the client means, and the headers that come with them. */
async function viewOf(call: SwiftCall, stored: Stored): Promise<[Content, Record<string, string>]> {
  const joined = await largeContent(call, stored)
  // Quotes tell Swift's clients that an ETag is not the MD5 of the bytes.
  if (joined) return [joined, { etag: quoted(joined.etag) }]
  if (!isStatic(stored)) return [stored, { etag: stored.head.parts > 0 ? quoted(stored.etag) : stored.etag }]
  const segments = await staticSegments(stored)
  const asPut = segments.map(({ name, hash, bytes, range }) => ({ path: name, etag: hash, size_bytes: bytes, range }))
  const manifest = jsonContent(call.query.get('format') === 'raw' ? asPut : segments)
  return [manifest, { etag: manifest.etag, 'content-type': 'application/json; charset=utf-8' }]
}

export const getObject: SwiftOperation = async (call) => {
  const range = call.headers.get('range')
  const want = guess(call, call.options.get('rgw_obj_stripe_size_bytes'))
  const stored = await open(call, call.method === 'HEAD' ? undefined : want, range?.includes(','))
  const [content, own] = await viewOf(call, stored)
  const all = { ...metadataHeaders(call, stored.head), ...own, 'accept-ranges': 'bytes' }
  const headers = call.tempUrlCovers ? tempUrlHeaders(call, all) : all
  const { size, etag } = content
  const head = { ...stored.head, etag }
  if (checkRead(call.headers, head) === 'not modified') return { status: 304, headers }
  if (call.method === 'HEAD') return { status: 200, headers, length: size }
  const spans = call.headers.get('if-range') === etag || rangeHolds(call.headers, head) ? spansOf(range, size) : []
  if (spans.length > 1) return severalRanges(call.id, content, spans, headers)
  const [span] = spans
  const { from, to } = span ?? { from: 0, to: size }
  const body = await begun(content.read(from, to))
  return { status: span ? 206 : 200, headers: { ...headers, 'content-range': span && contentRange(span, size) }, length: to - from, body }
}
