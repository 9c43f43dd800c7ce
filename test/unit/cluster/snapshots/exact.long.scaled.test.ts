// After `reset` or `restore`, every interface shows exactly what it showed when the state was taken, whatever has been done since.

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { Cluster, type ClusterState } from '../../../../cluster/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { hasUsualSeeds, seedsFor } from '../../../support/seeds.ts'
import { atLeast, sized } from '../../../support/size.ts'
import { type Action, changesOfData, changesOfSettings, disturbances, outages } from './actions.ts'
import { World } from './world.ts'

const all = { ...changesOfData, ...changesOfSettings, ...disturbances, ...outages }
const run = (world: World, name: string, n = 0): Promise<unknown> => (all[name] as Action)(world, n)

describe('one action, then a restore', () => {
  /** These leave the daemons running and well, so nothing else makes the restore restart them. */
  const SUBTLE = [
    ['write a file', 'kill and start the metadata server'],
    ["write into the file system's metadata pool"],
    ['set an option of a running OSD'],
    ['set an option of a running monitor'],
    ['blocklist a client'],
    ['mute a warning'],
    ['want a standby'],
    ['describe an application'],
  ]
  /** A campaign adds every other action, each by itself. */
  const sequences = [...SUBTLE, ...(atLeast('campaign') ? Object.keys(all).map((name) => [name]) : [])]

  test('leaves no trace', async () => {
    await using world = await World.start({ osds: atLeast('campaign') ? 2 : 1 })
    for (const name of ['write an object', 'describe an application']) await run(world, name, 4)
    await world.cluster.waitForClean()
    const expected = await world.look()
    const state = await world.cluster.snapshot()
    for (const names of sequences) {
      // `look` has mounted the file system. After this restore the metadata servers have had no client.
      await world.cluster.restore(state)
      for (const name of names) await run(world, name)
      await world.cluster.restore(state)
      expect.soft(await world.look(), names.join(', ')).toEqual(expected)
    }
  })

  test('restarts no daemon that it need not restart', async () => {
    await using world = await World.start({ osds: 1 })
    const instances = async (): Promise<[osd: unknown, mds: unknown]> => [
      JSON.parse(await world.command({ prefix: 'osd dump' })).osds[0].up_from,
      Object.keys(JSON.parse(await world.command({ prefix: 'fs dump' })).filesystems[0].mdsmap.info),
    ]
    const isKeptBy = async (action: string, daemon: 0 | 1): Promise<boolean> => {
      const address = JSON.stringify(world.rados.osdMap.osds[0]?.addr)
      const before = await instances()
      await run(world, action)
      await world.cluster.reset()
      const isSameOsd = JSON.stringify(world.rados.osdMap.osds[0]?.addr) === address
      return isSameOsd && String((await instances())[daemon]) === String(before[daemon])
    }
    // A busy machine may not come to rest in time, and then restarts everything.
    await expect.poll(async () => (await isKeptBy('write a file', 0)) && (await isKeptBy('put an S3 object', 1))).toBe(true)
  })

  test('a reset after the metadata server was restarted removes the files', async () => {
    await using world = await World.start({ osds: 1 })
    for (const name of SUBTLE[0] ?? []) await run(world, name)
    await world.cluster.reset()
    expect(await world.withFiles((fs) => fs.readdir('/'))).toEqual([])
  })
})

test('a reset of stores on disk brings back the daemons that the cluster started with, even without their keyrings', async () => {
  await using world = await World.start({ store: 'block', osds: 1, mds: 0 })
  const { cluster } = world
  const before = cluster.daemons()
  await cluster.addOsd()
  for (const kind of ['mon', 'mds', 'rgw'] as const) await cluster.addServer(kind)
  rmSync(join(cluster.dir, 'osd.0', 'keyring'))
  await cluster.reset()
  const { health, osdmap, quorum_names } = await cluster.status()
  expect([cluster.daemons(), health.status, osdmap.num_osds, quorum_names]).toEqual([before, 'HEALTH_OK', 1, ['a']])
  expect((await world.s3.listBuckets({})).Buckets).toMatchObject([{ Name: 'first' }])
})

test('after a reset of stores on disk, an IoCtx does not reach another pool that has its id', async () => {
  await using cluster = await Cluster.start({ store: 'block', osds: 1, rgw: 0 })
  await using rados = await cluster.connect()
  const create = async (name: string) => {
    await rados.createPool(name)
    return rados.openPool(name)
  }
  const old = await create('old')
  await cluster.reset()
  const fresh = await create('new')
  await fresh.writeFull('x', Buffer.from('kept'))
  expect(fresh.poolId).toBe(old.poolId)
  for (const use of [() => old.remove('x'), () => old.withNamespace('n').writeFull('x', Buffer.from('lost')), () => old.listPage()])
    await expect(use()).rejects.toMatchObject({ code: 'ENOENT' })
  expect((await fresh.stat('x')).size).toBe(4)
  await cluster.reset()
  await create('old')
  await old.writeFull('x', Buffer.from('usable again'))
})

/** Multiples of 3 use stores on disk. */
const seeds = hasUsualSeeds ? [1, 3] : seedsFor({ campaign: 6 })
const ROUNDS = sized({ long: 2, release: 4, campaign: 8 })

test.each(seeds)('random actions and faults leave no trace after a reset or a restore, seed %i', async (seed) => {
  const random = new SimRandom(seed)
  const store = seed % 3 === 0 ? 'block' : 'memory'
  await using world = await World.start({ store })
  const { cluster } = world
  const history: string[] = []
  const some = async (count: number, actions: Readonly<Record<string, Action>>): Promise<void> => {
    for (let left = count; left > 0; left--) {
      const [name = '', n] = [Object.keys(actions)[random.below(Object.keys(actions).length)], random.below(1000)]
      history.push(`${name} (${n})`)
      await run(world, name, n).catch((cause: unknown) => Promise.reject(new Error(history.join('\n'), { cause })))
    }
  }
  // On disk a reset creates the cluster again, with new dates and ids, so only restores are compared there.
  const states: { state?: ClusterState; seen: unknown }[] = store === 'memory' ? [{ seen: await world.look() }] : []
  for (let round = 0; round < ROUNDS; round++) {
    await some(2 + random.below(5), changesOfData)
    await some(random.below(3) === 0 ? 1 : 0, changesOfSettings)
    if (round % 2 === 0) {
      history.push(`snapshot ${states.length}`)
      states.push({ seen: await world.look(), state: await cluster.snapshot() })
      await some(2 + random.below(5), changesOfData)
    }
    await some(random.below(2), disturbances)
    await some(random.below(3) === 0 ? 1 : 0, outages)
    const chosen = random.below(states.length)
    const { state, seen } = states[chosen] as (typeof states)[number]
    history.push(state ? `restore ${chosen}` : 'reset')
    await (state ? cluster.restore(state) : cluster.reset())
    expect(await world.look(), history.join('\n')).toEqual(seen)
    expect(await world.usersAtGateway(), history.join('\n')).toEqual(await world.users())
  }
})
