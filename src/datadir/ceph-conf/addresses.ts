// The syntax of `mon host`: a list of addresses and address vectors, such as `[v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0] mon-b [::1]:3300`.
import { isAddress } from '../../base/mod.ts'

/** One address as written. */
export interface MonAddress {
  /** The messenger version, if the address has a prefix. */
  readonly type: 'v1' | 'v2' | undefined
  /** An IP address or a host name. */
  readonly host: string
  readonly port: number | undefined
}

const isIpv6 = (text: string): boolean => text.includes(':') && isAddress(text)

/** Returns undefined if the address is invalid. */
function parseMonAddress(text: string): MonAddress | undefined {
  const prefix = /^(v1|v2|any):/.exec(text)
  const type = prefix?.[1] === 'v1' || prefix?.[1] === 'v2' ? prefix[1] : undefined
  const [rest = '', nonce = '0', ...surplus] = text.slice(prefix?.[0].length ?? 0).split('/')
  if (surplus.length > 0 || !/^\d+$/.test(nonce)) return undefined
  if (!rest.startsWith('[') && isIpv6(rest)) return { type, host: rest, port: undefined }
  const [, bracketed, plain, digits] = /^(?:\[([^[\]]+)\]|([^:[\]]+))(?::(\d{1,5}))?$/.exec(rest) ?? []
  const host = bracketed !== undefined && isIpv6(bracketed) ? bracketed : plain
  const port = Number(digits ?? 0)
  return host === undefined || port > 65_535 ? undefined : { type, host, port: port || undefined }
}

/** Splits a list at the separators that are outside brackets. */
function itemsOf(text: string): string[] {
  const items = ['']
  let depth = 0
  for (const character of text) {
    if (character === '[') depth++
    if (character === ']') depth--
    if (depth <= 0 && /[\s,;]/.test(character)) items.push('')
    else items[items.length - 1] += character
  }
  return items.filter((item) => item !== '')
}

/** Returns the addresses of each monitor in a list, or the first item that is invalid. */
export function parseMonList(text: string): MonAddress[][] | { readonly invalid: string } {
  const monitors: MonAddress[][] = []
  for (const item of itemsOf(text)) {
    const single = parseMonAddress(item)
    const isVector = !single && item.startsWith('[') && item.endsWith(']')
    const addresses = isVector ? itemsOf(item.slice(1, -1)).map(parseMonAddress) : [single]
    if (addresses.length === 0 || !addresses.every((address) => address !== undefined)) return { invalid: item }
    monitors.push(addresses)
  }
  return monitors
}
