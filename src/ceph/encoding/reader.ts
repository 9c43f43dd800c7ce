// The reader for Ceph's encoding: little-endian numbers, length-prefixed bytes and versioned sections.
import { decodeNameAt, MESSAGE_ITEMS_MAX, SepiolaError } from '../../base/mod.ts'

/** The error for input that is not a valid encoding. */
export class BadEncoding extends SepiolaError {
  constructor(message: string) {
    super('EINVAL', message)
  }
}

/** Returned byte arrays are views into the input. Every method throws BadEncoding if the input is truncated. */
export class Reader {
  readonly #bytes: Uint8Array
  #at = 0
  #end: number
  #items = 0
  readonly #itemsMax: number

  constructor(bytes: Uint8Array, itemsMax = MESSAGE_ITEMS_MAX) {
    this.#itemsMax = itemsMax
    this.#bytes = bytes
    this.#end = bytes.length
  }

  get offset(): number {
    return this.#at
  }
  /** The number of bytes left in the current section, or in the input outside a section. */
  get left(): number {
    return this.#end - this.#at
  }
  /** @returns the offset of the skipped bytes. */
  skip(length: number): number {
    const at = this.#at
    if (length > this.#end - at)
      throw new BadEncoding(`truncated input: expected ${length} bytes at offset ${at}, but only ${this.left} are left`)
    this.#at = at + length
    return at
  }

  u8(): number {
    return this.#bytes[this.skip(1)]!
  }
  bool(): boolean {
    return this.u8() !== 0
  }
  u16(): number {
    const at = this.skip(2)
    return this.#bytes[at]! | (this.#bytes[at + 1]! << 8)
  }
  s32(): number {
    const at = this.skip(4)
    const bytes = this.#bytes
    return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
  }
  u32(): number {
    return this.s32() >>> 0
  }
  /** For sizes and counts. Values from 2^53 are rounded, but they exceed every limit anyway. */
  u64(): number {
    const low = this.u32()
    const high = this.u32()
    return high === 0 ? low : high * 2 ** 32 + low
  }
  /** Values beyond ±2^53 are rounded. Also used for snapshot ids, whose special values are just below 2^64. */
  s64(): number {
    const low = this.u32()
    const high = this.s32()
    return high === 0 ? low : high * 2 ** 32 + low
  }
  /** An exact 64-bit value, for features, cookies and challenges. */
  bits64(): bigint {
    return BigInt(this.u32()) | (BigInt(this.u32()) << 32n)
  }

  raw(length: number): Uint8Array {
    const at = this.skip(length)
    return this.#bytes.subarray(at, at + length)
  }
  bytes(): Uint8Array {
    return this.raw(this.u32())
  }
  str(): string {
    const length = this.u32()
    const at = this.skip(length)
    return decodeNameAt(this.#bytes, at, at + length)
  }
  /** Reads a list. Each item occupies at least one byte, and the total number of items in all lists is limited. */
  list<T>(item: (reader: Reader) => T): T[] {
    const count = this.u32()
    if (count > this.left) throw new BadEncoding(`truncated input: a list has ${count} items, but only ${this.left} bytes are left`)
    this.#items += count
    if (this.#items > this.#itemsMax) throw new BadEncoding(`cannot decode a message: its lists have more than ${this.#itemsMax} items`)
    const items: T[] = []
    for (let i = 0; i < count; i++) items.push(item(this))
    return items
  }
  /** Reads a section. Fields of versions later than `known` are skipped, unless the section's compat version requires them. */
  section<T>(known: number, fields: (version: number) => T): T {
    const version = this.u8()
    const oldest = this.u8()
    if (oldest > known)
      throw new BadEncoding(
        `cannot decode data from a newer Ceph release: it requires encoding version ${oldest}, but Sepiola supports only version ${known}`,
      )
    const start = this.skip(this.u32())
    const outer = this.#end
    this.#end = this.#at
    this.#at = start
    const value = fields(version)
    this.#at = this.#end
    this.#end = outer
    return value
  }
}
