// The `space` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runSpaceSeed } from './space.ts'

/** Both kinds of store; crashes, restarts, partitions and changes of the map. */
const SEEDS = [2, 7, 10]

test('full disks under faults', async () => {
  let wentOn = 0
  for (const seed of SEEDS) {
    const result = await runSpaceSeed(seed)
    if (!result.ok) throw new Error(`replay: npm run sim -- --workload space --seed ${seed}\n${result.report}`)
    wentOn += result.operations['wentOn'] ?? 0
  }
  expect(wentOn).toBeGreaterThan(10)
})
