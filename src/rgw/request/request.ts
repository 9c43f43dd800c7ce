// An HTTP request as S3 sees it: headers in UTF-8, the query decoded, bucket and key out of path or host name. No sockets here.

import type { Random } from '../../env/mod.ts'
import { S3Error } from '../common/errors.ts'
import { toHex } from '../common/hex.ts'
import type { MemoryAccount } from '../common/memory-budget.ts'
import { isPlainPath, percentDecode, type SignedHead } from '../signatures/canonical.ts'

export const KEY_MAX_BYTES = 1024
const QUERY_PARAMETERS_MAX = 200

export const newRequestId = (random: Random): string => toHex(random.bytes(8)).toUpperCase()

/** What the HTTP shell hands in. */
export interface WireRequest {
  readonly id: string
  readonly method: string
  /** The request target as sent. */
  readonly url: string
  /** Names and values in turn, as sent, bytes as latin1. */
  readonly rawHeaders: readonly string[]
  readonly body: RawBody
  /** The client has gone. */
  readonly signal: AbortSignal
  /** Pays for what the request holds. It is closed when the response has been sent. */
  readonly memory: MemoryAccount
  /** Headers for the answer, whichever it will be. */
  addHeaders(headers: Readonly<Record<string, string>>): void
  readonly peer: Peer
  readonly notes: RequestNotes
  /** The time that its signature's date is held against; default: the gateway's. */
  readonly signersNowMs?: number | undefined
}
/** For counters and traces; filled in while the request is served. */
export interface RequestNotes {
  /** AWS's name of it, or the name of another door; '' for none. */
  operation: string
  bucket: string
  key: string
  error: S3Error | undefined
  sentBytes: number
}
export interface Peer {
  /** Undefined when it is gone already. */
  readonly address: string | undefined
  /** Whether it came over TLS. */
  readonly secure: boolean
  /** 1.2 or 1.3, if the gateway itself ends the TLS connection. */
  readonly tlsVersion?: string | undefined
}
export interface RawBody {
  /** The next bytes off the wire; undefined at the end of the message. */
  next(): Promise<Uint8Array | undefined>
  /** It is part of a message: Content-Length says how long it can be at most. */
  readonly isPart?: boolean
  /** Pays for a document that is read from this body. */
  readonly memory?: MemoryAccount
  /** Makes the pending and all later reads fail. */
  fail?(error: S3Error): void
}

export interface ParsedRequest extends SignedHead {
  /** '' for the service itself. */
  readonly bucket: string
  /** '' for the bucket itself. */
  readonly key: string
  readonly signersNowMs?: number | undefined
}

const NO_VALUES: ReadonlyMap<string, string> = new Map()

export class Query {
  readonly #values = NO_VALUES
  constructor(pairs: SignedHead['query']) {
    if (pairs.length === 0) return
    const values = new Map<string, string>()
    for (const [name, value] of pairs) if (!values.has(name)) values.set(name, value)
    this.#values = values
  }
  has(name: string): boolean {
    return this.#values.has(name)
  }
  get(name: string): string | undefined {
    return this.#values.get(name)
  }
  names(): IterableIterator<string> {
    return this.#values.keys()
  }
}

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
/** Undefined for what is not UTF-8: to put something else in its place would name another object. */
export function strictText(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes)
  } catch {
    return undefined
  }
}
// Header bytes are UTF-8; what is not can only be latin1, as some clients send (and sign as if it were UTF-8).
function headerText(name: string, raw: string): string {
  if (!/[\x80-\uffff]/.test(raw)) return raw
  const text = strictText(Buffer.from(raw, 'latin1'))
  // This one names an object: with other letters it would be another.
  if (text === undefined && name === 'x-amz-copy-source') {
    throw new S3Error('InvalidArgument', 'Copy Source must be URL-encoded UTF-8.', { ArgumentName: name })
  }
  return text ?? raw
}

function decodeText(encoded: string): string {
  if (isPlainPath(encoded)) return encoded
  const bytes = percentDecode(encoded)
  const text = bytes && strictText(bytes)
  if (text === undefined) throw new S3Error('InvalidURI')
  return text
}

function parseHeaders(raw: readonly string[]): Map<string, string> {
  const headers = new Map<string, string>()
  for (let i = 0; i + 1 < raw.length; i += 2) {
    const name = (raw[i] as string).toLowerCase()
    const value = headerText(name, raw[i + 1] as string).trim()
    const before = headers.get(name)
    headers.set(name, before === undefined ? value : `${before},${value}`)
  }
  // Some proxies empty it in order to take it away.
  if (headers.get('authorization') === '') headers.delete('authorization')
  return headers
}

