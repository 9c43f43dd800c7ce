// Two machines join at the same time, as containers and pods do, on a host that starves every daemon of CPU time. Once the daemons run
// normally again, every PG must be clean on three machines, and the monitors must report that.
import { expect, test } from 'vitest'
import { allClean, type ClusterStatus, describe } from '../../../../cluster/startup/status.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { ensurePools } from '../../../../src/rgw/common/rados.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { FaultLanes, finish, runScenario } from '../../scenario.ts'
import { GrowingCluster, Operator } from './operator.ts'

const DISK_BYTES = 64 << 20
const JOIN_MS_MAX = 900_000
const CLEAN_MS_MAX = 45_000

test.for(seedsFor({ long: 2, release: 10, campaign: 100 }))('the cluster becomes clean (seed %i)', async (seed) => {
  const random = new SimRandom(seed, 'plan')
  const options = { osd_pool_default_size: 1 }
  const cluster = new GrowingCluster({ seed, mons: 1, osds: 1, store: 'memory', commitMs: random.pick([1, 20, 200]), options })
  const { world } = cluster
  cluster.osdShapes.set(0, { host: 'one', bytes: DISK_BYTES })
  const lanes = new FaultLanes(cluster, random)
  const pauseMsMax = random.pick([100, 1000, 3000, 10_000])

  async function starve(): Promise<void> {
    while (!lanes.over) {
      const daemon = random.pick(cluster.daemons)
      const isRunning = world.alive(daemon) && !world.paused(daemon)
      if (isRunning) world.pause(daemon)
      await world.sleep(random.float() ** 3 * pauseMsMax)
      if (isRunning) world.resume(daemon)
      await world.sleep(random.float() * 200)
    }
  }
  let reported = ''

  async function scenario(): Promise<void> {
    await cluster.mkfs()
    cluster.startAll()
    const rados = await world.run(cluster.connect('client.operator'), JOIN_MS_MAX)
    const operator = new Operator(cluster, rados)
    async function setUp(): Promise<void> {
      await operator.announce('memory')
      const { data } = await ensurePools({
        createPool: (name) => rados.createPool(name, { pgNum: name.endsWith('.data') ? 16 : 4 }),
        openPool: (name) => rados.openPool(name),
      })
      for (let n = 0; n < 10; n++) await data.writeFull(`object${n}`, new Uint8Array(100))
    }
    async function join(name: string): Promise<void> {
      await world.sleep(random.float() ** 2 * 5000)
      await operator.addMachine(name, [DISK_BYTES])
    }
    async function untilClean(): Promise<void> {
      for (; ; await world.sleep(500)) {
        const status = await operator.ask<ClusterStatus>({ prefix: 'status' })
        reported = describe(status)
        const hasGrown = [...rados.osdMap.pools.values()].every(({ size }) => size === 3)
        if (hasGrown && allClean(status) && cluster.unconverged === undefined) return
        await rados.waitForLatestOsdMap()
      }
    }
    await finish(cluster, 'the first machine', setUp(), JOIN_MS_MAX)
    for (let n = 0; n < 3; n++) lanes.start(starve)
    await finish(cluster, 'the joins', Promise.all(['two', 'three'].map(join)), JOIN_MS_MAX)
    await world.run(random.float() * 10_000)
    await lanes.end()
    await finish(cluster, 'clean PGs', untilClean(), CLEAN_MS_MAX)
  }
  const { report } = await runScenario(seed, cluster, scenario, () => `${reported}\n${cluster.describe()}`)
  expect(report).toBe('')
})
