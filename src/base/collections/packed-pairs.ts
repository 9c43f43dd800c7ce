// Key-value pairs in one buffer, so that a page of them passes through a layer without any work per pair. The encoding is Ceph's for a map
// of strings: the number of pairs, then each key and each value after its length. All numbers are little-endian u32.
import { SepiolaError } from '../errors.ts'
import { markExclusive, POOLED_BYTES_MIN } from '../memory/buffer-pool.ts'
import { allocateBytes } from '../memory/slabs.ts'
import { nameBytes } from '../text/byte-names.ts'

const U32_BYTES = 4

function writeU32(bytes: Uint8Array, at: number, value: number): number {
  bytes[at] = value
  bytes[at + 1] = value >>> 8
  bytes[at + 2] = value >>> 16
  bytes[at + 3] = value >>> 24
  return at + U32_BYTES
}

export class PairWriter {
  readonly #bytes: Uint8Array
  #at: number

  /** @param contentBytes the total length of the keys and values. @param spareBytes the longest trailer that `add` will cut off. */
  constructor(count: number, contentBytes: number, spareBytes = 0) {
    const size = U32_BYTES + 2 * U32_BYTES * count + contentBytes + spareBytes
    // Large buffers have few distinct sizes, so that the pool can reuse them.
    this.#bytes = allocateBytes(size < POOLED_BYTES_MIN ? size : POOLED_BYTES_MIN * Math.ceil(size / POOLED_BYTES_MIN))
    this.#at = writeU32(this.#bytes, 0, count)
  }

  /** @param key bytes, or a string with one character per byte. @param length the part of `value` to keep. */
  add(key: string | Uint8Array, value: Uint8Array, length = value.length): void {
    const bytes = this.#bytes
    let at = writeU32(bytes, this.#at, key.length)
    if (typeof key === 'string') for (let i = 0; i < key.length; i++) bytes[at + i] = key.charCodeAt(i)
    else bytes.set(key, at)
    at = writeU32(bytes, at + key.length, length)
    // Copying the trailer too is cheaper than creating a view without it.
    bytes.set(value, at)
    this.#at = at + length
  }

  /** The result may be released. */
  finish(): Uint8Array {
    return markExclusive(this.#bytes.subarray(0, this.#at))
  }
}

export function packPairs(pairs: readonly (readonly [name: string, value: Uint8Array])[]): Uint8Array {
  const encoded = pairs.map(([name, value]) => [nameBytes(name), value] as const)
  const contentBytes = encoded.reduce((sum, [key, value]) => sum + key.length + value.length, 0)
  const writer = new PairWriter(pairs.length, contentBytes)
  for (const [key, value] of encoded) writer.add(key, value)
  return writer.finish()
}

/** Visits the position of each key and value. @returns the number of pairs. @throws SepiolaError EIO if the bytes end too early. */
export function forEachPair(
  bytes: Uint8Array,
  visit: (keyFrom: number, keyTo: number, valueFrom: number, valueTo: number) => void,
): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const within = (end: number): number => {
    if (end > bytes.length) throw new SepiolaError('EIO', `a page of omap entries is damaged: it ends after ${bytes.length} bytes`)
    return end
  }
  let at = within(U32_BYTES)
  const count = view.getUint32(0, true)
  for (let i = 0; i < count; i++) {
    const keyFrom = within(at + U32_BYTES)
    const keyTo = keyFrom + view.getUint32(at, true)
    const valueFrom = within(keyTo + U32_BYTES)
    at = within(valueFrom + view.getUint32(keyTo, true))
    visit(keyFrom, keyTo, valueFrom, at)
  }
  return count
}
