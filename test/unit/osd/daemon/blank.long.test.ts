// An OSD that has lost all or part of a PG's record. It starts, its replica claims no data, and no PG loses acknowledged writes because of
// it.
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { pgIdString, utf8 } from '../../../../src/base/mod.ts'
import { osdMapOf } from '../../../../src/osd/core/map-view.ts'
import { PG_META } from '../../../../src/osd/disk/pg-store.ts'
import { MemoryStore, type StoreOp } from '../../../../src/store/mod.ts'
import { PG, TestCluster } from '../harness.ts'
import { checked, cidOn, readAll, readObject, shaped, shapes, three, write } from './shapes.ts'

const NAMES = ['a', 'b', 'c', 'd']

/** What an OSD that is down has lost. */
type Loss = (cid: string) => StoreOp[]
const record: Loss = (cid) => [{ op: 'omapRm', cid, oid: PG_META, keys: ['record'] }]
const unreadable: Loss = (cid) => [{ op: 'omapSet', cid, oid: PG_META, pairs: [['record', utf8('no record')]] }]
const all: Loss = (cid) => [{ op: 'remove', cid, oid: PG_META }]
const collection: Loss = (cid) => [{ op: 'removeCollection', cid }]
const losses = { record, unreadable, all, collection }

async function lose(cluster: TestCluster, osd: number, cid: string, loss: Loss): Promise<void> {
  const store = new MemoryStore({ disk: cluster.disks[osd]! })
  await store.queueTransaction(loss(cid))
  await store.close()
  // The store itself sees that.
  if (loss === collection) cluster.disks[osd]!.flaws = ['a collection is gone']
}
const objectsOn = async (cluster: TestCluster, osd: number): Promise<string[]> =>
  (await cluster.running.get(osd)!.store.listObjects(pgIdString(PG), { max: 100 })).objects
    .flatMap(({ name }) => (name === '' ? [] : [name]))
    .sort()

test.each(shapes.flatMap((shape) => Object.entries(losses).map(([what, loss]) => [shape.name, what, shape, loss] as const)))(
  '%s, %s lost on any one member: the others have all, and it is brought in line',
  async (_name, what, shape, loss) => {
    for (let which = 0; which < shape.osds; which++) {
      const cluster = await shaped(shape, 50 + which)
      for (const name of NAMES) await write(cluster, name, `first ${name}`)
      const osd = cluster.acting()[which] as number
      const cid = cidOn(cluster, shape, osd)
      await cluster.stop(osd)
      await write(cluster, 'b', 'second b')
      await lose(cluster, osd, cid, loss)
      await cluster.start(osd)
      expect(cluster.osd(osd).lostRecords.why).toContain(what === 'collection' ? 'collection' : `PG ${cid}: its record`)
      expect(await readAll(cluster)).toEqual(['first a', 'second b', 'first c', 'first d'])
      await checked(cluster)
      if (!shape.code) expect(await cluster.differences()).toEqual([])
      // The recovery is permanent.
      cluster.disks[osd]!.flaws = []
      await cluster.stop(osd)
      await cluster.start(osd)
      await cluster.waitClean()
      expect(cluster.osd(osd).lostRecords.doubtfulPgs).toBe(0)
    }
  },
)

test.each(Object.entries(losses))('%s lost on two of three: the third has all', async (_what, loss) => {
  for (let which = 0; which < 3; which++) {
    const cluster = await shaped(three, 60 + which, 2)
    for (const name of NAMES) await write(cluster, name, name)
    const lossy = cluster.acting().filter((_, i) => i !== which)
    for (const osd of lossy) await cluster.stop(osd)
    for (const osd of lossy) await lose(cluster, osd, pgIdString(PG), loss)
    for (const osd of lossy) await cluster.start(osd)
    await checked(cluster)
    expect(await readAll(cluster)).toEqual(NAMES)
    expect(await cluster.differences()).toEqual([])
  }
})

test.each(Object.entries(losses))('%s lost on all: the PG is incomplete, and what objects there are stay', async (what, loss) => {
  const cluster = await shaped(three, 70, 2)
  for (const name of NAMES) await write(cluster, name, name)
  for (const osd of [0, 1, 2]) await cluster.stop(osd)
  for (const osd of [0, 1, 2]) await lose(cluster, osd, pgIdString(PG), loss)
  for (const osd of [0, 1, 2]) await cluster.start(osd)
  await cluster.world.run(10_000)
  expect(cluster.fatal).toEqual([])
  expect(cluster.stateOf(PG)).toContain('incomplete')
  for (const osd of [0, 1, 2]) {
    if (what === 'collection') continue
    expect(await objectsOn(cluster, osd)).toEqual(NAMES)
    expect(cluster.osd(osd).lostRecords.doubtfulPgs).toBe(1)
  }
  // Nor is it forgotten once it has been acknowledged.
  for (const osd of [0, 1, 2]) cluster.osd(osd).lostRecords.takenNoteOf()
  for (const osd of [0, 1, 2]) await cluster.stop(osd)
  for (const osd of [0, 1, 2]) await cluster.start(osd)
  await cluster.world.run(10_000)
  expect(cluster.stateOf(PG)).toContain('incomplete')
})

