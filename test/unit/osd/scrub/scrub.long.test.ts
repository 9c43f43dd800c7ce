// Scrub on complete OSDs over memory stores: damaged or differing replicas are reported, and repaired from a good replica.
import { expect, test } from 'vitest'
import { OpCode, type pb } from '../../../../proto/mod.ts'
import { utf8 } from '../../../../src/base/mod.ts'
import { MapFlag } from '../../../../src/maps/mod.ts'
import { CopyDoubt } from '../../../../src/osd/core/mod.ts'
import { objectsJson, snapsetsJson } from '../../../../src/osd/scrub/report.ts'
import type { ScrubKind } from '../../../../src/osd/scrub/scrubber.ts'
import type { StoreOp } from '../../../../src/store/types.ts'
import { CID, cleanCluster, POOL, TestCluster } from '../harness.ts'

const pgOn = (cluster: TestCluster, osd: number) => cluster.osd(osd).pgs.get(CID)!
const primary = (cluster: TestCluster) => pgOn(cluster, cluster.acting()[0] as number)
const keyOn = async (cluster: TestCluster, osd: number, name: string, snap = 0) => {
  const { objects } = await cluster.running.get(osd)!.store.listObjects(CID, { max: 1000 })
  return objects.find((oid) => oid.name === name && oid.snap === snap)!
}
/** Behind the OSD's back. */
async function alter(cluster: TestCluster, osd: number, name: string, op: (oid: never) => object, snap = 0): Promise<void> {
  const oid = await keyOn(cluster, osd, name, snap)
  await cluster.world.run(cluster.running.get(osd)!.store.queueTransaction([{ cid: CID, oid, ...op(oid as never) } as StoreOp]))
}
async function rot(cluster: TestCluster, osd: number, name: string, part: 'data' | 'record' | 'omap', snap = 0): Promise<void> {
  expect(cluster.disks[osd]!.rot(CID, await keyOn(cluster, osd, name, snap), part)).toBe(true)
}
async function scrub(cluster: TestCluster, kind: ScrubKind): Promise<void> {
  const pg = primary(cluster)
  pg.scrubber.request(kind)
  await cluster.world.run(() => cluster.fatal.length > 0 || pg.scrubber.idle, 60_000)
  if (cluster.fatal[0]) throw cluster.fatal[0]
  await cluster.world.run(100)
}
interface InconsistencyList {
  inconsistents: { object: { name: string; snap: string | number }; errors: string[]; shards: { osd: number; errors: string[] }[] }[]
}
const report = (cluster: TestCluster): InconsistencyList =>
  objectsJson(primary(cluster).scrubber.report!, cluster.acting()[0] as number) as unknown as InconsistencyList
/** "name shard errors", one a bad copy. */
const blamed = (cluster: TestCluster): string[] =>
  report(cluster).inconsistents.flatMap(({ object, shards }) =>
    shards.filter(({ errors }) => errors.length > 0).map(({ osd, errors }) => `${object.name}@${object.snap} osd.${osd} ${errors.join()}`),
  )
const state = (cluster: TestCluster): string => cluster.mon.stats.get(CID)?.state?.join('+') ?? ''

test('copies that are alike pass, and the stamps are kept by every member and through restarts', async () => {
  const cluster = await cleanCluster()
  const client = cluster.client()
  for (let i = 0; i < 60; i++) expect(await cluster.world.run(client.write(`o${i}`, `text ${i}`))).toBe(0)
  await scrub(cluster, 'scrub')
  await scrub(cluster, 'deep-scrub')
  expect(cluster.mon.log).toEqual([`${CID} scrub starts`, `${CID} scrub ok`, `${CID} deep-scrub starts`, `${CID} deep-scrub ok`])
  const { scrub: kept } = primary(cluster).core.info.history
  expect(kept).toMatchObject({ shallowErrors: 0, deepErrors: 0, lastScrub: primary(cluster).core.info.lastUpdate })
  for (const osd of cluster.acting()) expect(pgOn(cluster, osd).core.info.history.scrub).toEqual(kept)
  const [first = 0] = cluster.acting()
  await cluster.stop(first)
  await cluster.start(first)
  await cluster.waitClean()
  expect(pgOn(cluster, first).core.info.history.scrub).toEqual(kept)
})

