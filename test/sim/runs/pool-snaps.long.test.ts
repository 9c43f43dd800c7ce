// The `poolsnaps` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runPoolSnapsSeed } from './pool-snaps.ts'

const SEEDS = [2, 3, 8, 12]

test('pool snapshots and copies under faults', async () => {
  let reads = 0
  let copies = 0
  for (const seed of SEEDS) {
    const result = await runPoolSnapsSeed(seed)
    if (!result.ok) throw new Error(`replay: npm run sim -- --workload poolsnaps --seed ${seed}\n${result.report}`)
    reads += result.operations['readsAtSnapshots'] ?? 0
    copies += result.operations['copy'] ?? 0
  }
  expect(reads).toBeGreaterThan(300)
  expect(copies).toBeGreaterThan(100)
})
