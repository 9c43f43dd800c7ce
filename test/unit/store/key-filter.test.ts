// The filter of onode keys has no false negatives and few false positives.
import { expect, test } from 'vitest'
import { KeyFilter } from '../../../src/store/block/key-filter.ts'
import { onodeKey } from '../../../src/store/block/keys.ts'

const keyOf = (i: number): string =>
  onodeKey(7 + (i % 32), { hash: Math.imul(i, 0x9e3779b1) >>> 0, namespace: '', name: `object${i}`, snap: 0 })

test('knows all that was added, through several sizes, and few others', () => {
  const filter = new KeyFilter()
  expect(filter.mayHave(keyOf(1))).toBe(false)
  const there = 120_000
  for (let i = 0; i < there; i++) filter.add(keyOf(i))
  let denied = 0
  let passed = 0
  for (let i = 0; i < there; i++) {
    if (!filter.mayHave(keyOf(i))) denied++
    if (filter.mayHave(keyOf(there + i))) passed++
  }
  expect(denied).toBe(0)
  expect(passed / there).toBeLessThan(0.001)
})

test('forgets what is removed, and nothing else, also of keys with one hash', () => {
  const filter = new KeyFilter()
  // So many that some have the hash of another.
  const all = Array.from({ length: 300_000 }, (_, i) => keyOf(i))
  for (const key of all) filter.add(key)
  const [gone, left] = [all.filter((_, i) => i % 2 === 0), all.filter((_, i) => i % 2 === 1)]
  for (const key of gone) filter.remove(key)
  expect(left.filter((key) => !filter.mayHave(key))).toEqual([])
  expect(gone.filter((key) => filter.mayHave(key)).length).toBeLessThan(50)
  for (const key of left) filter.remove(key)
  expect(all.filter((key) => filter.mayHave(key))).toEqual([])
})