test.each(['scrub', 'deep-scrub', 'repair'] as const)('a requested %s does not cancel the repair of an unchecked replica', async (kind) => {
  for (const which of [0, 1, 2]) {
    const cluster = await cleanCluster()
    await cluster.world.run(cluster.client().write('a', 'text'))
    const osd = cluster.acting()[which] as number
    await rot(cluster, osd, 'a', 'data')
    const { core } = primary(cluster)
    for (const info of [pgOn(cluster, osd).core.info, core.peerInfo.get(osd)]) if (info) info.doubt = CopyDoubt.unchecked
    await scrub(cluster, kind)
    expect(cluster.mon.log).toContain(`${CID} repair 1 errors, 1 fixed`)
    expect([core.doubtful, primary(cluster).scrubber.states]).toEqual([[], []])
  }
})

test('an object that is removed while a member scans an abandoned chunk crashes no OSD', async () => {
  const cluster = await cleanCluster()
  const { world } = cluster
  const io = cluster.client().ioctx()
  for (const name of ['a', 'b']) await world.run(io.writeFull(name, utf8(name)))
  const { store } = cluster.running.get(cluster.acting()[2] as number)!
  for (const call of ['getAttrs', 'read', 'omapHeader', 'omapRange'] as const) {
    await world.run(io.writeFull('a', utf8('again')))
    const look = (store[call] as (...args: unknown[]) => Promise<unknown>).bind(store)
    let goOn = (): void => {}
    const removed = new Promise<void>((resolve) => {
      goOn = resolve
    })
    let looks = 0
    Object.assign(store, {
      [call]: async (cid: string, oid: { name: string }, ...more: unknown[]) => {
        if (oid.name === 'a' && ++looks === 1) await removed
        return look(cid, oid, ...more)
      },
    })
    const { scrubber } = primary(cluster)
    scrubber.request('deep-scrub')
    await world.run(() => looks === 1, 60_000)
    await world.run(io.remove('a'))
    goOn()
    await world.run(() => cluster.fatal.length > 0 || scrubber.idle, 60_000)
    expect(cluster.fatal).toEqual([])
    expect(report(cluster).inconsistents).toEqual([])
    Object.assign(store, { [call]: look })
  }
})

