// Runs every seed that ever failed, as `npm run sim -- --regressions` does. It is part of `npm run test:long`.
import { describe, expect, test } from 'vitest'
import { pass } from './pass.ts'
import { regressions } from './regressions.ts'
import { runSeed } from './runs/objects.ts'

describe('seeds that once failed', () => {
  for (const { found, heldBy: _, ...job } of regressions) {
    test(`${job.workload} seed ${job.seed}: ${found}`, { timeout: 240_000 }, () => pass(job))
  }
  test('a seed that once failed still has coordinating clients', { timeout: 240_000 }, async () => {
    expect((await runSeed(721, { plain: true })).plan.coordination).toBe(true)
  })
})
