// The `membership` workload on one seed. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runMembershipSeed } from './run.ts'

const SEED = 6

test('nothing is lost or forked while monitors are added and removed, and clients follow', async () => {
  const { ok, report, operations } = await runMembershipSeed(SEED)
  if (!ok) throw new Error(`replay: npm run sim -- --workload membership --seed ${SEED}\n${report}`)
  for (const what of ['added', 'removed', 'toldToEnd']) expect(operations[what], what).toBeGreaterThan(3)
})
