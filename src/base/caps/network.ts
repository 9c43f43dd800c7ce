// IPv4 and IPv6 networks in capabilities, as in "network 10.0.0.0/8".
export interface NetworkRange {
  readonly address: bigint
  readonly prefix: number
  readonly bits: 32 | 128
}

function ipv4(text: string): bigint | undefined {
  const parts = text.split('.')
  if (parts.length !== 4 || !parts.every((p) => /^\d{1,3}$/.test(p) && Number(p) < 256)) return undefined
  return parts.reduce((sum, p) => sum * 256n + BigInt(p), 0n)
}
function ipv6(text: string): bigint | undefined {
  // The last 32 bits may be written as IPv4.
  const last = /^(.*:)(\d+\.\d+\.\d+\.\d+)$/.exec(text)
  const v4 = last ? ipv4(last[2] as string) : undefined
  if (last && v4 === undefined) return undefined
  const plain = last ? `${last[1]}${((v4 as bigint) >> 16n).toString(16)}:${((v4 as bigint) & 0xffffn).toString(16)}` : text
  const halves = plain.split('::')
  if (halves.length > 2) return undefined
  const groups = halves.map((half) => (half === '' ? [] : half.split(':')))
  const count = groups.reduce((sum, g) => sum + g.length, 0)
  if (halves.length === 1 ? count !== 8 : count > 7) return undefined
  const all = [...(groups[0] as string[]), ...Array<string>(8 - count).fill('0'), ...(groups[1] ?? [])]
  if (!all.every((g) => /^[0-9a-f]{1,4}$/i.test(g))) return undefined
  return all.reduce((sum, g) => (sum << 16n) + BigInt(`0x${g}`), 0n)
}

/** Parses an IP address to a number. Returns undefined if it is invalid. */
export function parseAddress(text: string): { address: bigint; bits: 32 | 128 } | undefined {
  const bare = text.replace(/^\[(.*)\]$/, '$1').replace(/%.*/s, '')
  const v4 = ipv4(bare.replace(/^::ffff:(?=\d+\.)/i, ''))
  if (v4 !== undefined) return { address: v4, bits: 32 }
  const v6 = ipv6(bare)
  return v6 === undefined ? undefined : { address: v6, bits: 128 }
}

/** Whether the text is an IP address rather than a host name. */
export const isAddress = (text: string): boolean => parseAddress(text) !== undefined

/** Parses "ADDRESS/BITS". Returns undefined if it is invalid. */
export function parseNetwork(text: string): NetworkRange | undefined {
  const found = /^(.+)\/(\d{1,3})$/.exec(text)
  const parsed = found && parseAddress(found[1] as string)
  const prefix = Number(found?.[2])
  return parsed && prefix <= parsed.bits ? { ...parsed, prefix } : undefined
}
/** An unknown host or a host name is not in any network. */
export function isInNetwork(host: string | undefined, network: NetworkRange): boolean {
  const parsed = host === undefined ? undefined : parseAddress(host)
  if (parsed?.bits !== network.bits) return false
  const shift = BigInt(network.bits - network.prefix)
  return parsed.address >> shift === network.address >> shift
}
