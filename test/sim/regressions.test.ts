// Runs the regression seeds, as `npm run sim -- --regressions` does. It is part of `npm run test:long`.
import { describe, expect, test } from 'vitest'
import { pass } from './pass.ts'
import { regressions } from './regressions.ts'
import { runSeed } from './runs/objects.ts'

describe('regression seeds', () => {
  for (const { found, heldBy: _, ...job } of regressions) {
    test(`${job.workload} seed ${job.seed}: ${found}`, { timeout: 240_000 }, () => pass(job))
  }
  test('regression seed 721 still has coordinating clients', { timeout: 240_000 }, async () => {
    expect((await runSeed(721, { plain: true })).plan.coordination).toBe(true)
  })
})
