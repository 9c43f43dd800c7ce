// Links between OSDs, in the cases that the liveness workload does not draw: firewalls, saturation, limits of min_size, and the return.
import { describe, expect, test } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { fromUtf8 } from '../../../src/base/mod.ts'
import type { LinkFault } from '../../../src/env/sim/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { boot, step } from '../scenario.ts'

type Effect = Omit<LinkFault, 'from' | 'to'>
const seeds = seedsFor({ release: 3, campaign: 30 }, [3, 39, 58, 142])
const CUT: Effect = { loss: 1 }

async function start(seed: number, { osds = 3, minSize = 2 } = {}) {
  const cluster = new SimCluster({ seed, mons: 1, osds, store: 'memory', commitMs: 1, options: {} })
  const { world } = cluster
  const run = <T>(work: Promise<T>): Promise<T> => world.run(work, 120_000)
  await cluster.mkfs()
  await boot(cluster, 'pool', async (rados) => {
    await rados.createPool('data', { pgNum: 8 })
    await rados.monCommand({ prefix: 'osd pool set', pool: 'data', var: 'min_size', val: String(minSize) })
  })
  const rados = await run(cluster.connect('client.test'))
  const io = await run(rados.openPool('data'))
  const map = (): OSDMap => cluster.monitors.get('a')?.daemon.services.osdmap.map as OSDMap
  return {
    cluster,
    world,
    io,
    map,
    down: (): number[] => cluster.osdIds.filter((id) => !map().isUp(id)),
    health: async (): Promise<string> => fromUtf8((await run(rados.monCommand({ prefix: 'health', detail: 'detail' }))).out),
    /** Writes to every PG. @returns the virtual time that it took. */
    async write(bytes = 8192, count = 24): Promise<number> {
      const startMs = world.nowMs
      await run(Promise.all(Array.from({ length: count }, (_, n) => io.writeFull(`object-${n}`, new Uint8Array(bytes)))))
      return world.nowMs - startMs
    },
    harm(from: string, to: readonly string[], effect: Effect, isBothWays = true): void {
      world.network.links.add({ from: [from], to, ...effect })
      if (isBothWays) world.network.links.add({ from: to, to: [from], ...effect })
    },
    /** Repairs every link. @returns the virtual time until the cluster has converged. */
    async repair(): Promise<number> {
      const startMs = world.nowMs
      world.network.links.clear()
      await step(cluster, 'the return', () => cluster.unconverged === undefined, 90_000)
      expect(cluster.violations).toEqual([])
      return world.nowMs - startMs
    },
  }
}

