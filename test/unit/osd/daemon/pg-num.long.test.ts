// PGs during changes of pg_num, with OSDs that were down, trimmed maps and power loss.
import { describe, expect, test } from 'vitest'
import { OpCode, type pb } from '../../../../proto/mod.ts'
import { type Eversion, pgIdString } from '../../../../src/base/mod.ts'
import { ancestorOf } from '../../../../src/maps/mod.ts'
import { cleanCluster, POOL, type TestCluster } from '../harness.ts'

const kinds = ['replicated', 'erasure'] as const
const codes = { replicated: undefined, erasure: [2, 1] } as const
const NAMES = Array.from({ length: 40 }, (_, i) => `object ${i}`)

function editPool(cluster: TestCluster, fields: Partial<pb.PoolInfo.$Properties>): void {
  const { mon } = cluster
  const pool = { ...mon.map.pools.get(POOL), ...fields, pgNumEpoch: mon.map.epoch + 1 } as pb.PoolInfo.$Properties
  mon.edit((inc) => inc.newPools?.push(pool))
}
async function splitTo(cluster: TestCluster, pgNum: number): Promise<void> {
  editPool(cluster, { pgNum, pgNumTarget: pgNum, pgNumPending: pgNum })
  await cluster.world.run(100)
}
const versionOf = (cluster: TestCluster, seed: number): Eversion =>
  cluster.primaryOf({ pool: POOL, seed })?.core.info.lastUpdate as Eversion
/** Copies are equal, or shards fit together. */
async function allFit(cluster: TestCluster): Promise<void> {
  if (!cluster.mon.map.pools.get(POOL)?.dataChunks) expect(await cluster.differences()).toEqual([])
  else await allScrubbed(cluster)
}
async function allScrubbed(cluster: TestCluster): Promise<void> {
  const { mon, world } = cluster
  for (const pg of mon.map.pgsOfPool(POOL)) {
    const { scrubber } = cluster.primaryOf(pg)!
    scrubber.request('deep-scrub')
    await world.run(() => cluster.fatal.length > 0 || scrubber.idle, 60_000)
    expect(scrubber.report).toMatchObject({ objects: [], snapsets: [] })
  }
  await world.run(100)
}
/** As the monitors do, but without asking whether all is clean. */
async function mergeTo(cluster: TestCluster, pgNum: number): Promise<void> {
  const before = cluster.mon.map.pools.get(POOL)?.pgNum as number
  editPool(cluster, { pgpNum: pgNum, pgNumTarget: pgNum })
  await cluster.waitClean()
  editPool(cluster, { pgNumPending: pgNum })
  await cluster.world.run(2000)
  const merges = Array.from({ length: before - pgNum }, (_, i) => {
    const [source, target] = [pgNum + i, ancestorOf(pgNum + i, pgNum)]
    return { source, target, sourceVersion: versionOf(cluster, source), targetVersion: versionOf(cluster, target) }
  })
  editPool(cluster, { pgNum, pgNumPending: pgNum, merges })
  await cluster.world.run(100)
}
/** Everything reads as written, copies are equal, and no PG has what is another's. */
async function allThere(cluster: TestCluster, text: (name: string) => string): Promise<void> {
  await cluster.waitClean()
  const { world, mon } = cluster
  const client = cluster.client()
  for (const name of NAMES) expect(await world.run(client.read(name), 60_000)).toBe(text(name))
  await allFit(cluster)
  const pool = mon.map.pools.get(POOL)!
  for (const { daemon, store } of cluster.running.values()) {
    expect([...daemon.pgs.keys()].sort()).toEqual((await store.listCollections()).filter((cid) => cid !== 'meta').sort())
    for (const { cid, core } of daemon.pgs.values()) {
      const { objects } = await store.listObjects(cid, { max: 1000 })
      const heads = objects.filter(({ name }) => name !== '')
      for (const { hash } of heads) expect(mon.map.hashToPg(pool, hash).seed).toBe(core.pg.seed)
      await world.run(() => !core.info.statsInvalid, 10_000)
      expect(core.info.objects).toBe(heads.length)
    }
  }
}
async function writeAll(cluster: TestCluster, text: (name: string) => string): Promise<void> {
  const client = cluster.client()
  for (const name of NAMES) expect(await cluster.world.run(client.write(name, text(name)), 60_000)).toBe(0)
}

