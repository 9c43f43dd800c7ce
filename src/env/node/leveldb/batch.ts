// Reads LevelDB's write batches, which are the records of its logs (db/write_batch.cc in its source).
import type { LoggedBatch } from '../../kv/recovery.ts'
import { uncoveredIn } from '../../kv/writes.ts'
import { Cursor } from './coding.ts'

/** A batch is its first sequence number (8 bytes), a count (4) and the operations. */
export const BATCH_HEADER_BYTES = 12
const DELETE = 0
export const PUT = 1

/** Whether a record consists of exactly this many operations. A record that was assembled from the wrong fragments seldom does. */
function hasOperations(bytes: Buffer, count: number): boolean {
  const cursor = new Cursor(bytes, BATCH_HEADER_BYTES)
  try {
    for (let left = count; left > 0; left--) {
      const type = cursor.byte()
      if (type !== PUT && type !== DELETE) return false
      cursor.skipString()
      if (type === PUT) cursor.skipString()
    }
  } catch (error) {
    if (error instanceof RangeError) return false
    throw error
  }
  return cursor.at === bytes.length
}

/**
 * In Sepiola's batches, the first operation deletes the key that encodes the number of unsynced operations.
 * @returns undefined if the record is not a batch.
 */
export function batchOf(bytes: Buffer): LoggedBatch | undefined {
  if (bytes.length < BATCH_HEADER_BYTES) return undefined
  const operations = bytes.readUInt32LE(8)
  if (!hasOperations(bytes, operations)) return undefined
  const [type, keyLength = 0] = bytes.subarray(BATCH_HEADER_BYTES)
  const uncovered = type === DELETE && keyLength < 128 ? uncoveredIn(bytes.subarray(14, 14 + keyLength)) : undefined
  return { sequence: Number(bytes.readBigUInt64LE(0)), operations, uncovered }
}
