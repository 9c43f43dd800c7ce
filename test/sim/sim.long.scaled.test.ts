// Whole clusters in simulation, on a few seeds. Under crashes, partitions and failing disks the history stays linearizable, no acknowledged
// write is lost, and the cluster converges once the faults stop. A failure prints the command that replays it.
import { describe, expect, test } from 'vitest'
import { sized } from '../support/size.ts'
import { pass } from './pass.ts'

// `npm run sim -- --seeds 1000` searches more seeds for failures.
describe('whole clusters', () => {
  let otherTrace: string | undefined
  test('replicated pools', async () => {
    for (const seed of sized({ long: [3], release: [2, 3] })) otherTrace = await pass({ workload: 'objects', seed })
  })
  test('erasure-coded pools', async () => {
    for (const seed of sized({ long: [3], release: [1, 3] })) await pass({ workload: 'erasure', seed })
  })
  test('the same seed produces the same run, event for event', async () => {
    const one = await pass({ workload: 'objects', seed: 11, twice: true })
    expect(one).not.toBe(otherTrace ?? (await pass({ workload: 'objects', seed: 12 })))
  })
})

test.each(['objects', 'cephfs'] as const)('daemons that die at random moments lose nothing: %s', async (workload) => {
  expect(await pass({ workload, seed: 1 })).not.toBe('')
})
