// IP addresses and CIDR ranges, for policy conditions on aws:SourceIp.

export interface Address {
  readonly bits: 32 | 128
  readonly value: bigint
}

/** The length of the longest IPv6 address with a zone. */
const ADDRESS_MAX = 64

function parseV4(text: string): bigint | undefined {
  if (!/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) return undefined
  const bytes = text.split('.').map(Number)
  return bytes.some((byte) => byte > 255) ? undefined : bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n)
}

function parseV6(text: string): bigint | undefined {
  const lastGroup = text.lastIndexOf(':') + 1
  if (text.includes('.', lastGroup)) {
    const v4 = parseV4(text.slice(lastGroup))
    return v4 === undefined ? undefined : parseV6(`${text.slice(0, lastGroup)}${(v4 >> 16n).toString(16)}:${(v4 & 0xffffn).toString(16)}`)
  }
  const halves = text.split('::')
  if (halves.length > 2) return undefined
  const [head, tail] = halves.map((half) => (half === '' ? [] : half.split(':')))
  const missing = 8 - (head?.length ?? 0) - (tail?.length ?? 0)
  if (tail ? missing < 1 : missing !== 0) return undefined
  const groups = [...(head ?? []), ...new Array<string>(tail ? missing : 0).fill('0'), ...(tail ?? [])]
  if (groups.some((group) => !/^[0-9a-f]{1,4}$/i.test(group))) return undefined
  return groups.reduce((sum, group) => (sum << 16n) | BigInt(Number.parseInt(group, 16)), 0n)
}

/** Parses an IP address. An IPv4-mapped IPv6 address is returned as an IPv4 address. */
export function parseAddress(text: string): Address | undefined {
  if (text.length > ADDRESS_MAX) return undefined
  const v4 = parseV4(text)
  if (v4 !== undefined) return { bits: 32, value: v4 }
  const v6 = parseV6(text.replace(/%.*/s, ''))
  if (v6 === undefined) return undefined
  return v6 >> 32n === 0xffffn ? { bits: 32, value: v6 & 0xffff_ffffn } : { bits: 128, value: v6 }
}

export const isAddress = (text: string): boolean => parseAddress(text) !== undefined

export interface AddressRange extends Address {
  readonly prefix: number
}

/** Parses a range such as `192.0.2.0/24`, or a single address. Returns undefined for any other text. */
export function parseRange(text: string): AddressRange | undefined {
  const [name = '', length, extra] = text.trim().split('/')
  const address = parseAddress(name)
  if (!address || extra !== undefined || (length !== undefined && !/^\d{1,3}$/.test(length))) return undefined
  const prefix = length === undefined ? address.bits : Number(length)
  return prefix > address.bits ? undefined : { ...address, prefix }
}

export function isInside(range: AddressRange, address: Address): boolean {
  if (address.bits !== range.bits) return false
  const rest = BigInt(range.bits - range.prefix)
  return address.value >> rest === range.value >> rest
}
