// Protobuf's wire encoding (protobuf.dev/programming-guides/encoding), for the generated codecs. A writer takes a buffer and a position,
// and returns the position after the value. If the buffer is too short, the excess is dropped, and the returned position is the required
// size. 64-bit integers are JavaScript numbers, which are exact up to 2^53. A string may hold any bytes, because object names can.
import { decodeNameAt, nameBytes } from '../src/base/mod.ts'

const newBuffer = Buffer.allocUnsafeSlow
/** The size of the shared encoding buffer. A larger message is encoded a second time, into its own buffer. */
const SCRATCH_BYTES = 64 << 10
/** The maximum length of a string that is encoded in JavaScript. Longer strings use Node's native encoder. */
const SHORT_TEXT = 48

type Write<T> = (message: T, bytes: Uint8Array, at: number) => number
type Read<T> = (bytes: Uint8Array, from: number, to: number) => T

let scratch: Buffer | undefined

/** Encodes a message into a new buffer, which may be a slice of Node's buffer pool. */
export function encode<T>(write: Write<T>, message: T): Uint8Array {
  const bytes = scratch ?? newBuffer(SCRATCH_BYTES)
  // Reading a message's fields may encode another message, which must not use the same buffer.
  scratch = undefined
  const length = write(message, bytes, 0)
  scratch = bytes
  const own = length > SCRATCH_BYTES ? newBuffer(length) : Buffer.allocUnsafe(length)
  if (length > SCRATCH_BYTES) write(message, own, 0)
  else own.set(length === SCRATCH_BYTES ? bytes : bytes.subarray(0, length))
  return own
}

/** @throws RangeError if the bytes are not a valid message of this type. */
export const decode = <T>(read: Read<T>, bytes: Uint8Array): T => read(bytes, 0, bytes.length)

/** The number of list and map items that may still be decoded. A two-byte item can become an object of hundreds of bytes. */
let itemsLeft = Number.POSITIVE_INFINITY

export function countItem(): void {
  if (--itemsLeft < 0) throw new RangeError('a message has too many items')
}
/** @throws RangeError like `decode`, and if the message's lists and maps have more than `itemsMax` items in total. */
export function decodeBounded<T>(codec: { decode(bytes: Uint8Array): T }, bytes: Uint8Array, itemsMax: number): T {
  itemsLeft = itemsMax
  try {
    return codec.decode(bytes)
  } finally {
    itemsLeft = Number.POSITIVE_INFINITY
  }
}

export function writeU32(bytes: Uint8Array, at: number, value: number): number {
  let rest = value >>> 0
  for (; rest > 127; rest >>>= 7) bytes[at++] = (rest & 127) | 128
  bytes[at++] = rest
  return at
}
export function writeU64(bytes: Uint8Array, at: number, value: number): number {
  if (value >= 0 && value < 2 ** 32) return writeU32(bytes, at, value)
  if (!(value >= 0 && value <= Number.MAX_SAFE_INTEGER))
    return writeAny64(bytes, at, BigInt(Number.isFinite(value) ? Math.trunc(value) : 0))
  let rest = Math.floor(value)
  for (; rest >= 2 ** 31; rest = Math.floor(rest / 128)) bytes[at++] = (rest % 128) | 128
  return writeU32(bytes, at, rest)
}
export const writeDecimal = (bytes: Uint8Array, at: number, value: string): number => writeAny64(bytes, at, BigInt(value))
function writeAny64(bytes: Uint8Array, at: number, value: bigint): number {
  let rest = BigInt.asUintN(64, value)
  for (; rest > 127n; rest >>= 7n) bytes[at++] = Number(rest & 127n) | 128
  bytes[at++] = Number(rest)
  return at
}
export const writeS32 = (bytes: Uint8Array, at: number, value: number): number => writeU32(bytes, at, (value << 1) ^ (value >> 31))
export function writeFixed32(bytes: Uint8Array, at: number, value: number): number {
  for (let i = 0; i < 4; i++) bytes[at++] = value >>> (8 * i)
  return at
}
const double = new Float64Array(1)
const doubleBytes = new Uint8Array(double.buffer)
export function writeDouble(bytes: Uint8Array, at: number, value: number): number {
  double[0] = value
  for (let i = 0; i < 8; i++) bytes[at++] = doubleBytes[i] as number
  return at
}