test.each([
  ['data that cannot be read', 'deep-scrub', (c: TestCluster, osd: number) => rot(c, osd, 'a', 'data'), 'read_error'],
  ['an omap that cannot be read', 'deep-scrub', (c: TestCluster, osd: number) => rot(c, osd, 'a', 'omap'), 'read_error'],
  ['a record that cannot be read', 'scrub', (c: TestCluster, osd: number) => rot(c, osd, 'a', 'record'), 'stat_error'],
  ['an object that is gone', 'scrub', (c: TestCluster, osd: number) => alter(c, osd, 'a', () => ({ op: 'remove' })), 'missing'],
  [
    'bytes that were changed',
    'deep-scrub',
    (c: TestCluster, osd: number) => alter(c, osd, 'a', () => ({ op: 'write', offset: 1, data: [utf8('X')] })),
    'data_digest_mismatch',
  ],
  [
    'a shorter object',
    'scrub',
    (c: TestCluster, osd: number) => alter(c, osd, 'a', () => ({ op: 'truncate', size: 2 })),
    'obj_size_info_mismatch,size_mismatch',
  ],
  [
    'an omap key that vanished',
    'deep-scrub',
    (c: TestCluster, osd: number) => alter(c, osd, 'a', () => ({ op: 'omapRm', keys: ['k'] })),
    'omap_digest_mismatch',
  ],
  [
    'an attribute of another value',
    'scrub',
    (c: TestCluster, osd: number) => alter(c, osd, 'a', () => ({ op: 'setAttrs', attrs: new Map([['_x', utf8('no')]]) })),
    'attr_name_mismatch',
  ],
  ['a lost record', 'scrub', (c: TestCluster, osd: number) => alter(c, osd, 'a', () => ({ op: 'rmAttrs', names: [''] })), 'info_missing'],
  [
    'a record of noise',
    'scrub',
    (c: TestCluster, osd: number) =>
      alter(c, osd, 'a', () => ({ op: 'setAttrs', attrs: new Map([['', new Uint8Array([255, 255, 255])]]) })),
    'info_corrupted',
  ],
] as const)('%s', async (_what, kind, damage, errors) => {
  for (const which of [0, 1, 2]) {
    const cluster = await cleanCluster({ seed: 11 + which })
    const io = cluster.client().ioctx()
    const story = async (): Promise<void> => {
      await io.writeFull('a', utf8('some bytes'))
      await io.write('a', utf8('more'), 20)
      await io.omapSet('a', [
        ['k', utf8('v')],
        ['l', utf8('w')],
      ])
      await io.setXattr('a', 'name', utf8('value'))
      await io.writeFull('b', utf8('another'))
    }
    await cluster.world.run(story(), 60_000)
    const osd = cluster.acting()[which] as number
    await damage(cluster, osd)
    await scrub(cluster, kind)
    expect(blamed(cluster)).toEqual([`a@head osd.${osd} ${errors}`])
    expect(state(cluster)).toContain('inconsistent')
    expect(cluster.mon.log.some((line) => line.startsWith(`${CID} shard ${osd} soid 1:`) && line.includes('::a:head'))).toBe(true)
    expect(cluster.mon.log).toContain(`${CID} ${kind} 1 errors`)
    await scrub(cluster, 'repair')
    expect(cluster.mon.log).toContain(`${CID} repair 1 errors, 1 fixed`)
    expect(report(cluster).inconsistents).toEqual([])
    await cluster.waitClean()
    expect(await cluster.differences()).toEqual([])
    expect(state(cluster)).toBe('active+clean')
    expect(await cluster.world.run(io.omapGetByKeys('a', ['k']), 5000)).toEqual(new Map([['k', utf8('v')]]))
  }
})

test('two replicas that differ without a deciding record are reported, left alone, and settled by a requested repair', async () => {
  const cluster = await cleanCluster({ seed: 5, osds: 2, pool: { size: 2, minSize: 1 }, options: { osd_scrub_auto_repair: true } })
  const io = cluster.client().ioctx()
  await cluster.world.run(io.omapSet('a', [['k', utf8('v')]]), 5000)
  await alter(cluster, cluster.acting()[1] as number, 'a', () => ({ op: 'omapRm', keys: ['k'] }))
  await scrub(cluster, 'deep-scrub')
  await cluster.world.run(() => primary(cluster).scrubber.idle, 60_000)
  expect(report(cluster).inconsistents).toMatchObject([{ errors: ['omap_digest_mismatch'], shards: [{ errors: [] }, { errors: [] }] }])
  expect(state(cluster)).toContain('failed_repair')
  await scrub(cluster, 'repair')
  expect(state(cluster)).toBe('active+clean')
  expect(await cluster.differences()).toEqual([])
})

test('what a deep scrub finds is repaired by itself where that is wanted', async () => {
  const cluster = await cleanCluster({ options: { osd_scrub_auto_repair: true } })
  await cluster.world.run(cluster.client().write('a', 'text'))
  await rot(cluster, cluster.acting()[0] as number, 'a', 'data')
  await scrub(cluster, 'deep-scrub')
  await cluster.world.run(() => primary(cluster).scrubber.idle, 60_000)
  expect(cluster.mon.log.slice(-2)).toEqual([expect.stringContaining('1 inconsistent objects'), `${CID} repair 1 errors, 1 fixed`])
  expect(await cluster.differences()).toEqual([])
})

