// The list of objects without an intact replica: what raises an entry, what clears it, and the list's limit.
import { expect, test } from 'vitest'
import { SepiolaError, utf8 } from '../../../../src/base/mod.ts'
import { UNREADABLE_OBJECTS_MAX } from '../../../../src/osd/core/mod.ts'
import { damagedRange } from '../../../../src/osd/scrub/damaged-range.ts'
import { cleanCluster, codeOf, PG, type TestCluster } from '../harness.ts'

const primary = (cluster: TestCluster) => cluster.primaryOf(PG)!
const history = (cluster: TestCluster) => primary(cluster).core.info.history.scrub
const listed = (cluster: TestCluster): string[] => history(cluster).unreadable.map(({ oid }) => oid.name)

/** Damages every replica or shard of the objects. */
function rot(cluster: TestCluster, part: 'data' | 'record' | 'omap', isWanted: (name: string) => boolean): void {
  for (const disk of cluster.disks)
    for (const [cid, collection] of disk.collections.from())
      for (const [oid] of [...collection.from()]) if (cid !== 'meta' && oid.name !== '' && isWanted(oid.name)) disk.rot(cid, oid, part)
}
async function deepScrub(cluster: TestCluster): Promise<void> {
  primary(cluster).scrubber.request('deep-scrub')
  await cluster.world.run(() => primary(cluster).scrubber.idle, 600_000)
}
const SINGLE = { osds: 1, pool: { size: 1, minSize: 1 } }

test.each([
  ['one replica', SINGLE, 'data'],
  ['one replica', SINGLE, 'omap'],
  ['one replica', SINGLE, 'record'],
  ['three replicas', {}, 'data'],
  ['three replicas', {}, 'record'],
  ['shards', { code: [2, 1] }, 'data'],
  ['shards', { code: [2, 1] }, 'record'],
] as const)('a failed read lists an object until it is deleted: %s, case %#', async (_, shape, part) => {
  const cluster = await cleanCluster(shape)
  const { world } = cluster
  const io = cluster.client().ioctx()
  for (const name of ['a', 'b']) await world.run(io.writeFull(name, utf8('content')))
  if (part === 'omap') await world.run(io.omapSet('a', [['k', utf8('v')]]))
  rot(cluster, part, (name) => name === 'a')
  primary(cluster).objects.forget({ hash: cluster.mon.map.objectHash('a'), namespace: '', name: 'a', snap: 0 })
  expect(await world.run(codeOf(part === 'omap' ? io.omapGet('a') : io.read('a')), 60_000)).toBe('EIO')
  expect(listed(cluster)).toEqual(['a'])
  await deepScrub(cluster)
  expect(primary(cluster).scrubber.states).toEqual(['inconsistent'])

  await world.run(io.remove('a'), 60_000)
  await world.run(() => listed(cluster).length === 0, 10_000)
  expect(primary(cluster).scrubber.states).toEqual([])
  await world.run(() => !primary(cluster).core.info.statsInvalid, 10_000)
  await deepScrub(cluster)
  expect(primary(cluster).scrubber.states).toEqual([])
  expect(cluster.fatal).toEqual([])
})

test('a full list says so, and refills itself when its objects are gone', async () => {
  const cluster = await cleanCluster(SINGLE)
  const io = cluster.client().ioctx()
  const all = (calls: Promise<unknown>[]) => cluster.world.run(Promise.all(calls), 600_000)
  await all(Array.from({ length: UNREADABLE_OBJECTS_MAX + 5 }, (_, n) => io.writeFull(`object-${n}`, utf8('content'))))
  rot(cluster, 'data', () => true)
  await deepScrub(cluster)
  expect(listed(cluster)).toHaveLength(UNREADABLE_OBJECTS_MAX)
  expect(history(cluster)).toMatchObject({ unreadableOverflow: true, deepErrors: UNREADABLE_OBJECTS_MAX + 5 })

  await all(listed(cluster).map((name) => io.remove(name)))
  await cluster.world.run(() => !history(cluster).unreadableOverflow, 600_000)
  expect(listed(cluster)).toHaveLength(5)
  await all(listed(cluster).map((name) => io.remove(name)))
  await cluster.world.run(() => listed(cluster).length === 0, 10_000)
  expect(history(cluster)).toMatchObject({ shallowErrors: 0, deepErrors: 0 })
})

test('the damaged range reaches from the first bad block to the last, for every pair of blocks', async () => {
  const [BLOCK, blocks] = [4096, 9]
  const size = blocks * BLOCK - 100
  const readWith = (bad: readonly number[]) => async (offset: number, length: number) => {
    if (bad.some((block) => block * BLOCK >= offset && block * BLOCK < offset + length)) throw new SepiolaError('EIO', 'bad block')
  }
  expect(await damagedRange(readWith([]), size)).toBeUndefined()
  for (let first = 0; first < blocks; first++)
    for (let last = first; last < blocks; last++)
      expect(await damagedRange(readWith([first, last]), size)).toEqual({
        offset: first * BLOCK,
        length: Math.min(size, (last + 1) * BLOCK) - first * BLOCK,
      })
})
