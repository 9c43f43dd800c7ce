// Names and keys of RADOS, which are any bytes, as strings. What is UTF-8 is its text; each other byte is escaped as one of the lone surrogates
// U+DC80 to U+DCFF, which no text has.
//
// - `nameBytes(keptName(bytes))` is `bytes`, whatever they are.
// - Only the strings that `keptName` makes are names (`isName`), so two names never have the same bytes.
// - Names may be joined and cut next to an ASCII character. Elsewhere two escapes may meet that are one character together.
import { compareBytes, equalBytes, utf8 } from '../bytes.ts'

/** Added to a byte to escape it. */
const ESCAPE = 0xdc00
const utf8Slice = (Buffer.prototype as unknown as { utf8Slice: (from: number, to: number) => string }).utf8Slice

/** The name that these bytes are. A byte-order mark is a part of it. */
export function decodeName(bytes: Uint8Array): string {
  return decodeNameAt(bytes, 0, bytes.length)
}
/** The same for a part of the bytes, without the cost of a view. */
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

/** The character that begins there, or else the escape of that byte. */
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

/** The bytes of a name. A lone surrogate that is no escape becomes U+FFFD. */
export function nameBytes(name: string): Uint8Array {
  const bytes = utf8(name)
  if (name.isWellFormed()) return bytes
  // The encoder has written the three bytes of U+FFFD for each escape: the rest moves up.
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

/** Whether a string is the same again after it was bytes. */
export const isName = (text: string): boolean => text.isWellFormed() || decodeName(nameBytes(text)) === text

/** A unit of a string takes one to three bytes, so most names need not be encoded to tell. */
export const isNameLonger = (name: string, bytes: number): boolean =>
  name.length * 3 > bytes && (name.length > bytes || nameBytes(name).length > bytes)

/** By their bytes: a prefix may end inside a character of the name. */
export function nameStartsWith(name: string, prefix: string): boolean {
  if (prefix.isWellFormed()) return name.startsWith(prefix)
  const start = nameBytes(prefix)
  return equalBytes(nameBytes(name).subarray(0, start.length), start)
}

/** The order of the bytes of two names or texts. It differs from that of their UTF-16 for escapes, and above the basic plane. */
export function compareUtf8(a: string, b: string): number {
  if (a === b) return 0
  const shared = Math.min(a.length, b.length)
  for (let i = 0; i < shared; i++) {
    const x = a.charCodeAt(i)
    const y = b.charCodeAt(i)
    if (x === y) continue
    if (x < 0x80 || y < 0x80 || (isEscape(x) && isEscape(y))) return x - y
    // An escape may be the first byte of the other's character: then what follows decides.
    if (isEscape(x) || isEscape(y)) return compareBytes(nameBytes(a), nameBytes(b))
    return isSurrogate(x) === isSurrogate(y) ? x - y : isSurrogate(x) ? 1 : -1
  }
  return a.length - b.length
}

/** For Node's paths and streams, which would make U+FFFD of an escape. */
export const textOrBytes = (name: string): string | Buffer => (name.isWellFormed() ? name : Buffer.from(nameBytes(name)))