test('no copy is whole: named, not repaired, and the PG says so', async () => {
  const cluster = await cleanCluster()
  await cluster.world.run(cluster.client().write('a', 'text'))
  for (const osd of cluster.acting()) await rot(cluster, osd, 'a', 'data')
  await scrub(cluster, 'repair')
  expect(cluster.mon.log).toContainEqual(expect.stringMatching(/soid 1:[0-9a-f]{8}:::a:head : failed to pick suitable auth object/))
  expect(state(cluster)).toBe('active+clean+inconsistent+failed_repair')
})

test('clones: a bad replica, a clone that a member lost, and an unreferenced clone', async () => {
  const cluster = await cleanCluster()
  const io = cluster.client().ioctx()
  await cluster.world.run(io.writeFull('a', utf8('one')), 5000)
  const snap = await cluster.world.run(io.createSelfManagedSnap(), 5000)
  await cluster.world.run(io.withSnapContext({ seq: snap, snaps: [snap] }).writeFull('a', utf8('two!')), 5000)
  const [first = 0, second = 0, third = 0] = cluster.acting()
  await rot(cluster, first, 'a', 'data', snap)
  await alter(cluster, second, 'a', () => ({ op: 'remove' }), snap)
  await scrub(cluster, 'deep-scrub')
  expect(blamed(cluster)).toEqual([`a@${snap} osd.${first} read_error`, `a@${snap} osd.${second} missing`])
  await scrub(cluster, 'repair')
  expect(state(cluster)).toBe('active+clean')
  expect(await cluster.differences()).toEqual([])
  expect(Buffer.from(await cluster.world.run(io.withSnap(snap).read('a'), 5000)).toString()).toBe('one')
  for (const osd of [first, second, third])
    await alter(cluster, osd, 'a', (oid: object) => ({ op: 'clone', to: { ...oid, snap: 99 } }), snap)
  await scrub(cluster, 'scrub')
  expect(snapsetsJson(primary(cluster).scrubber.report!)).toMatchObject({
    inconsistents: [{ name: 'a', errors: ['extra_clones'], 'extra clones': [99] }],
  })
})

test('counts that are wrong are named and put right on every member', async () => {
  const cluster = await cleanCluster()
  const client = cluster.client()
  for (let i = 0; i < 3; i++) await cluster.world.run(client.write(`o${i}`, 'text'))
  for (const osd of cluster.acting()) pgOn(cluster, osd).core.info.objects = 17
  await scrub(cluster, 'scrub')
  expect(cluster.mon.log).toContain(`${CID} scrub : stat mismatch, got 3/17 objects, 12/12 bytes`)
  await scrub(cluster, 'repair')
  for (const osd of cluster.acting()) expect(pgOn(cluster, osd).core.info).toMatchObject({ objects: 3, bytes: 12 })
  expect(state(cluster)).toBe('active+clean')
})

test.each([0, 3])(
  'under writes, creations and removals nothing is found, and each client has its order (%i preemptions)',
  async (preemptions) => {
    for (let seed = 1; seed <= 6; seed++) {
      const cluster = await cleanCluster({ seed, options: { osd_scrub_max_preemptions: preemptions, osd_scrub_chunk_max: 4 } })
      const client = cluster.client()
      for (let i = 0; i < 30; i++) await cluster.world.run(client.write(`o${i}`, 'text'))
      let over = false
      let done = 0
      const lane = async (n: number): Promise<void> => {
        for (let i = 0; !over; i++) {
          const name = `o${cluster.world.random.below(45)}`
          if (cluster.world.random.chance(0.2)) await client.op(name, [{ code: OpCode.remove }])
          else {
            // A read that is sent behind a write sees it, or a later one.
            const [, read] = await Promise.all([client.write(`own${n}`, `${i}`.padEnd(20)), client.read(`own${n}`)])
            expect(Number(read)).toBe(i)
            await client.write(name, 'x'.repeat(cluster.world.random.below(50)))
          }
          done++
        }
      }
      const lanes = [lane(0), lane(1), lane(2)]
      for (const kind of ['scrub', 'deep-scrub', 'repair'] as const) await scrub(cluster, kind)
      over = true
      await cluster.world.run(Promise.all(lanes), 60_000)
      expect(cluster.mon.log.filter((line) => !/ starts$/.test(line))).toEqual([
        `${CID} scrub ok`,
        `${CID} deep-scrub ok`,
        `${CID} repair ok`,
      ])
      expect(done).toBeGreaterThan(10)
    }
  },
)

