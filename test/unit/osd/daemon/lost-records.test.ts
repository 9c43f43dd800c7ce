// An OSD whose store has silently lost records. Its replicas do not become primary while another is intact, the missing data is recovered,
// and the OSD reports the loss.
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { pgIdString } from '../../../../src/base/mod.ts'
import { PG_META } from '../../../../src/osd/disk/pg-store.ts'
import { MemoryStore, type ObjectKey, type StoreOp } from '../../../../src/store/mod.ts'
import { PG, type TestCluster } from '../harness.ts'
import { checked, cidOn, readAll, readObject, shaped, shapes, three, two, write } from './shapes.ts'

const each = shapes.map((shape) => [shape.name, shape] as const)

/** What a disk has of one collection: put back later, it is as if the writes in between had never come to it. */
async function remembered(cluster: TestCluster, osd: number, cid: string): Promise<StoreOp[]> {
  const store = cluster.running.get(osd)!.store
  const ops: StoreOp[] = []
  for (const oid of (await store.listObjects(cid, { max: 10_000 })).objects) {
    const size = (await store.stat(cid, oid))!.size
    const { pairs } = await store.omapRange(cid, oid, { max: 100_000 })
    ops.push(
      { op: 'touch', cid, oid },
      { op: 'write', cid, oid, offset: 0, data: [await store.read(cid, oid, 0, size)] },
      { op: 'setAttrs', cid, oid, attrs: await store.getAttrs(cid, oid) },
      { op: 'omapSet', cid, oid, pairs },
    )
  }
  return ops
}
/** Changes the disk of an OSD that is down. */
async function alter(cluster: TestCluster, osd: number, change: (objects: readonly ObjectKey[]) => StoreOp[], cid: string): Promise<void> {
  const store = new MemoryStore({ disk: cluster.disks[osd]! })
  const { objects } = await store.listObjects(cid, { max: 10_000 })
  await store.queueTransaction(change(objects))
  await store.close()
}
const removal =
  (cid: string) =>
  (oid: ObjectKey): StoreOp => ({ op: 'remove', cid, oid })

const state = (cluster: TestCluster): string => cluster.mon.stats.get(pgIdString(PG))?.state?.join('+') ?? ''

test.each(each)(
  '%s: objects that are missing despite the log, and removed objects that are back, are repaired, and read correctly immediately',
  async (_name, shape) => {
    for (let which = 0; which < shape.osds; which++) {
      const cluster = await shaped(shape, 20 + which)
      for (const name of ['a', 'b', 'c', 'd']) await write(cluster, name, `first ${name}`)
      await cluster.world.run(500)
      const osd = cluster.acting()[which] as number
      const cid = cidOn(cluster, shape, osd)
      const before = await remembered(cluster, osd, cid)
      await write(cluster, 'b', 'second b')
      await cluster.world.run(cluster.client().ioctx().remove('d'), 60_000)
      await cluster.world.run(500)
      await cluster.stop(osd)
      // All but the PG's own records went back, and 'a' is gone.
      await alter(
        cluster,
        osd,
        (objects) => [
          ...objects.filter(({ name }) => name !== '').map(removal(cid)),
          ...before.filter((op) => 'oid' in op && op.oid.name !== '' && op.oid.name !== 'a'),
        ],
        cid,
      )
      cluster.disks[osd]!.flaws = ['for a test']
      await cluster.start(osd)
      expect(cluster.osd(osd).lostRecords.why).toBe('for a test')
      const found = await readAll(cluster)
      expect(found).toEqual(['first a', 'second b', 'first c', 'ENOENT'])
      await checked(cluster)
      expect(state(cluster)).toBe('active+clean')
      if (!shape.code) expect(await cluster.differences()).toEqual([])
      expect(await readAll(cluster)).toEqual(found)
    }
  },
)

test.each(each)(
  '%s: a replica that went back as a whole is noticed by the peers that remember what it acknowledged',
  async (_name, shape) => {
    for (let which = 0; which < shape.osds; which++) {
      const cluster = await shaped(shape, 30 + which)
      for (const name of ['a', 'b']) await write(cluster, name, `first ${name}`)
      await cluster.world.run(500)
      const osd = cluster.acting()[which] as number
      const cid = cidOn(cluster, shape, osd)
      const before = await remembered(cluster, osd, cid)
      for (const name of ['b', 'c', 'd']) await write(cluster, name, `second ${name}`)
      await cluster.world.run(500)
      await cluster.stop(osd)
      await alter(cluster, osd, (objects) => [...objects.map(removal(cid)), ...before], cid)
      await cluster.start(osd)
      await checked(cluster)
      const found = await readAll(cluster)
      expect(found).toEqual(['first a', 'second b', 'second c', 'second d'])
      expect(state(cluster)).toBe('active+clean')
      if (!shape.code) expect(await cluster.differences()).toEqual([])
      // A primary that has restarted is known by a shard's word alone.
      const noticed = cluster.mon.log.some((line) => line.includes(`osd.${osd} has lost records: its last update is`))
      expect(noticed).toBe(which > 0 || shape.code !== undefined)
    }
  },
)

test('entries that are missing in the middle of a log are noticed when it is read', async () => {
  const cluster = await shaped(three, 40)
  for (let i = 0; i < 9; i++) await write(cluster, `o${i}`, 'text')
  const osd = cluster.acting()[1] as number
  const cid = pgIdString(PG)
  const [key, segment] = (await cluster.running.get(osd)!.store.omapRange(cid, PG_META, { prefix: 's/', max: 1 })).pairs[0]!
  const without = pb.PgLogSegment.encode({ entries: pb.PgLogSegment.decode(segment).entries.toSpliced(4, 1) })
  await cluster.stop(osd)
  await alter(
    cluster,
    osd,
    (objects) => [{ op: 'omapSet', cid, oid: PG_META, pairs: [[key, without]] }, removal(cid)(objects.find(({ name }) => name === 'o4')!)],
    cid,
  )
  await cluster.start(osd)
  expect(cluster.osd(osd).lostRecords.why).toBe(`PG ${cid}: its log has 8 entries, not 9`)
  await checked(cluster)
  expect(await cluster.differences()).toEqual([])
})

test('an OSD that has lost records does not continue alone while a down OSD may know more', async () => {
  const cluster = await shaped(two, 41)
  await write(cluster, 'a', 'text')
  const [first = 0, second = 0] = cluster.acting()
  await cluster.stop(second)
  await cluster.stop(first)
  cluster.disks[first]!.flaws = ['for a test']
  await cluster.start(first)
  await cluster.world.run(5000)
  expect(cluster.stateOf(PG)).toContain('down')
  await cluster.start(second)
  await checked(cluster)
  expect(await readObject(cluster, 'a')).toBe('text')
})
