// Hexadecimal encoding of short byte strings. A lookup table is several times faster than creating a Buffer.

const PAIRS = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

export function toHex(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.length; at++) text += PAIRS[bytes[at] as number]
  return text
}
