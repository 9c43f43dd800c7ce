// Unfound objects: counted, waited for, found again, or marked lost.
import { expect, test } from 'vitest'
import { OpCode } from '../../../../proto/mod.ts'
import { errno, pgIdString, SepiolaError } from '../../../../src/base/mod.ts'
import { mightHaveUnfound, unfoundItems } from '../../../../src/osd/core/mod.ts'
import type { ObjectStore } from '../../../../src/store/mod.ts'
import { cleanCluster, PG, TestCluster } from '../harness.ts'

type Client = ReturnType<TestCluster['client']>

/**
 * `a` has two versions and `b` has one. The newer version of `a` and the only version of `b` are on an OSD that died before it could push
 * them to the OSDs that have their log entries. `c` is on every OSD.
 */
async function lose(
  seed: number,
  osds = 3,
  logEntries?: number,
): Promise<{ cluster: TestCluster; client: Client; holder: number; primary: () => number }> {
  const cluster = await cleanCluster({
    seed,
    osds,
    pool: { size: 3, minSize: 1 },
    options: logEntries ? { osd_min_pg_log_entries: logEntries, osd_max_pg_log_entries: logEntries } : {},
  })
  const { world, mon } = cluster
  const client = cluster.client()
  for (const name of ['a', 'c']) await world.run(client.write(name, `${name} old`))
  for (let i = 0; i < 13 * (logEntries ?? 0); i++) await world.run(client.write('c', `c ${i}`))
  const primary = (): number => mon.map.pgToUpActing(PG).actingPrimary
  const [holder, ...others] = mon.map.pgToUpActing(PG).acting as [number, number, number]
  for (const osd of others) cluster.kill(osd)
  await world.run(client.write('a', 'a new'), 60_000)
  await world.run(client.write('b', 'b new'), 60_000)
  // They hear of it, and get nothing.
  cluster.network.drop = (from, _to, type) => from === `osd.${holder}` && type === 'PgPush'
  for (const osd of others) await cluster.start(osd)
  await world.run(() => mon.map.pgToUpActing(PG).acting.length === 3 && cluster.stateOf(PG).startsWith('active'), 60_000)
  await world.run(200)
  cluster.kill(holder)
  cluster.network.drop = () => false
  await world
    .run(() => primary() !== holder && cluster.stateOf(PG).startsWith('active'), 60_000)
    .catch(() => {
      throw new Error(cluster.describe())
    })
  return { cluster, client, holder, primary }
}
const primaryPg = ({ cluster, primary }: Awaited<ReturnType<typeof lose>>) => {
  const pg = cluster.osd(primary()).pgs.get(pgIdString(PG))
  if (!pg) throw new Error('no PG')
  return pg
}

