// librados in Ceph's protocol, on a simulated cluster: monitor failover, tickets, full pools and closing.
import { describe, expect, test } from 'vitest'
import { SimCluster } from '../../../../cluster/simulation/sim-cluster.ts'
import { fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import { type DialledSession, Refusal } from '../../../../src/ceph/client.ts'
import type { Env } from '../../../../src/env/mod.ts'
import { commandText } from '../../../../src/librados/ceph/commands.ts'
import { OsdRefusals } from '../../../../src/librados/ceph/osd-refusals.ts'
import { Rados } from '../../../../src/librados/mod.ts'
import { PoolFlag } from '../../../../src/maps/mod.ts'
import { Image, ImageExports, RBD, usersOfImage } from '../../../../src/rbd/mod.ts'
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

test('a write fails if its OSD has restarted and the monitors no longer accept the key', async () => {
  const { cluster, world, run, rados, io } = await started()
  await run(io.writeFull('a', utf8('a')))
  await run(rados.monCommand({ prefix: 'auth rotate', entity: 'client.admin' }))
  for (const daemon of ['mon.a', 'mon.b', 'mon.c', 'osd.0', 'osd.1']) world.kill(daemon)
  for (const monitor of ['mon.a', 'mon.b', 'mon.c']) cluster.start(monitor)
  await expect(run(io.writeFull('a', utf8('b')))).rejects.toMatchObject({
    code: 'EACCES',
    message: expect.stringContaining('the monitors no longer accept this client'),
  })
})

test('OSDs that keep refusing a new client fail its requests, but a client that was once accepted keeps waiting', () => {
  let nowMs = 0
  const refusals = new OsdRefusals({ monotonic: () => nowMs } as Env['clock'], { current: {} as DialledSession, refusal: undefined })
  const after = (ms: number): string | undefined => {
    nowMs += ms
    return refusals.judge(0, new Refusal('EACCES', 'authentication failed'))?.code
  }
  expect([0, 60_000, 2000, 2000, 2000].map(after)).toEqual([undefined, undefined, undefined, undefined, 'EACCES'])
  refusals.accepted()
  expect(after(200)).toBeUndefined()
})

test.each(['ceph', 'sepiola'] as const)(
  'with the protocol %s, a key reaches only the images that its capabilities allow',
  async (protocol) => {
    const { cluster, world, run, rados, io } = await started()
    const connectAs = async (name: string, ...osdCaps: string[]): Promise<Rados> => {
      const { out } = await run(rados.monCommand({ prefix: 'auth get-or-create-key', entity: name, caps: ['mon', 'allow r', ...osdCaps] }))
      const access = { monHosts: cluster.monHosts, name, key: fromUtf8(out).trim(), protocol }
      return run(Rados.connect(access, { env: world.process(name) }))
    }
    await run(rados.createPool('other', { pgNum: 1, size: 2 }))
    await run(RBD.create(io, 'disk', 1 << 20))
    const reader = await connectAs('client.reader', 'osd', 'profile rbd-read-only pool=data')
    await expect(run(reader.blocklistAdd('10.0.0.9:0/7'))).rejects.toThrow(/cannot blocklist .* such as 'profile rbd'/)
    const readable = new ImageExports(reader)
    expect(await run(readable.list())).toMatchObject([{ name: 'data/disk' }])
    await expect(run(readable.open('data/disk'))).rejects.toThrow(
      "cannot open image data/disk for writing: the client's key may only read it",
    )
    await expect(run(new ImageExports(await connectAs('client.stranger')).list())).rejects.toMatchObject({ code: 'EPERM' })
  },
)

test('image calls honour their timeout while the OSDs are unreachable, and leave no watch behind', async () => {
  const { world, run, io } = await started()
  await run(RBD.create(io, 'disk', 1 << 20, { features: ['layering'] }))
  const image = await run(Image.open(io, 'disk'))
  const limit = { timeoutMs: 300 }
  await run(image.createSnapshot('in time', { timeoutMs: 60_000 }))
  world.partition([[CLIENT], ['osd.0', 'osd.1']])
  const calls = [
    Image.open(io, 'disk', limit),
    Image.open(io, 'disk', { ...limit, id: image.id }),
    image.createSnapshot('late', limit),
    image.diffIterate(limit).next(),
    image.readable(limit).getReader().read(),
    RBD.copy(io, 'disk', io, 'copy', limit),
    RBD.remove(io, 'absent', limit),
  ]
  expect(await run(Promise.allSettled(calls))).toMatchObject(calls.map(() => ({ reason: { code: 'ETIMEDOUT' } })))
  world.heal()
  await world.run(3000)
  await run(image.close())
  expect((await run(usersOfImage(io, image.id))).watchers).toEqual([])
})

test("a time that does not fit Ceph's encoding is refused, and an oversized write fails as in Sepiola's protocol", async () => {
  const { run, io } = await started({ osd_max_write_size_bytes: 1 << 20 })
  const unsupported = { code: 'EOPNOTSUPP' }
  await expect(run(io.operate('a', (op) => op.create(), { mtime: new Date('2200-01-01') }))).rejects.toMatchObject(unsupported)
  await expect(run(io.lockExclusive('a', 'lock', { durationMs: Number.MAX_SAFE_INTEGER }))).rejects.toMatchObject(unsupported)
  await expect(run(io.writeFull('a', new Uint8Array((1 << 20) + 1)))).rejects.toMatchObject({ code: 'EFBIG' })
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
