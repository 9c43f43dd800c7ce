// Scrub of erasure-coded PGs on complete OSDs over memory stores. A shard that is damaged, or self-consistent but wrong, is reported and
// rebuilt.
import { expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import { ErasureCode } from '../../../../src/osd/ec/codec/reed-solomon.ts'
import { objectsJson } from '../../../../src/osd/scrub/report.ts'
import type { ScrubKind } from '../../../../src/osd/scrub/scrubber.ts'
import type { StoreOp } from '../../../../src/store/types.ts'
import { cleanCluster, PG, POOL, type TestCluster } from '../harness.ts'

const cidOf = (shard: number): string => `${POOL}.0s${shard}`

const primary = (cluster: TestCluster) => cluster.primaryOf(PG)!
const storeOf = (cluster: TestCluster, shard: number) => cluster.running.get(cluster.acting()[shard] as number)!.store
const keyOn = async (cluster: TestCluster, shard: number, name: string) => {
  const { objects } = await storeOf(cluster, shard).listObjects(cidOf(shard), { max: 1000 })
  return objects.find((oid) => oid.name === name && oid.snap === 0)!
}
async function alter(cluster: TestCluster, shard: number, name: string, op: object): Promise<void> {
  const [cid, oid] = [cidOf(shard), await keyOn(cluster, shard, name)]
  await cluster.world.run(storeOf(cluster, shard).queueTransaction([{ cid, oid, ...op } as StoreOp]))
}
async function rot(cluster: TestCluster, shard: number, name: string, part: 'data' | 'record'): Promise<void> {
  const disk = cluster.disks[cluster.acting()[shard] as number]!
  expect(disk.rot(cidOf(shard), await keyOn(cluster, shard, name), part)).toBe(true)
}
async function scrub(cluster: TestCluster, kind: ScrubKind): Promise<void> {
  const { scrubber } = primary(cluster)
  scrubber.request(kind)
  await cluster.world.run(() => cluster.fatal.length > 0 || scrubber.idle, 60_000)
  if (cluster.fatal[0]) throw cluster.fatal[0]
  await cluster.world.run(100)
}
interface InconsistencyList {
  inconsistents: { object: { name: string }; errors: string[]; shards: { osd: number; shard: number; errors: string[] }[] }[]
}
const report = (cluster: TestCluster): InconsistencyList['inconsistents'] =>
  (objectsJson(primary(cluster).scrubber.report!, primary(cluster).core.whoami) as unknown as InconsistencyList).inconsistents
const blamed = (cluster: TestCluster): string[] =>
  report(cluster).flatMap(({ object, shards }) =>
    shards
      .filter(({ errors }) => errors.length > 0)
      .map(({ osd, shard, errors }) => `${object.name} osd.${osd} shard ${shard} ${errors.join()}`),
  )
/** Every shard's bytes of an object, and whether they fit together. */
async function chunksOf(cluster: TestCluster, name: string, k: number, m: number): Promise<{ data: string[]; fit: boolean }> {
  const chunks: Uint8Array[] = []
  for (let shard = 0; shard < k + m; shard++) {
    const oid = await keyOn(cluster, shard, name)
    const size = (await storeOf(cluster, shard).stat(cidOf(shard), oid))?.size ?? 0
    chunks.push(await storeOf(cluster, shard).read(cidOf(shard), oid, 0, size))
  }
  const coding = new ErasureCode(k, m).encode(chunks.slice(0, k))
  const data = chunks.map((chunk) => Buffer.from(chunk).toString('hex'))
  return { data, fit: coding.every((chunk, i) => Buffer.from(chunk).toString('hex') === data[k + i]) }
}

const text = 'a text that is longer than a stripe of two units. '.repeat(9)
const other = { op: 'write', offset: 70, data: [utf8('X')] }
const damages: readonly [string, ScrubKind, string, (c: TestCluster, shard: number) => Promise<void>][] = [
  ['data that cannot be read', 'deep-scrub', 'read_error', (c, shard) => rot(c, shard, 'a', 'data')],
  ['a record that cannot be read', 'scrub', 'stat_error', (c, shard) => rot(c, shard, 'a', 'record')],
  ['a shard that is gone', 'scrub', 'missing', (c, shard) => alter(c, shard, 'a', { op: 'remove' })],
  ['a shorter shard', 'scrub', 'obj_size_info_mismatch,size_mismatch', (c, shard) => alter(c, shard, 'a', { op: 'truncate', size: 64 })],
  [
    'an attribute more',
    'scrub',
    'attr_name_mismatch',
    (c, shard) => alter(c, shard, 'a', { op: 'setAttrs', attrs: new Map([['_x', utf8('no')]]) }),
  ],
  ['other bytes', 'deep-scrub', 'ec_hash_mismatch', (c, shard) => alter(c, shard, 'a', other)],
]
for (const [k, m] of [
  [2, 1],
  [2, 2],
] as const) {
  test.each(damages)(`${k}+${m}: %s`, async (_what, kind, errors, damage) => {
    for (let shard = 0; shard < k + m; shard++) {
      const cluster = await cleanCluster({ seed: 11 + shard, code: [k, m] })
      const io = cluster.client().ioctx()
      // With one coding chunk the record's digest tells which shard is wrong; with two it need not be known.
      const story = async (): Promise<void> => {
        await io.writeFull('a', utf8(text))
        if (m > 1) await io.write('a', utf8('MORE'), 130)
        await io.setXattr('a', 'name', utf8('value'))
        await io.writeFull('b', utf8('another'))
      }
      await cluster.world.run(story(), 60_000)
      await cluster.world.run(500)
      const before = await chunksOf(cluster, 'a', k, m)
      expect(before.fit).toBe(true)
      await scrub(cluster, 'deep-scrub')
      expect(report(cluster)).toEqual([])
      await damage(cluster, shard)
      await scrub(cluster, kind)
      const osd = cluster.acting()[shard]
      expect(blamed(cluster)).toEqual([`a osd.${osd} shard ${shard} ${errors}`])
      expect(
        cluster.mon.log.some((line) => line.startsWith(`${cidOf(0)} shard ${osd}(${shard}) soid 1:`) && line.includes('::a:head')),
      ).toBe(true)
      await scrub(cluster, 'repair')
      expect(cluster.mon.log).toContain(`${cidOf(0)} repair 1 errors, 1 fixed`)
      expect(report(cluster)).toEqual([])
      expect(await chunksOf(cluster, 'a', k, m)).toEqual(before)
      expect(cluster.allClean).toBe(true)
    }
  })
}

test('with one coding chunk and no digest, that shards do not fit is told, and a repair keeps what clients read', async () => {
  for (const shard of [0, 1, 2]) {
    const cluster = await cleanCluster({ code: [2, 1] })
    const io = cluster.client().ioctx()
    await cluster.world.run(io.writeFull('a', utf8(text)), 60_000)
    await cluster.world.run(io.write('a', utf8('MORE'), 130), 60_000)
    await alter(cluster, shard, 'a', other)
    const before = Buffer.from(await cluster.world.run(io.read('a'), 5000)).toString()
    await scrub(cluster, 'deep-scrub')
    expect(report(cluster)).toMatchObject([{ object: { name: 'a' }, errors: ['data_digest_mismatch'] }])
    expect(blamed(cluster)).toEqual([])
    await scrub(cluster, 'repair')
    expect(report(cluster)).toEqual([])
    expect((await chunksOf(cluster, 'a', 2, 1)).fit).toBe(true)
    expect(Buffer.from(await cluster.world.run(io.read('a'), 5000)).toString()).toBe(before)
  }
})

test('more damage than the code can bear is named, and nothing is given up', async () => {
  const cluster = await cleanCluster({ code: [2, 1] })
  const io = cluster.client().ioctx()
  await cluster.world.run(io.writeFull('a', utf8(text)), 60_000)
  await rot(cluster, 1, 'a', 'data')
  await rot(cluster, 2, 'a', 'data')
  await scrub(cluster, 'repair')
  const [, one, two] = cluster.acting()
  expect(blamed(cluster)).toEqual([`a osd.${one} shard 1 read_error`, `a osd.${two} shard 2 read_error`])
  expect(primary(cluster).scrubber.states).toContain('failed_repair')
  await cluster.world.run(io.writeFull('a', utf8('new')), 60_000)
  await scrub(cluster, 'deep-scrub')
  expect(report(cluster)).toEqual([])
})

test('damage that a read encounters is repaired immediately', async () => {
  for (const shard of [0, 1]) {
    for (const part of ['data', 'record'] as const) {
      const cluster = await cleanCluster({ code: [2, 1] })
      const io = cluster.client().ioctx()
      await cluster.world.run(io.writeFull('a', utf8(text)), 60_000)
      await rot(cluster, shard, 'a', part)
      primary(cluster).objects.forget(await keyOn(cluster, 2, 'a'))
      expect(Buffer.from(await cluster.world.run(io.read('a'), 30_000)).toString()).toBe(text)
      await cluster.waitClean()
      expect(primary(cluster).core.info.history.scrub.repaired).toBe(1)
      await scrub(cluster, 'deep-scrub')
      expect(report(cluster)).toEqual([])
      expect((await chunksOf(cluster, 'a', 2, 1)).fit).toBe(true)
    }
  }
})

test('it comes by itself when it is time, and repairs where that is wanted', async () => {
  const intervals = { osd_scrub_min_interval_ms: 20_000, osd_scrub_max_interval_ms: 60_000, osd_deep_scrub_interval_ms: 20_000 }
  const cluster = await cleanCluster({ seed: 9, code: [2, 1], options: { ...intervals, osd_scrub_auto_repair: true } })
  await cluster.world.run(cluster.client().write('a', text), 60_000)
  const before = await chunksOf(cluster, 'a', 2, 1)
  await alter(cluster, 1, 'a', other)
  await cluster.world.run(() => cluster.mon.log.some((line) => line === `${cidOf(0)} repair 1 errors, 1 fixed`), 90_000)
  expect(await chunksOf(cluster, 'a', 2, 1)).toEqual(before)
})
