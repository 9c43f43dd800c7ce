// Reads LevelDB's write batches, which are the records of its logs (db/write_batch.cc in its source).
import type { LoggedBatch } from '../../kv/recovery.ts'
import { uncoveredIn } from '../../kv/writes.ts'

/** A batch is its first sequence number (8 bytes), a count (4) and the operations. */
export const BATCH_HEADER_BYTES = 12

/** In Sepiola's batches, the first operation deletes the key that encodes the number of unsynced operations. */
export function batchOf(bytes: Buffer): LoggedBatch | undefined {
  if (bytes.length < BATCH_HEADER_BYTES) return undefined
  const [type, keyLength = 0] = bytes.subarray(BATCH_HEADER_BYTES)
  const uncovered = type === 0 && keyLength < 128 ? uncoveredIn(bytes.subarray(14, 14 + keyLength)) : undefined
  return { sequence: Number(bytes.readBigUInt64LE(0)), operations: bytes.readUInt32LE(8), uncovered }
}
