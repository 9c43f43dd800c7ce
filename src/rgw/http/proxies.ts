// Reverse proxies: the list of trusted proxies, and the facts that their headers give about the client.
import { SepiolaError } from '../../base/mod.ts'
import { type AddressRange, isAddress, isInside, parseAddress, parseRange } from '../access/policies/address.ts'

type Header = (name: string) => string | undefined

const PROXIES_MAX = 1000
const HOPS_MAX = 32

/** Each proxy appends to these lists, so only the end of a list comes from a proxy. */
const entriesOf = (value = ''): string[] =>
  value
    .split(',')
    .slice(-HOPS_MAX)
    .flatMap((entry) => entry.trim() || [])

/** Some proxies add the client's port. */
const withoutPort = (entry: string): string => /^\[([^\]]+)\]/.exec(entry)?.[1] ?? /^([\d.]+):\d+$/.exec(entry)?.[1] ?? entry

/** Returns the last address in X-Forwarded-For that is not a proxy's. An entry that is not an address makes the client unknown. */
export function forwardedAddress(header: Header, peer: string | undefined, isProxy: (address: string) => boolean): string | undefined {
  const hops = entriesOf(header('x-forwarded-for')).map(withoutPort)
  const client = hops.findLast((address) => !isProxy(address)) ?? hops[0] ?? peer
  return client !== undefined && isAddress(client) ? client : undefined
}

export const forwardedHost = (header: Header): string | undefined => entriesOf(header('x-forwarded-host')).at(-1)

export interface Client {
  readonly address: string | undefined
  readonly secure: boolean
}

export class TrustedProxies {
  readonly #ranges: readonly AddressRange[]

  /** @throws SepiolaError EINVAL. */
  constructor(entries: readonly string[] = []) {
    if (entries.length > PROXIES_MAX) throw new SepiolaError('EINVAL', `too many trusted proxies: the limit is ${PROXIES_MAX}`)
    this.#ranges = entries.map((entry) => {
      const range = parseRange(entry)
      if (range) return range
      throw new SepiolaError('EINVAL', `invalid trusted proxy '${entry}': expected an IP address or a range such as 172.16.0.0/12`)
    })
  }

  readonly has = (text: string | undefined): boolean => {
    const address = this.#ranges.length > 0 && text !== undefined && parseAddress(text)
    return address ? this.#ranges.some((range) => isInside(range, address)) : false
  }

  /** Returns the client of a connection. The headers count only if the connection comes from a trusted proxy. */
  clientOf(connection: Client, header: Header): Client {
    if (!this.has(connection.address)) return connection
    const protocol = entriesOf(header('x-forwarded-proto')).at(-1)
    return {
      address: forwardedAddress(header, connection.address, this.has),
      secure: protocol === undefined ? connection.secure : protocol.toLowerCase() === 'https',
    }
  }
}

/** Parses the URL at which clients reach S3. @throws SepiolaError EINVAL. */
export function parsePublicUrl(text: string): { readonly origin: string; readonly host: string; readonly prefix: string } {
  const url = URL.parse(text)
  if (!url || !/^https?:$/.test(url.protocol) || url.href !== url.origin + url.pathname || !/^[\w./~-]+$/.test(url.pathname))
    throw new SepiolaError('EINVAL', `invalid S3 URL '${text}': expected http[s]://NAME[:PORT][/PREFIX]`)
  return { origin: url.origin, host: url.host, prefix: url.pathname.replace(/\/$/, '') }
}