/** Writes a length-prefixed string. */
export function writeText(bytes: Uint8Array, at: number, text: string): number {
  const { length } = text
  if (length <= SHORT_TEXT) {
    let i = 0
    for (; i < length; i++) {
      const char = text.charCodeAt(i)
      if (char > 127) break
      bytes[at + 1 + i] = char
    }
    if (i === length) {
      bytes[at] = length
      return at + 1 + length
    }
  }
  if (!text.isWellFormed()) return writeBytes(bytes, at, nameBytes(text))
  const size = Buffer.byteLength(text)
  const from = writeU32(bytes, at, size)
  if (from + size <= bytes.length) (bytes as Buffer).write(text, from, size)
  return from + size
}
/** Writes length-prefixed bytes. */
export function writeBytes(bytes: Uint8Array, at: number, value: Uint8Array): number {
  const { length } = value
  const from = writeU32(bytes, at, length)
  if (from + length > bytes.length) return from + length
  if (length > 32) bytes.set(value, from)
  else for (let i = 0; i < length; i++) bytes[from + i] = value[i] as number
  return from + length
}
/** Writes a length prefix into the byte reserved at `start`. If the prefix needs more bytes, the content up to `end` is moved. */
export function writeLength(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start - 1
  if (length < 128) {
    bytes[start] = length
    return end
  }
  let more = 0
  for (let rest = length; rest > 127; rest >>>= 7) more++
  if (end + more <= bytes.length) bytes.copyWithin(start + 1 + more, start + 1, end)
  writeU32(bytes, start, length)
  return end + more
}

/** The position after the value that one of the functions below has read last. */
export let readTo = 0

const short = (): never => {
  throw new RangeError('a message ends within a field')
}
/** Reads the rest of a varint whose `first` byte has the continuation bit. `at` is the position of the second byte. */
export function readU32(bytes: Uint8Array, at: number, first: number): number {
  let value = first & 127
  for (let shift = 7; shift < 70; shift += 7) {
    const byte = bytes[at++]
    if (byte === undefined) return short()
    // As in protobuf, bits above the 32nd are dropped.
    if (shift < 32) value |= (byte & 127) << shift
    if (byte < 128) {
      readTo = at
      return value >>> 0
    }
  }
  throw new RangeError('a number is too long')
}
export function readU64(bytes: Uint8Array, at: number, first: number): number {
  let value = first & 127
  for (let scale = 128; scale < 2 ** 70; scale *= 128) {
    const byte = bytes[at++]
    if (byte === undefined) return short()
    value += (scale === 2 ** 63 ? byte & 1 : byte & 127) * scale
    if (byte < 128) {
      readTo = at
      return value
    }
  }
  throw new RangeError('a number is too long')
}
/** Reads the varint that starts at `at` without rounding, as a decimal string. */
export function readDecimal(bytes: Uint8Array, at: number): string {
  let value = 0n
  for (let shift = 0n; shift < 70n; shift += 7n) {
    const byte = bytes[at++] ?? short()
    value |= BigInt(byte & 127) << shift
    if (byte < 128) {
      readTo = at
      return String(BigInt.asUintN(64, value))
    }
  }
  throw new RangeError('a number is too long')
}
/** Like `readU64`, but for a signed number in two's complement. */
export function readI64(bytes: Uint8Array, at: number, first: number): number {
  const value = readU64(bytes, at, first)
  // The tenth byte holds only the sign bit.
  if (readTo < at + 9 || ((bytes[at + 8] as number) & 1) === 0) return value
  // Compute the result from the bytes, because `value` - 2^64 has lost its low bits to rounding.
  let above = 0
  for (let i = at + 7; i >= at; i--) above = above * 128 + (127 - ((bytes[i] as number) & 127))
  return -(above * 128 + 128 - (first & 127))
}
export const s32Of = (value: number): number => (value >>> 1) ^ -(value & 1)
export const readFixed32 = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)) >>> 0
export function readDouble(bytes: Uint8Array, at: number): number {
  for (let i = 0; i < 8; i++) doubleBytes[i] = bytes[at + i] as number
  return double[0] as number
}

/** Returns the end of a length-prefixed field, and sets `readTo` to the start of its content. */
export function readEnd(bytes: Uint8Array, at: number, to: number): number {
  const first = bytes[at] as number
  const length = first < 128 ? first : readU32(bytes, at + 1, first)
  if (first < 128) readTo = at + 1
  const end = readTo + length
  return end <= to ? end : short()
}
export const readText = decodeNameAt

/** Skips an unknown field whose tag ends at `at`, and returns the position after it. */
export function skip(bytes: Uint8Array, at: number, to: number, tag: number): number {
  const wire = tag & 7
  if (wire === 1) return at + 8
  if (wire === 5) return at + 4
  if (wire === 2) return readEnd(bytes, at, to)
  if (wire !== 0) throw new RangeError(`a field of wire type ${wire}`)
  const first = bytes[at] as number
  if (first < 128) return at + 1
  readU64(bytes, at + 1, first)
  return readTo
}
/** Checks that a decoded message ends exactly at its declared end. */
export function checkEnd(at: number, to: number): void {
  if (at !== to) short()
}

export const NO_BYTES = new Uint8Array(0)
export const NONE: never[] = Object.freeze([]) as unknown as never[]
export const NO_ENTRIES: Record<string, never> = Object.freeze({})

/** Copies the given fields into a message. Fields that are null or undefined keep their defaults. */
export function assign(message: object, fields: object): void {
  const to = message as Record<string, unknown>
  for (const [name, value] of Object.entries(fields)) if (value != null && name !== '__proto__') to[name] = value
}
