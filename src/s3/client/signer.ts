// Signs requests with Signature Version 4.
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

export class Signer {
  #date = { second: Number.NaN, stamp: '' }
  #key: { readonly scope: string; readonly secretKey: string; readonly bytes: Uint8Array } | undefined

  sign(request: S3Request, { origin, host, region, isVirtual }: Address, credentials: S3Credentials, nowMs: number): SignedRequest {
    const { method, bucket = '', key = '', query = {}, headers: given, body: content = '', signal } = request
    const { accessKey, secretKey, sessionToken } = credentials
    const rawPath = isVirtual ? `/${uriEncode(key, true)}` : `/${uriEncode(bucket)}${key && `/${uriEncode(key, true)}`}`
    const pairs = Object.entries(query).filter((pair): pair is [string, string] => pair[1] !== undefined)
    const body = typeof content === 'string' ? Buffer.from(content) : content
    const payloadHash = 'open' in body ? 'UNSIGNED-PAYLOAD' : body.length === 0 ? EMPTY_SHA256 : sha256Hex(body)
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
    headers.authorization = `AWS4-HMAC-SHA256 Credential=${accessKey}/${this.#key.scope}, SignedHeaders=${names.join(';')}, Signature=${signature}`
    if (method === 'PUT' || method === 'POST') headers['content-length'] = String(body.length)
    const target = pairs.length > 0 ? `${rawPath}?${canonicalQuery(pairs)}` : rawPath
    return { origin, method, target, headers, body: 'open' in body ? body.open() : body, signal }
  }
}