function parseQuery(text: string): (readonly [string, string])[] {
  const pairs: (readonly [string, string])[] = []
  for (const part of text.split('&')) {
    if (part === '') continue
    if (pairs.length === QUERY_PARAMETERS_MAX) throw new S3Error('InvalidURI')
    const at = part.indexOf('=')
    const [name, value] = at < 0 ? [part, ''] : [part.slice(0, at), part.slice(at + 1)]
    pairs.push([decodeText(name.replaceAll('+', ' ')), decodeText(value.replaceAll('+', ' '))])
  }
  return pairs
}

let lastHost: { readonly host: string; readonly domains: readonly string[]; readonly bucket: string | undefined } | undefined

/** The bucket that a Host header names below one of the domains; undefined for path addressing. The last answer is remembered. */
export function bucketOfHost(host: string, domains: readonly string[]): string | undefined {
  if (lastHost?.host !== host || lastHost.domains !== domains) lastHost = { host, domains, bucket: readHost(host, domains) }
  return lastHost.bucket
}
function readHost(host: string, domains: readonly string[]): string | undefined {
  const name = host.replace(/\.?(:\d+)?$/, '').toLowerCase()
  let found: string | undefined
  for (const domain of domains) {
    if (name === domain) return undefined
    // One domain may lie below another; and no bucket has a name as short as that of the service.
    if (name.endsWith(`.${domain}`) && name.length - domain.length - 1 < (found?.length ?? name.length))
      found = name.slice(0, -domain.length - 1)
  }
  return found === 's3' ? undefined : found
}

/** @throws S3Error InvalidURI. */
export function parseRequest(
  wire: Pick<WireRequest, 'method' | 'url' | 'rawHeaders' | 'signersNowMs'>,
  domains: readonly string[],
): ParsedRequest {
  const headers = parseHeaders(wire.rawHeaders)
  const url = wire.url.startsWith('/') ? wire.url : wire.url.replace(/^https?:\/\/[^/?#]*/i, '')
  const hash = url.indexOf('#')
  const target = hash < 0 ? url : url.slice(0, hash)
  const mark = target.indexOf('?')
  const rawPath = (mark < 0 ? target : target.slice(0, mark)) || '/'
  if (!rawPath.startsWith('/')) throw new S3Error('InvalidURI')
  const query = mark < 0 ? [] : parseQuery(target.slice(mark + 1))
  const path = decodeText(rawPath).slice(1)
  const hosted = bucketOfHost(headers.get('host') ?? '', domains)
  const slash = path.indexOf('/')
  const bucket = hosted ?? (slash < 0 ? path : path.slice(0, slash))
  const key = hosted === undefined ? path.slice(bucket.length + 1) : path
  return { method: wire.method, rawPath, query, headers, bucket, key, signersNowMs: wire.signersNowMs }
}

/** Whether a request says that it is signed, in a header or in its URL: it is refused then unless that holds. */
export const claimsSignature = ({ headers, query }: SignedHead): boolean =>
  headers.has('authorization') || query.some(([name]) => name === 'AWSAccessKeyId' || /^x-amz-(signature|credential)$/i.test(name))

/** S3's rules for general purpose buckets. */
export const isBucketName = (name: string): boolean =>
  /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(name) &&
  !name.includes('..') &&
  !/^(\d{1,3}(\.\d{1,3}){3}$|xn--|sthree-|amzn-s3-demo-)/.test(name) &&
  !/(-s3alias|--ol-s3|\.mrap|--x-s3|--table-s3)$/.test(name)

export const CONTAINER_NAME_MAX_BYTES = 255
/** Swift's wider rules. A name that begins with AUTH_ would be taken for an account. */
export const isContainerName = (name: string): boolean =>
  /^(?!AUTH_|\.\.?$)[^\p{Cc}\p{Cs}/]+$/u.test(name) && Buffer.byteLength(name) <= CONTAINER_NAME_MAX_BYTES

/** A whole number from a query parameter. @throws S3Error InvalidArgument. */
export function wholeNumber(name: string, text: string | undefined, fallback: number, min: number, max: number): number {
  if (text === undefined || text === '') return fallback
  const n = Number(text)
  if (!/^-?\d{1,15}$/.test(text) || n < min) {
    throw new S3Error('InvalidArgument', `Argument ${name} must be an integer between ${min} and ${max}`, {
      ArgumentName: name,
      ArgumentValue: text,
    })
  }
  return Math.min(n, max)
}
