// Key-value pairs in one buffer, so that a page of them passes through a layer without any work per pair. The encoding is Ceph's for a map
// of strings: the number of pairs, then each key and each value after its length. All numbers are little-endian u32.
import { type Chunks, chunksLength, copyChunks } from '../bytes.ts'
import { SepiolaError } from '../errors.ts'
import { markExclusive, POOLED_BYTES_MIN } from '../memory/buffer-pool.ts'
import { allocateBytes } from '../memory/slabs.ts'
import { decodeNameAt, nameBytes } from '../text/byte-names.ts'

const U32_BYTES = 4

function writeU32(bytes: Uint8Array, at: number, value: number): number {
  bytes[at] = value
  bytes[at + 1] = value >>> 8
  bytes[at + 2] = value >>> 16
  bytes[at + 3] = value >>> 24
  return at + U32_BYTES
}

/** The size of a pair without its key and value. */
export const PAIR_OVERHEAD_BYTES = 2 * U32_BYTES

/**
 * Writes a pair, and returns the position after it.
 * @param key a string with one character per byte.
 * @param length the part of `value` to keep. The rest must fit into the buffer too, because copying it is cheaper than creating a view.
 */
export function writePair(bytes: Uint8Array, start: number, key: string, value: Uint8Array, length = value.length): number {
  const keyFrom = writeU32(bytes, start, key.length)
  for (let i = 0; i < key.length; i++) bytes[keyFrom + i] = key.charCodeAt(i)
  const valueFrom = writeU32(bytes, keyFrom + key.length, length)
  bytes.set(value, valueFrom)
  return valueFrom + length
}

/** Returns the key of the pair at this position, as a string with one character per byte. */
export function pairKeyAt(bytes: Uint8Array, start: number): string {
  const view = Buffer.from(bytes.buffer, bytes.byteOffset + start)
  return view.toString('latin1', U32_BYTES, U32_BYTES + view.readUInt32LE(0))
}

/** Puts the number of pairs before pieces that hold them. The result may be released. */
export function joinPairs(count: number, pieces: Chunks): Uint8Array {
  const size = U32_BYTES + chunksLength(pieces)
  // Large buffers have few distinct sizes, so that the pool can reuse them.
  const bytes = allocateBytes(size < POOLED_BYTES_MIN ? size : POOLED_BYTES_MIN * Math.ceil(size / POOLED_BYTES_MIN))
  copyChunks(pieces, bytes, writeU32(bytes, 0, count))
  return markExclusive(bytes.subarray(0, size))
}

export function packPairs(pairs: readonly (readonly [name: string, value: Uint8Array])[]): Uint8Array {
  const prefixed = (bytes: Uint8Array): Uint8Array[] => {
    const length = new Uint8Array(U32_BYTES)
    writeU32(length, 0, bytes.length)
    return [length, bytes]
  }
  const pieces = pairs.flatMap(([name, value]) => [...prefixed(nameBytes(name)), ...prefixed(value)])
  return joinPairs(pairs.length, pieces)
}

/** The values are views of `bytes`. @throws as `forEachPair` does. */
export function unpackPairs(bytes: Uint8Array): [name: string, value: Uint8Array][] {
  const pairs: [string, Uint8Array][] = []
  forEachPair(bytes, (keyFrom, keyTo, from, to) => pairs.push([decodeNameAt(bytes, keyFrom, keyTo), bytes.subarray(from, to)]))
  return pairs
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
