// Write holds and listings at a snapshot, on which a backup's consistent cut is built, and the stored form of its records.
import { expect, test, vi } from 'vitest'
import { pb } from '../../../proto/mod.ts'
import { CLONE_VERSION, decodeValue, joinKey, splitKey } from '../../../src/backup/pools/records.ts'
import { type Cut, removeCuts, takeCut } from '../../../src/backup/s3/cut.ts'
import { compareBytes } from '../../../src/base/mod.ts'
import { holdSnapshotName, type OSDMap, releaseSnapshotName } from '../../../src/maps/mod.ts'
import { simulated } from './clusters.ts'

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

test('a hold delays writes until it is released or expires, and its snapshot lists deleted objects', async () => {
  const { sim, rados } = await simulated({ rgw: 0 })
  await rados.createPool('data', { pgNum: 1 })
  const io = await rados.openPool('data')
  const millisecondsOf = async (call: () => Promise<unknown>): Promise<number> => {
    const begun = sim.now()
    await call()
    return sim.now() - begun
  }
  await io.writeFull('old', Buffer.from('data'))
  const first = holdSnapshotName('test', rados.osdMap.epoch, 9000)
  const snap = await io.snapCreate(first)
  let isRemoved = false
  const removal = io.remove('old').then(() => (isRemoved = true))
  await sim.sleep(1000)
  expect(isRemoved).toBe(false)
  await io.snapCreate(releaseSnapshotName(first))
  expect(await millisecondsOf(() => removal)).toBeLessThan(100)

  // A killed backup never releases its hold.
  await io.snapCreate(holdSnapshotName('test', rados.osdMap.epoch, 3000))
  expect(await millisecondsOf(() => io.writeFull('new', Buffer.from('data')))).toBeCloseTo(3000, -3)
  await sim.kill('osd.0')
  await sim.start('osd.0')
  await io.stat('new')
  expect(await millisecondsOf(() => io.writeFull('new', Buffer.from('more')))).toBeLessThan(100)

  expect(await Array.fromAsync(io.withSnap(snap).list())).toEqual([{ oid: 'old', namespace: '' }])
  await io.snapCreate('tests of a user')
  await removeCuts(rados, 'test')
  expect(io.snapList()).toMatchObject([{ name: 'tests of a user' }])
})

test('a cut does not lose an object that moves between pools while their snapshots are taken', async () => {
  const { sim, rados } = await simulated({ rgw: 0 })
  const client = await sim.connect()
  for (const name of ['from', 'to']) await client.createPool(name, { pgNum: 1 })
  const [from, to] = [await client.openPool('from'), await client.openPool('to')]
  await from.writeFull('z', Buffer.from('data'))
  const send = rados.monCommand.bind(rados)
  let move: Promise<unknown> | undefined
  // The move begins after the snapshot of its destination, and has time to finish before the snapshot of its source.
  vi.spyOn(rados, 'monCommand').mockImplementation(async (args) => {
    if (args['prefix'] === 'osd pool mksnap' && args['pool'] === 'from' && !move) {
      await sim.sleep(300)
      move = to.writeFull('a', Buffer.from('data')).then(() => from.remove('z'))
      await sim.sleep(300)
    }
    return send(args)
  })
  const { signal } = new AbortController()
  const poolsOf = async ({ pools }: OSDMap) => [...pools.values()]
  const list = (cut: Cut) => Promise.all(['from', 'to'].map((name) => Array.fromAsync(cut.pool(name)?.list() ?? [])))
  const { cut } = await takeCut({ rados, signal, prefix: 'test', poolsOf, list })
  await move
  expect(await list(cut)).toMatchObject([[{ oid: 'z' }], []])
})

test('record keys sort as their lists of names do', () => {
  const sorted = [[''], ['', ''], ['a'], ['a', ''], ['a', '\0'], ['a', 'z'], ['a\0'], ['a\0\0'], ['a\x01'], ['\uffff'], ['😀'], ['\udcff']]
  const keys = sorted.map((names) => joinKey(...names))
  expect(keys.toReversed().sort(compareBytes).map(splitKey)).toEqual(sorted)
})

test('the stored records keep their bytes, and a later version is refused', () => {
  const attributes = { xattrs: [{ key: 'a', value: Uint8Array.of(1) }], omapHeader: Uint8Array.of(2), omap: [{ key: 'b' }] }
  const object = {
    v: 1,
    poolId: 2,
    version: 3,
    mtimeMs: 4,
    size: 5,
    attributes,
    pages: 6,
    hasBlockMap: true,
    locator: 'l',
    name: 'n',
    pool: 'p',
  }
  const pool = { v: 1, name: 'p', size: 3, minSize: 2, pgNum: 8, flags: 4, rule: 'r', domains: 5, quotaMaxBytes: 6, quotaMaxObjects: 7 }
  const named = { application: { a: '' }, options: { o: '1' }, profileName: 'e', profile: { k: '2' } }
  const marker = { v: 1, backup: 'b', source: 's', bucketId: 'i', after: Uint8Array.of(1), complete: true, expiring: true }
  const records = [
    pb.BackupRadosObject.encode(object),
    pb.BackupPool.encode({ ...pool, ...named }),
    pb.BackupSecret.encode({ v: 1, value: 's' }),
    pb.BackupBucket.encode({ v: 1, format: 3 }),
    pb.BucketRestore.encode(marker),
  ]
  expect(records.map(hex)).toMatchInlineSnapshot(`
    [
      "0801100218032004280532100a060a01611201011201021a030a0162380640014a016c52016e5a0170",
      "080112017018032002280830043a017240054a050a0161120052060a016f120131580660076a016572060a016b120132",
      "0801120173",
      "08011003",
      "08011201621a01732201692a010130013801",
    ]
  `)
  expect(() => decodeValue(pb.BackupSecret, pb.BackupSecret.encode({ v: CLONE_VERSION + 1 }))).toThrow('upgrade Sepiola')
})
