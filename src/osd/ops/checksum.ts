// Checksums of an object's data, computed on the OSD (rados_read_op_checksum).
import { crc32c, xxh32, xxh64 } from '../../base/mod.ts'

interface Kind {
  readonly bytes: 4 | 8
  sum(chunk: Uint8Array, begin: bigint): bigint
}
/** Indexed by librados' checksum type: xxhash32, xxhash64, crc32c. Ceph's crc32c has no initial or final inversion. */
const kinds: readonly Kind[] = [
  { bytes: 4, sum: (chunk, begin) => BigInt(xxh32(chunk, Number(begin))) },
  { bytes: 8, sum: (chunk, begin) => xxh64(chunk, begin) },
  { bytes: 4, sum: (chunk, begin) => BigInt(~crc32c(chunk, ~Number(begin) >>> 0) >>> 0) },
]

/**
 * Computes one checksum for each `chunkBytes` of the data. The output is in librados' format: a u32 count followed by the checksums, all
 * little-endian.
 * @param begin the seed of each checksum, little-endian.
 * @returns undefined if the type is unknown or the seed has the wrong length.
 */
export function checksums(kind: number, begin: Uint8Array, data: Uint8Array, chunkBytes: number): Uint8Array | undefined {
  const { bytes, sum } = kinds[kind] ?? {}
  if (!bytes || !sum || begin.length !== bytes) return undefined
  const start = new DataView(begin.buffer, begin.byteOffset, bytes)
  const first = bytes === 4 ? BigInt(start.getUint32(0, true)) : start.getBigUint64(0, true)
  const count = data.length === 0 ? 0 : data.length / chunkBytes
  const out = new Uint8Array(4 + count * bytes)
  const view = new DataView(out.buffer)
  view.setUint32(0, count, true)
  for (let i = 0; i < count; i++) {
    const value = sum(data.subarray(i * chunkBytes, (i + 1) * chunkBytes), first)
    if (bytes === 4) view.setUint32(4 + i * 4, Number(value), true)
    else view.setBigUint64(4 + i * 8, value, true)
  }
  return out
}
