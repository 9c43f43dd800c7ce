// Signs requests with Signature Version 4, in a header or as a presigned URL.
import {
  canonicalQuery,
  canonicalRequest,
  EMPTY_SHA256,
  formatAmzDate,
  scopeText,
  sha256Hex,
  sign,
  signingKey,
  stringToSign,
  uriEncode,
} from '../signature.ts'
import type { Address } from './addresses.ts'
import type { S3Credentials, S3Request, SignedRequest } from './types.ts'

/** Proxies and Google's front end rewrite this header. */
const UNSIGNED = 'accept-encoding'

const ALGORITHM = 'AWS4-HMAC-SHA256'
export const UNSIGNED_PAYLOAD = 'UNSIGNED-PAYLOAD'

/** Returns the encoded path of a bucket or an object, which is also the value of x-amz-copy-source. */
export const pathOf = ({ bucket = '', key = '' }: Pick<S3Request, 'bucket' | 'key'>): string =>
  `/${uriEncode(bucket)}${key && `/${uriEncode(key, true)}`}`

const pairsOf = (query: S3Request['query'] = {}): [string, string][] =>
  Object.entries(query).filter((pair): pair is [string, string] => pair[1] !== undefined)

export class Signer {
  #date = { second: Number.NaN, stamp: '' }
  #key: { readonly scope: string; readonly secretKey: string; readonly bytes: Uint8Array } | undefined

  sign(request: S3Request, { origin, host, region, isVirtual }: Address, credentials: S3Credentials, nowMs: number): SignedRequest {
    const { method, key = '', query, headers: given, body: content = '', signal } = request
    const { accessKey, secretKey, sessionToken } = credentials
    const rawPath = isVirtual ? `/${uriEncode(key, true)}` : pathOf(request)
    const pairs = pairsOf(query)
    const body = typeof content === 'string' ? Buffer.from(content) : content
    const payloadHash =
      given?.['x-amz-content-sha256'] ?? ('open' in body ? UNSIGNED_PAYLOAD : body.length === 0 ? EMPTY_SHA256 : sha256Hex(body))
    const second = Math.floor(nowMs / 1000)
    if (this.#date.second !== second) this.#date = { second, stamp: formatAmzDate(nowMs) }
    const { stamp } = this.#date
    const headers: Record<string, string> = Object.assign({}, given, { host, 'x-amz-content-sha256': payloadHash, 'x-amz-date': stamp })
    if (sessionToken) headers['x-amz-security-token'] = sessionToken

    const scope = { date: stamp.slice(0, 8), region, service: 's3' }
    if (this.#key?.scope !== scopeText(scope) || this.#key.secretKey !== secretKey)
      this.#key = { scope: scopeText(scope), secretKey, bytes: signingKey(secretKey, scope) }
    const names = Object.keys(headers)
      .filter((name) => name !== UNSIGNED)
      .sort()
    const canonical = canonicalRequest({ method, rawPath, query: pairs, headers: new Map(Object.entries(headers)) }, names, payloadHash)
    const signature = sign(this.#key.bytes, stringToSign(stamp, scope, canonical))
    if (accessKey)
      headers.authorization = `${ALGORITHM} Credential=${accessKey}/${this.#key.scope}, SignedHeaders=${names.join(';')}, Signature=${signature}`
    if (method === 'PUT' || method === 'POST') headers['content-length'] = String(body.length)
    const target = pairs.length > 0 ? `${rawPath}?${canonicalQuery(pairs)}` : rawPath
    return { origin, method, target, headers, body: 'open' in body ? body.open() : body, signal }
  }
}

export interface Presigning {
  /** The server's URL. It may end with the path under which a proxy forwards to the server. */
  readonly url: string
  readonly region: string
  readonly credentials: S3Credentials
  readonly nowMs: number
  readonly seconds: number
}

/** Returns a URL with which anyone can send the request until it expires. */
export function presign(request: Pick<S3Request, 'method' | 'bucket' | 'key' | 'query'>, presigning: Presigning): string {
  const { url, region, credentials, nowMs, seconds } = presigning
  const { host, pathname } = new URL(url)
  const stamp = formatAmzDate(nowMs)
  const scope = { date: stamp.slice(0, 8), region, service: 's3' }
  const query = pairsOf({
    ...request.query,
    'X-Amz-Algorithm': ALGORITHM,
    'X-Amz-Credential': `${credentials.accessKey}/${scopeText(scope)}`,
    'X-Amz-Date': stamp,
    'X-Amz-Expires': String(seconds),
    'X-Amz-Security-Token': credentials.sessionToken,
    'X-Amz-SignedHeaders': 'host',
  })
  const path = pathOf(request)
  const head = { method: request.method, rawPath: pathname.replace(/\/$/, '') + path, query, headers: new Map([['host', host]]) }
  const canonical = canonicalRequest(head, ['host'], UNSIGNED_PAYLOAD)
  const signature = sign(signingKey(credentials.secretKey, scope), stringToSign(stamp, scope, canonical))
  // Clients would normalise . and .. segments and request another key. An escaped slash has the same signature as a plain one.
  const literalPath = path.replace(/\/(\.\.?)\//g, '/$1%2F').replace(/\/(\.\.?)$/, '%2F$1')
  return `${url}${literalPath}?${canonicalQuery(query)}&X-Amz-Signature=${signature}`
}
