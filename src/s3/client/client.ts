// S3Client: sends signed requests to an S3 server, and repeats a request after a temporary failure.
import { SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { sleep } from '../../env/mod.ts'
import type { XmlElement } from '../xml/mod.ts'
import { type Address, Addresses } from './addresses.ts'
import { collect, faultOfBody, faultOfHead, isAboutData, isTranscoded, parseDocument, rootOf } from './answers.ts'
import { Credentials } from './credentials.ts'
import { errorFields, errorOf, isRefusal, S3CredentialsError, wrongAnswer } from './errors.ts'
import { httpTransport } from './http-transport.ts'
import { Signer } from './signer.ts'
import type { OpenResponse, S3Credentials, S3Endpoint, S3Request, S3Response, Transport } from './types.ts'

/** The largest response that `send` holds in memory. */
const RESPONSE_BYTES_MAX = 256 * 2 ** 20
const ERROR_BYTES_MAX = 2 ** 20
/** A request may need another region, a virtual host and new credentials. */
const CORRECTIONS_MAX = 3
/** A timeout takes minutes, so it is repeated less often than other failures. */
const TIMEOUTS_MAX = 2

type ClientEnv = Pick<Env, 'clock' | 'timers' | 'random'>

export interface RetryPolicy {
  /** How often a request is sent before a temporary failure is thrown. */
  readonly attempts: number
  /** The delay after the first failure. Each further delay is twice as long. */
  readonly firstDelayMs: number
  readonly maxDelayMs: number
  isTemporary(error: SepiolaError): boolean
}

/** These attempts span about 30 seconds. */
const DEFAULT_RETRIES: RetryPolicy = { attempts: 10, firstDelayMs: 100, maxDelayMs: 10_000, isTemporary: (error) => error.retriable }

export interface S3ClientOptions extends Partial<RetryPolicy> {
  /** Default: HTTP or HTTPS, through the proxies that the environment names. */
  readonly transport?: Transport
}

const isSuccess = ({ status }: OpenResponse): boolean => status >= 200 && status < 300

/** Returns a GET that meets the same error as a HEAD, and asks for as little data as possible. */
function getInsteadOf({ expectsAbsence: _, ...head }: S3Request): S3Request {
  if (!head.key) return { ...head, method: 'GET', query: { 'list-type': '2', 'max-keys': '1' } }
  return { ...head, method: 'GET', headers: { ...head.headers, ...(head.query?.['partNumber'] === undefined && { range: 'bytes=0-0' }) } }
}

/** Every method throws RemoteS3Error, S3CredentialsError or S3Outage. */
export class S3Client {
  readonly origin: string
  readonly #env: ClientEnv
  readonly #addresses: Addresses
  readonly #credentials: Credentials
  readonly #signer = new Signer()
  readonly #requesterPays: boolean
  readonly #transport: Transport
  readonly #retries: RetryPolicy

  /** @throws SepiolaError EINVAL. */
  constructor(env: ClientEnv, endpoint: S3Endpoint, { transport, ...retries }: S3ClientOptions = {}) {
    this.#env = env
    this.#addresses = new Addresses(endpoint)
    this.origin = this.#addresses.origin
    this.#credentials = new Credentials(env.clock, endpoint)
    this.#requesterPays = endpoint.requesterPays === true
    this.#transport = transport ?? httpTransport(endpoint)
    this.#retries = { ...DEFAULT_RETRIES, ...retries }
  }

  /** Returns the region for which the requests to a bucket are signed. After a first request, it is also the region of a new bucket. */
  regionOf(bucket: string): string {
    return this.#addresses.of(bucket).region
  }

  /** Resolves when the response begins. A failure within its body is not retried. */
  open(request: S3Request): Promise<OpenResponse> {
    return this.retry(() => this.#exchange(request), request.signal)
  }

  /** Resolves with the whole response. */
  send(request: S3Request): Promise<S3Response<Buffer>> {
    return this.retry(() => this.sendOnce(request), request.signal)
  }

  /** Like `send`, but does not repeat the request. */
  async sendOnce(request: S3Request): Promise<S3Response<Buffer>> {
    const response = await collect(await this.#exchange(request), RESPONSE_BYTES_MAX)
    // S3 reports a late failure of CompleteMultipartUpload and CopyObject with status 200.
    if (request.method !== 'GET' && rootOf(response.body) === 'Error') throw errorOf(this.describe(request), response)
    const fault = faultOfBody(request, response)
    if (fault) throw wrongAnswer(this.describe(request), fault)
    return response
  }

  /**
   * Sends exactly one request, and returns the response whatever its status and content are. Unlike `sendOnce`, it follows no redirect and
   * asks no further questions. It is for a caller that judges the response itself.
   * @throws S3Outage if no response arrives.
   */
  async openUnchecked(request: S3Request): Promise<OpenResponse> {
    return this.#transmit(request, this.#addresses.of(request.bucket), await this.#credentials.get())
  }

  /** Like `openUnchecked`, but resolves with the whole response. */
  async sendUnchecked(request: S3Request): Promise<S3Response<Buffer>> {
    return collect(await this.openUnchecked(request), RESPONSE_BYTES_MAX)
  }

  /** Sends a request, and parses the response as an XML document with this root element. */
  document(root: string, request: S3Request): Promise<XmlElement> {
    return this.retry(() => this.documentOnce([root], request), request.signal)
  }

  /** Like `document`, but does not repeat the request. */
  async documentOnce(roots: readonly string[], request: S3Request): Promise<XmlElement> {
    const document = parseDocument((await this.sendOnce(request)).body)
    if (document && roots.includes(document.name)) return document
    throw wrongAnswer(this.describe(request), `did not return a complete ${roots[0]}`)
  }

  /**
   * Repeats an action after temporary errors, with growing delays.
   * @param findResult is called before each repetition. It returns a result if the failed action has taken effect after all.
   */
  async retry<T>(action: () => Promise<T>, signal?: AbortSignal, findResult?: () => Promise<T | undefined>): Promise<T> {
    const { attempts, firstDelayMs, maxDelayMs, isTemporary } = this.#retries
    for (let attempt = 1, timeouts = 0; ; attempt++) {
      signal?.throwIfAborted()
      try {
        return await action()
      } catch (error) {
        if (!(error instanceof SepiolaError && isTemporary(error)) || attempt >= attempts) throw error
        if ((error.cause as { code?: unknown } | undefined)?.code === 'ETIMEDOUT' && ++timeouts === TIMEOUTS_MAX) throw error
      }
      const delayMs = Math.min(firstDelayMs * 2 ** (attempt - 1), maxDelayMs)
      await sleep(this.#env.timers, delayMs * (0.75 + this.#env.random.float() / 2), signal)
      const result = await findResult?.()
      if (result !== undefined) return result
    }
  }

  close(): void {
    this.#transport.close()
  }

  /** Names a request in a message. */
  describe({ method, bucket = '', key = '', query = {} }: S3Request): string {
    const subresource = Object.keys(query).find((name) => query[name] === '' && name !== 'prefix')
    return `${method} ${this.origin}/${bucket}${key && `/${key}`}${subresource ? `?${subresource}` : ''}`
  }

  /** Returns a successful response whose headers fit the request. */
  async #exchange(request: S3Request): Promise<OpenResponse> {
    if (request.expectsAbsence) await this.#throwErrorOfGet(request)
    let response = await this.#deliver(request)
    if (request.method !== 'PUT' && isTranscoded(response) && isAboutData(request)) response = await this.#asStored(request, response)
    const fault = faultOfHead(request, response)
    if (!fault) return response
    response.discard()
    throw wrongAnswer(this.describe(request), fault)
  }

  /** Asks again, and accepts gzip. If every request did so, many proxies would compress objects that are stored uncompressed. */
  async #asStored(request: S3Request, unpacked: OpenResponse): Promise<OpenResponse> {
    unpacked.discard()
    const packed = await this.#deliver({ ...request, headers: { ...request.headers, 'accept-encoding': 'gzip' } })
    if (!isTranscoded(packed)) return packed
    // A proxy has weakened the ETag, and may now have compressed the data.
    packed.discard()
    return this.#deliver(request)
  }

  /** Sends a request, and repeats it immediately if a refusal has led to another address or to new credentials. */
  async #deliver(request: S3Request): Promise<OpenResponse> {
    for (let corrections = 0; ; corrections++) {
      const credentials = await this.#credentials.get()
      const address = this.#addresses.of(request.bucket)
      const response = await this.#transmit(request, address, credentials)
      if (isSuccess(response)) return response
      const failure = await collect(response, ERROR_BYTES_MAX, true)
      const fields = errorFields(failure)
      const error = errorOf(this.describe(request), failure, fields)
      const mayCorrect = corrections < CORRECTIONS_MAX
      const hasMoved = (): boolean => JSON.stringify(this.#addresses.of(request.bucket)) !== JSON.stringify(address)
      this.#addresses.learn(request.bucket, address, failure, fields)
      if (mayCorrect && hasMoved()) continue
      const mayBeRefusal = (failure.status >= 400 && failure.status < 500) || failure.status === 501 || failure.status === 301
      if (request.method === 'HEAD' && fields.code === '' && mayBeRefusal) {
        await this.#throwErrorOfGet(request)
        if (mayCorrect && (hasMoved() || credentials !== (await this.#credentials.get()))) continue
      }
      if (!(mayCorrect && error instanceof S3CredentialsError && (await this.#credentials.replace(credentials)))) throw error
    }
  }

  #transmit(given: S3Request, address: Address, credentials: S3Credentials): Promise<OpenResponse> {
    const request = this.#requesterPays ? { ...given, headers: { ...given.headers, 'x-amz-request-payer': 'requester' } } : given
    return this.#transport.exchange(this.#signer.sign(request, address, credentials, this.#env.clock.now()))
  }

  /** The response to a HEAD has no error document, so a GET must name the error. Resolves if the GET finds the object. */
  async #throwErrorOfGet(head: S3Request): Promise<void> {
    try {
      const response = await this.#exchange(getInsteadOf(head))
      response.discard()
    } catch (error) {
      // An empty object has no first byte, and an archived object can be described but not read.
      const isPresent =
        isRefusal(error) && (error.s3Code === 'InvalidObjectState' || (error.s3Code === 'InvalidRange' && !head.query?.['partNumber']))
      if (!isPresent) throw error
    }
  }
}
