// Signature Version 4's canonical request and string to sign ("Authenticating Requests: AWS Signature Version 4", S3 API reference).
import { hash } from 'node:crypto'

/** The parts of a request that a signature covers, as they came off the wire. */
export interface SignedHead {
  readonly method: string
  /** The path as the client sent it, percent-encoded, without the query. */
  readonly rawPath: string
  /** Decoded names and values, in the order sent. */
  readonly query: readonly (readonly [name: string, value: string])[]
  /** Lower-case names; a repeated header's values are joined by commas. */
  readonly headers: ReadonlyMap<string, string>
  /** Takes the place of a missing x-amz-content-sha256 header, which only S3 requires. */
  readonly impliedPayloadHash?: string
  /** Behind a proxy, the addresses that the client may have signed. Default: the Host header, without a prefix. */
  readonly signedAs?: readonly { readonly host: string; readonly prefix: string }[] | undefined
}

const unreserved = /[A-Za-z0-9\-._~]/
const encoded: string[] = []
for (let byte = 0; byte < 256; byte++) {
  const c = String.fromCharCode(byte)
  encoded.push(byte < 128 && unreserved.test(c) ? c : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`)
}

/** AWS's UriEncode: every byte but A-Z a-z 0-9 - . _ ~ (and / on request) as %XX. */
export function uriEncode(text: string | Uint8Array, keepSlash = false): string {
  if (typeof text === 'string' && /^[A-Za-z0-9\-._~]*$/.test(text)) return text
  let out = ''
  for (const byte of typeof text === 'string' ? Buffer.from(text, 'utf8') : text) {
    out += keepSlash && byte === 0x2f ? '/' : (encoded[byte] as string)
  }
  return out
}

/** Whether percent-encoding and decoding leave a path unchanged, which is the common case. */
export const isPlainPath = (text: string): boolean => /^[\w./~-]*$/.test(text)

/** Percent-decoding to bytes; undefined for a broken escape. */
export function percentDecode(text: string): Buffer | undefined {
  if (!text.includes('%')) return Buffer.from(text, 'latin1')
  const out = Buffer.allocUnsafe(text.length)
  let at = 0
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i)
    if (c !== 0x25) {
      out[at++] = c
      continue
    }
    const hex = text.slice(i + 1, i + 3)
    if (!/^[0-9a-fA-F]{2}$/.test(hex)) return undefined
    out[at++] = Number.parseInt(hex, 16)
    i += 2
  }
  return out.subarray(0, at)
}

const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** @param sortsValues whether the values of a repeated parameter are sorted, as AWS specifies. */
export function canonicalQuery(query: SignedHead['query'], except?: string, sortsValues = true): string {
  if (query.length === 0) return ''
  return query
    .filter(([name]) => name !== except)
    .map(([name, value]) => [uriEncode(name), uriEncode(value)] as const)
    .sort((a, b) => compareText(a[0], b[0]) || (sortsValues ? compareText(a[1], b[1]) : 0))
    .map(([name, value]) => `${name}=${value}`)
    .join('&')
}

/**
 * Signers replace each run of white space in a header with one space, but disagree about what white space is: only spaces (AWS's SDK for
 * Go), also tabs (Java), or every Unicode space (JavaScript, Python, MinIO's SDKs).
 */
export const blankRuns = [/ +/g, /[ \t]+/g, /\s+/g] as const
const canonicalValue = (value: string, blanks: RegExp): string =>
  (blanks !== blankRuns[0] || value.includes('  ') ? value.replace(blanks, ' ') : value).trim()

/** @param except a query parameter that is not signed (X-Amz-Signature). @param blanks one of `blankRuns`. */
export function canonicalRequest(
  head: SignedHead,
  signedHeaders: readonly string[],
  payloadHash: string,
  except?: string,
  blanks: RegExp = blankRuns[0],
  sortsValues = true,
): string {
  const { rawPath } = head
  const path = isPlainPath(rawPath) ? rawPath : uriEncode(percentDecode(rawPath) ?? Buffer.from(rawPath, 'latin1'), true)
  let headers = ''
  let names: string | undefined
  for (const name of signedHeaders) {
    headers += `${name}:${canonicalValue(head.headers.get(name) ?? '', blanks)}\n`
    names = names === undefined ? name : `${names};${name}`
  }
  return `${head.method}\n${path}\n${canonicalQuery(head.query, except, sortsValues)}\n${headers}\n${names ?? ''}\n${payloadHash}`
}

export interface Scope {
  /** YYYYMMDD. */
  readonly date: string
  readonly region: string
  readonly service: string
}
export const scopeText = (scope: Scope): string => `${scope.date}/${scope.region}/${scope.service}/aws4_request`

export const sha256Hex = (data: string | Uint8Array): string => hash('sha256', data, 'hex')
export const EMPTY_SHA256 = sha256Hex('')

/** @param amzDate the request's time, YYYYMMDDTHHMMSSZ. */
export const stringToSign = (amzDate: string, scope: Scope, canonical: string): string =>
  `AWS4-HMAC-SHA256\n${amzDate}\n${scopeText(scope)}\n${sha256Hex(canonical)}`

const HMAC_BLOCK = 64
/** Reusable input buffers for the two hashes. A long text gets its own buffer. */
const INNER = Buffer.alloc(1024)
const OUTER = Buffer.alloc(HMAC_BLOCK + 32)
/**
 * Returns HMAC-SHA256 (RFC 2104) in hexadecimal, computed with two plain hashes. node:crypto's HMAC takes ten times as long, mostly to
 * create a key object. The digests are requested as strings to avoid allocating buffers.
 */
export function sign(key: Uint8Array, text: string): string {
  const short = key.byteLength > HMAC_BLOCK ? hash('sha256', key, 'buffer') : key
  const inner = HMAC_BLOCK + 3 * text.length <= INNER.length ? INNER : Buffer.allocUnsafe(HMAC_BLOCK + Buffer.byteLength(text))
  for (let i = 0; i < HMAC_BLOCK; i++) {
    const byte = i < short.length ? (short[i] as number) : 0
    inner[i] = byte ^ 0x36
    OUTER[i] = byte ^ 0x5c
  }
  const digest = hash('sha256', new Uint8Array(inner.buffer, inner.byteOffset, HMAC_BLOCK + inner.write(text, HMAC_BLOCK)), 'binary')
  for (let i = 0; i < digest.length; i++) OUTER[HMAC_BLOCK + i] = digest.charCodeAt(i)
  return sha256Hex(OUTER)
}
const hmac = (key: Uint8Array, text: string): Buffer => Buffer.from(sign(key, text), 'hex')

export const signingKey = (secret: string, scope: Scope): Buffer =>
  hmac(hmac(hmac(hmac(Buffer.from(`AWS4${secret}`), scope.date), scope.region), scope.service), 'aws4_request')

let lastDate: { readonly text: string; readonly at: number } = { text: '', at: 0 }
/** Converts YYYYMMDDTHHMMSSZ to milliseconds, or returns undefined. The last result is cached, because many requests share a second. */
export function parseAmzDate(text: string): number | undefined {
  if (text === lastDate.text) return lastDate.at
  const at = readAmzDate(text)
  if (at !== undefined) lastDate = { text, at }
  return at
}
function readAmzDate(text: string): number | undefined {
  const m = /^(\d{4})(\d{2})(\d{2})T(\d{2})(\d{2})(\d{2})Z$/.exec(text)
  if (!m) return undefined
  const [year, month, day, hour, minute, second] = m.slice(1).map(Number) as [number, number, number, number, number, number]
  const at = Date.UTC(year, month - 1, day, hour, minute, second)
  return Number.isNaN(at) || formatAmzDate(at) !== text ? undefined : at
}
export const formatAmzDate = (ms: number): string => new Date(ms).toISOString().replace(/[-:]|\.\d{3}/g, '')
