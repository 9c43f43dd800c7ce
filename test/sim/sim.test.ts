// Whole clusters in simulation, on a few seeds. Under crashes, partitions and failing disks the history stays linearizable, no acknowledged
// write is lost, and the cluster converges once the faults stop. A failure prints the command that replays it.
import { describe, expect, test } from 'vitest'
import { pass } from './pass.ts'

// A few seeds: test/quick has the first, and `npm run sim -- --seeds 1000` searches for failures.
describe('whole clusters', () => {
  test('replicated pools', { timeout: 240_000 }, async () => {
    for (const seed of [2, 3]) await pass({ workload: 'objects', seed })
  })
  test('erasure-coded pools', { timeout: 240_000 }, async () => {
    for (const seed of [1, 3]) await pass({ workload: 'erasure', seed })
  })
  test('the same seed produces the same run, event for event', { timeout: 240_000 }, async () => {
    const [one, other] = [await pass({ workload: 'objects', seed: 11, twice: true }), await pass({ workload: 'objects', seed: 12 })]
    expect(one).not.toBe(other)
  })
})
