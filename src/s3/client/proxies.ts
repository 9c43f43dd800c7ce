// Reaches servers through the proxies in HTTPS_PROXY and HTTP_PROXY. Node's own support needs 22.21, and an option at its start.
import { setMaxListeners } from 'node:events'
import * as http from 'node:http'
import * as https from 'node:https'
import * as net from 'node:net'
import type { Duplex } from 'node:stream'
import * as tls from 'node:tls'
import { S3Outage } from './errors.ts'

const CONNECT_TIMEOUT_MS = 30_000

export type Variables = Readonly<Record<string, string | undefined>>

export const hostOf = ({ hostname }: URL): string => (hostname.startsWith('[') ? hostname.slice(1, -1) : hostname)
export const libraryOf = ({ protocol }: URL): typeof http | typeof https => (protocol === 'https:' ? https : http)
/** By default, Node expects the name from the Host header in a proxy's certificate. */
export const serverNameOf = (proxy: URL): string => (net.isIP(hostOf(proxy)) === 0 ? proxy.hostname : '')
const portOf = ({ port, protocol }: URL): string => port || (protocol === 'https:' ? '443' : '80')

function isInNetwork(address: string, entry: string): boolean {
  const [network = '', bits] = entry.split('/')
  const version = net.isIP(network)
  const length = bits === undefined ? (version === 4 ? 32 : 128) : Number(bits || Number.NaN)
  if (version === 0 || net.isIP(address) !== version || !Number.isInteger(length) || length < 0 || length > (version === 4 ? 32 : 128))
    return false
  const list = new net.BlockList()
  list.addSubnet(network, length, version === 4 ? 'ipv4' : 'ipv6')
  return list.check(address, version === 4 ? 'ipv4' : 'ipv6')
}

/** @param entry an item of NO_PROXY: `*`, an address, a network, or a domain with its subdomains. It may end with a port. */
function isExempt(url: URL, entry: string): boolean {
  if (entry === '*' || isInNetwork(hostOf(url), entry)) return true
  const name = entry.endsWith(`:${portOf(url)}`) ? entry.slice(0, entry.lastIndexOf(':')) : entry
  const domain = name.replace(/^\*?\./, '')
  return url.hostname === domain || (net.isIP(hostOf(url)) === 0 && url.hostname.endsWith(`.${domain}`))
}

/** A variable in lower case has priority, as in curl. @throws S3Outage if the variable names no HTTP proxy. */
export function proxyFor(url: URL, variables: Variables): URL | undefined {
  const read = (name: string): string => variables[name.toLowerCase()] || variables[name] || ''
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'
  const text = read(name).trim()
  const exemptions = read('NO_PROXY').toLowerCase().split(/[\s,]/)
  if (text === '' || exemptions.some((entry) => entry !== '' && isExempt(url, entry))) return undefined
  const proxy = URL.parse(text.includes('://') ? text : `http://${text}`)
  if (proxy?.protocol === 'http:' || proxy?.protocol === 'https:') return proxy
  // The message must not repeat a password.
  throw new S3Outage(`invalid ${name}: expected http[s]://[USER:PASSWORD@]HOST[:PORT]`, { retriable: false })
}

export function proxyHeaders({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {}
  // The URL parser has percent-encoded all bytes above 127, and has kept a stray percent sign.
  const bytes = `${username}:${password}`.replace(/%([0-9a-f]{2})/gi, (_all, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
  return { 'proxy-authorization': `Basic ${Buffer.from(bytes, 'latin1').toString('base64')}` }
}

export const proxyRefusal = (status: number | undefined): S3Outage =>
  new S3Outage(`the proxy answered with status ${status}${status === 407 ? '; put its user and password into its URL' : ''}`, {
    retriable: status !== 407,
  })

/** @param signal ends the attempt. */
function openTunnel(proxy: URL, server: URL, trust: { ca?: string[] }, signal: AbortSignal): Promise<Duplex> {
  const path = `${server.hostname}:${portOf(server)}`
  const headers = { host: path, ...proxyHeaders(proxy) }
  const servername = serverNameOf(proxy)
  const options = { ...trust, servername, host: hostOf(proxy), port: portOf(proxy), method: 'CONNECT', path, headers, agent: false }
  return new Promise((resolve, reject) => {
    const request = libraryOf(proxy).request({ ...options, timeout: CONNECT_TIMEOUT_MS })
    const abort = (): void => void request.destroy(new Error('the client was closed'))
    signal.addEventListener('abort', abort)
    request.on('close', () => signal.removeEventListener('abort', abort))
    request.on('timeout', () => request.destroy(new Error(`the proxy did not respond within ${CONNECT_TIMEOUT_MS / 1000} seconds`)))
    request.on('error', reject)
    request.on('connect', ({ statusCode }, socket) => {
      if (statusCode === 200) return resolve(socket.setTimeout(0))
      socket.destroy()
      reject(proxyRefusal(statusCode))
    })
    request.end()
  })
}

/** Returns an agent that opens a tunnel to each server that needs a proxy. The proxy sees only encrypted data. */
export function httpsAgent(options: https.AgentOptions, variables: Variables): https.Agent {
  const agent = new https.Agent(options)
  const [connectDirectly, destroy] = [agent.createConnection.bind(agent), agent.destroy.bind(agent)]
  const closed = new AbortController()
  setMaxListeners(0, closed.signal)
  agent.destroy = () => {
    closed.abort()
    destroy()
  }
  agent.createConnection = (given, done) => {
    const server = new URL(`https://${given.host?.includes(':') ? `[${given.host}]` : given.host}:${given.port}`)
    const proxy = proxyFor(server, variables)
    if (!proxy) return connectDirectly(given, done)
    const trust = typeof options.ca === 'string' ? { ca: [...tls.getCACertificates(), options.ca] } : {}
    openTunnel(proxy, server, trust, closed.signal)
      .then((socket) => connectDirectly({ ...given, socket } as https.RequestOptions) as Duplex)
      .then(
        (socket) => done?.(null, socket),
        (error: Error) => done?.(error, undefined as never),
      )
    return undefined
  }
  return agent
}
