// Damage that is encountered by a client operation, recovery, backfill or snap trimming. It is repaired from a good replica, and is visible
// only in the counters.
import { expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import type { IoCtx } from '../../../../src/librados/types.ts'
import { CID, cleanCluster, POOL, type TestCluster } from '../harness.ts'

type Part = 'data' | 'record' | 'omap'

const pgOn = (cluster: TestCluster, osd: number) => cluster.osd(osd).pgs.get(CID)!
async function rot(cluster: TestCluster, osd: number, name: string, part: Part, snap = 0): Promise<void> {
  const { objects } = await cluster.running.get(osd)!.store.listObjects(CID, { max: 1000 })
  expect(cluster.disks[osd]!.rot(CID, objects.find((oid) => oid.name === name && oid.snap === snap)!, part)).toBe(true)
}
/** As after a restart: nothing is known of objects but what the store has. */
const forget = (cluster: TestCluster, osd: number): void => {
  const { objects } = pgOn(cluster, osd)
  for (const name of ['a', 'b']) objects.forget({ hash: 0, namespace: '', name, snap: 0 })
}
async function fill(cluster: TestCluster): Promise<{ io: IoCtx; snap: number }> {
  const io = cluster.client().ioctx()
  const story = async (): Promise<number> => {
    await io.writeFull('a', utf8('one'))
    await io.omapSet('a', [['k', utf8('v')]])
    await io.setXattr('a', 'x', utf8('y'))
    const snap = await io.createSelfManagedSnap()
    await io.withSnapContext({ seq: snap, snaps: [snap] }).append('a', utf8(' two'))
    await io.writeFull('b', utf8('another'))
    return snap
  }
  return { io, snap: await cluster.world.run(story(), 30_000) }
}
/** `met`: an operation has encountered all the damage, so that a scrub has nothing left to repair. */
async function allWhole(cluster: TestCluster, met = true): Promise<void> {
  await cluster.waitClean()
  expect(cluster.fatal).toEqual([])
  const { scrubber } = pgOn(cluster, cluster.acting()[0] as number)
  scrubber.request(met ? 'deep-scrub' : 'repair')
  await cluster.world.run(() => scrubber.idle, 60_000)
  expect(scrubber.report?.objects).toEqual([])
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
}
const bytes = (data: Uint8Array): string => Buffer.from(data).toString()

const operations: Readonly<Record<string, (io: IoCtx, snap: number) => Promise<unknown>>> = {
  read: async (io) => expect(bytes(await io.read('a'))).toBe('one two'),
  'read at a snapshot': async (io, snap) => expect(bytes(await io.withSnap(snap).read('a'))).toBe('one'),
  stat: async (io) => expect((await io.stat('a')).size).toBe(7),
  xattr: async (io) => expect(bytes(await io.getXattr('a', 'x'))).toBe('y'),
  omap: async (io) => expect(await io.omapGetByKeys('a', ['k'])).toEqual(new Map([['k', utf8('v')]])),
  'append, then read': async (io) => {
    await io.append('a', utf8('!'))
    expect(bytes(await io.read('a'))).toBe('one two!')
  },
  'write within, then read': async (io) => {
    await io.write('a', utf8('ON'), 0)
    expect(bytes(await io.read('a'))).toBe('ONe two')
  },
  'roll back': async (io, snap) => {
    await io.rollback('a', snap)
    expect(bytes(await io.read('a'))).toBe('one')
  },
  'write all, then read': async (io) => {
    await io.writeFull('a', utf8('new'))
    expect(bytes(await io.read('a'))).toBe('new')
    expect(bytes(await io.getXattr('a', 'x'))).toBe('y')
  },
}
for (const [what, operation] of Object.entries(operations)) {
  test(`${what}: as if nothing were damaged`, async () => {
    for (const part of ['data', 'record', 'omap'] as const) {
      for (const damaged of ['head', 'clone', 'both'] as const) {
        const cluster = await cleanCluster()
        const { io, snap } = await fill(cluster)
        const [first = 0] = cluster.acting()
        if (damaged !== 'clone') await rot(cluster, first, 'a', part)
        if (damaged !== 'head') await rot(cluster, first, 'a', part, snap)
        forget(cluster, first)
        await cluster.world.run(operation(io, snap), 30_000)
        await allWhole(cluster, false)
      }
    }
  })
}

test('a read is counted and reported, and later reads find no error', async () => {
  const cluster = await cleanCluster()
  const { io } = await fill(cluster)
  const [first = 0, second, third] = cluster.acting()
  await rot(cluster, first, 'b', 'data')
  for (let i = 0; i < 3; i++) expect(bytes(await cluster.world.run(io.read('b'), 30_000))).toBe('another')
  await cluster.world.run(200)
  expect(cluster.mon.log).toEqual([
    expect.stringMatching(new RegExp(`^${CID} missing primary copy of 1:\\w{8}:::b:head, will try copies on ${second},${third}$`)),
  ])
  expect(cluster.osd(first).scrubs.repaired).toBe(1)
  expect(pgOn(cluster, first).core.info.history.scrub.repaired).toBe(1)
  await allWhole(cluster)
})

test('two replicas are bad: the third serves the read, and repairs both', async () => {
  const cluster = await cleanCluster()
  const { io } = await fill(cluster)
  const [first = 0, second = 0] = cluster.acting()
  await rot(cluster, first, 'a', 'data')
  await rot(cluster, second, 'a', 'record')
  expect(bytes(await cluster.world.run(io.read('a'), 30_000))).toBe('one two')
  await allWhole(cluster)
})

test('no replica is intact: the client gets EIO, and no OSD dies', async () => {
  const cluster = await cleanCluster()
  const { io } = await fill(cluster)
  for (const osd of cluster.acting()) await rot(cluster, osd, 'a', 'data')
  await expect(cluster.world.run(io.read('a'), 30_000)).rejects.toMatchObject({ code: 'EIO' })
  expect(bytes(await cluster.world.run(io.read('b'), 30_000))).toBe('another')
  await cluster.world.run(io.writeFull('a', utf8('anew')), 30_000)
  expect(bytes(await cluster.world.run(io.read('a'), 30_000))).toBe('anew')
  expect(cluster.fatal).toEqual([])
})

test.each(['data', 'record', 'omap'] as const)('recovery: a source whose %s is damaged is passed over', async (part) => {
  const cluster = await cleanCluster()
  const { io } = await fill(cluster)
  const [first = 0, second = 0] = cluster.acting()
  cluster.kill(first)
  await cluster.world.run(6000)
  await cluster.world.run(io.append('a', utf8('+')), 30_000)
  await cluster.world.run(io.setXattr('a', 'x', utf8('z')), 30_000)
  await rot(cluster, second, 'a', part)
  await cluster.start(first)
  await cluster.waitClean()
  expect(bytes(await cluster.world.run(io.read('a'), 30_000))).toBe('one two+')
  await allWhole(cluster, false)
})

test.each(['data', 'record', 'omap'] as const)(
  'recovery: a primary whose own %s is damaged gets it from another before it gives',
  async (part) => {
    const cluster = await cleanCluster()
    const { io } = await fill(cluster)
    const [first = 0, , third = 0] = cluster.acting()
    cluster.kill(third)
    await cluster.world.run(6000)
    await cluster.world.run(io.append('a', utf8('+')), 30_000)
    await rot(cluster, first, 'a', part)
    await cluster.start(third)
    await allWhole(cluster)
  },
)

test.each(['data', 'record', 'omap'] as const)('backfill from a primary whose %s of a head and a clone are damaged', async (part) => {
  const cluster = await cleanCluster({ options: { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 10 } })
  const { io, snap } = await fill(cluster)
  const [first = 0, , third = 0] = cluster.acting()
  cluster.kill(third)
  await cluster.world.run(6000)
  for (let i = 0; i < 120; i++) await cluster.world.run(io.writeFull(`o${i % 7}`, utf8(`${i}`)), 30_000)
  const newer = await cluster.world.run(io.createSelfManagedSnap(), 30_000)
  await cluster.world.run(io.withSnapContext({ seq: newer, snaps: [newer, snap] }).append('a', utf8('+')), 30_000)
  await rot(cluster, first, 'a', part)
  await rot(cluster, first, 'a', part, newer)
  await cluster.start(third)
  await allWhole(cluster)
})

test('trimming: a clone with a damaged record is repaired and deleted', async () => {
  const cluster = await cleanCluster()
  const { io, snap } = await fill(cluster)
  await rot(cluster, cluster.acting()[0] as number, 'a', 'record', snap)
  await cluster.world.run(io.removeSelfManagedSnap(snap), 30_000)
  await cluster.world.run(() => (cluster.mon.map.pools.get(POOL)?.removedSnaps ?? [snap]).length === 0, 60_000)
  await allWhole(cluster)
})

test('trimming: an object without an intact replica is skipped and reported', async () => {
  const cluster = await cleanCluster()
  const { io, snap } = await fill(cluster)
  await cluster.world.run(io.withSnapContext({ seq: snap, snaps: [snap] }).append('b', utf8('+')), 30_000)
  const [first = 0] = cluster.acting()
  for (const osd of cluster.acting()) await rot(cluster, osd, 'a', 'record', snap)
  await cluster.world.run(io.removeSelfManagedSnap(snap), 30_000)
  await cluster.world.run(10_000)
  const { objects } = await cluster.running.get(first)!.store.listObjects(CID, { max: 1000 })
  expect(objects.filter((oid) => oid.name.length === 1 && oid.snap === snap).map(({ name }) => name)).toEqual(['a'])
  expect(cluster.mon.stats.get(CID)?.state).toContain('snaptrim_error')
  expect(cluster.mon.map.pools.get(POOL)?.removedSnaps).toEqual([snap, 1])
  expect(cluster.fatal).toEqual([])
})

test('who has it whole is away: the read waits for them', async () => {
  const cluster = await cleanCluster()
  const { io } = await fill(cluster)
  const [first = 0, second = 0, third = 0] = cluster.acting()
  cluster.kill(third)
  await cluster.world.run(6000)
  for (const osd of [first, second]) await rot(cluster, osd, 'b', 'data')
  let answer = ''
  const reading = io.read('b').then((data) => {
    answer = bytes(data)
  })
  await cluster.world.run(10_000)
  expect(answer).toBe('')
  await cluster.start(third)
  await cluster.world.run(reading, 60_000)
  expect(answer).toBe('another')
  // The third may be asked before it is a member again: which other copies were found damaged is forgotten as it becomes one.
  await allWhole(cluster, false)
})

test('a replica that injectdataerr has made unreadable is found by a deep scrub, and repaired by a read', async () => {
  const cluster = await cleanCluster()
  const { io } = await fill(cluster)
  const osd = cluster.acting()[0] as number
  const { objecter } = cluster.client('client.b')
  const inject = async (objname: string, pool = cluster.mon.map.pools.get(POOL)!.name) => {
    const command = JSON.stringify({ prefix: 'injectdataerr', pool, objname })
    return cluster.world.run(objecter.command({ osd }, command, { timeoutMs: 60_000 }))
  }
  expect(await inject('absent')).toMatchObject({ text: expect.stringContaining("has no replica of 'absent'") })
  expect(await inject('b', 'absent')).toMatchObject({ text: "pool 'absent' does not exist" })
  expect(await inject('b')).toMatchObject({ result: 0 })
  const { scrubber } = pgOn(cluster, osd)
  scrubber.request('deep-scrub')
  await cluster.world.run(() => scrubber.idle, 60_000)
  expect(scrubber.report?.objects).toHaveLength(1)
  expect(bytes(await cluster.world.run(io.read('b')))).toBe('another')
  await allWhole(cluster)
})

test('an uncommitted read passes a write in flight, but waits for it before a repair', async () => {
  const cluster = await cleanCluster()
  const { io } = await fill(cluster)
  const [primary = 0, replica = 0] = cluster.acting()
  await rot(cluster, primary, 'b', 'data')
  cluster.pause(replica)
  const writing = io.omapSet('b', [['new', 'v']])
  const answers: string[] = []
  const options = { uncommitted: true }
  const reads = [
    io.operateRead('b', (op) => op.omapGetByKeys(['new']), options).then(([found]) => answers.push(...found.keys())),
    io.operateRead('b', (op) => op.read(), options).then(([data]) => answers.push(bytes(data))),
  ]
  await cluster.world.run(500)
  expect(answers).toEqual(['new'])
  cluster.resume(replica)
  await cluster.world.run(Promise.all([writing, ...reads]), 60_000)
  expect(answers).toEqual(['new', 'another'])
  await allWhole(cluster)
})
