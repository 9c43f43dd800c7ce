// The dashboard's HTTP server. It serves the web application and, for a cluster, the API and metrics.

import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import type { DashboardServer, DashboardServerOptions } from '../../cluster/dashboard/starter.ts'
import { logFailure, otherLoopback, processLog, SepiolaError } from '../../src/base/mod.ts'
import { admitClient } from '../../src/env/node/descriptors.ts'
import type { SessionState } from '../contract/session.ts'
import { Api, isApiPath } from './api.ts'
import { ClusterHost, type CommandRunner } from './host.ts'
import { sendAsset } from './http/assets.ts'
import { guardHeaders, OwnOrigin } from './http/origin.ts'
import { type Call, HttpError, refusalOf, sendJson } from './http/route.ts'

/** The idle timeout of a connection. An upload has no overall time limit. */
const SILENT_MS = 600_000
/** A query can hold two names of 4 KiB, and percent-encoding triples their size. */
const HEADER_BYTES_MAX = 64 << 10
/** The maximum number of pipelined requests per connection. Browsers and Prometheus do not pipeline. */
const PIPELINED_MAX = 16

/** @throws SepiolaError EBUSY or EINVAL if the server cannot listen on the address. */
export async function startDashboard(options: DashboardServerOptions, commands: CommandRunner): Promise<DashboardServer> {
  const { cluster } = options
  const origin = new OwnOrigin(options.host, options.origins ?? [])
  const host = cluster && new ClusterHost(cluster, commands, options)
  const api = host && new Api(host, cluster.password)
  let calls = 0
  let usedAt = Number.NEGATIVE_INFINITY

  function answer(call: Call, path: string): unknown {
    const { headers, method } = call.request
    origin.checkHost(headers)
    if (!isApiPath(path)) {
      if (method !== 'GET' && method !== 'HEAD') throw new HttpError(404, `route ${method} /${path} does not exist`)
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
      const result = await answer({ request, response, query: new URLSearchParams(search), signal: over.signal }, path)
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

  async function start(at: Address): Promise<Server> {
    const server = createServer({ requestTimeout: 0, headersTimeout: 60_000, maxHeaderSize: HEADER_BYTES_MAX }, serveInTurn)
    server.setTimeout(SILENT_MS)
    server.on('connection', (socket) => admitClient(socket))
    await listen(server, at)
    // A failed accept loses that connection only.
    return server.on('error', logFailure(processLog, 'cannot accept a connection'))
  }

  const server = await start(options)
  const { address, port } = server.address() as AddressInfo
  const other = otherLoopback(address)
  // A machine may lack one IP version.
  const second =
    other === undefined
      ? undefined
      : await start({ host: other, port }).catch(
          logFailure(processLog, `the dashboard cannot also listen on ${other}`, 'EADDRNOTAVAIL', 'EAFNOSUPPORT'),
        )
  return {
    port,
    get idleMs() {
      return calls > 0 ? 0 : performance.now() - usedAt
    },
    async stop() {
      for (const one of [server, second]) one?.close().closeAllConnections()
      await host?.stop()
    },
  }
}

type Address = Pick<DashboardServerOptions, 'host' | 'port'>

async function listen(server: Server, { host, port }: Address): Promise<void> {
  await once(server.listen({ host, port, exclusive: true }), 'listening').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'EADDRINUSE') throw new SepiolaError('EBUSY', `port ${port} on ${host} is in use by another program`, { cause })
    throw new SepiolaError('EINVAL', `cannot listen on ${host}:${port}: ${cause.message}`, { cause })
  })
}