test('they are counted and named with who may have them; operations on them wait, others do not; they come back with their OSD', async () => {
  const lost = await lose(1)
  const { cluster, client, holder } = lost
  const { world, mon } = cluster
  await world.run(() => (mon.stats.get(pgIdString(PG))?.unfound ?? 0) === 2, 30_000)
  const stat = mon.stats.get(pgIdString(PG))
  expect(stat?.state).toContain('recovery_unfound')
  expect(stat?.state).toContain('degraded')
  // Two objects on two members, and the third member's three.
  expect(stat?.degraded).toBe(2 + 2 + 3)
  const { core } = primaryPg(lost)
  expect(
    unfoundItems(core)
      .map(({ oid }) => oid.name)
      .sort(),
  ).toEqual(['a', 'b'])
  expect(mightHaveUnfound(core)).toContainEqual({ osd: holder, status: 'osd is down' })
  await expect(world.run(primaryPg(lost).recovery.markUnfoundLost('delete'))).rejects.toThrow(/haven't probed all sources/)
  expect(await world.run(client.read('c'))).toBe('c old')
  expect(await world.run(client.write('c', 'c new'))).toBe(0)
  const waiting: unknown[] = []
  client.read('a').then((value) => waiting.push(value))
  client.write('b', 'b newest').then((value) => waiting.push(value))
  await world.run(10_000)
  expect(waiting).toEqual([])
  await cluster.start(holder)
  await world.run(() => waiting.length === 2, 60_000)
  expect(waiting.sort()).toEqual([0, 'a new'])
  await cluster.waitClean()
  expect(await world.run(client.read('b'))).toBe('b newest')
  expect(await cluster.differences()).toEqual([])
})

test('a copy that would be backfilled meanwhile does not take them for gone', async () => {
  const { cluster, client, holder } = await lose(3, 4, 10)
  const { world, mon } = cluster
  const newcomer = [0, 1, 2, 3].find((osd) => !mon.map.pgToUpActing(PG).up.includes(osd) && osd !== holder) as number
  mon.markOut(holder)
  await world.run(() => mon.map.pgToUpActing(PG).up.includes(newcomer), 60_000)
  await world.run(10_000)
  expect(cluster.primaryOf(PG)?.core.backfillTargets).toContain(newcomer)
  await cluster.start(holder)
  await cluster.waitClean()
  expect(await world.run(client.read('a'))).toBe('a new')
  expect(await world.run(client.read('b'))).toBe('b new')
  expect(await cluster.differences()).toEqual([])
})

test.each(['its disk can be read again', 'it has started again'])(
  'the last copy cannot be read for a while: it is unfound until %s',
  async (until) => {
    const cluster = await cleanCluster({ seed: 3, pool: { size: 3, minSize: 1 } })
    const { world, mon } = cluster
    const client = cluster.client()
    const [holder, ...others] = mon.map.pgToUpActing(PG).acting as [number, number, number]
    for (const osd of others) cluster.kill(osd)
    await world.run(client.write('a', 'the only copy'), 60_000)
    const { store } = cluster.running.get(holder) as { store: ObjectStore }
    const read = store.read.bind(store)
    store.read = async () => {
      throw new SepiolaError('EIO', 'the disk does not answer')
    }
    for (const osd of others) await cluster.start(osd)
    await world.run(() => mon.stats.get(pgIdString(PG))?.unfound === 1, 60_000)
    if (until === 'it has started again') {
      await cluster.stop(holder)
      await world.run(10_000)
      await cluster.start(holder)
    } else store.read = read
    await cluster.waitClean()
    expect(await world.run(client.read('a'))).toBe('the only copy')
    expect(await cluster.differences()).toEqual([])
  },
)

test('they come back with their OSD, however far behind it is by then', async () => {
  const lost = await lose(4, 3, 10)
  const { cluster, client, holder } = lost
  const { world, network } = cluster
  for (let i = 0; i < 130; i++) await world.run(client.write('c', `c newer ${i}`), 60_000)
  network.drop = (_from, _to, type) => type === 'PgScanReply'
  await cluster.start(holder)
  await world.run(() => cluster.primaryOf(PG)?.core.backfillTargets.has(holder) === true, 60_000)
  await world.run(10_000)
  // They are not to be given up before it has said what it has.
  expect(mightHaveUnfound(primaryPg(lost).core)).toContainEqual({ osd: holder, status: 'not queried' })
  await expect(world.run(primaryPg(lost).recovery.markUnfoundLost('delete'))).rejects.toThrow(/haven't probed all sources/)
  network.drop = () => false
  await cluster.waitClean()
  expect(await world.run(client.read('a'))).toBe('a new')
  expect(await world.run(client.read('b'))).toBe('b new')
  expect(await cluster.differences()).toEqual([])
})

for (const mode of ['revert', 'delete'] as const) {
  test(`mark_unfound_lost ${mode}, once their OSD is lost: waiting operations continue, and a replica that comes back follows`, async () => {
    const lost = await lose(2)
    const { cluster, client, holder } = lost
    const { world, mon } = cluster
    await world.run(() => (mon.stats.get(pgIdString(PG))?.unfound ?? 0) === 2, 30_000)
    let seen: unknown
    client.read('a').then((value) => {
      seen = value
    })
    let appended: unknown
    client.op('b', [{ code: OpCode.append, dataLen: 1 }], [new Uint8Array([120])]).then(({ result }) => {
      appended = result
    })
    await world.run(500)
    const entry = mon.osdEntry(holder)
    entry.lostAt = mon.map.epoch
    await world.run(100)
    expect(await world.run(primaryPg(lost).recovery.markUnfoundLost(mode), 60_000)).toBe(2)
    await world.run(() => seen !== undefined && appended !== undefined, 60_000)
    expect(seen).toBe(mode === 'revert' ? 'a old' : -errno.ENOENT)
    expect(appended).toBe(0)
    expect(await world.run(client.read('b'))).toBe('x')
    expect(primaryPg(lost).recovery.unfound).toBe(0)
    expect(await world.run(primaryPg(lost).recovery.markUnfoundLost(mode))).toBe(0)
    // It lives after all, with what was given up.
    await cluster.start(holder)
    await cluster.waitClean()
    expect(await world.run(client.read('a'))).toBe(mode === 'revert' ? 'a old' : -errno.ENOENT)
    expect(await world.run(client.read('b'))).toBe('x')
    expect(await world.run(client.read('c'))).toBe('c old')
    // The size of the lost objects was unknown, so the statistics are recounted.
    const counts = mode === 'revert' ? [3, 'a old'.length + 1 + 'c old'.length] : [2, 1 + 'c old'.length]
    const counted = (): boolean =>
      [...cluster.running.values()].every(({ daemon }) => {
        const info = daemon.pgs.get(pgIdString(PG))?.core.info
        return info?.objects === counts[0] && info?.bytes === counts[1]
      })
    await world.run(counted, 30_000)
    expect(await cluster.differences()).toEqual([])
  })
}

test.each([0, 1])('a shard that has been away for long is still good for an object of which too few others are left (%i)', async (late) => {
  const cluster = new TestCluster(5, 3, { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 10 })
  await cluster.startAll()
  cluster.mon.createErasurePool(2, 1, { pgNum: 1, pgpNum: 1 })
  await cluster.waitClean()
  const { world, mon, network } = cluster
  const client = cluster.client()
  const { acting } = mon.map.pgToUpActing(PG)
  const behind = acting[late] as number
  const holder = acting[late + 1] as number
  const isActive = (members: number): boolean =>
    mon.map.pgToUpActing(PG).acting.filter((osd) => mon.map.isUp(osd)).length === members && cluster.stateOf(PG).startsWith('active')
  cluster.kill(behind)
  expect(await world.run(client.write('a', 'on two'), 60_000)).toBe(0)
  // It hears of the object, and gets no shard of it.
  network.drop = (_from, _to, type) => type === 'PgPush' || type === 'EcRead'
  await cluster.start(behind)
  await world.run(() => isActive(3), 60_000)
  await world.run(200)
  cluster.kill(holder)
  network.drop = () => false
  await world.run(() => isActive(2), 60_000)
  for (let i = 0; i < 100; i++) expect(await world.run(client.write(`b${i}`, 'b'), 60_000)).toBe(0)
  await cluster.start(holder)
  await cluster.waitClean()
  for (const osd of acting) {
    await world.run(200)
    cluster.kill(osd)
    expect(await world.run(client.read('a'), 60_000)).toBe('on two')
    await cluster.start(osd)
    await cluster.waitClean()
  }
})
