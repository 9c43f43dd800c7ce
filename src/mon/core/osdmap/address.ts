// Daemon addresses: a host, a port and the nonce of one process instance. The text form is "host:port/nonce".
import type { MapAddr } from '../../../maps/mod.ts'

export type LooseAddr = { host?: string | null; port?: number | null; nonce?: number | null } | null | undefined

export const addrString = (addr: LooseAddr): string => (addr?.host ? `${addr.host}:${addr.port ?? 0}/${addr.nonce ?? 0}` : '-')
export const isAddr = (addr: LooseAddr): addr is NonNullable<LooseAddr> => !!addr?.host && (addr.port ?? 0) > 0 && (addr.port ?? 0) < 65_536
/** Returns true if both addresses identify the same process instance. */
export const sameAddr = (a: LooseAddr, b: LooseAddr): boolean => addrString(a) === addrString(b)

/**
 * Returns true if a text matches this address. A text without a nonce matches any instance on that port, and an empty text always matches.
 */
export function isAddressed(text: string, addr: MapAddr | undefined): boolean {
  if (text === '') return true
  const full = addrString(addr)
  return text === full || (!text.includes('/') && text === full.replace(/\/\d+$/, ''))
}
