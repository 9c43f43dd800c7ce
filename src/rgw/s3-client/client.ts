// S3Client: sends signed requests to a remote S3 server, and repeats a request after a temporary failure.
import { SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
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
} from '../signatures/canonical.ts'
import { parseTrustedXml, type XmlElement } from '../xml/mod.ts'
import { RemoteS3Error, textIn } from './errors.ts'
import { httpTransport } from './http-transport.ts'
import type { OpenResponse, S3Endpoint, S3Request, S3Response, SignedRequest, Transport } from './types.ts'

/** The largest response that `send` holds in memory. */
const RESPONSE_BYTES_MAX = 256 * 2 ** 20
const ERROR_BYTES_MAX = 2 ** 20
const RETRY_DELAY_MS = { first: 100, max: 10_000 }

export interface S3ClientOptions {
  /** How often a request is sent before a temporary failure is thrown. Default 10, which spans about 30 seconds. */
  readonly attempts?: number
  /** Default: HTTP or HTTPS. */
  readonly transport?: Transport
}

/** @throws SepiolaError EINVAL unless the text is the origin of an HTTP or HTTPS server. */
export function parseEndpointUrl(text: string): URL {
  const url = URL.parse(text)
  // The message must not repeat a password.
  if (url?.username || url?.password) throw new SepiolaError('EINVAL', 'an S3 endpoint must not contain credentials')
  if (!url || !/^https?:$/.test(url.protocol) || url.pathname !== '/' || url.search || url.hash)
    throw new SepiolaError('EINVAL', `invalid S3 endpoint '${text}': expected http://HOST[:PORT] or https://HOST[:PORT]`)
  return url
}

/** Decodes a key in a listing with encoding-type=url. */
export const keyIn = (element: XmlElement, name = 'Key'): string => decodeURIComponent(textIn(element, name).replaceAll('+', ' '))

