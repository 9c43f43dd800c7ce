// Objects with many omap keys: copied in pieces, bounded per operation, and reported by deep scrubs.
import { expect, test } from 'vitest'
import { OpCode } from '../../../../proto/mod.ts'
import { errno, OMAP_KEYS_PER_OPERATION_MAX, pgIdString } from '../../../../src/base/mod.ts'
import { exportObjects, importObjects } from '../../../../src/librados/pool/dump.ts'
import { cleanCluster, POOL, type TestCluster } from '../harness.ts'

const KEYS = 6000

const pairs = (count: number): [string, string][] => Array.from({ length: count }, (_, i) => [`k${i}`, `v${i}`])
const keysOf = async (io: ReturnType<ReturnType<TestCluster['client']>['ioctx']>, oid: string): Promise<number> => {
  let count = 0
  for await (const [key, value] of io.omapEntries(oid)) if (Buffer.from(value).toString() === `v${key.slice(1)}`) count++
  return count
}
/** Objects that members keep aside, or have forgotten. */
function keptAside(cluster: TestCluster): number {
  let count = 0
  for (const { collections } of cluster.disks) {
    for (const [cid, objects] of collections.from()) {
      if (cid.startsWith(`${POOL}.`)) for (const [{ snap }] of objects.from()) if (snap >= 2 ** 51) count++
    }
  }
  return count
}

test('a copy comes in pieces, also while members die, and leaves nothing behind', async () => {
  const cluster = await cleanCluster({ seed: 5, pgNum: 4 })
  const io = cluster.client().ioctx()
  await cluster.world.run(io.omapSet('source', pairs(KEYS)), 60_000)
  const pg = cluster.mon.map.objectToPg(POOL, { name: 'target' })
  const { actingPrimary, acting } = cluster.mon.map.pgToUpActing(pg!)
  for (const victim of [undefined, actingPrimary, acting.find((osd) => osd !== actingPrimary) as number]) {
    await cluster.world.run(io.omapSet('target', [['old', 'old']]), 60_000)
    const copying = io.copyFrom('target', io, 'source')
    await cluster.world.run(() => keptAside(cluster) > 0, 10_000)
    expect(keptAside(cluster)).toBeGreaterThan(0)
    if (victim !== undefined) cluster.kill(victim)
    await cluster.world.run(copying, 120_000)
    if (victim !== undefined) await cluster.start(victim)
    await cluster.waitClean()
    expect(await cluster.world.run(keysOf(io, 'target'), 60_000)).toBe(KEYS)
    expect(keptAside(cluster)).toBe(0)
    expect(await cluster.differences()).toEqual([])
  }
})

test('steps behind a copy see its omap', async () => {
  const cluster = await cleanCluster({ seed: 5, pgNum: 4 })
  const io = cluster.client().ioctx()
  const story = async (): Promise<void> => {
    await io.omapSet('source', pairs(KEYS))
    await io.operate('target', (op) =>
      op
        .copyFrom(io, 'source')
        .omapCmp('k77', 'eq', 'v77')
        .omapRmKeys(['k0'])
        .omapSet([['more', 'x']]),
    )
    expect(await keysOf(io, 'target')).toBe(KEYS - 1)
    expect([...(await io.omapGetByKeys('target', ['k0', 'k1', 'more'])).keys()].sort()).toEqual(['k1', 'more'])
  }
  await cluster.world.run(story(), 60_000)
  expect(await cluster.differences()).toEqual([])
})

test('one operation names a bounded number of keys', async () => {
  const cluster = await cleanCluster({ seed: 5, pgNum: 4 })
  const client = cluster.client()
  const io = client.ioctx()
  const many = pairs(OMAP_KEYS_PER_OPERATION_MAX + 1)
  const refusal = cluster.world.run(
    io.operate('o', (op) => op.omapSet(many)),
    60_000,
  )
  await expect(refusal).rejects.toMatchObject({
    code: 'E2BIG',
    message: expect.stringContaining(`${OMAP_KEYS_PER_OPERATION_MAX} omap keys`),
  })
  // The OSD itself does not take it either.
  const half = many.slice(0, many.length / 2 + 1).map(([key]) => ({ key, value: new Uint8Array(1) }))
  const steps = [0, 1].map(() => ({ code: OpCode.omapSet, pairs: half }))
  expect((await cluster.world.run(client.op('o', steps), 60_000)).result).toBe(-errno.E2BIG)
})

test('a plain call with more keys makes several operations', async () => {
  const cluster = await cleanCluster({ seed: 5, pgNum: 4 })
  const io = cluster.client().ioctx()
  const many = pairs(OMAP_KEYS_PER_OPERATION_MAX + 1)
  const story = async (): Promise<void> => {
    await io.omapSet('o', many)
    expect(
      (
        await io.omapGetByKeys(
          'o',
          many.map(([key]) => key),
        )
      ).size,
    ).toBe(many.length)
    const exported = await Array.fromAsync(exportObjects(io))
    expect(await importObjects(io, ReadableStream.from(exported))).toBe(1)
    expect(await keysOf(io, 'o')).toBe(many.length)
    await io.omapRmKeys(
      'o',
      many.slice(1).map(([key]) => key),
    )
    expect(await keysOf(io, 'o')).toBe(1)
  }
  await cluster.world.run(story(), 120_000)
})

test('a deep scrub counts the objects whose omap is too large', async () => {
  const cluster = await cleanCluster({ seed: 5, options: { osd_deep_scrub_large_omap_object_key_threshold: 3 } })
  const io = cluster.client().ioctx()
  await cluster.world.run(Promise.all([2, 3, 4, 5].map((count) => io.omapSet(`o${count}`, pairs(count)))), 10_000)
  const [pg] = [...cluster.mon.map.pgsOfPool(POOL)]
  const { scrubber } = cluster.primaryOf(pg!)!
  const large = (): number => Number(cluster.mon.stats.get(pgIdString(pg!))?.scrub?.largeOmapObjects)
  for (const left of [2, 1]) {
    scrubber.request('deep-scrub')
    await cluster.world.run(() => scrubber.idle, 60_000)
    await cluster.world.run(100)
    expect(large()).toBe(left)
    await cluster.world.run(io.omapRmKeys('o5', ['k0', 'k1']), 10_000)
  }
})
