// The `replication` workload on one seed. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runReplicationSeed } from './replication.ts'

const SEED = 2

test('every acknowledged version reaches both targets, despite killed gateways and outages', async () => {
  const { ok, report, operations } = await runReplicationSeed(SEED)
  if (!ok) throw new Error(`replay: npm run sim -- --workload replication --seed ${SEED}\n${report}`)
  for (const what of ['versions', 'delivered', 'removedMarkers', 'cutRequests']) expect(operations[what], what).toBeGreaterThan(0)
})
