// The rule that selects a proxy for an outgoing HTTP request, from HTTPS_PROXY, HTTP_PROXY and NO_PROXY. docs/reference/proxies.md states it.
import * as net from 'node:net'
import { SepiolaError } from '../../../base/mod.ts'

export type Variables = Readonly<Record<string, string | undefined>>

/** With these variables, every connection is direct. */
export const NO_PROXIES: Variables = {}

export const hostOf = ({ hostname }: URL): string => (hostname.startsWith('[') ? hostname.slice(1, -1) : hostname)
export const portOf = ({ port, protocol }: URL): string => port || (protocol === 'https:' ? '443' : '80')
export const proxyVariableFor = ({ protocol }: URL): string => (protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY')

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

const THIS_MACHINE = ['localhost', '127.0.0.0/8', '::1', '0.0.0.0', '::']
const isThisMachine = (url: URL): boolean => THIS_MACHINE.some((entry) => isExempt(url, entry))

/** A variable in lower case has priority, as in curl. @throws SepiolaError EINVAL if the variable names no HTTP proxy. */
export function proxyFor(url: URL, variables: Variables): URL | undefined {
  const read = (name: string): string => variables[name.toLowerCase()] || variables[name] || ''
  const name = proxyVariableFor(url)
  const text = read(name).trim()
  const exemptions = read('NO_PROXY').toLowerCase().split(/[\s,]/)
  if (text === '' || exemptions.some((entry) => entry !== '' && isExempt(url, entry))) return undefined
  const proxy = URL.parse(text.includes('://') ? text : `http://${text}`)
  const isUsable = proxy?.protocol === 'http:' || proxy?.protocol === 'https:'
  // For a proxy on another machine, a loopback address names that machine.
  if (isThisMachine(url) && !(isUsable && isThisMachine(proxy))) return undefined
  if (isUsable) return proxy
  // The message must not repeat a password.
  throw new SepiolaError('EINVAL', `invalid ${name}: expected http[s]://[USER:PASSWORD@]HOST[:PORT], or ${url.hostname} in NO_PROXY`)
}
