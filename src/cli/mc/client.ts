// The S3 client of `mc`: signed requests to the server of an alias, and listings.

import { createHash } from 'node:crypto'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import type { S3Request } from '../../s3/client/mod.ts'
import { errorFields, Signer, textIn } from '../../s3/client/mod.ts'
import { parseTrustedXml, type XmlElement } from '../../s3/xml/mod.ts'
import type { Alias } from './aliases.ts'

const IDLE_TIMEOUT_MS = 60_000
/** Like MinIO's client, a request is tried ten times, because scripts often start before their server listens. */
const RETRY_DELAYS_MS = [200, 400, 800, 1000, 1000, 1000, 1000, 1000, 1000]
const TRANSIENT_STATUSES = [408, 429, 500, 502, 503, 504]
/** A container's name does not resolve before it runs. */
const TRANSIENT_CAUSES = ['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH', 'ENOTFOUND', 'EAI_AGAIN']

/** ALIAS/BUCKET/KEY. The bucket and the key may be empty. */
export interface Target {
  readonly alias: string
  readonly client: Client
  readonly bucket: string
  readonly key: string
}

export type Method = S3Request['method']
type Request = Pick<S3Request, 'bucket' | 'key' | 'query' | 'headers'> & { readonly body?: Uint8Array | string }

export interface ListEntry {
  readonly key: string
  readonly size: number
  /** A common prefix has no date. */
  readonly modified?: Date
}

/** An error response. `code` is S3's error code, or the HTTP status if the response has no body. */
class ServerError extends Error {
  readonly code: string
  readonly status: number
  constructor(status: number, code: string, message: string) {
    super(message)
    this.status = status
    this.code = code
  }
}

const isTransient = (error: Error): boolean =>
  error instanceof ServerError
    ? TRANSIENT_STATUSES.includes(error.status)
    : TRANSIENT_CAUSES.includes((error.cause as NodeJS.ErrnoException | undefined)?.code ?? '')

/** Returns a rejection handler that ignores the errors with these codes. */
export const ignoring =
  (...codes: string[]) =>
  (error: unknown): undefined => {
    if (!(error instanceof ServerError && codes.includes(error.code))) throw error
  }

/** Decodes a key in a listing with encoding-type=url. */
export const keyIn = (element: XmlElement, name = 'Key'): string => decodeURIComponent(textIn(element, name).replaceAll('+', ' '))

function errorOf(status: number, body: Buffer, request: string): ServerError {
  const fields = errorFields({ status, headers: {}, body })
  const { code, message } = fields.code ? fields : { code: String(status), message: 'The server sent no details.' }
  return new ServerError(status, code, `${request} failed with ${code}: ${message}`)
}

export class Client {
  readonly alias: Alias
  readonly #isInsecure: boolean
  readonly #signer = new Signer()

  constructor(alias: Alias, isInsecure: boolean) {
    this.alias = alias
    this.#isInsecure = isInsecure
  }

  /** Sends a request, and resolves when the response begins. @throws ServerError, Error. */
  async open(method: Method, request: Request): Promise<IncomingMessage> {
    for (const delayMs of RETRY_DELAYS_MS) {
      try {
        return await this.openOnce(method, request)
      } catch (error) {
        if (!isTransient(error as Error)) throw error
      }
      await sleep(delayMs)
    }
    return this.openOnce(method, request)
  }

  async openOnce(method: Method, given: Request): Promise<IncomingMessage> {
    const { body = '' } = given
    // S3 requires this header for several settings, and for uploads to a bucket with a default retention.
    const withDigest = { ...given.headers, ...(method === 'PUT' && { 'content-md5': createHash('md5').update(body).digest('base64') }) }
    const url = new URL(this.alias.url)
    // Sepiola accepts any region in a signature.
    const address = { origin: url.origin, host: url.host, region: 'us-east-1', isVirtual: false }
    const { target, headers } = this.#signer.sign({ ...given, method, headers: withDigest }, address, this.alias, Date.now())
    const { authorization: _, ...anonymous } = headers
    const options = {
      method,
      path: target,
      headers: this.alias.accessKey ? headers : anonymous,
      rejectUnauthorized: !this.#isInsecure,
      timeout: IDLE_TIMEOUT_MS,
    }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options, resolve)
      request.on('timeout', () => request.destroy(new Error(`no response for ${IDLE_TIMEOUT_MS / 1000} seconds`)))
      request.on('error', (cause: NodeJS.ErrnoException) =>
        reject(new Error(`cannot reach ${url.origin}: ${cause.message || cause.code}`, { cause })),
      )
      request.end(body)
    })
    const { statusCode = 0 } = response
    if (statusCode >= 300) throw errorOf(statusCode, await buffer(response), `${method} ${url.origin}${target.split('?')[0]}`)
    return response
  }

  /** Sends a request. @returns the body of the response. @throws ServerError, Error. */
  async send(method: Method, request: Request): Promise<Buffer> {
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
