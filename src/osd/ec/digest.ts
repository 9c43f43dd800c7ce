// A shard digest that commutes with the erasure code: encoding the digests of the data chunks gives the digests of the coding chunks. A
// deep scrub can therefore check that shards are consistent from four bytes per shard, even after partial overwrites.
//
// The digest is a CRC over GF(2^8). The bytes are the coefficients of a polynomial, reduced modulo the primitive polynomial x^4 + x^3 + x^2
// + 6. It detects any two wrong bytes less than 4 GiB apart, and any error within four consecutive bytes. It does not detect leading zeros,
// so sizes are compared separately.
import { multiply } from './codec/field.ts'

/** The coefficients of x^4 after reduction, highest power first. */
const REDUCED: readonly number[] = [1, 1, 0, 6]

/** A byte times x^4, x^5, x^6 and x^7. */
const tables = [0, 1, 2, 3].map(() => new Int32Array(256))
for (let byte = 0; byte < 256; byte++) {
  let value = REDUCED.reduce((word, factor) => (word << 8) | multiply(byte, factor), 0)
  for (const table of tables) {
    table[byte] = value
    value = (value << 8) ^ (tables[0]?.[value >>> 24] as number)
  }
}
const [x4, x5, x6, x7] = tables as [Int32Array, Int32Array, Int32Array, Int32Array]

export class ShardDigest {
  #value = 0
  update(bytes: Uint8Array): void {
    const whole = bytes.length & ~3
    let value = this.#value
    let at = 0
    for (; at < whole; at += 4) {
      const next =
        ((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16) | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number)
      value =
        (x7[value >>> 24] as number) ^
        (x6[(value >>> 16) & 255] as number) ^
        (x5[(value >>> 8) & 255] as number) ^
        (x4[value & 255] as number) ^
        next
    }
    for (; at < bytes.length; at++) value = (value << 8) ^ (x4[value >>> 24] as number) ^ (bytes[at] as number)
    this.#value = value
  }
  get value(): number {
    return this.#value >>> 0
  }
}

/** Converts a digest to a chunk that can be encoded. */
export const digestChunk = (value: number): Uint8Array => Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value)
