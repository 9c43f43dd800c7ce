// A monitor with the store of another cluster would run without ever joining the quorum.
import { expect, onTestFinished, test } from 'vitest'
import { Options, silentLogger } from '../../../../src/base/mod.ts'
import { startMonitor } from '../../../../src/mon/mod.ts'
import { MonCluster } from '../support.ts'

test("a monitor refuses another cluster's store, and names both clusters", async () => {
  const cluster = new MonCluster(1)
  onTestFinished(() => cluster.close())
  await cluster.mkfs()
  const given = { env: cluster.env, name: 'a', dataDir: cluster.dataDir('a'), options: new Options(), log: silentLogger }
  await expect(startMonitor({ ...given, fsid: 'ours' })).rejects.toThrow(/belongs to cluster 11111111-.*, not to cluster ours/)
  await cluster.start('a')
})
