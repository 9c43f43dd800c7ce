// One HTTP request of the gateway to another service, with limits for its time and for the size of its response.
import type { IncomingMessage } from 'node:http'
import type { AgentOptions, RequestOptions } from 'node:https'
import { clearTimeout, setTimeout } from 'node:timers'
import { version } from '../../../base/mod.ts'
import { proxyVariableFor } from '../../../env/node/http/proxies.ts'
import { ProxyRefusal, type Route, Routes, targetOf } from '../../../env/node/http/routes.ts'

/** Many servers close an idle connection after 5 seconds, and a request that is sent at that moment fails. */
const IDLE_MS = 4000

/** Returns a function that creates a pool of connections at its first call. */
export function lazyRoutes(options: AgentOptions = {}): () => Routes {
  let routes: Routes | undefined
  return () => {
    routes ??= new Routes({ ...options, keepAlive: true, timeout: IDLE_MS })
    return routes
  }
}

/** No response has arrived. Anonymous callers may see the message, so only the cause has addresses of the gateway's network. */
export class ConnectionError extends Error {
  constructor({ url, proxy }: Route, cause: NodeJS.ErrnoException) {
    const way = proxy ? ` through the proxy in ${proxyVariableFor(url)}` : ''
    super(`the connection to ${url.host}${way} failed: ${(cause.syscall || !cause.message ? cause.code : cause.message) ?? cause.name}`, {
      cause,
    })
  }
}

export interface Exchange extends Pick<RequestOptions, 'method' | 'rejectUnauthorized' | 'signal'> {
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array | undefined
  /** For the whole exchange, because a server may send its response without end. */
  readonly timeoutMs: number
}

/** Redirects are not followed. @param read consumes the response. @throws ConnectionError, or an error of `read`. */
export function exchange<T>(
  route: Route,
  url: URL,
  { body, timeoutMs, headers, ...options }: Exchange,
  read: (response: IncomingMessage) => Promise<T>,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const request = route.request({
      ...options,
      ...targetOf(url),
      headers: { 'user-agent': `sepiola/${version}`, ...headers },
    })
    const fail = (error: Error): void => {
      reject(error)
      request.destroy()
    }
    // A request that still waits for its tunnel reports no error when it is destroyed.
    const timer = setTimeout(() => fail(new Error(`${route.url.host} did not respond within ${timeoutMs} ms`)), timeoutMs).unref()
    request.on('close', () => clearTimeout(timer))
    request.on('error', (cause) => reject(new ConnectionError(route, cause)))
    request.on('response', (response) => {
      if (response.statusCode === 407) fail(new ConnectionError(route, new ProxyRefusal(407)))
      else read(response).then(resolve, fail)
    })
    // Without this listener, Node reports neither a response nor an error.
    request.on('upgrade', ({ statusCode }, socket) => {
      socket.destroy()
      reject(new Error(`${route.url.host} returned status ${statusCode}`))
    })
    request.end(body)
  })
}