async function collect({ body }: OpenResponse, bytesMax: number): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let length = 0
  for await (const chunk of body) {
    length += chunk.byteLength
    if (length > bytesMax) throw new SepiolaError('E2BIG', `the response of the S3 server is longer than ${bytesMax} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks, length)
}

export class S3Client {
  readonly origin: string
  readonly #env: Pick<Env, 'clock' | 'timers' | 'random'>
  readonly #endpoint: S3Endpoint
  readonly #host: string
  readonly #transport: Transport
  readonly #attempts: number
  #region: string
  #key: { readonly scope: string; readonly bytes: Uint8Array } | undefined

  /** @throws SepiolaError EINVAL. */
  constructor(env: Pick<Env, 'clock' | 'timers' | 'random'>, endpoint: S3Endpoint, options: S3ClientOptions = {}) {
    ;({ origin: this.origin, host: this.#host } = parseEndpointUrl(endpoint.url))
    this.#env = env
    this.#endpoint = endpoint
    this.#region = endpoint.region ?? 'us-east-1'
    this.#transport = options.transport ?? httpTransport(endpoint)
    this.#attempts = options.attempts ?? 10
  }

  /** Resolves when the response begins. A failure within its body is not retried. @throws RemoteS3Error, SepiolaError. */
  open(request: S3Request): Promise<OpenResponse> {
    return this.retry(() => this.#exchange(request), request.signal)
  }

  /** Resolves with the whole response. @throws RemoteS3Error, SepiolaError. */
  send(request: S3Request): Promise<S3Response<Buffer>> {
    return this.retry(() => this.sendOnce(request), request.signal)
  }

  /** Like `send`, but does not repeat the request. */
  async sendOnce(request: S3Request): Promise<S3Response<Buffer>> {
    const opened = await this.#exchange(request)
    const response = { status: opened.status, headers: opened.headers, body: await collect(opened, RESPONSE_BYTES_MAX) }
    // S3 reports a late failure of CompleteMultipartUpload and CopyObject with status 200.
    const isLateError = request.method !== 'GET' && /^\s*(?:<\?xml[^>]*>\s*)?<Error>/.test(response.body.toString('latin1', 0, 4096))
    if (isLateError) throw new RemoteS3Error(this.#describe(request), response)
    return response
  }

  /** Sends a request, and parses the response as an XML document with this root element. */
  async document(root: string, request: S3Request): Promise<XmlElement> {
    const { body } = await this.send(request)
    try {
      return parseTrustedXml(body, root)
    } catch (cause) {
      throw new SepiolaError('EBADMSG', `${this.#describe(request)} did not return a ${root}: check that this is an S3 endpoint`, { cause })
    }
  }

  /** Lists the current objects under a prefix, in key order. */
  async *list(bucket: string, prefix: string, signal?: AbortSignal): AsyncGenerator<{ key: string; size: number }> {
    let token: string | undefined
    do {
      const query = { 'list-type': '2', 'encoding-type': 'url', prefix, 'continuation-token': token }
      const page = await this.document('ListBucketResult', { method: 'GET', bucket, query, signal })
      const decode = textIn(page, 'EncodingType') === 'url' ? keyIn : textIn
      for (const entry of page.all('Contents')) yield { key: decode(entry, 'Key'), size: Number(textIn(entry, 'Size')) }
      token = textIn(page, 'NextContinuationToken')
    } while (token)
  }

  /**
   * Repeats an action after retriable errors, with growing delays.
   * @param findResult is called before each repetition. It returns a result if the failed action has taken effect after all.
   */
  async retry<T>(action: () => Promise<T>, signal?: AbortSignal, findResult?: () => Promise<T | undefined>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      signal?.throwIfAborted()
      try {
        return await action()
      } catch (error) {
        if (!(error instanceof SepiolaError && error.retriable) || attempt >= this.#attempts) throw error
      }
      const delayMs = Math.min(RETRY_DELAY_MS.first * 2 ** (attempt - 1), RETRY_DELAY_MS.max)
      await this.#wait(delayMs * (0.75 + this.#env.random.float() / 2), signal)
      const result = await findResult?.()
      if (result !== undefined) return result
    }
  }

  close(): void {
    this.#transport.close()
  }

  #wait(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        timer.cancel()
        signal?.removeEventListener('abort', wake)
        resolve()
      }
      const timer = this.#env.timers.after(delayMs, wake)
      signal?.addEventListener('abort', wake)
    })
  }

  #describe({ method, bucket = '', key = '', query = {} }: S3Request): string {
    const subresource = Object.keys(query).find((name) => query[name] === '' && name !== 'prefix')
    return `${method} ${this.origin}/${bucket}${key && `/${key}`}${subresource ? `?${subresource}` : ''}`
  }

  async #exchange(request: S3Request, mayChangeRegion = this.#endpoint.region === undefined): Promise<OpenResponse> {
    const signedRegion = this.#region
    const response = await this.#transport.exchange(this.#sign(request))
    if (response.status >= 200 && response.status < 300) return response
    const error = new RemoteS3Error(this.#describe(request), { ...response, body: await collect(response, ERROR_BYTES_MAX) })
    const { region = signedRegion } = error
    if (!mayChangeRegion || error.status !== 400 || region === signedRegion || !/^[\w-]{1,64}$/.test(region)) throw error
    this.#region = region
    return this.#exchange(request, false)
  }

  #sign({ method, bucket = '', key = '', query = {}, headers: given, body: content = '', signal }: S3Request): SignedRequest {
    const { accessKey, secretKey, sessionToken } = this.#endpoint
    const rawPath = `/${uriEncode(bucket)}${key && `/${uriEncode(key, true)}`}`
    const pairs = Object.entries(query).filter((pair): pair is [string, string] => pair[1] !== undefined)
    const body = typeof content === 'string' ? Buffer.from(content) : content
    const payloadHash = 'open' in body ? 'UNSIGNED-PAYLOAD' : body.length === 0 ? EMPTY_SHA256 : sha256Hex(body)
    const stamp = formatAmzDate(this.#env.clock.now())
    const headers: Record<string, string> = { ...given, host: this.#host, 'x-amz-content-sha256': payloadHash, 'x-amz-date': stamp }
    if (sessionToken) headers['x-amz-security-token'] = sessionToken

    const scope = { date: stamp.slice(0, 8), region: this.#region, service: 's3' }
    if (this.#key?.scope !== scopeText(scope)) this.#key = { scope: scopeText(scope), bytes: signingKey(secretKey, scope) }
    const names = Object.keys(headers).sort()
    const canonical = canonicalRequest({ method, rawPath, query: pairs, headers: new Map(Object.entries(headers)) }, names, payloadHash)
    const signature = sign(this.#key.bytes, stringToSign(stamp, scope, canonical))
    headers.authorization = `AWS4-HMAC-SHA256 Credential=${accessKey}/${this.#key.scope}, SignedHeaders=${names.join(';')}, Signature=${signature}`
    if (method === 'PUT' || method === 'POST') headers['content-length'] = String(body.length)
    const target = pairs.length > 0 ? `${rawPath}?${canonicalQuery(pairs)}` : rawPath
    return { method, target, headers, body: 'open' in body ? body.open() : body, signal }
  }
}
