// Runs the latest regression seed of each workload, in `npm run test:release`. `npm run sim -- --regressions` runs all of them.
import { describe, expect, test } from 'vitest'
import { pass } from './pass.ts'
import { regressions } from './regressions.ts'
import { runSeed } from './runs/objects.ts'

const latest = new Map(regressions.map((regression) => [regression.workload, regression])).values()

describe('regression seeds', () => {
  for (const { found, heldBy: _, ...job } of latest) {
    test(`${job.workload} seed ${job.seed}: ${found}`, () => pass(job))
  }
  test('regression seed 721 still has coordinating clients', async () => {
    expect((await runSeed(721, { plain: true })).plan.coordination).toBe(true)
  })
})
