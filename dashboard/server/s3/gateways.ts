// Sends S3 requests to the cluster's own gateways, as the signed-in S3 user, or as the first S3 user for an administrator. It prefers the
// gateway that responded last, and fails over to the others.
import { hash } from 'node:crypto'
import { STATUS_CODES } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { followingEnv } from '../../../cluster/daemons/following-env.ts'
import { s3Access } from '../../../cluster/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { NO_PROXIES } from '../../../src/env/node/http/proxies.ts'
import { CONSOLE_HEADER, type ConsoleReport, describeClient, REPORT_PATH } from '../../../src/rgw/http/console-client.ts'
import {
  type S3Request as ClientRequest,
  type HeaderValues,
  httpTransport,
  type OpenResponse,
  pinnedTo,
  presign,
  S3Client,
  type S3Credentials,
  type S3Response,
  type Transport,
  textIn,
  UNSIGNED_PAYLOAD,
} from '../../../src/s3/client/mod.ts'
import { statusOf } from '../../../src/s3/errors.ts'
import { parseTrustedXml, type XmlElement } from '../../../src/s3/xml/mod.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError, type UserKey } from '../http/route.ts'
import { answerWithin, READ_MS, WRITE_MS } from '../timeouts.ts'
import { noGateway } from './store.ts'

/** These attempts span about six seconds. */
const CLIENT_ATTEMPTS = 7
/** The time that a sign-in or a change waits for each gateway to record it. */
const REPORT_MS = 2000

type Host = Pick<ClusterHost, 'dir' | 'layout' | 'onStop' | 'settings' | 'certificate'>
type Caller = Pick<Call, 'request' | 'client' | 'userKey'>

/** A gateway, and the access key that signs the requests to it. */
interface Access extends UserKey {
  readonly endpoint: string
  readonly region: string
}
export interface S3Target {
  readonly bucket: string
  readonly key?: string
  readonly version?: string | undefined
}
export interface S3Request extends S3Target, Pick<ClientRequest, 'method' | 'query'> {
  readonly headers?: ClientRequest['headers']
  readonly body?: Uint8Array | string
  readonly waitMs?: number
}
/** Sends an S3 request. @throws HttpError with the gateway's status and message, or 503 if no gateway responds. */
export type SendS3 = (request: S3Request) => Promise<S3Response<Buffer>>
/** As `SendS3`, for a GET whose body is read as it arrives. The response ends with the call at the latest. */
export type OpenS3 = (request: S3Request) => Promise<OpenResponse>

/** Takes a response from a gateway, within the request's time limit. */
type Receive<T> = (client: S3Client, request: ClientRequest) => Promise<T>

const credentialsOf = ({ accessKeyId, secretAccessKey, session }: UserKey): S3Credentials => ({
  accessKey: accessKeyId,
  secretKey: secretAccessKey,
  sessionToken: session?.token,
})

/** An error that a gateway has described in a document. */
export class S3Refusal extends HttpError {
  readonly s3Code: string
  /** Whether the document names a limit that the request exceeds. */
  readonly namesLimit: boolean

  constructor(status: number, document: XmlElement) {
    const code = textIn(document, 'Code')
    super(status < 400 ? (statusOf(code) ?? 502) : status, `${textIn(document, 'Message')} (${code})`)
    this.s3Code = code
    this.namesLimit = textIn(document, 'MaxSizeAllowed') !== ''
  }
}

export function refusalOf({ method, bucket, key = '' }: S3Request, { status, body }: S3Response<Buffer>): HttpError | undefined {
  const hasError = body.subarray(0, 64).includes('<Error>')
  // Copies and multipart completions can fail with status 200.
  if (status < 300 && (method === 'GET' || !hasError)) return undefined
  if (!hasError) return new HttpError(status, `s3://${bucket}/${key}: ${STATUS_CODES[status]}`)
  return new S3Refusal(status, parseTrustedXml(body, 'Error'))
}

export class Gateways {
  readonly #host: Host
  /** The transports by the certificate that they trust. Requests can still use the certificate from before a renewal. */
  readonly #transports = new Map<string, Transport>()
  #env: Env | undefined
  #preferred = ''

