// Delivers an event to a topic's push endpoint with an HTTP POST.
import dns, { type LookupAddress } from 'node:dns'
import { BlockList, isIP, type LookupFunction } from 'node:net'
import { finished } from 'node:stream/promises'
import { withDeadline } from '../../../env/mod.ts'
import { hostOf } from '../../../env/node/http/proxies.ts'
import { timers } from '../../../env/node/timers.ts'
import { exchange, lazyRoutes } from './exchange.ts'

/** The timeout must be less than two thirds of the delivery lease (workers/events/queue.ts). */
const TIMEOUT_MS = 8000
/** The part of the timeout that the check of a name behind a proxy may take. */
const LOOKUP_MS = 2000

/** Link-local addresses, where cloud metadata services expose credentials. A topic's owner must not be able to send the gateway there. */
function linkLocal(): BlockList {
  const list = new BlockList()
  list.addSubnet('169.254.0.0', 16, 'ipv4')
  list.addSubnet('fe80::', 10, 'ipv6')
  list.addAddress('fd00:ec2::254', 'ipv6')
  return list
}
export function isForbiddenAddress(address: string): boolean {
  const version = isIP(address)
  return version > 0 && linkLocal().check(address, version === 6 ? 'ipv6' : 'ipv4')
}

const guardedLookup: LookupFunction = (name, options, done) => {
  dns.lookup(name, { ...options, all: true }, (error, addresses: LookupAddress[]) => {
    const allowed = (addresses ?? []).filter(({ address }) => !isForbiddenAddress(address))
    const [first] = allowed
    if (error || !first) done(error ?? new Error(`cannot deliver events to ${name}: it resolves only to link-local addresses`), '')
    else if (options.all) done(null, allowed)
    else done(null, first.address, first.family)
  })
}

const guardedRoutes = lazyRoutes({ lookup: guardedLookup })

/** A proxy resolves the name itself. A name that only the proxy can resolve is normal in a network without external DNS. */
async function checkProxiedName(name: string): Promise<void> {
  const found = new Promise<LookupAddress[]>((resolve) => dns.lookup(name, { all: true }, (_error, addresses = []) => resolve(addresses)))
  const addresses = (await withDeadline(timers, { ms: LOOKUP_MS }, found)) ?? []
  if (addresses.some(({ address }) => isForbiddenAddress(address)))
    throw new Error(`cannot deliver events to ${name}: it resolves to a link-local address`)
}

export class RefusedPush extends Error {
  readonly status: number
  constructor(host: string, status: number) {
    super(`${host} returned status ${status}`)
    this.status = status
  }
}

export interface PushOptions {
  readonly verifyTls: boolean
  readonly signal: AbortSignal
  /** The value of the Authorization header. */
  readonly authorization?: string | undefined
}

/** Resolves once the receiver has responded with a 2xx status. */
export async function push(endpoint: string, body: string, { verifyTls, signal, authorization }: PushOptions): Promise<void> {
  const url = new URL(endpoint)
  const host = hostOf(url)
  if (isForbiddenAddress(host)) throw new Error(`cannot deliver events to ${host}: link-local addresses are not allowed`)
  const route = guardedRoutes().to(url.origin)
  if (route.proxy) await checkProxiedName(host)
  const headers = { 'content-type': 'application/json', ...(authorization && { authorization }) }
  const timeoutMs = TIMEOUT_MS - (route.proxy ? LOOKUP_MS : 0)
  await exchange(route, url, { method: 'POST', headers, body, timeoutMs, signal, rejectUnauthorized: verifyTls }, async (response) => {
    await finished(response.resume())
    const { statusCode = 0 } = response
    if (statusCode < 200 || statusCode >= 300) throw new RefusedPush(url.host, statusCode)
  })
}
