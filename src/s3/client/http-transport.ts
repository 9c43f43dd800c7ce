// The S3 client's transport over HTTP or HTTPS, with connections that are kept open.
import { isUtf8 } from 'node:buffer'
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import type * as http from 'node:http'
import type { AgentOptions } from 'node:https'
import { isBytes, reportedElsewhere, SepiolaError } from '../../base/mod.ts'
import type { Variables } from '../../env/node/http/proxies.ts'
import { ProxyRefusal, type Route, Routes } from '../../env/node/http/routes.ts'
import { S3Outage } from './errors.ts'
import type { HeaderValues, OpenResponse, S3Endpoint, SignedRequest, Transport } from './types.ts'

const IDLE_TIMEOUT_MS = 120_000
/** Node represents each byte of a header as one character. */
const isAscii = (text: string): boolean => !/[^ -~\t]/.test(text)
const toWire = (text: string): string => (isAscii(text) ? text : Buffer.from(text).toString('latin1'))
/** Returns the text of a header that Node has received. */
export function fromWire(text: string): string {
  if (isAscii(text)) return text
  const bytes = Buffer.from(text, 'latin1')
  return isUtf8(bytes) ? bytes.toString() : text
}

function headersOf({ rawHeaders }: http.IncomingMessage): HeaderValues {
  const headers: Record<string, string> = Object.create(null)
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const [name, value] = [(rawHeaders[i] as string).toLowerCase(), fromWire(rawHeaders[i + 1] as string)]
    headers[name] = name in headers ? `${headers[name]},${value}` : value
  }
  return headers
}

/** Writes a streamed body. An error of the body itself is passed to `fail` unchanged. */
async function writeBody(request: http.ClientRequest, body: AsyncIterable<Uint8Array>, fail: (error: unknown) => void): Promise<void> {
  const closed = new AbortController()
  request.once('close', () => closed.abort())
  try {
    for await (const chunk of body) {
      if (!request.write(chunk)) await once(request, 'drain', { signal: closed.signal }).catch(reportedElsewhere)
      if (closed.signal.aborted || request.destroyed) return
    }
    request.end()
  } catch (error) {
    fail(error)
    request.destroy()
  }
}

/** The requests in flight, by their signal. Node's own option `signal` adds several listeners for each request. */
const inFlight = new WeakMap<AbortSignal, Set<http.ClientRequest>>()
function destroyRequests(this: AbortSignal): void {
  for (const request of inFlight.get(this) ?? []) request.destroy(new Error('the request was aborted'))
}
function destroyOnAbort(request: http.ClientRequest, signal: AbortSignal): void {
  const requests = inFlight.get(signal) ?? new Set()
  if (requests.size === 0) signal.addEventListener('abort', destroyRequests)
  inFlight.set(signal, requests.add(request))
  request.on('close', () => requests.delete(request) && requests.size === 0 && signal.removeEventListener('abort', destroyRequests))
}

function explain({ url, proxy }: Route, cause: unknown, signal: AbortSignal | undefined): unknown {
  if (signal?.aborted) return signal.reason
  const { code = '', message } = cause as NodeJS.ErrnoException
  // A certificate that is not trusted, or HTTPS to a plain port, fails in the same way each time.
  const retriable = cause instanceof ProxyRefusal ? cause.retriable : !/CERT|TLS|SSL|EPROTO|UNABLE_TO/.test(code)
  const advice = /SELF_SIGNED|UNABLE_TO/.test(code)
    ? "; pass the certificate of the server's CA, or name its file in NODE_EXTRA_CA_CERTS"
    : ''
  const name = proxy ? `${url.origin} through ${proxy.origin}` : url.origin
  return new S3Outage(`the connection to ${name} failed: ${message || code}${advice}`, { cause, retriable })
}

export interface TransportOptions extends Pick<S3Endpoint, 'ca'> {
  /** Further settings for the check of the server's certificate. */
  readonly tls?: Pick<AgentOptions, 'rejectUnauthorized' | 'allowPartialTrustChain' | 'checkServerIdentity'>
  /** The time without data after which a request fails, or 0 for no limit. Default: two minutes. */
  readonly idleTimeoutMs?: number
}

/** Pins the certificate, because a user-supplied certificate may not cover the address that the gateway listens on. */
export const pinnedTo = (ca: string): TransportOptions => ({
  ca,
  tls: {
    allowPartialTrustChain: true,
    checkServerIdentity: (_name, peer) =>
      peer.raw.equals(new X509Certificate(ca).raw) ? undefined : new Error("its TLS certificate does not match the cluster's"),
  },
})

/** @param variables name the proxies. */
export function httpTransport(
  { ca, tls, idleTimeoutMs = IDLE_TIMEOUT_MS }: TransportOptions,
  variables: Variables = process.env,
): Transport {
  const routes = new Routes({ keepAlive: true, ...tls, ...(ca !== undefined && { ca }) }, variables)
  function routeTo(origin: string): Route {
    try {
      return routes.to(origin)
    } catch (cause) {
      throw new S3Outage((cause as Error).message, { cause, retriable: false })
    }
  }

  async function* bodyOf(route: Route, response: http.IncomingMessage, signal: AbortSignal | undefined): AsyncGenerator<Uint8Array> {
    try {
      yield* response
    } catch (cause) {
      throw explain(route, cause, signal)
    }
  }

  const exchange = ({ origin, method, target, headers: given, body, signal }: SignedRequest): Promise<OpenResponse> =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      const route = routeTo(origin)
      const headers: Record<string, string> = {}
      for (const name in given) headers[name] = toWire(given[name] as string)
      const request = route.request({ path: target, method, headers, timeout: idleTimeoutMs }, (response) => {
        if (response.statusCode === 407) return void request.destroy(new ProxyRefusal(407))
        // The reader of the body receives the error.
        response.on('error', () => {})
        // A server can refuse a request before its body has been sent.
        response.once('end', () => request.writableEnded || request.destroy())
        const discard = (): void => void (response.complete ? response.resume() : response.destroy())
        resolve({ status: response.statusCode ?? 0, headers: headersOf(response), body: bodyOf(route, response, signal), discard })
      })
      if (signal) destroyOnAbort(request, signal)
      request.on('timeout', () => request.destroy(new SepiolaError('ETIMEDOUT', `no data for ${idleTimeoutMs / 1000} seconds`)))
      request.on('error', (cause) => reject(explain(route, cause, signal)))
      // Node reports neither a response nor an error for status 101.
      request.on('upgrade', (_response, socket) => {
        socket.destroy()
        reject(explain(route, { message: 'the server tried to switch protocols' }, signal))
      })
      if (isBytes(body)) request.end(body)
      else void writeBody(request, body, reject)
    })

  return { exchange, close: () => routes.close() }
}
