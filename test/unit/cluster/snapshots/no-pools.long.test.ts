// A cluster without pools has no PGs whose states could show that its OSDs are still booting.
import { expect, test } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'

test('a restore that restarts a cluster without pools resolves after the OSDs have booted', async () => {
  await using cluster = await Cluster.start({ osds: 3, rgw: 0 })
  const epoch = (await cluster.status()).osdmap.epoch
  const state = await cluster.snapshot()
  await cluster.kill('osd.0')
  await cluster.restore(state)
  await using rados = await cluster.connect()
  expect(rados.osdMap.osds.map(({ up, upFrom }) => up && upFrom > epoch)).toEqual([true, true, true])
})