describe.each(seeds)('seed %i', (seed) => {
  test.each<[string, Effect, boolean, RegExp]>([
    ['a cut', CUT, true, /cannot connect to/],
    ['a wrong MTU in one direction', { mtu: 1200 }, false, /large packets from osd\.0 \S+ to osd\.1 \S+ are lost, so the MTU/],
    ['1 Mbit/s in one direction', { bytesPerMs: 125 }, false, /very slow/],
    ['a firewall that drops the requests of one side', { firewall: 'drop' }, false, /osd\.0 \S+ cannot connect to osd\.1/],
    ['a firewall that rejects the requests of one side', { firewall: 'reject' }, false, /from osd\.0 \S+ to osd\.1 \S+ are refused/],
    ['a firewall that rejects both sides', { firewall: 'reject' }, true, /are refused/],
  ])('%s takes one OSD down until it is repaired', async (_, effect, isBothWays, named) => {
    const { world, map, down, health, write, harm, repair } = await start(seed)
    harm('osd.0', ['osd.1'], effect, isBothWays)
    if (effect.firewall) for (let n = 0; n < 50; n++) world.network.breakOne('osd.0')
    expect(await write(256 << 10)).toBeLessThan(10_000)
    await world.run(3000)
    const { epoch } = map()
    await world.run(45_000)
    expect(map().epoch).toBe(epoch)
    expect([[0], [1]]).toContainEqual(down())
    expect(await health()).toMatch(named)
    expect(await repair()).toBeLessThan(20_000)
    await world.run(5000)
    expect(await health()).not.toContain('OSD_NETSPLIT')
  })

  test('a link of 10 Mbit/s that is saturated marks nothing down', async () => {
    const { map, write, harm } = await start(seed)
    harm('osd.0', ['osd.1'], { bytesPerMs: 1250, delayMs: 20 })
    const { epoch } = map()
    expect(await write(4 << 20, 12)).toBeGreaterThan(10_000)
    expect(map().epoch).toBe(epoch)
  })

  test('an OSD that was paused, or cut off from everything, returns at once', async () => {
    const { cluster, world, down, harm, repair } = await start(seed)
    harm('osd.0', [...cluster.daemons.filter((daemon) => daemon !== 'osd.0'), 'client.test'], CUT)
    await world.run(10_000)
    expect(down()).toEqual([0])
    expect(await repair()).toBeLessThan(6000)
    world.pause('osd.1')
    await world.run(10_000)
    expect(down()).toEqual([1])
    world.resume('osd.1')
    expect(await repair()).toBeLessThan(3000)
  })

  test('an OSD that reaches only the monitors stays down', async () => {
    const { world, map, down, write, harm } = await start(seed, { osds: 5 })
    harm('osd.0', ['osd.1', 'osd.2', 'osd.3', 'osd.4'], CUT)
    expect(await write()).toBeLessThan(10_000)
    const { epoch } = map()
    await world.run(30_000)
    expect([down(), map().epoch]).toEqual([[0], epoch])
  })

  test('a wrong MTU is found on a link that carries no data', async () => {
    const { world, down, health, harm, write } = await start(seed)
    harm('osd.0', ['osd.1'], { mtu: 1200 })
    await world.run(8000)
    expect([[0], [1]]).toContainEqual(down())
    expect(await health()).toContain('the MTU is probably wrong')
    expect(await write()).toBeLessThan(1000)
  })

  test.each<[string, Effect]>([
    ['a cut', CUT],
    ['a wrong MTU', { mtu: 1200 }],
  ])('a restart does not bring back the OSD that is down for %s', async (_, effect) => {
    const { cluster, world, map, down, health, harm, repair, write } = await start(seed)
    harm('osd.0', ['osd.1'], effect)
    await write()
    await world.run(3000)
    const [{ epoch }, osd] = [map(), `osd.${down()[0]}`]
    cluster.kill(osd)
    cluster.start(osd)
    await world.run(30_000)
    expect(map().epoch).toBe(epoch)
    expect(await health()).toContain(`${osd} stays down until the link works`)
    expect(await repair()).toBeLessThan(20_000)
  })

  test('the OSD that is down takes over when the other end dies', async () => {
    const { cluster, down, write, harm } = await start(seed)
    harm('osd.0', ['osd.1'], CUT)
    await write()
    const other = 1 - (down()[0] as number)
    cluster.kill(`osd.${other}`)
    expect(await write()).toBeLessThan(10_000)
    expect(down()).toEqual([other])
  })

  test.each<[string, Effect, RegExp]>([
    ['a cut', CUT, /client\.admin.* cannot connect to osd\.1/],
    ['a wrong MTU', { mtu: 1200 }, /large packets between client\.admin.* and osd\.1 are lost/],
  ])('health names %s between a client and an OSD, and nothing goes down', async (_, effect, named) => {
    const { world, io, down, health, harm, write } = await start(seed)
    await write()
    harm('client.test', ['osd.1'], effect)
    const writes = Promise.all(Array.from({ length: 24 }, (_item, n) => io.writeFull(`object-${n}`, new Uint8Array(8192))))
    await world.run(8000)
    for (let second = 0; second < 20; second++) {
      await world.run(1000)
      expect(await health()).toMatch(named)
    }
    expect(down()).toEqual([])
    world.network.links.clear()
    await world.run(writes)
    await world.run(12_000)
    expect(await health()).not.toContain('CLIENT_NETSPLIT')
  })

  test('min_size keeps both ends up, and health names the link', async () => {
    const { world, down, health, harm, repair, write } = await start(seed, { minSize: 3 })
    harm('osd.0', ['osd.1'], CUT)
    await world.run(20_000)
    expect(down()).toEqual([])
    expect(await health()).toMatch(/osd\.0 \S+ cannot connect to osd\.1 \S+, and osd\.1 \S+ cannot connect to osd\.0 /)
    await repair()
    expect(await write()).toBeLessThan(5000)
    await world.run(3000)
    expect(await health()).not.toContain('OSD_NETSPLIT')
  })
})