test('it comes by itself when it is time, waits for flags, and one OSD takes part in no more than it may', async () => {
  const cluster = new TestCluster(9, 3, {
    osd_scrub_min_interval_ms: 20_000,
    osd_scrub_max_interval_ms: 60_000,
    osd_deep_scrub_interval_ms: 60_000,
    osd_max_scrubs: 1,
    osd_scrub_sleep_ms: 300,
  })
  await cluster.startAll()
  cluster.mon.createPool({ pgNum: 8, pgpNum: 8 })
  cluster.mon.edit((inc) => {
    inc.newFlags = MapFlag.noscrub | MapFlag['nodeep-scrub']
  })
  await cluster.waitClean()
  const client = cluster.client()
  for (let i = 0; i < 30; i++) await cluster.world.run(client.write(`o${i}`, 'text'))
  await cluster.world.run(70_000)
  expect(cluster.mon.map.hasFlag('noscrub')).toBe(true)
  expect(cluster.mon.log).toEqual([])
  cluster.mon.edit((inc) => {
    inc.newFlags = 0
  })
  let most = 0
  await cluster.world.run(() => {
    for (const { daemon } of cluster.running.values()) most = Math.max(most, daemon.scrubs.local.used, daemon.scrubs.remote.used)
    return new Set(cluster.mon.log.filter((line) => line.endsWith(' ok')).map((line) => line.split(' ')[0])).size === 8
  }, 240_000)
  expect(most).toBe(1)
})

test('a pool has intervals of its own', async () => {
  const cluster = new TestCluster(10, 3, {
    osd_scrub_min_interval_ms: 1e9,
    osd_scrub_max_interval_ms: 1e9,
    osd_deep_scrub_interval_ms: 1e9,
  })
  await cluster.startAll()
  cluster.mon.createPool({ pgNum: 1, pgpNum: 1 })
  await cluster.waitClean()
  await cluster.world.run(60_000)
  expect(cluster.mon.log).toEqual([])
  const pool = { ...cluster.mon.map.pools.get(POOL), options: { scrub_min_interval: '10', scrub_max_interval: '20' } }
  cluster.mon.edit((inc) => inc.newPools?.push(pool as pb.PoolInfo.$Properties))
  await cluster.world.run(() => cluster.mon.log.some((line) => line.endsWith('scrub ok')), 60_000)
})

test('a member that dies in the middle: the scrub that was asked for is done in the next interval', async () => {
  const cluster = await cleanCluster({ options: { osd_scrub_chunk_max: 1, osd_scrub_sleep_ms: 200 } })
  const client = cluster.client()
  for (let i = 0; i < 30; i++) await cluster.world.run(client.write(`o${i}`, 'text'))
  primary(cluster).scrubber.request('deep-scrub')
  await cluster.world.run(1000)
  const victim = cluster.acting()[1] as number
  cluster.kill(victim)
  await cluster.world.run(10_000)
  expect(cluster.mon.log).toEqual([`${CID} deep-scrub starts`])
  await cluster.start(victim)
  await cluster.waitClean()
  await cluster.world.run(() => cluster.mon.log.includes(`${CID} deep-scrub ok`), 60_000)
  await cluster.world.run(100)
  for (const { daemon } of cluster.running.values()) expect([daemon.scrubs.local.used, daemon.scrubs.remote.used]).toEqual([0, 0])
})
