// Runs every seed that has ever failed.
import { expect, test } from 'vitest'
import { pass } from './pass.ts'
import { regressions } from './regressions.ts'
import { runSeed } from './runs/objects.ts'

for (const { found, heldBy: _, ...job } of regressions) test(`${job.workload} seed ${job.seed}: ${found}`, () => pass(job))

test('regression seed 721 still has coordinating clients', async () => {
  expect((await runSeed(721, { plain: true })).plan.coordination).toBe(true)
})
