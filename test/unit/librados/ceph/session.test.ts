// librados in Ceph's protocol, on a simulated cluster: monitor failover, tickets, full pools and closing.
import { describe, expect, test } from 'vitest'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import { commandText } from '../../../../src/librados/ceph/commands.ts'
import { PoolFlag } from '../../../../src/maps/mod.ts'
import { boot } from '../../../sim/scenario.ts'

const CLIENT = 'client.ceph'

async function started(options: Record<string, string | number> = {}) {
  const cluster = new SimCluster({ seed: 1, mons: 3, osds: 2, store: 'memory', commitMs: 1, options })
  await cluster.mkfs()
  await boot(cluster, 'pool', (admin) => admin.createPool('data', { pgNum: 2, size: 2 }))
  const { world } = cluster
  const run = <T>(work: Promise<T>): Promise<T> => world.run(work, 120_000)
  const rados = await run(cluster.connect(CLIENT, undefined, { protocol: 'ceph' }))
  return { cluster, world, run, rados, io: await run(rados.openPool('data')) }
}

describe.each(['crc', 'secure'])('in %s mode', (ms_service_mode) => {
  test('the client keeps its identity, its lock and its watch through the loss of each monitor and many ticket lifetimes', async () => {
    const { cluster, world, run, rados, io } = await started({ ms_service_mode, auth_service_ticket_ttl_ms: 8000 })
    const { instanceId } = rados
    await run(io.lockExclusive('a', 'lock'))
    const watch = await run(io.watch('a', { onNotify: () => 'heard' }))
    for (const monitor of ['mon.a', 'mon.b', 'mon.c']) {
      // A paused monitor keeps its connections, so only the keepalives reveal it.
      world.pause(monitor)
      await run(rados.createPool(`without ${monitor}`, { pgNum: 1, size: 2 }))
      world.kill(monitor)
      cluster.start(monitor)
      await world.run(5000)
      await run(io.append('a', utf8(monitor)))
    }
    expect(fromUtf8(await run(io.read('a')))).toBe('mon.amon.bmon.c')
    expect((await run(io.notify('a'))).acks).toMatchObject([{ client: `client.${instanceId}`, addr: rados.addr, cookie: watch.cookie }])
    await run(io.unlock('a', 'lock'))
    expect(rados.instanceId).toBe(instanceId)
  })
})

test('a full pool rejects a write that needs space, and accepts a removal', async () => {
  const { world, run, rados, io } = await started({ osd_stats_interval_ms: 500 })
  const quota = (val: number) => run(rados.monCommand({ prefix: 'osd pool set-quota', pool: 'data', field: 'max_objects', val: `${val}` }))
  const isFull = (): boolean => ((rados.osdMap.pools.get(io.poolId)?.flags ?? 0) & PoolFlag.full) !== 0
  for (const name of ['a', 'b', 'c']) await run(io.writeFull(name, utf8(name)))
  await quota(1)
  await world.run(isFull, 60_000)
  await expect(run(io.append('a', utf8('x')))).rejects.toMatchObject({ code: 'EDQUOT', message: 'data/a: the pool has reached its quota' })
  await expect(run(io.withFullTry().writeFull('d', utf8('d')))).rejects.toMatchObject({ code: 'EDQUOT' })
  await run(io.remove('c'))
  await run(io.writeFull('forced', utf8('f'), { flags: ['full_force'] }))
  await quota(0)
  await world.run(() => !isFull(), 60_000)
  await run(io.append('a', utf8('y')))
  expect(fromUtf8(await run(io.read('a')))).toBe('ay')
})

test('a write that has timed out is not sent when its OSD returns', async () => {
  const { world, run, rados, io } = await started()
  world.partition([[CLIENT], ['osd.0', 'osd.1']])
  await expect(run(io.writeFull('late', utf8('x'), { timeoutMs: 300 }))).rejects.toMatchObject({ code: 'ETIMEDOUT' })
  world.heal()
  await expect(run(io.stat('late'))).rejects.toMatchObject({ code: 'ENOENT' })
  expect(rados.counters.opsInFlight).toBe(0)
})

test('calls that wait for a monitor end with a timeout, a signal or the connection', async () => {
  const { world, run, rados } = await started()
  for (const monitor of ['mon.a', 'mon.b', 'mon.c']) world.kill(monitor)
  const status = { prefix: 'status' }
  await expect(run(rados.monCommand(status, undefined, { timeoutMs: 3000 }))).rejects.toMatchObject({ code: 'ETIMEDOUT' })
  const abort = new AbortController()
  const calls = Promise.allSettled([
    rados.monCommand(status, undefined, { signal: abort.signal }),
    rados.monCommand(status),
    rados.openPool('absent'),
  ])
  abort.abort('no longer wanted')
  await run(rados.close())
  expect(await calls).toMatchObject([{ reason: 'no longer wanted' }, { reason: { code: 'ESHUTDOWN' } }, { reason: { code: 'ESHUTDOWN' } }])
})

test("the features that only Sepiola's protocol has are refused", async () => {
  const { run, rados, io } = await started()
  const unsupported = { code: 'EOPNOTSUPP' }
  expect(() => rados.subscribeFsMap(() => {})).toThrow(/needs Sepiola's own protocol/)
  expect(() => rados.serviceRegister('app', 'a')).toThrow(/needs Sepiola's own protocol/)
  await expect(run(io.withSnap(1).listPage())).rejects.toMatchObject(unsupported)
  await expect(run(rados.blocklistAdd('0.0.0.0:0/7'))).rejects.toMatchObject({ code: 'EINVAL' })
})

test('a whole number is written as a fraction where Ceph expects a fraction', () => {
  expect(commandText({ prefix: 'osd reweight', id: 1, weight: 1, unset: undefined })).toBe('{"prefix":"osd reweight","id":1,"weight":1.0}')
  expect(commandText({ ratio: 0.5, expire: '60' })).toBe('{"ratio":0.5,"expire":"60"}')
})
