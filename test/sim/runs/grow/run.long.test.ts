// The `grow` workload on one seed. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runGrowSeed } from './run.ts'

test('one disk grows to three balanced machines without a failed S3 request', async () => {
  const result = await runGrowSeed(1)
  if (!result.ok) throw new Error(`replay: npm run sim -- --workload grow --seed 1\n${result.report}`)
  expect(result.operations['upmaps']).toBeGreaterThan(0)
})
