// Whole clusters in simulation, a seed each: under crashes, partitions and failing disks the history stays linearizable, nothing acknowledged is
// lost, and the cluster converges once it is left alone. A failure prints the line that replays it.
import { describe, expect, test } from 'vitest'
import { isLong } from '../support/length.ts'
import { pass } from './pass.ts'

// A few seeds: test/quick has the first, the long run has many more, and `npm run sim -- --seeds 1000` searches for failures.
describe('whole clusters', () => {
  test('replicated pools', { timeout: 240_000 }, async () => {
    for (const seed of isLong ? [2, 3] : [3]) await pass({ workload: 'objects', seed })
  })
  test('erasure-coded pools', { timeout: 240_000 }, async () => {
    for (const seed of isLong ? [1, 3] : [3]) await pass({ workload: 'erasure', seed })
  })
  test('the same seed is the same run, event for event', { timeout: 240_000 }, async () => {
    const [one, other] = [await pass({ workload: 'objects', seed: 11, twice: true }), await pass({ workload: 'objects', seed: 12 })]
    expect(one).not.toBe(other)
  })
})
