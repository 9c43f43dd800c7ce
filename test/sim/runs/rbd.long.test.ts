// The `rbd` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runImageSeed } from './rbd.ts'

/** Seeds in which clients die, or are blocklisted while they hold the lock. */
const SEEDS = [33, 41, 65, 83]

test('images under faults', async () => {
  let steps = 0
  let fenced = 0
  for (const seed of SEEDS) {
    const result = await runImageSeed(seed)
    if (!result.ok) throw new Error(`replay: npm run sim -- --workload rbd --seed ${seed}\n${result.report}`)
    steps += result.steps
    fenced += result.fenced
  }
  expect(steps).toBeGreaterThan(300)
  expect(fenced).toBeGreaterThan(0)
})
