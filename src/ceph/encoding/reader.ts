// Reads Ceph's encoding: little-endian numbers, bytes behind their length, and sections with a version.
import { decodeNameAt, MESSAGE_ITEMS_MAX, SepiolaError } from '../../base/mod.ts'

/** Bytes that are not what they should encode. */
export class BadEncoding extends SepiolaError {
  constructor(message: string) {
    super('EINVAL', message)
  }
}

/** Bytes that it gives are views into its input. Every method throws BadEncoding where the input ends too early. */
export class Reader {
  readonly #bytes: Uint8Array
  #at = 0
  #end: number
  #items = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
    this.#end = bytes.length
  }

  get offset(): number {
    return this.#at
  }
  /** Bytes up to the end of the section that is being read, or of all. */
  get left(): number {
    return this.#end - this.#at
  }
  /** @returns where the skipped bytes begin. */
  skip(length: number): number {
    const at = this.#at
    if (length > this.#end - at) throw new BadEncoding(`${length} bytes are wanted at offset ${at}, where ${this.left} are left`)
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
  /** Rounded from 2^53 on, which is beyond every limit: for sizes and counts. */
  u64(): number {
    const low = this.u32()
    const high = this.u32()
    return high === 0 ? low : high * 2 ** 32 + low
  }
  /** Rounded beyond ±2^53. Also for snapshots, whose special values lie just below 2^64. */
  s64(): number {
    const low = this.u32()
    const high = this.s32()
    return high === 0 ? low : high * 2 ** 32 + low
  }
  /** Exact: for features, cookies and challenges. */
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
  /** An item takes at least one byte, and the items of all lists together are limited. */
  list<T>(item: (reader: Reader) => T): T[] {
    const count = this.u32()
    if (count > this.left) throw new BadEncoding(`a list of ${count} does not fit into ${this.left} bytes`)
    this.#items += count
    if (this.#items > MESSAGE_ITEMS_MAX) throw new BadEncoding(`a message has more than ${MESSAGE_ITEMS_MAX} items in its lists`)
    const items: T[] = []
    for (let i = 0; i < count; i++) items.push(item(this))
    return items
  }
  /** Skips the fields of later versions than `known`, unless the section says that it cannot be read without them. */
  section<T>(known: number, fields: (version: number) => T): T {
    const version = this.u8()
    const oldest = this.u8()
    if (oldest > known) throw new BadEncoding(`a section asks for a reader of version ${oldest}, and this one knows ${known}`)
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
