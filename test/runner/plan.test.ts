// The plan of a run: each file runs once, the longest first, and the shards together have every file.
import { expect, test } from 'vitest'
import { SIZES } from '../support/size.ts'
import { readDurations } from './durations.ts'
import { testFiles } from './places.ts'
import { longestFirst, shardsOf, type Unit, unitsOf } from './plan.ts'
import { VARIANTS } from './variants.ts'

const FILES = ['test/a.test.ts', 'test/b.scaled.test.ts', 'test/c.long.test.ts', 'test/d.release.test.ts']
const described = (units: Unit[]): string => units.map(({ name, size }) => `${name['test/'.length]} ${size}`).join(', ')

test.each([
  ['short', 'short', 'a short, b short'],
  ['long', 'long', 'b long, c long'],
  ['short', 'long', 'a short, b long, c long'],
  ['short', 'release', 'a short, b release, c long, d release'],
  ['campaign', 'campaign', 'b campaign'],
] as const)('the runs from %s through %s have %s', (first, last, expected) => {
  expect(described(unitsOf(first, last, FILES, []))).toBe(expected)
})

test('a file without a record of its size takes at least as long as at a smaller size', () => {
  const durations = { short: { 'test/a.test.ts': 50 }, long: { 'test/b.scaled.test.ts': 200, 'test/c.long.test.ts': 2 } }
  expect(described(longestFirst(unitsOf('short', 'release', FILES, []), durations))).toBe('b release, d release, a short, c long')
})

test('the shards of the release run have every file once, and every variant', () => {
  const shards = shardsOf(unitsOf('short', 'release', testFiles(), VARIANTS), readDurations(), 4)
  expect(shards.flatMap((units) => units.map(({ name }) => name)).sort()).toEqual(
    [...testFiles(), ...VARIANTS.map(({ name }) => name)].sort(),
  )
})

test('the longest files go to different shards', () => {
  const durations = { long: { 'test/b.scaled.test.ts': 90, 'test/c.long.test.ts': 100 } }
  expect(shardsOf(unitsOf('short', 'long', FILES, []), durations, 2).map(described)).toEqual(['c long', 'b long, a short'])
})

test.each(VARIANTS)('the variant $name names only files that exist, and each size includes the smaller sizes', ({ files }) => {
  const lists = [...SIZES.flatMap((size) => (files[size] ? [files[size]] : [])), testFiles()]
  for (const [n, list] of lists.slice(0, -1).entries()) expect(lists[n + 1]).toEqual(expect.arrayContaining([...list]))
})
