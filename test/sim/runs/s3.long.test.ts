// The `s3` workload on a few seeds. A failure prints the command that replays it.

import { expect, test } from 'vitest'
import type { Counts } from '../job.ts'
import { merged } from '../workloads.ts'
import { runS3Seed } from './s3.ts'

test('versions, locks, lifecycle and events under faults', async () => {
  let counts: Counts = {}
  for (const seed of [2, 3, 5]) {
    const { ok, report, operations } = await runS3Seed(seed)
    if (!ok) throw new Error(`replay: npm run sim -- --workload s3 --seed ${seed}\n${report}`)
    counts = merged(counts, operations)
  }
  for (const what of ['expired', 'moved', 'movesWithData', 'collected', 'refusedEvents', 'AccessDenied'])
    expect(counts[what], what).toBeGreaterThan(0)
})
