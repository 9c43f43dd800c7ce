// A small disk refuses an ordinary write far below the full ratio. A restart must not make its health look fine.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { fromUtf8 } from '../../../../src/base/mod.ts'
import { boot } from '../../../sim/scenario.ts'

const MIB = 1 << 20

test('a disk that has refused a write is still full after a restart, until space is freed', async () => {
  const options = { osd_pool_default_size: 1, osd_pool_default_min_size: 1, memstore_device_bytes: 12 * MIB }
  const cluster = new SimCluster({ seed: 1, mons: 1, osds: 1, store: 'memory', commitMs: 1, options })
  const run = <T>(work: Promise<T>): Promise<T> => cluster.world.run(work, 300_000)
  await cluster.mkfs()
  await boot(cluster, 'pool', (rados) => rados.createPool('data', { pgNum: 1 }))
  const rados = await run(cluster.connect('client.test'))
  const io = await run(rados.openPool('data'))
  const healthLater = async (): Promise<string> => {
    await cluster.world.run(15_000)
    return fromUtf8((await run(rados.monCommand({ prefix: 'health', detail: 'detail' }))).out)
  }
  await run(io.writeFull('first', Buffer.alloc(10 * MIB, 1)))
  expect(await healthLater()).toBe('HEALTH_OK')
  await expect(run(io.writeFull('second', Buffer.alloc(1.75 * MIB, 1)))).rejects.toMatchObject({ code: 'ENOSPC' })
  expect(await healthLater()).toContain('OSD_FULL')

  for (const daemon of cluster.daemons) cluster.kill(daemon, { powerLoss: true })
  cluster.startAll()
  expect(await healthLater()).toContain('WRITES_REFUSED')
  await run(io.remove('first'))
  expect(await healthLater()).toBe('HEALTH_OK')
})