  constructor(host: Host) {
    this.#host = host
    host.onStop(() => {
      for (const transport of this.#transports.values()) transport.close()
    })
  }

  /** Returns the gateways in the order in which they are tried, each with the caller's key. */
  #all({ userKey }: Caller): { id: string; host: string; access: Access }[] {
    const layout = this.#host.layout()
    if (layout.rgws.length === 0) throw noGateway()
    return layout.rgws
      .map((gateway) => {
        const { endpoint, region, credentials } = s3Access(this.#host.dir, { ...layout, rgws: [gateway] })
        return { ...gateway, access: { endpoint, region, ...(userKey ?? credentials) } }
      })
      .sort((a, b) => Number(b.id === this.#preferred) - Number(a.id === this.#preferred))
  }

  /** Returns the access details of the preferred gateway, with the endpoint at which the caller's browser can reach it. */
  seenBy(caller: Caller): Access {
    const { host, access } = this.#all(caller)[0]!
    const { s3Url } = this.#host.settings
    if (s3Url) return { ...access, endpoint: new URL(s3Url).origin }
    const { tls, url: endpoint, domains: [domain] = [] } = this.#host.layout().s3
    if (endpoint) return { ...access, endpoint }
    const url = new URL(access.endpoint)
    if (tls === 'given' && domain) url.hostname = domain
    else if (host === '0.0.0.0' || host === '::') url.hostname = new URL(`http://${caller.request.headers.host}`).hostname
    return { ...access, endpoint: url.origin }
  }

  /** Returns a presigned URL of the preferred gateway. @throws HttpError 400 if the URL would outlast the caller's session. */
  link(caller: Caller, { version, ...request }: S3Target & Pick<S3Request, 'method'>, seconds: number): string {
    const access = this.seenBy(caller)
    const nowMs = Date.now()
    const minutesLeft = ((access.session?.expiresMs ?? Number.POSITIVE_INFINITY) - nowMs) / 60_000
    if (seconds > 60 * minutesLeft)
      throw new HttpError(
        400,
        `a link ends with this session, in ${Math.floor(minutesLeft)} minutes; choose a shorter time, or sign in with an access key`,
      )
    const { endpoint: url, region } = access
    return presign({ ...request, query: { versionId: version } }, { url, region, credentials: credentialsOf(access), nowMs, seconds })
  }

  until(signal: AbortSignal, caller: Caller): SendS3 {
    return async (request) => {
      const answer = await this.#askAny(caller, request, signal, (client, signed) => client.sendUnchecked(signed))
      const refusal = refusalOf(request, answer)
      if (refusal) throw refusal
      return answer
    }
  }

  openUntil(signal: AbortSignal, caller: Caller): OpenS3 {
    return async (request) => {
      const answer = await this.#askAny(caller, request, signal, async (client, signed) => {
        const response = await client.openUnchecked({ ...signed, signal: AbortSignal.any([signal, signed.signal ?? signal]) })
        return { response, refusal: response.status >= 300 && refusalOf(request, { ...response, body: await buffer(response.body) }) }
      })
      if (answer.refusal) throw answer.refusal
      return answer.response
    }
  }

  async #askAny<T>(caller: Caller, request: S3Request, signal: AbortSignal, receive: Receive<T>): Promise<T> {
    const isRead = request.method === 'GET' || request.method === 'HEAD'
    const waitMs = request.waitMs ?? (isRead ? READ_MS : WRITE_MS)
    const silence = `no response for ${waitMs / 1000} s; the gateway is paused or is waiting for inactive PGs`
    const failures: string[] = []
    for (const { id, access } of this.#all(caller)) {
      try {
        const answer = await answerWithin(waitMs, silence, signal, (wait) => this.#askOne(caller, access, request, wait, receive))
        this.#preferred = id
        return answer
      } catch (error) {
        signal.throwIfAborted()
        // Do not retry a change on another gateway: this gateway could apply it again when it resumes, overwriting newer data.
        if (error instanceof HttpError && !isRead && !request.query?.['partNumber'])
          throw new HttpError(504, `rgw.${id}: ${silence}. The change may still be applied later`)
        const { code, message } = ((error as Error).cause ?? error) as NodeJS.ErrnoException
        failures.push(`rgw.${id}: ${code === 'ECONNREFUSED' ? 'not running' : message}`)
      }
    }
    throw new HttpError(503, `no S3 gateway is responding (${failures.join('; ')})`)
  }

  /** Sends exactly one request, so that only `#askAny` decides whether it is repeated. */
  #askOne<T>(caller: Caller, access: Access, request: S3Request, signal: AbortSignal, receive: Receive<T>): Promise<T> {
    const { method, bucket, key, version, query, body } = request
    const headers = {
      ...request.headers,
      // The MD5 protects the body, and costs less than a second hash for the signature.
      'x-amz-content-sha256': UNSIGNED_PAYLOAD,
      ...(body && { 'content-md5': hash('md5', body, 'base64') }),
    }
    return receive(this.#clientOf(caller, access), { method, bucket, key, query: { ...query, versionId: version }, headers, body, signal })
  }

  /** Returns a client of a gateway that responds now. It is for work that repeats its own requests, and it does not fail over. */
  async clientFor(signal: AbortSignal, caller: Caller, bucket: string): Promise<S3Client> {
    await this.#askAny(caller, { method: 'HEAD', bucket }, signal, (client, signed) => client.sendUnchecked(signed))
    return this.#clientOf(caller, this.#all(caller)[0]!.access)
  }

  #clientOf(caller: Caller, access: Access): S3Client {
    const endpoint = { url: access.endpoint, region: access.region, requesterPays: true, ...credentialsOf(access) }
    this.#env ??= followingEnv(this.#host.dir, this.#host.layout)
    return new S3Client(this.#env, endpoint, { transport: this.#transportFor(caller), attempts: CLIENT_ATTEMPTS })
  }

  /** Names the browser's connection after a request has been signed. A signed header could be quoted in an error. */
  #transportFor({ client }: Caller): Transport {
    const { exchange, close } = this.#transport()
    const { secretAccessKey } = this.#host.layout().s3
    const described = ({ authorization = '' }: HeaderValues) => ({
      [CONSOLE_HEADER]: describeClient(client, authorization, secretAccessKey),
    })
    return { exchange: (sent) => exchange({ ...sent, headers: { ...sent.headers, ...described(sent.headers) } }), close }
  }

