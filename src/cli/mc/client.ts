// The S3 client of `mc`: signed requests to the server of an alias, and listings.
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import {
  canonicalQuery,
  canonicalRequest,
  formatAmzDate,
  scopeText,
  sha256Hex,
  sign,
  signingKey,
  stringToSign,
  uriEncode,
} from '../../rgw/access/signatures/canonical.ts'
import { parseTrustedXml, type XmlElement } from '../../rgw/http/xml/mod.ts'
import type { Alias } from './aliases.ts'

const IDLE_TIMEOUT_MS = 60_000

/** ALIAS/BUCKET/KEY. The bucket and the key may be empty. */
export interface Target {
  readonly alias: string
  readonly client: Client
  readonly bucket: string
  readonly key: string
}

interface Request {
  readonly bucket?: string
  readonly key?: string
  readonly query?: Readonly<Record<string, string>>
  readonly headers?: Readonly<Record<string, string>>
  /** A stream needs the header content-length. */
  readonly body?: string | Uint8Array | Readable
}

export interface ListEntry {
  readonly key: string
  readonly size: number
  /** A common prefix has no date. */
  readonly modified?: Date
}

/** An error response. `code` is S3's error code, or the HTTP status if the response has no body. */
export class ServerError extends Error {
  readonly code: string
  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}

/** Returns a rejection handler that ignores the errors with these codes. */
export const ignoring =
  (...codes: string[]) =>
  (error: unknown): undefined => {
    if (!(error instanceof ServerError && codes.includes(error.code))) throw error
  }

export const textIn = (element: XmlElement, name: string): string => element.one(name)?.text ?? ''
/** Decodes a key in a listing with encoding-type=url. */
export const keyIn = (element: XmlElement, name = 'Key'): string => decodeURIComponent(textIn(element, name).replaceAll('+', ' '))

function errorOf(status: number, body: Buffer, request: string): ServerError {
  let [code, message] = [String(status), 'The server sent no details.']
  try {
    if (body[0] === '{'.charCodeAt(0)) ({ Code: code, Message: message } = JSON.parse(body.toString()))
    else {
      const error = parseTrustedXml(body, 'Error')
      ;[code, message] = [textIn(error, 'Code'), textIn(error, 'Message')]
    }
  } catch {
    // The response to HEAD has no body, and a proxy sends HTML.
  }
  return new ServerError(code, `${request} failed with ${code}: ${message}`)
}

export class Client {
  readonly alias: Alias
  readonly #isInsecure: boolean

  constructor(alias: Alias, isInsecure: boolean) {
    this.alias = alias
    this.#isInsecure = isInsecure
  }

  /** Sends a request, and resolves when the response begins. @throws ServerError, Error. */
  async open(method: string, { bucket = '', key = '', query = {}, headers: given, body = '' }: Request): Promise<IncomingMessage> {
    const url = new URL(this.alias.url)
    const rawPath = `/${uriEncode(bucket)}${key && `/${uriEncode(key, true)}`}`
    const pairs = Object.entries(query)
    const isStream = body instanceof Readable
    const headers = { ...given, host: url.host, 'x-amz-content-sha256': isStream ? 'UNSIGNED-PAYLOAD' : sha256Hex(body) }
    const options = {
      method,
      path: pairs.length > 0 ? `${rawPath}?${canonicalQuery(pairs)}` : rawPath,
      headers: this.alias.accessKey ? this.#signed(method, rawPath, pairs, headers) : headers,
      rejectUnauthorized: !this.#isInsecure,
      timeout: IDLE_TIMEOUT_MS,
    }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, resolve)
      request.on('timeout', () => request.destroy(new Error(`no response for ${IDLE_TIMEOUT_MS / 1000} seconds`)))
      request.on('error', (cause: NodeJS.ErrnoException) => reject(new Error(`cannot reach ${url.origin}: ${cause.message || cause.code}`)))
      if (!isStream) return void request.end(body)
      body.on('error', reject).on('error', () => request.destroy())
      body.pipe(request)
    })
    const { statusCode = 0 } = response
    if (statusCode >= 300) throw errorOf(statusCode, await buffer(response), `${method} ${url.origin}${rawPath}`)
    return response
  }

  #signed(method: string, rawPath: string, query: [string, string][], given: Record<string, string>): Record<string, string> {
    const { accessKey, secretKey, sessionToken } = this.alias
    const stamp = formatAmzDate(Date.now())
    // Sepiola accepts any region in a signature.
    const scope = { date: stamp.slice(0, 8), region: 'us-east-1', service: 's3' }
    const headers = { ...given, 'x-amz-date': stamp, ...(sessionToken && { 'x-amz-security-token': sessionToken }) }
    const names = Object.keys(headers).sort()
    const head = { method, rawPath, query, headers: new Map(Object.entries(headers)) }
    const canonical = canonicalRequest(head, names, given['x-amz-content-sha256'] as string)
    const signature = sign(signingKey(secretKey, scope), stringToSign(stamp, scope, canonical))
    const credential = `Credential=${accessKey}/${scopeText(scope)}`
    return { ...headers, authorization: `AWS4-HMAC-SHA256 ${credential}, SignedHeaders=${names.join(';')}, Signature=${signature}` }
  }

  /** Sends a request. @returns the body of the response. @throws ServerError, Error. */
  async send(method: string, request: Request): Promise<Buffer> {
    return buffer(await this.open(method, request))
  }

  async document(root: string, request: Request): Promise<XmlElement> {
    return parseTrustedXml(await this.send('GET', request), root)
  }

  async *list(bucket: string, prefix: string, isRecursive: boolean): AsyncGenerator<ListEntry> {
    let token = ''
    do {
      const query = { 'list-type': '2', 'encoding-type': 'url', prefix, ...(!isRecursive && { delimiter: '/' }) }
      const page = await this.document('ListBucketResult', { bucket, query: { ...query, ...(token && { 'continuation-token': token }) } })
      for (const one of page.all('Contents'))
        yield { key: keyIn(one), size: Number(textIn(one, 'Size')), modified: new Date(textIn(one, 'LastModified')) }
      for (const one of page.all('CommonPrefixes')) yield { key: keyIn(one, 'Prefix'), size: 0 }
      token = textIn(page, 'NextContinuationToken')
    } while (token)
  }

  /** Returns `key/` if that folder has objects, and otherwise `key`. MinIO's client chooses a prefix in the same way. */
  async prefixFor(bucket: string, key: string): Promise<string> {
    if (key === '' || key.endsWith('/')) return key
    return (await this.list(bucket, `${key}/`, false).next()).done ? key : `${key}/`
  }
}
