// The buffer pool: ownership and release of large buffers.
import { expect, test } from 'vitest'
import {
  allocateBytes,
  freeIdleSpares,
  hashPieces,
  markExclusive,
  markReceived,
  noteSums,
  POOLED_BYTES_MIN,
  pieceSums,
  releaseBuffer,
  releaseReceived,
  takeSpare,
} from '../../../../src/base/mod.ts'

test('received data is freed by the one who took it, and by no reader', () => {
  const data = new Uint8Array(POOLED_BYTES_MIN)
  markReceived(data)
  releaseBuffer(data)
  expect(data.length).toBe(POOLED_BYTES_MIN)
  releaseReceived(data)
  expect(data.length).toBe(0)
})
test('data that may share its buffer stays', () => {
  const data = new Uint8Array(POOLED_BYTES_MIN)
  releaseReceived(data)
  expect(data.length).toBe(POOLED_BYTES_MIN)
})
test('memory that is used again has nothing to do with its last holder', () => {
  const old = markExclusive(allocateBytes(3 * POOLED_BYTES_MIN).fill(1))
  noteSums(old, hashPieces(old))
  releaseBuffer(old)
  const next = allocateBytes(3 * POOLED_BYTES_MIN)
  expect(next[100]).toBe(1)
  next.fill(2)
  releaseBuffer(old)
  releaseBuffer(next)
  expect([old.length, next.length]).toEqual([0, 3 * POOLED_BYTES_MIN])
  expect(pieceSums([next])).toEqual(hashPieces(next))
  expect(allocateBytes(3 * POOLED_BYTES_MIN).buffer).not.toBe(next.buffer)
})
test('a released buffer is freed once it has been unused for a whole period', () => {
  const [idle, busy] = [5 * POOLED_BYTES_MIN, 7 * POOLED_BYTES_MIN]
  const use = (length: number): void => releaseBuffer(markExclusive(allocateBytes(length)))
  use(idle)
  use(busy)
  freeIdleSpares()
  use(busy)
  freeIdleSpares()
  expect([takeSpare(idle), takeSpare(busy)?.byteLength]).toEqual([undefined, busy])
})
