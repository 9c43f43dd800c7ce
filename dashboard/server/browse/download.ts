// Streams stored data, or a range of it, to the browser with backpressure.
//
// Stored content never runs in the dashboard's origin: each response is a sandboxed attachment, and never has the stored content type.
import { pipeline } from 'node:stream/promises'
import { isMediaType } from '../../contract/browse.ts'
import { type Call, HttpError } from '../http/route.ts'

const PIECE_BYTES = 2 << 20

export interface Content {
  /** The last path segment becomes the file name. */
  readonly name: string
  readonly size: number
  /** Changes with the content, so that a download resumes only if the content is unchanged. */
  readonly etag: string
  read(offset: number, length: number): Promise<Uint8Array>
}

/**
 * Parses a Range header; `end` is exclusive. Returns undefined unless it is a single range, and the header is then ignored, as HTTP allows.
 */
export function rangeOf(header: string | undefined, size: number): { start: number; end: number } | undefined {
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/.exec(header ?? '') ?? []
  if (first === '') return last === '' ? undefined : { start: Math.max(0, size - Number(last)), end: size }
  if (last === '') return { start: Number(first), end: size }
  return Number(last) < Number(first) ? undefined : { start: Number(first), end: Math.min(size, Number(last) + 1) }
}

/** Returns a Content-Disposition value as specified in RFC 6266. */
export function attachment(name: string): string {
  const file = (name.split('/').findLast((part) => part !== '') ?? 'download').replace(/[\p{Cc}\p{Cs}]/gu, '_')
  const encoded = encodeURIComponent(file).replace(/['()*]/g, (c) => `%${c.charCodeAt(0).toString(16)}`)
  return `attachment; filename="${file.replace(/[^\w .-]/g, '_')}"; filename*=UTF-8''${encoded}`
}

export const attachmentHeaders = (name: string, type: string, length: number) => ({
  'content-type': type,
  'content-disposition': attachment(name),
  'content-security-policy': "sandbox; default-src 'none'",
  'x-content-type-options': 'nosniff',
  'content-length': length,
})

/** A player recognizes an HLS playlist whatever its type, and requests the URLs in it. These can quote the token in the playlist's URL. */
const isPlaylist = (bytes: Uint8Array): boolean => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes('#EXTM3U')

export async function download({ request, response, query }: Call, { name, size, etag, read }: Content): Promise<void> {
  const range = (request.headers['if-range'] ?? etag) === etag ? rangeOf(request.headers.range, size) : undefined
  const { start, end } = range ?? { start: 0, end: size }
  if (range && start >= end) return void response.writeHead(416, { 'content-range': `bytes */${size}` }).end()
  const piece = async (offset: number): Promise<Uint8Array> => {
    const length = Math.min(PIECE_BYTES, end - offset)
    const bytes = length === 0 ? new Uint8Array() : await read(offset, length)
    if (bytes.length !== length) throw new Error(`${name} was truncated during the download; download it again`)
    return bytes
  }
  // Read before sending the headers, while a failure can still be reported as an error response.
  const first = await piece(start)
  const type = query.get('as') ?? ''
  if (/^(audio|video)/.test(type) && start === 0 && isPlaylist(first))
    throw new HttpError(415, `${name} is a playlist, which is not played`)
  response.writeHead(range ? 206 : 200, {
    ...attachmentHeaders(name, isMediaType(type) ? type : 'application/octet-stream', end - start),
    'accept-ranges': 'bytes',
    etag,
    ...(range && { 'content-range': `bytes ${start}-${end - 1}/${size}` }),
  })
  await pipeline(async function* () {
    yield first
    for (let offset = start + PIECE_BYTES; offset < end; offset += PIECE_BYTES) yield await piece(offset)
  }, response)
}
