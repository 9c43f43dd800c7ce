// The connections of every outgoing HTTP request: direct, or through the proxy that proxies.ts selects. test/rules/outgoing-http.test.ts
// refuses other ways. Node's own support for proxies needs 22.21, and an option at its start.
import { setMaxListeners } from 'node:events'
import * as http from 'node:http'
import * as https from 'node:https'
import * as net from 'node:net'
import type { Duplex } from 'node:stream'
import * as tls from 'node:tls'
import { urlToHttpOptions } from 'node:url'
import { SepiolaError } from '../../../base/mod.ts'
import { defaultTrust, trustedCertificates } from '../trust.ts'
import { hostOf, portOf, proxyFor, type Variables } from './proxies.ts'

const CONNECT_TIMEOUT_MS = 30_000
const ROUTES_MAX = 1000

/** The way to an origin. */
export interface Route {
  readonly url: URL
  readonly proxy: URL | undefined
  readonly agent: http.Agent
  /** Begins a request to the origin. */
  request(options: https.RequestOptions, onResponse?: (response: http.IncomingMessage) => void): http.ClientRequest
}

/** Returns the options of a request for what a URL has besides its origin. */
export function targetOf(url: URL): Pick<http.RequestOptions, 'path' | 'auth'> {
  const { path, auth } = urlToHttpOptions(url)
  return { path, auth }
}

export class ProxyRefusal extends SepiolaError {
  constructor(status: number | undefined) {
    const advice = status === 407 ? '; put its user and password into its URL' : ''
    super('ECONNREFUSED', `the proxy answered with status ${status}${advice}`, { retriable: status !== 407 })
  }
}

function proxyHeaders({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {}
  // The URL parser has percent-encoded all bytes above 127, and has kept a stray percent sign.
  const bytes = `${username}:${password}`.replace(/%([0-9a-f]{2})/gi, (_all, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
  return { 'proxy-authorization': `Basic ${Buffer.from(bytes, 'latin1').toString('base64')}` }
}

/** The CA that is given for a server may also have signed the proxy's certificate. No other setting for the server applies to the proxy. */
function connectToProxy(proxy: URL, { ca }: https.AgentOptions): net.Socket {
  const address = { host: hostOf(proxy), port: Number(portOf(proxy)) }
  if (proxy.protocol === 'http:') return net.connect({ ...address, noDelay: true })
  const trust = typeof ca === 'string' ? { ca: [...trustedCertificates(), ca] } : defaultTrust()
  return tls.connect({ ...address, ...trust, ...(net.isIP(address.host) === 0 && { servername: address.host }) })
}

/** Has a proxy connect to `server`. @param signal ends the attempt. */
export function openTunnel(proxy: URL, server: URL, options: https.AgentOptions, signal: AbortSignal): Promise<Duplex> {
  const path = `${server.hostname}:${portOf(server)}`
  const headers = { host: path, ...proxyHeaders(proxy) }
  return new Promise((resolve, reject) => {
    const request = http.request({ method: 'CONNECT', path, headers, createConnection: () => connectToProxy(proxy, options) })
    const abort = (): void => void request.destroy(new Error('the client was closed'))
    signal.addEventListener('abort', abort)
    request.on('close', () => signal.removeEventListener('abort', abort))
    request.on('socket', (socket) => socket.setTimeout(CONNECT_TIMEOUT_MS))
    request.setTimeout(CONNECT_TIMEOUT_MS, () =>
      request.destroy(new Error(`the proxy did not respond within ${CONNECT_TIMEOUT_MS / 1000} seconds`)),
    )
    request.on('error', reject)
    request.on('connect', ({ statusCode }, socket) => {
      if (statusCode === 200) return resolve(socket.setTimeout(0))
      socket.destroy()
      reject(new ProxyRefusal(statusCode))
    })
    request.end()
  })
}

function originOf(protocol: string, { host, port }: http.ClientRequestArgs): URL {
  return new URL(`${protocol}//${host?.includes(':') ? `[${host}]` : host}:${port}`)
}

/** Node calls this method for each request before it writes the request line. Its declarations omit it. */
type AddRequest = (request: http.ClientRequest, options: http.ClientRequestArgs) => void

/** Sends a plain request to the proxy, with the whole URL as its target. Most proxies open tunnels only to port 443. */
function plainAgent(options: https.AgentOptions, proxyOf: (server: URL) => URL | undefined): http.Agent {
  const agent = new http.Agent(options) as http.Agent & { addRequest: AddRequest }
  const [addRequest, connectDirectly] = [agent.addRequest.bind(agent), agent.createConnection.bind(agent)]
  agent.addRequest = (request, given) => {
    const server = originOf('http:', given)
    const proxy = proxyOf(server)
    if (proxy) {
      request.path = server.origin + request.path
      for (const [name, value] of Object.entries(proxyHeaders(proxy))) request.setHeader(name, value)
    }
    addRequest(request, given)
  }
  agent.createConnection = (given, done) => {
    const proxy = proxyOf(originOf('http:', given))
    return proxy ? connectToProxy(proxy, options).setTimeout(given.timeout ?? 0) : connectDirectly(given, done)
  }
  return agent
}

/** Opens a tunnel to each server that needs a proxy. The proxy sees only encrypted data. */
function secureAgent(options: https.AgentOptions, proxyOf: (server: URL) => URL | undefined, closed: AbortSignal): https.Agent {
  const agent = new https.Agent(options)
  const connectDirectly = agent.createConnection.bind(agent)
  agent.createConnection = (asked: https.RequestOptions, done) => {
    const given = asked.ca === undefined ? { ...asked, ...defaultTrust() } : asked
    const server = originOf('https:', given)
    const proxy = proxyOf(server)
    if (!proxy) return connectDirectly(given, done)
    openTunnel(proxy, server, options, closed)
      .then((socket) => connectDirectly({ ...given, socket } as https.RequestOptions) as tls.TLSSocket)
      .then(
        (socket) => done?.(null, socket.setTimeout(given.timeout ?? 0)),
        (error: Error) => done?.(error, undefined as never),
      )
    return undefined
  }
  return agent
}

/** A client's connections. The agents also serve libraries that make their own requests. */
export class Routes {
  readonly httpAgent: http.Agent
  readonly httpsAgent: https.Agent
  readonly #variables: Variables
  readonly #closed = new AbortController()
  readonly #routes = new Map<string, Route>()

  constructor(options: https.AgentOptions = {}, variables: Variables = process.env) {
    this.#variables = variables
    setMaxListeners(0, this.#closed.signal)
    const proxyOf = ({ origin }: URL): URL | undefined => this.to(origin).proxy
    this.httpAgent = plainAgent(options, proxyOf)
    this.httpsAgent = secureAgent(options, proxyOf, this.#closed.signal)
  }

  /** @throws SepiolaError EINVAL if the proxy's variable is invalid. */
  to(origin: string): Route {
    const known = this.#routes.get(origin)
    if (known) return known
    const url = new URL(origin)
    const [library, agent] = url.protocol === 'https:' ? [https, this.httpsAgent] : [http, this.httpAgent]
    const way = { host: hostOf(url), port: url.port, agent }
    const request: Route['request'] = (options, onResponse) => library.request({ ...options, ...way }, onResponse)
    const route = { url, proxy: proxyFor(url, this.#variables), agent, request }
    if (this.#routes.size === ROUTES_MAX) this.#routes.clear()
    this.#routes.set(origin, route)
    return route
  }

  /** Ends all connections, and all attempts to open a tunnel. */
  close(): void {
    this.#closed.abort()
    this.httpAgent.destroy()
    this.httpsAgent.destroy()
  }
}
