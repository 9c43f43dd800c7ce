// XXH3 against sums that xxHash's own implementation gave.
import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { Xxh3 } from '../../../../src/base/mod.ts'
import { bytesFrom } from '../../../support/bytes.ts'

const data = Buffer.from(bytesFrom(1 << 20, (i) => Math.imul(i, 2654435761) >>> 24))
/** In pieces that grow. */
function sum(bits: 64 | 128, length: number): string {
  const running = new Xxh3(bits)
  for (let at = 0, size = 1; at < length; at += size, size = size * 3 + 1) running.update(data.subarray(at, Math.min(length, at + size)))
  return running.digest().toString('hex')
}

test('well-known sums', () => {
  expect(sum(64, 0)).toBe('2d06800538d394c2')
  expect(sum(128, 0)).toBe('99aa06d3014798d86001c324468d497f')
})

test('every length up to two blocks, and lengths around what is hashed at a time', () => {
  const all = createHash('sha256')
  const longer = [4096, 4097, 65536, 262144 - 64, 262144, 262145, 300000, 1 << 20]
  for (const length of [...Array(2300).keys(), ...longer]) all.update(sum(64, length)).update(sum(128, length))
  expect(all.digest('hex')).toBe('d89bf95bcfa54e0f63a20813b3a1b5457aec936a8498af4530e96e356ee900fa')
})
