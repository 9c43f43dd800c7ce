// The `migration` workload on one seed, which pushes a bucket with versions. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runMigrationSeed } from './migration.ts'

const SEED = 2

test('a migration that is killed and loses responses copies each version exactly once', async () => {
  const { ok, report, operations } = await runMigrationSeed(SEED)
  if (!ok) throw new Error(`replay: npm run sim -- --workload migration --seed ${SEED}\n${report}`)
  for (const what of ['versions', 'copied', 'cutRequests']) expect(operations[what], what).toBeGreaterThan(0)
})
