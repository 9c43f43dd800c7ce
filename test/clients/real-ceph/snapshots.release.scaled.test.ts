// The generated histories of CephFS snapshots on Ceph 20, which shows that their model is right.
import { describe, expect, onTestFinished, test } from 'vitest'
import { useCeph } from '../../support/ceph-peer/describe.ts'
import { cephRelease } from '../../support/ceph-peer/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { cephSite } from '../../support/snapshot-histories/ceph-site.ts'
import { runHistories } from '../../support/snapshot-histories/run.ts'

const release = cephRelease(20)
const seeds = seedsFor({ release: 200, campaign: 2000 })
/**
 * Ceph's own snapshots change in fewer than 1% of the histories. In seeds 102 and 120, this needs the removal of a file's first name while
 * others remain. No other calls have the same effect, so the run cannot avoid that step.
 */
const DEPARTURES_MAX = 0.02
const SILENCED = ['mds', 'mds_log', 'mds_locker', 'mds_balancer', 'journaler', 'filer', 'objecter']
const settings = {
  ...Object.fromEntries(SILENCED.map((name) => [`debug_${name}`, '0/0'])),
  // Some requests wait until the MDS flushes its journal on a tick.
  ...{ mds_tick_interval: 0.25, mds_beacon_interval: 1 },
}

describe.skipIf(release.isMissing)('Ceph 20', () => {
  const useCluster = useCeph(release, { auth: 'none', settings })

  test(`the model holds in at least 98% of ${seeds.length} histories`, { timeout: 1_200_000 + 2000 * seeds.length }, async () => {
    const ceph = useCluster()
    const site = await cephSite(ceph, (child) => onTestFinished(() => void child.kill('SIGKILL')))
    const reports = await ceph.unlessCrashed(runHistories(site, seeds))
    for (const report of reports) process.stderr.write(`Ceph departs from the model: ${report}\n`)
    expect(reports.length).toBeLessThanOrEqual(Math.floor(seeds.length * DEPARTURES_MAX))
    for (const actor of site.actors) await actor[Symbol.asyncDispose]()
  })
})
