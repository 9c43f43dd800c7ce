// The integers, strings and checksums from which LevelDB builds its files (util/coding.h and util/crc32c.h in its source).
import { crc32c } from '../../../base/mod.ts'

/** LevelDB stores checksums rotated, with this constant added. */
const MASK = 0xa282ead8

export function maskedCrc(bytes: Uint8Array): number {
  const crc = crc32c(bytes)
  return (((crc >>> 15) | (crc << 17)) + MASK) >>> 0
}

/** Reads values one after the other. Every method throws a RangeError at the end of the bytes. */
export class Cursor {
  readonly #bytes: Buffer
  at: number

  constructor(bytes: Buffer, at = 0) {
    this.#bytes = bytes
    this.at = at
  }
  get isAtEnd(): boolean {
    return this.at >= this.#bytes.length
  }
  byte(): number {
    return this.#bytes.readUInt8(this.at++)
  }
  varint(): number {
    let value = 0
    for (let scale = 1; ; scale *= 128) {
      const byte = this.byte()
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
  }
  bytes(length: number): Buffer {
    if (!(this.at + length <= this.#bytes.length)) throw new RangeError(`${length} bytes are expected at offset ${this.at}`)
    this.at += length
    return this.#bytes.subarray(this.at - length, this.at)
  }
  /** Reads bytes that follow their length. */
  string(): Buffer {
    return this.bytes(this.varint())
  }
  /** Passes bytes that follow their length. Only the next read notices if they reach beyond the end. */
  skipString(): void {
    const length = this.varint()
    this.at += length
  }
}

/** Encodes numbers as varints, and bytes after their length. */
export function encodeValues(values: readonly (number | Uint8Array)[]): Buffer {
  const varint = (value: number): Uint8Array => {
    const bytes: number[] = []
    for (; value >= 128; value = Math.floor(value / 128)) bytes.push((value % 128) | 128)
    return Uint8Array.of(...bytes, value)
  }
  return Buffer.concat(values.flatMap((value) => (typeof value === 'number' ? varint(value) : [varint(value.length), value])))
}
