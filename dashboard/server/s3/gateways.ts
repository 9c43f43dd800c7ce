// An S3 client for the cluster's own gateways, acting as the signed-in S3 user, or as the first S3 user for an administrator. It prefers
// the gateway that responded last, and fails over to the others.
import { hash, X509Certificate } from 'node:crypto'
import http, { type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import https from 'node:https'
import { buffer } from 'node:stream/consumers'
import { s3Access } from '../../../cluster/mod.ts'
import { statusOf } from '../../../src/rgw/common/errors.ts'
import { parseTrustedXml, type XmlElement } from '../../../src/s3/xml/mod.ts'
import type { ClusterHost } from '../host.ts'
import { addressOf, type Call, HttpError } from '../http/route.ts'
import { READ_MS, WRITE_MS, withTimeout } from '../timeouts.ts'
import { type S3Head, type Signer, signed } from './signature.ts'
import { noGateway } from './store.ts'

type Host = Pick<ClusterHost, 'dir' | 'layout' | 'onStop' | 'settings' | 'certificate'>
type Caller = Pick<Call, 'request' | 'client' | 'userKey'>
export interface S3Request extends S3Head {
  readonly body?: Uint8Array | string
  readonly waitMs?: number
}
interface S3Response {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}
/** Sends an S3 request. @throws HttpError with the gateway's status and message, or 503 if no gateway responds. */
export type SendS3 = (request: S3Request) => Promise<S3Response>

export const field = (element: XmlElement, name: string): string => element.one(name)?.text ?? ''

/** Pins the certificate, because a user-supplied certificate may not cover the address that the gateway listens on. */
function pinnedTo(ca: string): https.RequestOptions {
  return {
    ca,
    allowPartialTrustChain: true,
    checkServerIdentity: (_name, peer) =>
      peer.raw.equals(new X509Certificate(ca).raw) ? undefined : new Error("its TLS certificate does not match the cluster's"),
  }
}

export function refusalOf({ method, bucket, key = '' }: S3Request, { status, body }: S3Response): HttpError | undefined {
  const hasError = body.subarray(0, 64).includes('<Error>')
  // Copies and multipart completions can fail with status 200.
  if (status < 300 && (method === 'GET' || !hasError)) return undefined
  if (!hasError) return new HttpError(status, `s3://${bucket}/${key}: ${http.STATUS_CODES[status]}`)
  const error = parseTrustedXml(body, 'Error')
  return new HttpError(
    status < 400 ? (statusOf(field(error, 'Code')) ?? 502) : status,
    `${field(error, 'Message')} (${field(error, 'Code')})`,
  )
}

export class Gateways {
  readonly #host: Host
  #agent: http.Agent | undefined
  #preferred = ''

  constructor(host: Host) {
    this.#host = host
    host.onStop(() => this.#agent?.destroy())
  }

  /** Returns the gateways in the order in which they are tried, each with the caller's key. */
  #all({ userKey }: Caller): { id: string; host: string; access: Signer }[] {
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
  seenBy(caller: Caller): Signer {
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

  until(signal: AbortSignal, caller: Caller): SendS3 {
    return async (request) => {
      const answer = await this.#askAny(caller, request, signal)
      const refusal = refusalOf(request, answer)
      if (refusal) throw refusal
      return answer
    }
  }

  async #askAny(caller: Caller, request: S3Request, signal: AbortSignal): Promise<S3Response> {
    const isRead = request.method === 'GET' || request.method === 'HEAD'
    const waitMs = request.waitMs ?? (isRead ? READ_MS : WRITE_MS)
    const silence = `no response for ${waitMs / 1000} s; the gateway is paused or is waiting for inactive PGs`
    const failures: string[] = []
    for (const { id, access } of this.#all(caller)) {
      try {
        const answer = await withTimeout(waitMs, silence, signal, (wait) => this.#askOne(caller, access, request, wait))
        this.#preferred = id
        return answer
      } catch (error) {
        signal.throwIfAborted()
        // Do not retry a change on another gateway: this gateway could apply it again when it resumes, overwriting newer data.
        if (error instanceof HttpError && !isRead && !request.query?.['partNumber'])
          throw new HttpError(504, `rgw.${id}: ${silence}. The change may still be applied later`)
        const { code, message } = error as NodeJS.ErrnoException
        failures.push(`rgw.${id}: ${code === 'ECONNREFUSED' ? 'not running' : message}`)
      }
    }
    throw new HttpError(503, `no S3 gateway is responding (${failures.join('; ')})`)
  }

  async #askOne(caller: Caller, access: Signer, request: S3Request, signal: AbortSignal): Promise<S3Response> {
    const { method, body } = request
    const cert = this.#host.certificate?.().cert
    const protocol = cert ? https : http
    const agent = (this.#agent ??= new protocol.Agent({ keepAlive: true }))
    const headers = { ...request.headers, 'x-amz-request-payer': 'requester', ...(body && { 'content-md5': hash('md5', body, 'base64') }) }
    const head = signed(access, { ...request, headers })
    // If the gateway trusts the dashboard's address as a proxy, policies see the browser's connection.
    const forwarded = { 'x-forwarded-for': addressOf(caller), 'x-forwarded-proto': caller.client.secure ? 'https' : 'http' }
    const options = { path: head.path, headers: { ...head.headers, ...forwarded }, method, agent, signal, ...(cert && pinnedTo(cert)) }
    const answer = await new Promise<IncomingMessage>((resolve, reject) =>
      protocol.request(access.endpoint, options, resolve).on('error', reject).end(body),
    )
    return { status: answer.statusCode ?? 502, headers: answer.headers, body: await buffer(answer) }
  }
}
