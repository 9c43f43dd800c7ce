// RADOS names and keys, which may be arbitrary bytes, represented as strings. Valid UTF-8 is decoded as text. Every other byte is escaped
// as one of the lone surrogates U+DC80 to U+DCFF, which valid text never contains.
//
// - `nameBytes(decodeName(bytes))` equals `bytes` for any input.
// - Only strings that `decodeName` can produce are names (`isName`), so two different names never have the same bytes.
// - Names may be joined or split next to an ASCII character. Elsewhere, two adjacent escapes may combine into one valid character.
import { compareBytes, equalBytes, utf8 } from '../bytes.ts'

/** Added to a byte to escape it. */
const ESCAPE = 0xdc00
const utf8Slice = (Buffer.prototype as unknown as { utf8Slice: (from: number, to: number) => string }).utf8Slice

/** Decodes bytes to a name. A byte-order mark is kept. */
export function decodeName(bytes: Uint8Array): string {
  return decodeNameAt(bytes, 0, bytes.length)
}
/** Like `decodeName` for a range of the bytes, without the cost of creating a view. */
export function decodeNameAt(bytes: Uint8Array, from: number, to: number): string {
  if (from === to) return ''
  const text = utf8Slice.call(bytes, from, to)
  return text.includes('\ufffd') ? withEscapes(bytes.subarray(from, to)) : text
}

function withEscapes(bytes: Uint8Array): string {
  const units = Buffer.allocUnsafe(2 * bytes.length)
  let end = 0
  for (let at = 0; at < bytes.length; ) {
    const point = pointAt(bytes, at)
    at += sizeOf(point)
    if (point > 0xffff) end = units.writeUInt16LE(0xd800 + ((point - 0x10000) >> 10), end)
    end = units.writeUInt16LE(point > 0xffff ? 0xdc00 + (point & 0x3ff) : point, end)
  }
  return units.toString('utf16le', 0, end)
}

/** Returns the code point at this offset, or the escape of the byte if the sequence is invalid. */
function pointAt(bytes: Uint8Array, at: number): number {
  const first = bytes[at] as number
  if (first < 0x80) return first
  if (first < 0xc2 || first > 0xf4) return ESCAPE + first
  const size = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4
  let point = first & (0x7f >> size)
  for (let i = 1; i < size; i++) {
    const next = bytes[at + i] ?? 0
    if ((next & 0xc0) !== 0x80) return ESCAPE + first
    point = (point << 6) | (next & 0x3f)
  }
  return sizeOf(point) === size && point <= 0x10ffff && !isSurrogate(point) ? point : ESCAPE + first
}

const isSurrogate = (point: number): boolean => point >= 0xd800 && point <= 0xdfff
const isEscape = (point: number): boolean => point >= ESCAPE + 0x80 && point <= ESCAPE + 0xff
const sizeOf = (point: number): number => (point < 0x80 || isEscape(point) ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4)

/** Encodes a name to bytes. A lone surrogate that is not an escape becomes U+FFFD. */
export function nameBytes(name: string): Uint8Array {
  const bytes = utf8(name)
  if (name.isWellFormed()) return bytes
  // The encoder wrote the three bytes of U+FFFD for each escape. Replace them with the single byte, in place.
  let end = 0
  for (let i = 0, at = 0; i < name.length; i++) {
    const point = name.codePointAt(i) as number
    if (point > 0xffff) i++
    if (isEscape(point)) {
      bytes[end++] = point - ESCAPE
      at += 3
    } else for (let left = sizeOf(point); left > 0; left--) bytes[end++] = bytes[at++] as number
  }
  return bytes.slice(0, end)
}

/** Whether a string survives a round trip through bytes. */
export const isName = (text: string): boolean => text.isWellFormed() || decodeName(nameBytes(text)) === text

/**
 * Whether a name is longer than `bytes` when encoded. A code unit takes one to three bytes, so most names need not be encoded to decide.
 */
export const isNameLonger = (name: string, bytes: number): boolean =>
  name.length * 3 > bytes && (name.length > bytes || nameBytes(name).length > bytes)

/** Compares by bytes, because a prefix may end inside a character of the name. */
export function nameStartsWith(name: string, prefix: string): boolean {
  if (prefix.isWellFormed()) return name.startsWith(prefix)
  const start = nameBytes(prefix)
  return equalBytes(nameBytes(name).subarray(0, start.length), start)
}

/** Compares two names or texts in byte order. This differs from UTF-16 order for escapes and for characters above the basic plane. */
export function compareUtf8(a: string, b: string): number {
  if (a === b) return 0
  const shared = Math.min(a.length, b.length)
  for (let i = 0; i < shared; i++) {
    const x = a.charCodeAt(i)
    const y = b.charCodeAt(i)
    if (x === y) continue
    if (x < 0x80 || y < 0x80 || (isEscape(x) && isEscape(y))) return x - y
    // An escape may equal the first byte of the other name's character, in which case later bytes decide.
    if (isEscape(x) || isEscape(y)) return compareBytes(nameBytes(a), nameBytes(b))
    return isSurrogate(x) === isSurrogate(y) ? x - y : isSurrogate(x) ? 1 : -1
  }
  return a.length - b.length
}

/** Converts a name for Node's paths and streams, which would turn an escape into U+FFFD. */
export const textOrBytes = (name: string): string | Buffer => (name.isWellFormed() ? name : Buffer.from(nameBytes(name)))
