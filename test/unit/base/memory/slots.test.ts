// Slots: their checksums in place, and their reuse.
import assert from 'node:assert/strict'
import { expect, onTestFinished, test } from 'vitest'
import {
  copyBytes,
  crc64nvme,
  dropIdleSlots,
  hashPieces,
  isInSlot,
  markExclusive,
  noteSums,
  pieceSums,
  pinBuffer,
  releaseBuffer,
  returnSlot,
  SLOT_BYTES,
  takeSlot,
} from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { allowManySlots } from '../../../support/local-osds.ts'

allowManySlots()

function slotForTest(): Uint8Array {
  const slot = takeSlot(SLOT_BYTES)
  onTestFinished(() => returnSlot(slot))
  expect(isInSlot(slot)).toBe(true)
  return slot
}

test('any range of a slot has the checksums of an ordinary buffer, and hashing leaves the slot unchanged', () => {
  const random = new SimRandom(1, 'ranges')
  const [slot, plain] = [slotForTest(), new Uint8Array(random.bytes(SLOT_BYTES))]
  copyBytes(plain, slot)
  const edges = [0, 1, 639, 640, 641, 4096, 16_383, 16_384, 16_385, 17_031, SLOT_BYTES - 1, SLOT_BYTES]
  for (const length of [...edges, ...Array.from({ length: 100 }, () => random.below(100_000))])
    for (const from of [0, random.below(SLOT_BYTES - length + 1), SLOT_BYTES - length]) {
      const sumsOf = (bytes: Uint8Array) => [crc64nvme(bytes, BigInt(from)), hashPieces(bytes)]
      assert.deepEqual(sumsOf(slot.subarray(from, from + length)), sumsOf(plain.subarray(from, from + length)), `${length} at ${from}`)
    }
  expect(Buffer.compare(slot, plain)).toBe(0)
})

test('a copy into a slot changes only its own bytes', () => {
  const slot = slotForTest().fill(9)
  copyBytes(Uint8Array.of(1, 2, 3), slot.subarray(1))
  copyBytes(new Uint8Array(0), slot)
  expect([...slot.subarray(0, 6)]).toEqual([9, 1, 2, 3, 9, 9])
})

test('a returned slot is reused without the checksums of its last data', () => {
  const first = takeSlot(SLOT_BYTES).fill(1)
  noteSums(first, hashPieces(first))
  returnSlot(first)
  const second = slotForTest().fill(2)
  expect(second.buffer === first.buffer).toBe(true)
  expect(pieceSums([second])).toEqual(hashPieces(new Uint8Array(second)))
})

test('a slot is not reused if an OSD may still write from it, or if only a borrower has released it', () => {
  const [pinned, lent] = [takeSlot(SLOT_BYTES), slotForTest()]
  pinBuffer(pinned)
  returnSlot(pinned)
  releaseBuffer(markExclusive(lent))
  expect([pinned.buffer, lent.buffer].includes(slotForTest().buffer)).toBe(false)
  expect(isInSlot(lent)).toBe(true)
})

test('a slot is dropped after a whole period without use', () => {
  const [idle, busy] = [takeSlot(SLOT_BYTES), takeSlot(SLOT_BYTES)]
  for (const slot of [idle, busy]) returnSlot(slot)
  dropIdleSlots()
  returnSlot(takeSlot(SLOT_BYTES))
  dropIdleSlots()
  expect([slotForTest().buffer === busy.buffer, slotForTest().buffer === idle.buffer]).toEqual([true, false])
})
