// The `backup` workload on one seed, which has an image and a file system. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runBackupSeed } from './run.ts'

test('a backup under faults holds the state of one instant', async () => {
  const { ok, report, operations } = await runBackupSeed(3)
  if (!ok) throw new Error(`replay: npm run sim -- --workload backup --seed 3\n${report}`)
  expect(operations['restores']).toBeGreaterThan(1)
})
