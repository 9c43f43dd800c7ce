// Clients of Ceph's protocol in simulation. The regression seeds cover erasure-coded pools, full disks and garbage input.
import { expect, test } from 'vitest'
import { pass } from '../pass.ts'
import { replayOf, runJob } from '../workloads.ts'

const RESENDS = ['Primary', 'Reset', 'Backoff', 'Split', 'Unpaused', 'Full'].map((reason) => `resentFor${reason}`)
const OTHERS = ['lingersResent', 'blocklisted', 'refusedAsFenced', 'ticketsRenewed', 'idsReclaimed', 'arrivalsListed']
/** Short, eventful runs. The behaviour of a seed changes with the code, so the later seeds are fallbacks. */
const SEEDS = [70, 74, 154, 138, 146, 168, 156]

test('resends, backoffs, fencing and renewals of tickets occur, and do no harm', async () => {
  let unseen = [...RESENDS, ...OTHERS]
  for (const seed of SEEDS) {
    const job = { workload: 'ceph-objects', seed } as const
    const { ok, report, operations } = await runJob(job)
    if (!ok) throw new Error(`replay: ${replayOf(job)}\n${report}`)
    unseen = unseen.filter((what) => !operations[what])
    if (unseen.length === 0) break
  }
  expect(unseen).toEqual([])
})

test("a pool's snapshots are correct, and the same seed produces the same run", async () => {
  await pass({ workload: 'ceph-poolsnaps', seed: 53, twice: true })
})

test("Sepiola's librados keeps its guarantees in Ceph's protocol, for objects, pool snapshots and images", async () => {
  // An erasure-coded pool, in which the client refuses more operations.
  await pass({ workload: 'ceph-librados', seed: 1 })
  await pass({ workload: 'ceph-librados', seed: 13, twice: true })
  await pass({ workload: 'ceph-rbd', seed: 1 })
  await pass({ workload: 'ceph-s3', seed: 7 })
})
