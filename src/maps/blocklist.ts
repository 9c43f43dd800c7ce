// The blocklist of fenced clients and daemons. An entry is an instance address, HOST:PORT/NONCE. A client has no port and often does not
// know which address its peers see, so instances are matched by nonce. The host 0.0.0.0 (or ::) on either side matches any host. Nonce 0
// with port 0 fences a whole host. "cidr:ADDRESS:0/BITS" fences a network, but only matches instances whose host is known.
import { isInNetwork, type NetworkRange, parseNetwork } from '../base/mod.ts'
import type { MapAddr } from './types.ts'

/** The host that matches any host in the blocklist. */
export const ANY_HOST = '0.0.0.0'
const isAny = (host: string): boolean => host === ANY_HOST || host === '::' || host === ''

/** Parses an instance address (HOST:PORT/NONCE). Returns undefined if the text is invalid. */
export function parseInstance(text: string): MapAddr | undefined {
  const found = /^(?:\[([0-9a-fA-F:.]+)\]|([^\s:/[\]]+))(?::(\d{1,5}))?(?:\/(\d{1,10}))?$/.exec(text)
  if (!found) return undefined
  const [port, nonce] = [Number(found[3] ?? 0), Number(found[4] ?? 0)]
  if (port > 0xffff || nonce > 0xffff_ffff) return undefined
  return { host: (found[1] ?? found[2]) as string, port, nonce }
}
/** Formats an instance address as HOST:PORT/NONCE. */
export const instanceString = ({ host, port, nonce }: MapAddr): string => `${host.includes(':') ? `[${host}]` : host}:${port}/${nonce}`
/** Returns true if a blocklist entry with this address would match a client instance or a host. */
export const isFenceable = ({ host, port, nonce }: MapAddr): boolean => nonce !== 0 || (port === 0 && !isAny(host))

const RANGE = 'cidr:'
/** Returns true if a blocklist entry is a network range. */
export const isRange = (entry: string): boolean => entry.startsWith(RANGE)
/** Converts "ADDRESS/BITS" to the blocklist entry for that network. */
export const rangeString = (network: string): string => `${RANGE}${network.replace('/', ':0/')}`
const parseRange = (entry: string): NetworkRange | undefined => parseNetwork(entry.slice(RANGE.length).replace(':0/', '/'))

class BlocklistIndex {
  readonly #byNonce = new Map<number, string[]>()
  readonly #hosts = new Set<string>()
  readonly #networks: NetworkRange[] = []

  constructor(entries: Iterable<string>) {
    for (const text of entries) {
      const network = isRange(text) ? parseRange(text) : undefined
      if (network) this.#networks.push(network)
      const entry = parseInstance(text)
      if (!entry || !isFenceable(entry)) continue
      if (entry.nonce === 0) this.#hosts.add(entry.host)
      else this.#byNonce.set(entry.nonce, [...(this.#byNonce.get(entry.nonce) ?? []), entry.host])
    }
  }
  has({ host, nonce }: MapAddr): boolean {
    if (this.#hosts.has(host) || this.#networks.some((network) => isInNetwork(host, network))) return true
    const hosts = nonce === 0 ? undefined : this.#byNonce.get(nonce)
    return hosts !== undefined && (isAny(host) || hosts.some((entry) => isAny(entry) || entry === host))
  }
}

/** Epochs that do not change the blocklist share the same Map object, and therefore its index. */
const indexes = new WeakMap<ReadonlyMap<string, number>, BlocklistIndex>()
export function blocklistHas(blocklist: ReadonlyMap<string, number>, instance: MapAddr): boolean {
  if (blocklist.size === 0) return false
  let index = indexes.get(blocklist)
  if (!index) {
    index = new BlocklistIndex(blocklist.keys())
    indexes.set(blocklist, index)
  }
  return index.has(instance)
}
