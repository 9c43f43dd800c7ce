// The dashboard's HTTP server. It serves the web application and, for a cluster, the API and metrics.

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { DashboardServer, DashboardServerOptions } from '../../cluster/dashboard/starter.ts'
import { isLoopback, logFailure, otherLoopback, processLog } from '../../src/base/mod.ts'
import { TrustedProxies } from '../../src/rgw/http/proxies.ts'
import { CALLBACK_PATH, type SessionState, SIGN_ON_VIEW } from '../contract/session.ts'
import { Api, isApiPath } from './api.ts'
import { ClusterHost, type CommandRunner } from './host.ts'
import { sendAsset } from './http/assets.ts'
import { listen } from './http/listener.ts'
import { guardHeaders, OwnOrigin } from './http/origin.ts'
import { type Call, HttpError, type Route, refusalOf, sendJson } from './http/route.ts'

/** The maximum number of pipelined requests per connection. Browsers and Prometheus do not pipeline. */
const PIPELINED_MAX = 16
const HEALTH_ROUTE = /^minio\/health\/[a-z]+(\/read)?$/

function clientOf({ socket, headers }: IncomingMessage, proxies: TrustedProxies): Call['client'] {
  // A dual-stack socket reports an IPv4 address with a prefix.
  const connection = { address: socket.remoteAddress?.replace('::ffff:', ''), secure: 'encrypted' in socket }
  return proxies.clientOf(connection, (name) => headers[name]?.toString())
}

/** Whether a browser on another machine has connected directly, without TLS. */
const isExposed = ({ client: { secure, address = '' }, request: { headers } }: Call): boolean =>
  !secure && !isLoopback(address) && !headers['x-forwarded-for'] && !headers['x-forwarded-proto'] && !headers['sec-fetch-site']

/** @throws SepiolaError EBUSY or EINVAL if the server cannot listen on the address. */
export async function startDashboard(options: DashboardServerOptions, commands: CommandRunner): Promise<DashboardServer> {
  const { cluster } = options
  const origin = new OwnOrigin(options.host, [...(options.origins ?? []), ...(options.url ? [new URL(options.url).origin] : [])])
  const host = cluster && new ClusterHost(cluster, commands, options)
  const api = host && new Api(host, cluster.password)
  const proxies = new TrustedProxies(cluster?.layout().s3.trustedProxies)
  const certificate = options.tls ? host?.certificate : undefined
  let health: Promise<Route> | undefined
  let calls = 0
  let usedAt = Number.NEGATIVE_INFINITY

  function answer(call: Call, path: string): unknown {
    const { headers, method } = call.request
    // A probe names the server by any host name, and learns no more than from the S3 port.
    if (host && HEALTH_ROUTE.test(path) && (method === 'GET' || method === 'HEAD')) {
      health ??= import('./s3/health.ts').then(({ healthRoutes }) => healthRoutes(host))
      return health.then((serve) => serve(call))
    }
    origin.checkHost(headers)
    if (!isApiPath(path)) {
      if (method !== 'GET' && method !== 'HEAD') throw new HttpError(404, `route ${method} /${path} does not exist`)
      if (certificate && path === '' && isExposed(call))
        return void call.response.writeHead(307, { location: `https://${headers.host}/` }).end()
      if (path === CALLBACK_PATH) return void call.response.writeHead(303, { location: `./#/${SIGN_ON_VIEW}?${call.query}` }).end()
      return sendAsset(call, path)
    }
    origin.checkCaller(headers)
    if (api) return api.answer(call, path)
    if (path === 'api/session') return { hasCluster: false } satisfies SessionState
    throw new HttpError(404, "this server runs only the laboratory and has no cluster; start a cluster with 'sepiola up'")
  }

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const over = new AbortController()
    response.once('close', () => over.abort())
    for (const [name, value] of guardHeaders) response.setHeader(name, value)
    const [, path = '', search] = /^\/([^?]*)(.*)/.exec(request.url ?? '') ?? []
    if (path.startsWith('api/')) {
      calls++
      response.once('close', () => {
        calls--
        usedAt = performance.now()
      })
    }
    try {
      const result = await answer(
        { request, response, client: clientOf(request, proxies), query: new URLSearchParams(search), signal: over.signal },
        path,
      )
      if (!response.headersSent) sendJson(response, 200, result)
    } catch (error) {
      if (over.signal.aborted) return
      const { status, refusal } = refusalOf(error)
      if (status === 500) cluster?.log.warn({ path, err: error instanceof Error ? error.stack : refusal.error }, 'dashboard request failed')
      if (response.headersSent) response.destroy()
      else sendJson(response, status, refusal)
      request.resume()
    }
  }

  /** Node delivers all pipelined requests together. Serving them sequentially keeps one response in memory instead of thousands. */
  const pipelined = new WeakMap<Socket, number>()
  function serveInTurn(request: IncomingMessage, response: ServerResponse): void {
    if (response.socket) return void serve(request, response)
    const { socket } = request
    const waiting = (pipelined.get(socket) ?? 0) + 1
    pipelined.set(socket, waiting)
    if (waiting > PIPELINED_MAX) return void socket.destroy()
    response.once('socket', () => {
      pipelined.set(socket, (pipelined.get(socket) ?? 1) - 1)
      // Node is still attaching the socket.
      queueMicrotask(() => socket.destroyed || void serve(request, response))
    })
  }

  const server = await listen(options.host, options.port, serveInTurn, certificate)
  const { address, port } = server.address
  const other = otherLoopback(address)
  // A machine may lack one IP version.
  const second =
    other === undefined
      ? undefined
      : await listen(other, port, serveInTurn, certificate).catch(
          logFailure(processLog, `the dashboard cannot also listen on ${other}`, 'EADDRNOTAVAIL', 'EAFNOSUPPORT'),
        )
  return {
    port,
    get idleMs() {
      return calls > 0 ? 0 : performance.now() - usedAt
    },
    async stop() {
      for (const one of [server, second]) one?.close()
      await host?.stop()
    },
  }
}