  /** Sends a report to the first gateway that accepts it. @throws the last gateway's error. */
  async report(caller: Caller, report: ConsoleReport): Promise<void> {
    const body = Buffer.from(JSON.stringify(report))
    const proof = describeClient(caller.client, hash('sha256', body), this.#host.layout().s3.secretAccessKey)
    // Reports are rare, so their connection would only stay idle.
    const headers = { [CONSOLE_HEADER]: proof, connection: 'close' }
    let failure: unknown
    for (const { id, access } of this.#all(caller)) {
      try {
        const request = { origin: access.endpoint, method: 'POST', target: REPORT_PATH, headers, body }
        const response = await answerWithin(REPORT_MS, `rgw.${id} is not responding`, undefined, (signal) =>
          this.#transport().exchange({ ...request, signal }),
        )
        response.discard()
        if (response.status !== 204) throw new Error(`rgw.${id} has answered with status ${response.status}`)
        this.#preferred = id
        return
      } catch (error) {
        failure = error
      }
    }
    throw failure
  }

  /** Passes an unsigned request for a health route to the first gateway. @returns its status. @throws S3Outage, HttpError. */
  async probe(target: string, signal: AbortSignal): Promise<number> {
    const layout = this.#host.layout()
    if (layout.rgws.length === 0) throw noGateway()
    const { endpoint } = s3Access(this.#host.dir, layout)
    const request = { origin: endpoint, method: 'HEAD', target, headers: {}, body: new Uint8Array(0), signal }
    const response = await this.#transport().exchange(request)
    response.discard()
    return response.status
  }

  /** The gateways belong to this cluster, so no proxy is used. Each request has its own time limit, which a long copy raises. */
  #transport(): Transport {
    const cert = this.#host.certificate?.().cert ?? ''
    const transport = this.#transports.get(cert) ?? httpTransport({ ...(cert && pinnedTo(cert)), idleTimeoutMs: 0 }, NO_PROXIES)
    this.#transports.set(cert, transport)
    return transport
  }
}
