// The `ceph-cephfs` workload on a few seeds. A failure prints the command that replays it.
import { expect, test } from 'vitest'
import { runCephFilesSeed } from './run.ts'

const PATHS = ['reconnects', 'replayed', 'silentOpens', 'uncachedWrites', 'answeredWhileFlushing', 'localChmods']
const SEEDS_MAX = 12

test("Ceph's clients and a native client share files under faults", async () => {
  let missing = PATHS
  for (let seed = 1; seed <= SEEDS_MAX && missing.length > 0; seed++) {
    const { ok, report, operations } = await runCephFilesSeed(seed)
    if (!ok) throw new Error(`replay: npm run sim -- --workload ceph-cephfs --seed ${seed}\n${report}`)
    missing = missing.filter((path) => !operations[path])
  }
  expect(missing).toEqual([])
})