test.each(Object.entries(losses))(
  '%s lost on the OSDs that took the last writes: an OSD that was down then does not serve its data until they are marked lost',
  async (_what, loss) => {
    const cluster = await shaped(three, 80, 2)
    await write(cluster, 'a', 'first')
    const [, , away = 0] = cluster.acting()
    const lossy = cluster.acting().filter((osd) => osd !== away)
    await cluster.stop(away)
    await write(cluster, 'a', 'second')
    for (const osd of lossy) await cluster.stop(osd)
    for (const osd of lossy) await lose(cluster, osd, pgIdString(PG), loss)
    await cluster.start(away)
    for (const osd of lossy) await cluster.start(osd)
    await cluster.world.run(10_000)
    expect(cluster.stateOf(PG)).toContain('incomplete')

    for (const osd of lossy) await cluster.stop(osd)
    for (const osd of lossy) cluster.mon.osdEntry(osd).lostAt = cluster.mon.map.epoch
    await cluster.world.run(100)
    for (const osd of lossy) await cluster.start(osd)
    await checked(cluster)
    expect(await readObject(cluster, 'a')).toBe('first')
  },
)

test('of a cluster whose maps are gone since, others tell who may have written', async () => {
  const cluster = await shaped(three, 90, 2)
  for (const name of NAMES) await write(cluster, name, name)
  const osd = cluster.acting()[0] as number
  for (let i = 0; i < 300; i++) {
    cluster.mon.edit(() => {})
    await cluster.world.run(20)
  }
  await cluster.stop(osd)
  await lose(cluster, osd, pgIdString(PG), record)
  await cluster.start(osd)
  expect(osdMapOf(cluster.osd(osd).pgs.get(pgIdString(PG))!.core.map).epoch).toBeGreaterThan(300)
  await checked(cluster)
  expect(await readAll(cluster)).toEqual(NAMES)
})

const maps = { hash: 0, namespace: '', name: 'osdmaps', snap: 0 }
const lostMaps: Readonly<Record<string, (keys: readonly string[]) => StoreOp[]>> = {
  all: () => [{ op: 'remove', cid: 'meta', oid: maps }],
  'the collection of': () => [{ op: 'removeCollection', cid: 'meta' }],
  'the newest of': (keys) => [{ op: 'omapRm', cid: 'meta', oid: maps, keys: keys.slice(-1) }],
  'one that PGs need of': (keys) => [{ op: 'omapRm', cid: 'meta', oid: maps, keys: keys.slice(-2, -1) }],
  'what is known of': () => [{ op: 'omapRm', cid: 'meta', oid: maps, keys: ['superblock'] }],
}
test.each(Object.entries(lostMaps))('%s its maps lost: an OSD takes those of the monitors, and has its PGs', async (_what, loss) => {
  for (const isBlank of [false, true]) {
    const cluster = await shaped(three, 95, 2)
    for (const name of NAMES) await write(cluster, name, name)
    const osd = cluster.acting()[0] as number
    await cluster.stop(osd)
    await write(cluster, 'b', 'second')
    const store = new MemoryStore({ disk: cluster.disks[osd]! })
    const { pairs } = await store.omapRange('meta', maps, { prefix: 'full.', max: 1000 })
    await store.queueTransaction(loss(pairs.map(([key]) => key)))
    await store.close()
    if (isBlank) await lose(cluster, osd, pgIdString(PG), record)
    await cluster.start(osd)
    await checked(cluster)
    expect(await readAll(cluster)).toEqual(['a', 'second', 'c', 'd'])
    expect(await cluster.differences()).toEqual([])
    await cluster.stop(osd)
    await cluster.start(osd)
    await cluster.waitClean()
    expect(cluster.osd(osd).lostRecords.doubtfulPgs).toBe(0)
  }
})

test('a PG without a record, of a pool that is newer than the maps that are left: its objects stay', async () => {
  const cluster = new TestCluster(97, 1)
  await cluster.startAll()
  const before = cluster.mon.map.epoch
  cluster.mon.createPool({ pgNum: 1, pgpNum: 1, size: 1, minSize: 1 })
  await cluster.waitClean()
  for (const name of NAMES) await write(cluster, name, name)
  await cluster.stop(0)
  const block = { version: 1, compat: 1, oldestMap: 1, newestMap: before }
  const superblock: [string, Uint8Array] = ['superblock', pb.OsdSuperblock.encode(block)]
  await lose(cluster, 0, pgIdString(PG), (cid) => [
    { op: 'omapRm', cid, oid: PG_META, keys: ['record'] },
    { op: 'omapSet', cid: 'meta', oid: maps, pairs: [superblock] },
  ])
  await cluster.start(0)
  await cluster.world.run(10_000)
  expect(cluster.fatal).toEqual([])
  expect(cluster.stateOf(PG)).toContain('incomplete')
  expect(await objectsOn(cluster, 0)).toEqual(NAMES)
})
