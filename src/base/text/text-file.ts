// Decodes text files as editors save them: UTF-8 or UTF-16 with or without a byte-order mark, or Windows-1252, with any line endings.
import { rethrowUnless } from '../expected-errors.ts'

/** Detects UTF-16. Without a byte-order mark it relies on every other byte of ASCII text being zero. */
function utf16Of(bytes: Uint8Array): 'utf-16le' | 'utf-16be' | undefined {
  const [first, second] = bytes
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  if (bytes.length < 4 || bytes.length % 2 !== 0) return undefined
  const head = bytes.subarray(0, 64)
  const zeros = (from: number): boolean => head.every((byte, i) => i % 2 !== from || byte === 0)
  if (zeros(1) && first !== 0) return 'utf-16le'
  return zeros(0) && second !== 0 ? 'utf-16be' : undefined
}

/** Returns a file's text with LF line endings. Bytes that are not UTF-8 are decoded as Windows-1252. */
export function textOf(bytes: Uint8Array): string {
  const decode = (): string => {
    const wide = utf16Of(bytes)
    if (wide) return new TextDecoder(wide).decode(bytes)
    try {
      return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    } catch (error) {
      rethrowUnless(error, 'TypeError')
      return new TextDecoder('windows-1252').decode(bytes)
    }
  }
  return decode().replace(/\r\n?/g, '\n')
}