describe.each(kinds)('%s', (kind) => {
  test('PGs split and merge, through odd numbers too', async () => {
    const cluster = await cleanCluster({ seed: 11, code: codes[kind] })
    await writeAll(cluster, (name) => name)
    for (const pgNum of [3, 8]) {
      await splitTo(cluster, pgNum)
      await allThere(cluster, (name) => name)
    }
    await writeAll(cluster, (name) => `${name} again`)
    for (const pgNum of [5, 3, 2, 1]) {
      await mergeTo(cluster, pgNum)
      for (const { daemon } of cluster.running.values())
        for (const { core } of daemon.pgs.values()) expect(core.info.lastBackfill).toBe('max')
      await allThere(cluster, (name) => `${name} again`)
    }
  })

  test('an OSD that was away takes the splits and merges on its way through the maps', async () => {
    const cluster = await cleanCluster({ seed: 11, code: codes[kind] })
    await writeAll(cluster, (name) => name)
    cluster.kill(2)
    await cluster.world.run(3000)
    await splitTo(cluster, 2)
    await splitTo(cluster, 8)
    await writeAll(cluster, (name) => `${name} without it`)
    await cluster.start(2)
    await allThere(cluster, (name) => `${name} without it`)
    cluster.kill(1)
    await cluster.world.run(3000)
    // What it has is of no use for a merge that it did not take part in.
    await writeAll(cluster, (name) => `${name} at last`)
    editPool(cluster, { pgpNum: 4, pgNumTarget: 4 })
    await cluster.world.run(3000)
    editPool(cluster, { pgNumPending: 4 })
    await cluster.world.run(3000)
    const merges = [4, 5, 6, 7].map((source) => {
      const target = source - 4
      return { source, target, sourceVersion: versionOf(cluster, source), targetVersion: versionOf(cluster, target) }
    })
    editPool(cluster, { pgNum: 4, pgNumPending: 4, merges })
    await cluster.world.run(1000)
    await cluster.start(1)
    await allThere(cluster, (name) => `${name} at last`)
  })

  test('an OSD whose maps are gone splits what it has by the pg_num that it finds', async () => {
    const cluster = await cleanCluster({ seed: 11, pgNum: 2, code: codes[kind] })
    await writeAll(cluster, (name) => name)
    cluster.kill(0)
    await cluster.world.run(3000)
    await splitTo(cluster, 8)
    await cluster.world.run(3000)
    for (let i = 0; i < 10; i++) {
      cluster.mon.edit(() => {})
      await cluster.world.run(50)
    }
    await writeAll(cluster, (name) => `${name} later`)
    cluster.mon.trim(cluster.mon.map.epoch - 1)
    await cluster.start(0)
    await allThere(cluster, (name) => `${name} later`)
  })

  for (const afterMs of [10, 12, 13, 14, 16, 20]) {
    test(`all die ${afterMs} ms after a split is ordered, and again after a merge`, async () => {
      const cluster = await cleanCluster({ seed: 11, pgNum: 2, code: codes[kind] })
      await writeAll(cluster, (name) => name)
      const restart = async (): Promise<void> => {
        for (const id of [0, 1, 2]) cluster.kill(id)
        for (const id of [0, 1, 2]) await cluster.start(id)
      }
      editPool(cluster, { pgNum: 8, pgNumTarget: 8, pgNumPending: 8 })
      await cluster.world.run(afterMs)
      await restart()
      await allThere(cluster, (name) => name)
      await writeAll(cluster, (name) => `${name} more`)
      editPool(cluster, { pgNumPending: 4 })
      await cluster.world.run(3000)
      const merges = [4, 5, 6, 7].map((source) => {
        const target = source - 4
        return { source, target, sourceVersion: versionOf(cluster, source), targetVersion: versionOf(cluster, target) }
      })
      editPool(cluster, { pgNum: 4, pgNumPending: 4, merges })
      await cluster.world.run(afterMs)
      await restart()
      await allThere(cluster, (name) => `${name} more`)
    })
  }
})

test('what a deep scrub has counted in omaps is told, divided among the children of a split, and added up by a merge', async () => {
  const cluster = await cleanCluster({ seed: 11 })
  const client = cluster.client()
  const pairs = [{ key: 'key', value: Buffer.from('seven b') }]
  for (const name of NAMES) await cluster.world.run(client.op(name, [{ code: OpCode.omapSet, pairs }]))
  const told = (): (number | undefined)[][] => {
    const { mon } = cluster
    return [...mon.map.pgsOfPool(POOL)].map((pg) => {
      const { omapBytes, omapKeys } = mon.stats.get(pgIdString(pg)) ?? {}
      return [Number(omapBytes), Number(omapKeys)]
    })
  }
  expect(told()).toEqual([[0, 0]])
  await allScrubbed(cluster)
  expect(told()).toEqual([[400, 40]])
  await splitTo(cluster, 4)
  await cluster.waitClean()
  expect(told()).toEqual(Array(4).fill([100, 10]))
  await allScrubbed(cluster)
  expect(told()).toEqual([
    [80, 8],
    [70, 7],
    [150, 15],
    [100, 10],
  ])
  await mergeTo(cluster, 2)
  await cluster.waitClean()
  expect(told()).toEqual([
    [230, 23],
    [170, 17],
  ])
})
