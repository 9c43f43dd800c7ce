// The `monrecovery` workload on one seed. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runMonitorRecoverySeed } from './monitor-recovery.ts'

const SEED = 1

test('a monitor that is behind the OSDs recovers the cluster, and nobody follows the old monitors', async () => {
  const { ok, report, operations } = await runMonitorRecoverySeed(SEED)
  if (!ok) throw new Error(`replay: npm run sim -- --workload monrecovery --seed ${SEED}\n${report}`)
  for (const what of ['mapsBehind', 'secondQuorums']) expect(operations[what], what).toBeGreaterThan(0)
})
