// The writer for Ceph's encoding, with a growing buffer. It is the counterpart of reader.ts.
import { allocateBytes, nameBytes } from '../../base/mod.ts'

export class Writer {
  #bytes: Uint8Array
  #length = 0

  constructor(expectedBytes = 256) {
    this.#bytes = allocateBytes(expectedBytes)
  }

  get length(): number {
    return this.#length
  }
  /** Returns a view of the written bytes. */
  finish(from = 0): Uint8Array {
    return from === 0 && this.#length === this.#bytes.length ? this.#bytes : this.#bytes.subarray(from, this.#length)
  }
  /** Empties the writer and reuses its buffer. Later writes overwrite earlier views. */
  clear(): this {
    this.#length = 0
    return this
  }
  #extend(length: number): number {
    const at = this.#length
    if (at + length > this.#bytes.length) {
      const larger = allocateBytes(Math.max(at + length, 2 * at))
      larger.set(this.finish())
      this.#bytes = larger
    }
    this.#length = at + length
    return at
  }

  u8(value: number): this {
    const at = this.#extend(1)
    this.#bytes[at] = value
    return this
  }
  bool(value: boolean): this {
    return this.u8(value ? 1 : 0)
  }
  u16(value: number): this {
    return this.u8(value).u8(value >>> 8)
  }
  /** Accepts signed and unsigned values. */
  u32(value: number): this {
    return this.setU32(this.#extend(4), value)
  }
  /** Overwrites four bytes that were written earlier. */
  setU32(at: number, value: number): this {
    const bytes = this.#bytes
    bytes[at] = value
    bytes[at + 1] = value >>> 8
    bytes[at + 2] = value >>> 16
    bytes[at + 3] = value >>> 24
    return this
  }
  /** Accepts signed and unsigned values. The largest u64 is rounded to 2^64 when it is read, so 2^64 is written as the largest u64. */
  u64(value: number): this {
    return value >= 2 ** 64 ? this.u32(-1).u32(-1) : this.u32(value >>> 0).u32(Math.floor(value / 2 ** 32))
  }
  bits64(value: bigint): this {
    return this.u32(Number(value & 0xffff_ffffn)).u32(Number((value >> 32n) & 0xffff_ffffn))
  }

  zeros(length: number): this {
    for (let at = this.#extend(length); at < this.#length; at++) this.#bytes[at] = 0
    return this
  }
  raw(bytes: Uint8Array): this {
    const at = this.#extend(bytes.length)
    this.#bytes.set(bytes, at)
    return this
  }
  bytes(bytes: Uint8Array): this {
    return this.u32(bytes.length).raw(bytes)
  }
  str(text: string): this {
    // Most names are ASCII, and for those this loop is faster than a call to the encoder.
    const at = this.u32(text.length).#extend(text.length)
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i)
      if (code >= 0x80) {
        this.#length = at - 4
        return this.bytes(nameBytes(text))
      }
      this.#bytes[at + i] = code
    }
    return this
  }
  list<T>(items: readonly T[], item: (value: T) => unknown): this {
    this.u32(items.length)
    for (const value of items) item(value)
    return this
  }
  /** Writes a section. `oldest` is the compat version: the lowest decoder version that can read it. */
  section(version: number, oldest: number, fields: (writer: Writer) => unknown): this {
    const at = this.u8(version).u8(oldest).#extend(4)
    fields(this)
    return this.setU32(at, this.#length - at - 4)
  }
}
