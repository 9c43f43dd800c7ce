// A response as every API passes it to the HTTP server, and the formats of dates, ETags and keys in responses.
import type { Peer } from './request.ts'

const DAY_MS = 86_400_000

export interface S3Response {
  readonly status: number
  readonly headers?: Readonly<Record<string, string | number | undefined>>
  /** A string is sent as XML. A stream without `length` uses chunked encoding. */
  readonly body?: string | Uint8Array | AsyncIterable<Uint8Array>
  /** The Content-Length of a stream or of a HEAD response. */
  readonly length?: number
  /** For the access log: the size of the object that was written. */
  readonly objectBytes?: number
  /** Reopens the stream at an offset, so that a stalled download's data can be dropped. A chunk is valid until the next is requested. */
  readonly resume?: (offset: number) => AsyncIterable<Uint8Array>
  /** `body` has not begun, and `resume(0)` is faster for a consumer that keeps no chunk. */
  readonly startsByResuming?: true
  /** An injected fault (gateway/faults.ts): the connection closes before the response, or halfway through its body. */
  readonly cut?: 'whole' | 'half'
}

/** Returns the scheme that the client used, for URLs in responses. */
export const protocolOf = (headers: ReadonlyMap<string, string>, { secure, isProxy }: Peer): string =>
  secure || (isProxy === undefined && headers.get('x-forwarded-proto') === 'https') ? 'https' : 'http'
/** Returns the URL at which the client has reached the gateway, without a final slash. */
export const endpointOf = (headers: ReadonlyMap<string, string>, peer: Peer): string =>
  `${protocolOf(headers, peer)}://${headers.get('host') ?? ''}${peer.prefix ?? ''}`
/** Formats a time in whole seconds, like an HTTP date, so that listings and HEAD agree. */
export function isoTime(ms: number): string {
  const day = Math.floor(ms / DAY_MS)
  // A listing formats a thousand times, and `toISOString` would be its largest cost.
  const date = isoDates.get(day) ?? new Date(day * DAY_MS).toISOString().slice(0, -'00:00:00.000Z'.length)
  if (isoDates.size >= ISO_DATES_MAX) isoDates.clear()
  isoDates.set(day, date)
  return `${date}${timeOfDay(ms - day * DAY_MS)}.000Z`
}
const ISO_DATES_MAX = 4096
const isoDates = new Map<number, string>()
let lastDay = { day: Number.NaN, text: '' }
const twoDigits = (n: number): string => (n < 10 ? `0${n}` : `${n}`)
/** Formats an HTTP date. The date part is cached, because `toUTCString` costs as much as verifying a signature. */
export function httpTime(ms: number): string {
  const day = Math.floor(ms / DAY_MS)
  if (day !== lastDay.day) lastDay = { day, text: new Date(day * DAY_MS).toUTCString().slice(0, -'00:00:00 GMT'.length) }
  return `${lastDay.text}${timeOfDay(ms - day * DAY_MS)} GMT`
}
function timeOfDay(ms: number): string {
  const s = Math.floor(ms / 1000)
  return `${twoDigits(Math.floor(s / 3600))}:${twoDigits(Math.floor(s / 60) % 60)}:${twoDigits(s % 60)}`
}
export const quoted = (etag: string): string => `"${etag}"`
export const unquoted = (etag: string): string => etag.trim().replace(/^"(.*)"$/, '$1')

/** Encodes a key for encoding-type=url as AWS does: percent-encoded, except for slashes. */
export const encodeKey = (key: string, encoding: string | undefined): string =>
  encoding === 'url' && /[^\w./~-]/.test(key)
    ? encodeURIComponent(key.toWellFormed())
        .replace(/%2F/g, '/')
        .replace(/[!'()*]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`)
    : key
