// Byte arrays from shared buffers.
import { expect, test } from 'vitest'
import { allocateBytes, allocateRounded, markExclusive, releaseBuffer, toLongLived } from '../../../../src/base/mod.ts'

test('arrays do not overlap, and releasing one leaves its neighbours intact', () => {
  const lengths = Array.from({ length: 200 }, (_, n) => [0, 1, 41, 4096, 4097][n % 5]!)
  const arrays = lengths.map((length, n) => allocateBytes(length).fill(n))
  for (const bytes of arrays) releaseBuffer(markExclusive(bytes))
  expect(arrays).toEqual(lengths.map((length, n) => new Uint8Array(length).fill(n)))
})

test('small long-lived arrays do not pin a buffer of short-lived ones, and large arrays are not copied', () => {
  const passing = Array.from({ length: 200 }, (_, n) => allocateBytes(n * 20).fill(n))
  const staying = passing.map(toLongLived)
  expect(staying).toEqual(passing)
  const left = new Set(passing.map(({ buffer }) => buffer))
  expect(staying.filter(({ buffer }) => left.has(buffer))).toEqual([])
  const large = allocateBytes(4097)
  expect(toLongLived(large)).toBe(large)
})

test.each([200_000, 300_001, 4 << 20])(
  'an array of %i bytes begins at least 32 bytes into its buffer, which is reused for a similar size',
  (length) => {
    const first = allocateRounded(length).fill(7)
    expect([first.length, first.byteOffset >= 32, first.byteOffset % 8]).toEqual([length, true, 0])
    releaseBuffer(markExclusive(first))
    expect([first.length, allocateRounded(length - 1).at(-1)]).toEqual([0, 7])
  },
)
