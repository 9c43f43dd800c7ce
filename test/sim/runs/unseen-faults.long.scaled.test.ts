// Faults that no OSD can report: replies that are lost on a working connection, and the exit of the last OSD.
import { describe, expect, test, vi } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { messageById } from '../../../proto/mod.ts'
import { entity, fromUtf8 } from '../../../src/base/mod.ts'
import type { CallOptions } from '../../../src/librados/mod.ts'
import { SessionImpl } from '../../../src/msg/session.ts'
import { seedsFor } from '../../support/seeds.ts'
import { boot, step } from '../scenario.ts'

const seeds = seedsFor({ long: 3, release: 6, campaign: 30 }, [261_984_518])

async function start(seed: number, { mons = 3, osds = 3, commitMs = 1 } = {}) {
  const cluster = new SimCluster({ seed, mons, osds, store: 'memory', commitMs, options: { osd_pool_default_size: osds } })
  const { world } = cluster
  const run = <T>(work: Promise<T>): Promise<T> => world.run(work, 120_000)
  await cluster.mkfs()
  await boot(cluster, 'pool', (rados) => rados.createPool('data', { pgNum: 8 }))
  const rados = await run(cluster.connect('client.test'))
  const io = await run(rados.openPool('data'))
  const health = async (): Promise<string> => fromUtf8((await run(rados.monCommand({ prefix: 'health', detail: 'detail' }))).out)
  return {
    cluster,
    world,
    run,
    rados,
    io,
    health,
    map: () => [...cluster.monitors].find(([name]) => world.alive(`mon.${name}`))?.[1].daemon.services.osdmap.map,
    /** @returns what health has said in each of the next seconds. */
    async watchHealth(seconds: number): Promise<string[]> {
      const said: string[] = []
      while (said.length < seconds) {
        await world.run(1000)
        said.push(await health())
      }
      return said
    },
    /** Writes again and again, also after an error. @returns a function that stops the writer. */
    keepWriting(name: string, options: CallOptions = {}): () => Promise<void> {
      let isStopped = false
      const writing = (async () => {
        while (!isStopped) await io.writeFull(name, new Uint8Array(100), options).catch(() => {})
      })()
      return () => {
        isStopped = true
        return writing
      }
    },
  }
}

/** @param instead what happens to the session of each reply that is lost. @returns a function that ends the fault. */
function loseReplies(instead: (session: SessionImpl) => void): () => void {
  const { sendEncoded } = SessionImpl.prototype
  const spy = vi.spyOn(SessionImpl.prototype, 'sendEncoded').mockImplementation(function (this: SessionImpl, message, sent) {
    if (messageById.get(message.type) === 'OsdOpReply') instead(this)
    else sendEncoded.call(this, message, sent)
  })
  return () => spy.mockRestore()
}
const slowOps = (said: readonly string[]): string[] => said.filter((text) => text.includes('SLOW_OPS'))

describe.each(seeds)('seed %i', (seed) => {
  test.each<[string, (session: SessionImpl) => void, CallOptions]>([
    ['the requests are resent', (session) => session.close(), {}],
    ['the caller gives up after 2 s', () => {}, { timeoutMs: 2000 }],
  ])('health names an OSD whose replies are lost, if %s', async (_, instead, options) => {
    const { run, rados, watchHealth, keepWriting } = await start(seed)
    const repair = loseReplies(instead)
    const stop = keepWriting('a', options)
    try {
      const said = await watchHealth(25)
      expect(slowOps(said.slice(0, 9))).toEqual([])
      const { actingPrimary: primary } = rados.locate('data', 'a')
      for (const text of said.slice(12)) expect(text).toMatch(new RegExp(`SLOW_OPS.* client\\.admin.* gets no reply from osd\\.${primary}`))
    } finally {
      repair()
    }
    await run(stop())
    expect((await watchHealth(6)).at(-1)).toMatch(/^HEALTH_OK/)
  })

  test("the OSDs' complaint time applies to a reply that never comes", async () => {
    const { run, rados, io, watchHealth } = await start(seed)
    await run(rados.monCommand({ prefix: 'config set', who: 'osd', name: 'osd_op_complaint_time_ms', value: '20000' }))
    const repair = loseReplies(() => {})
    io.writeFull('a', new Uint8Array(100), { timeoutMs: 0 }).catch(() => {})
    const said = await watchHealth(24).finally(repair)
    expect(slowOps(said.slice(0, 19))).toEqual([])
    expect(said.at(-1)).toMatch(/client\.admin.* has waited 2\d sec for osd\.\d, with 1 request/)
  })

  test('a busy client, a notification, a pause and a suspended client are not slow operations', async () => {
    const { world, run, rados, io, health, watchHealth, keepWriting } = await start(seed, { commitMs: 400 })
    const stops = ['a', 'b', 'c', 'd'].map((name) => keepWriting(name))
    expect(slowOps(await watchHealth(13))).toEqual([])
    await run(io.watch('a', { onNotify: () => new Promise(() => {}) }))
    const notified = io.notify('a', new Uint8Array(1), { timeoutMs: 15_000 }).catch(() => {})
    expect(slowOps(await watchHealth(14))).toEqual([])
    await run(notified)
    await run(rados.monCommand({ prefix: 'osd pause' }))
    expect(slowOps(await watchHealth(14))).toEqual([])
    await run(rados.monCommand({ prefix: 'osd unpause' }))
    expect(slowOps(await watchHealth(3))).toEqual([])
    world.pause('client.test')
    await world.run(20_000)
    world.resume('client.test')
    expect(slowOps([await health(), ...(await watchHealth(3))])).toEqual([])
    await run(Promise.all(stops.map((stop) => stop())))
  })

  test.each<[string, number, string[], number]>([
    ['the only OSD', 1, [], 500],
    ['all OSDs at once', 3, [], 3000],
    ['the only OSD and the leader', 1, ['mon.a'], 15_000],
  ])('the monitors notice the exit of %s', async (_, osds, others, withinMs) => {
    const { cluster, map, health } = await start(seed, { osds })
    const killed = [...cluster.osdIds.map((id) => `osd.${id}`), ...others]
    for (const daemon of killed) cluster.kill(daemon, { powerLoss: false })
    await step(cluster, 'the down marks', () => !map()?.osds.some(({ up }) => up), withinMs)
    expect(await health()).toContain(`${osds} osds down`)
    for (const daemon of killed) cluster.start(daemon)
    await step(cluster, 'the return', () => cluster.unconverged === undefined, 30_000)
  })

  test('an OSD that only changes its monitor stays up, even if a firewall rejects the probe', async () => {
    const { cluster, world, map } = await start(seed)
    const epoch = map()?.epoch
    world.network.links.add({ from: ['mon.a', 'mon.b', 'mon.c'], to: ['osd.0'], firewall: 'reject' })
    for (let round = 0; round < 3; round++) {
      cluster.osds.get(0)?.useSecret(cluster.keyring.get(entity('osd.0'))?.key as Uint8Array)
      await world.run(6000)
    }
    expect(map()?.epoch).toBe(epoch)
  })
})
