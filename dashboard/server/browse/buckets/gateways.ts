// An S3 client for the cluster's own gateways, acting as the first S3 user. It prefers the gateway that responded last, and fails over to
// the others.
import { hash, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import http, { type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import https from 'node:https'
import { buffer } from 'node:stream/consumers'
import { paths, type S3Access, s3Access } from '../../../../cluster/mod.ts'
import { parseTrustedXml, type XmlElement } from '../../../../src/rgw/xml/mod.ts'
import type { ClusterHost } from '../../host.ts'
import { HttpError } from '../../http/route.ts'
import { READ_MS, WRITE_MS, withTimeout } from '../../timeouts.ts'
import { type S3Head, signed } from './signature.ts'

type Host = Pick<ClusterHost, 'dir' | 'layout' | 'onStop'>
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
function pinnedAgent(dir: string): https.Agent {
  const ca = readFileSync(paths.s3TlsFile(dir, 'cert'))
  const { raw } = new X509Certificate(ca)
  return new https.Agent({
    keepAlive: true,
    ca,
    allowPartialTrustChain: true,
    checkServerIdentity: (_name, peer) =>
      peer.raw.equals(raw) ? undefined : new Error("its TLS certificate does not match the cluster's"),
  })
}

function refusalOf({ method, bucket, key = '' }: S3Request, { status, body }: S3Response): HttpError | undefined {
  const hasError = body.subarray(0, 64).includes('<Error>')
  // Copies and multipart completions can fail with status 200.
  if (status < 300 && (method === 'GET' || !hasError)) return undefined
  if (!hasError) return new HttpError(status, `s3://${bucket}/${key}: ${http.STATUS_CODES[status]}`)
  const error = parseTrustedXml(body, 'Error')
  return new HttpError(status < 400 ? 502 : status, `${field(error, 'Message')} (${field(error, 'Code')})`)
}

export class Gateways {
  readonly #host: Host
  #agent: http.Agent | undefined
  #preferred = ''

  constructor(host: Host) {
    this.#host = host
    host.onStop(() => this.#agent?.destroy())
  }

  /** Returns the gateways in the order in which they are tried. */
  #all(): { id: string; host: string; access: S3Access }[] {
    const layout = this.#host.layout()
    if (layout.rgws.length === 0) throw new HttpError(404, "this cluster has no S3 gateway; add one with 'sepiola up --rgw 1'")
    return layout.rgws
      .map((gateway) => ({ ...gateway, access: s3Access(this.#host.dir, { ...layout, rgws: [gateway] }) }))
      .sort((a, b) => Number(b.id === this.#preferred) - Number(a.id === this.#preferred))
  }

  /** Returns the access details of the preferred gateway, for a browser that reaches this machine as `hostname`. */
  seenFrom(hostname: string): S3Access {
    const { host, access } = this.#all()[0]!
    const { tls, domains: [domain] = [] } = this.#host.layout().s3
    const url = new URL(access.endpoint)
    if (tls === 'given' && domain) url.hostname = domain
    else if (host === '0.0.0.0' || host === '::') url.hostname = hostname
    return { ...access, endpoint: url.origin }
  }

  until(signal: AbortSignal): SendS3 {
    return async (request) => {
      const answer = await this.#askAny(request, signal)
      const refusal = refusalOf(request, answer)
      if (refusal) throw refusal
      return answer
    }
  }

  async #askAny(request: S3Request, signal: AbortSignal): Promise<S3Response> {
    const isRead = request.method === 'GET' || request.method === 'HEAD'
    const waitMs = request.waitMs ?? (isRead ? READ_MS : WRITE_MS)
    const silence = `no response for ${waitMs / 1000} s; the gateway is paused or is waiting for inactive PGs`
    const failures: string[] = []
    for (const { id, access } of this.#all()) {
      try {
        const answer = await withTimeout(waitMs, silence, signal, (wait) => this.#askOne(access, request, wait))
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

  async #askOne(access: S3Access, request: S3Request, signal: AbortSignal): Promise<S3Response> {
    const { method, body } = request
    const isTls = access.endpoint.startsWith('https:')
    const agent = (this.#agent ??= isTls ? pinnedAgent(this.#host.dir) : new http.Agent({ keepAlive: true }))
    const headers = { ...request.headers, 'x-amz-request-payer': 'requester', ...(body && { 'content-md5': hash('md5', body, 'base64') }) }
    const options = { ...signed(access, { ...request, headers }), method, agent, signal }
    const answer = await new Promise<IncomingMessage>((resolve, reject) =>
      (isTls ? https : http).request(access.endpoint, options, resolve).on('error', reject).end(body),
    )
    return { status: answer.statusCode ?? 502, headers: answer.headers, body: await buffer(answer) }
  }
}
