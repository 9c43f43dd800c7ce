// Runs the short ones of the seeds that ever failed again; `npm run sim -- --regressions`, and so `npm run test:long`, runs all.
import { describe, expect, test } from 'vitest'
import { pass } from './pass.ts'
import { regressions } from './regressions.ts'
import { runSeed } from './runs/objects.ts'

/** By workload: those that take a second and a half of CPU or more. Workloads that no other test runs keep one all the same. */
const LONG: Readonly<Record<string, readonly number[]>> = {
  objects: [6660, 256, 302, 336, 97, 2000828, 2004494, 2007322, 2002634, 2021468],
  erasure: [1040, 52, 2, 771022, 2000901, 2005741],
  rbd: [100303, 300043, 2007383],
  space: [2003969],
  'ceph-objects': [510],
}

describe('seeds that once failed', () => {
  for (const { found, ...job } of regressions.filter(({ workload, seed, heldBy }) => !heldBy && !LONG[workload]?.includes(seed))) {
    test(`${job.workload} seed ${job.seed}: ${found}`, { timeout: 240_000 }, () => pass(job))
  }
  test('a seed that once failed still has coordinating clients', { timeout: 240_000 }, async () => {
    expect((await runSeed(721, { plain: true })).plan.coordination).toBe(true)
  })
})
