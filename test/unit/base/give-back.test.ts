// Who may free the memory of large data.
import { expect, test } from 'vitest'
import {
  allocateBytes,
  GIVE_BACK_MIN,
  giveBack,
  giveBackReceived,
  hashPieces,
  markReceived,
  markSole,
  noteSums,
  pieceSums,
} from '../../../src/base/mod.ts'

test('received data is freed by the one who took it, and by no reader', () => {
  const data = new Uint8Array(GIVE_BACK_MIN)
  markReceived(data)
  giveBack(data)
  expect(data.length).toBe(GIVE_BACK_MIN)
  giveBackReceived(data)
  expect(data.length).toBe(0)
})
test('data that may share its buffer stays', () => {
  const data = new Uint8Array(GIVE_BACK_MIN)
  giveBackReceived(data)
  expect(data.length).toBe(GIVE_BACK_MIN)
})
test('memory that is used again has nothing to do with its last holder', () => {
  const old = markSole(allocateBytes(3 * GIVE_BACK_MIN).fill(1))
  noteSums(old, hashPieces(old))
  giveBack(old)
  const next = allocateBytes(3 * GIVE_BACK_MIN)
  expect(next[100]).toBe(1)
  next.fill(2)
  giveBack(old)
  giveBack(next)
  expect([old.length, next.length]).toEqual([0, 3 * GIVE_BACK_MIN])
  expect(pieceSums([next])).toEqual(hashPieces(next))
  expect(allocateBytes(3 * GIVE_BACK_MIN).buffer).not.toBe(next.buffer)
})
