// Digests of an object's data, omap and attributes as scrub compares them: the low 32 bits of XXH64.
import { createXxh64, nameBytes, xxh64 } from '../../base/mod.ts'

const low = (digest: bigint): number => Number(digest & 0xffffffffn)

export const digestOf = (bytes: Uint8Array): number => low(xxh64(bytes))
export const digestText = (digest: number): string => `0x${digest.toString(16).padStart(8, '0')}`

/** An incremental digest. The result does not depend on how the bytes are split. */
export class Digest {
  readonly #hash = createXxh64()
  update(bytes: Uint8Array): void {
    this.#hash.update(bytes)
  }
  /** Adds a string or value with its length, so that the boundaries between fields affect the digest. */
  updateField(value: string | Uint8Array): void {
    const bytes = typeof value === 'string' ? nameBytes(value) : value
    const length = new Uint8Array(4)
    new DataView(length.buffer).setUint32(0, bytes.length, true)
    this.#hash.update(length)
    this.#hash.update(bytes)
  }
  get value(): number {
    return low(this.#hash.digest())
  }
}
