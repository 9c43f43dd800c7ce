// S3 gateways in simulation, a seed each. A failure prints the line that replays it.
import { expect, test } from 'vitest'
import { runS3Seed } from './s3.ts'

test.each([2, 5, 6])('versions, locks, lifecycle and events under faults, seed %i', { timeout: 240_000 }, async (seed) => {
  const { ok, report, operations } = await runS3Seed(seed)
  if (!ok) throw new Error(`replay: npm run sim -- --workload s3 --seed ${seed}\n${report}`)
  for (const what of ['expired', 'moved', 'collected', 'refusedEvents', 'AccessDenied']) expect(operations[what], what).toBeGreaterThan(0)
})
