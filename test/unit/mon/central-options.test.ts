// `config set`, from the monitors to the daemons of a simulated cluster.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'

test('daemons follow the central options, also in their timers, and an option that they cannot follow causes a warning', async () => {
  const slow = { mds_beacon_interval_ms: 4000 }
  const cluster = new SimCluster({ seed: 1, mons: 1, osds: 0, mdss: 1, store: 'memory', commitMs: 1, options: slow })
  const { world } = cluster
  await cluster.mkfs()
  cluster.startAll()
  const rados = await world.run(cluster.connect('client.test'))
  const set = (who: string, name: string, value: string) => world.run(rados.monCommand({ prefix: 'config set', who, name, value }))
  await world.run(3000)
  const daemon = cluster.mdss.get('a')?.daemon
  expect(await set('mds.a', 'mds_cache_inodes_max', '500')).toMatchObject({ rc: 0, outs: '' })
  await set('mds', 'mds_beacon_interval_ms', '100')
  await world.run(500)
  await set('global', 'mds_beacon_grace_ms', '1000')
  for (let i = 0; i < 10; i++) {
    await world.run(500)
    expect(daemon?.isHeard).toBe(true)
  }
  expect([daemon?.state, daemon?.options.get('mds_cache_inodes_max')]).toEqual(['up:standby', 500])
  expect((await set('mon', 'mon_lease_ms', '900')).outs).toContain("'sepiola up --option mon_lease_ms=VALUE'")
  expect(cluster.violations).toEqual([])
})
