// The length and the checksum of each log's copy. FORMATS.md describes the file.
//
// LevelDB checksums each fragment of a log alone, so a fragment from another place, time or store looks valid. If a log and its copy
// disagree, these sums show which of them is right. A sum is written after its copy has been synced, and is not synced itself: after a power
// cut it may describe a shorter start of the log, which is still true.
import { crc32c } from '../../../../base/mod.ts'
import { readAround } from '../sectors.ts'
import { LOG_SUMS, type StoreFolder } from './folder.ts'

export interface LogSum {
  readonly length: number
  readonly crc: number
}
/** The sums by the numbers of their logs. */
export type LogSums = ReadonlyMap<number, LogSum>

const MAGIC = 0x314c5053 // "SPL1"
const HEADER_BYTES = 12
const ENTRY_BYTES = 20

export function encodeLogSums(sums: LogSums): Buffer {
  const file = Buffer.alloc(HEADER_BYTES + ENTRY_BYTES * sums.size)
  file.writeUInt32LE(MAGIC, 4)
  let at = file.writeUInt32LE(sums.size, 8)
  for (const [log, { length, crc }] of sums) {
    at = file.writeBigUInt64LE(BigInt(log), at)
    at = file.writeBigUInt64LE(BigInt(length), at)
    at = file.writeUInt32LE(crc, at)
  }
  file.writeUInt32LE(crc32c(file.subarray(4)), 0)
  return file
}

/** A missing or damaged file has no sums. */
export function readLogSums(folder: StoreFolder): LogSums {
  const sums = new Map<number, LogSum>()
  const file = readAround(folder.kept(LOG_SUMS))?.bytes
  if (!file || file.length < HEADER_BYTES || file.readUInt32LE(4) !== MAGIC) return sums
  const end = HEADER_BYTES + ENTRY_BYTES * file.readUInt32LE(8)
  if (end > file.length || file.readUInt32LE(0) !== crc32c(file.subarray(4, end))) return sums
  for (let at = HEADER_BYTES; at < end; at += ENTRY_BYTES)
    sums.set(Number(file.readBigUInt64LE(at)), { length: Number(file.readBigUInt64LE(at + 8)), crc: file.readUInt32LE(at + 16) })
  return sums
}

/** Whether a file begins with the bytes that a sum describes. */
export const matchesSum = (file: Buffer, { length, crc }: LogSum): boolean =>
  file.length >= length && crc32c(file.subarray(0, length)) === crc
