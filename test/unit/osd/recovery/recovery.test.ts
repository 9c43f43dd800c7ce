// Recovery and backfill on a cluster of OSDs: reservations, the flags that stop them, and resuming without repeated work.
import { expect, test } from 'vitest'
import { type PgId, pgIdString } from '../../../../src/base/mod.ts'
import { MapFlag } from '../../../../src/maps/types.ts'
import { cleanCluster, PG, POOL, type TestCluster } from '../harness.ts'

const shortLogs = { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 10 }

const primaryOf = (cluster: TestCluster, pg = PG): number => cluster.mon.map.pgToUpActing(pg).actingPrimary
const actingOf = (cluster: TestCluster, pg = PG): readonly number[] => cluster.mon.map.pgToUpActing(pg).acting
const pgOn = (cluster: TestCluster, osd: number, pg = PG) => {
  const found = cluster.osd(osd).pgs.get(pgIdString(pg))
  if (!found) throw new Error(`osd.${osd} has no PG`)
  return found
}
const primaryPg = (cluster: TestCluster, pg = PG) => pgOn(cluster, primaryOf(cluster, pg), pg)
async function setFlags(cluster: TestCluster, flags: number): Promise<void> {
  cluster.mon.edit((inc) => {
    inc.newFlags = flags
  })
  await cluster.world.run(100)
}
const sent = (cluster: TestCluster, type: string): number => cluster.network.sent.get(type) ?? 0
/** So many that short logs do not reach back to the first. */
async function fill(cluster: TestCluster, objects: number): Promise<void> {
  const client = cluster.client('client.fill')
  for (let i = 0; i < objects; i++) expect(await cluster.world.run(client.write(`o${i}`, `o${i}`))).toBe(0)
}
/** Leaves an OSD so far behind that only a backfill brings it up to date. */
async function fallBehind(cluster: TestCluster, osd: number, objects: number): Promise<void> {
  const { world } = cluster
  const client = cluster.client()
  const names = Array.from({ length: objects }, (_, i) => `o${i}`)
  for (const name of names) await world.run(client.write(name, `${name} 1`))
  cluster.kill(osd)
  for (const name of names.slice(0, 40)) await world.run(client.write(name, `${name} 2`), 60_000)
}

test('an interrupted backfill resumes from its cursor, also under another primary and after a restart of the target', async () => {
  const cluster = await cleanCluster({ seed: 11, options: { ...shortLogs, osd_recovery_max_active: 1 } })
  const { world } = cluster
  const away = actingOf(cluster)[2] as number
  const objects = 700
  await fallBehind(cluster, away, objects)
  // What it has is gone: all of it is to be brought.
  cluster.wipe(away)
  await cluster.start(away)
  const cursorOf = (): unknown => cluster.running.has(away) && cluster.osd(away).pgs.get(pgIdString(PG))?.core.info.lastBackfill
  await world.run(() => typeof cursorOf() === 'object', 120_000)
  await world.run(20)
  const brought = (): number =>
    [...cluster.running.values()].reduce((sum, { daemon }) => sum + (daemon.pgs.get(pgIdString(PG))?.counters.recovered ?? 0), 0)
  // The target starts again.
  cluster.kill(away)
  await world.run(50)
  await cluster.start(away)
  await world.run(() => cluster.stateOf(PG).includes('backfilling'), 60_000)
  expect(typeof pgOn(cluster, away).core.info.lastBackfill).toBe('object')
  await world.run(40)
  // Another primary takes over.
  const before = brought()
  const old = primaryOf(cluster)
  const doneByOld = pgOn(cluster, old).counters.recovered
  cluster.kill(old)
  await world.run(() => primaryOf(cluster) !== old && cluster.stateOf(PG).includes('backfilling'), 60_000)
  expect(typeof pgOn(cluster, away).core.info.lastBackfill).toBe('object')
  await world.run(() => !cluster.stateOf(PG).includes('backfill'), 60_000)
  // Together they copied each object once, except for the few that were in flight at an interruption.
  expect(doneByOld).toBeGreaterThan(200)
  expect(brought() + doneByOld).toBeLessThan(objects + 20)
  expect(before).toBeGreaterThan(0)
  await cluster.start(old)
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
})

test('norecover, nobackfill and norebalance hold back what they name, until they are unset', async () => {
  const cluster = await cleanCluster({ seed: 11, osds: 4, options: shortLogs })
  const { world } = cluster
  const client = cluster.client()
  await fill(cluster, 100)
  await world.run(client.write('a', '1'))
  const away = actingOf(cluster)[2] as number
  await setFlags(cluster, MapFlag.norecover | MapFlag.nobackfill)
  cluster.kill(away)
  expect(await world.run(client.write('a', '2'), 60_000)).toBe(0)
  expect(await world.run(client.write('b', '1'), 60_000)).toBe(0)
  await cluster.start(away)
  await world.run(() => cluster.stateOf(PG).includes('recovery_wait'), 60_000)
  await world.run(5000)
  expect(cluster.stateOf(PG)).toBe('active+recovery_wait+degraded')
  expect(primaryPg(cluster).core.peerMissing.get(away)?.size).toBe(2)
  // What a client waits for is recovered all the same.
  expect(await world.run(client.write('b', '2'))).toBe(0)
  expect(primaryPg(cluster).core.peerMissing.get(away)?.size).toBe(1)
  await setFlags(cluster, MapFlag.nobackfill | MapFlag.norebalance)
  await cluster.waitClean()

  // Moving a whole copy is not recovery.
  cluster.mon.markOut(away)
  await world.run(() => cluster.stateOf(PG).includes('backfill_wait'), 60_000)
  await world.run(5000)
  expect(cluster.stateOf(PG)).toBe('active+backfill_wait+remapped')
  await setFlags(cluster, MapFlag.norebalance)
  await world.run(5000)
  expect(cluster.stateOf(PG)).toBe('active+backfill_wait+remapped')
  await setFlags(cluster, 0)
  await cluster.waitClean()
  // A copy that is missing altogether is no matter of balance.
  await setFlags(cluster, MapFlag.norebalance)
  const gone = actingOf(cluster)[1] as number
  cluster.mon.markIn(away)
  cluster.kill(gone)
  cluster.mon.markOut(gone)
  await world.run(() => actingOf(cluster).length === 3 && cluster.stateOf(PG).startsWith('active+clean'), 60_000)
  expect(await world.run(client.read('a'))).toBe('2')
})

test('an OSD that is taken out keeps acting until its copy has moved, though the log reaches back to the first write', async () => {
  const cluster = await cleanCluster({ seed: 11, osds: 4 })
  const { world } = cluster
  await fill(cluster, 40)
  for (const out of [actingOf(cluster)[2], actingOf(cluster)[0]] as number[]) {
    await setFlags(cluster, MapFlag.norebalance)
    const pushes = sent(cluster, 'PgPush')
    cluster.mon.markOut(out)
    await world.run(() => cluster.stateOf(PG).includes('backfill_wait'), 60_000)
    await world.run(5000)
    expect(cluster.stateOf(PG)).toBe('active+backfill_wait+remapped')
    expect(actingOf(cluster)).toContain(out)
    expect(sent(cluster, 'PgPush')).toBe(pushes)
    await setFlags(cluster, 0)
    await cluster.waitClean()
    expect(actingOf(cluster)).not.toContain(out)
    cluster.mon.markIn(out)
    await cluster.waitClean()
  }
  expect(await cluster.differences()).toEqual([])
})

test('a running backfill stops at a flag between two objects, and nothing is lost to it', async () => {
  const cluster = await cleanCluster({ seed: 11, options: { ...shortLogs, osd_recovery_max_active: 2 } })
  const { world } = cluster
  const client = cluster.client()
  const away = actingOf(cluster)[2] as number
  await fallBehind(cluster, away, 300)
  cluster.wipe(away)
  await cluster.start(away)
  await world.run(() => (primaryPg(cluster).core.peerInfo.get(away)?.backfilledObjects ?? 0) > 60, 60_000)
  await setFlags(cluster, MapFlag.nobackfill)
  expect(cluster.stateOf(PG)).toContain('backfill_wait')
  const pushes = sent(cluster, 'PgPush')
  for (let i = 0; i < 300; i += 7) expect(await world.run(client.write(`o${i}`, 'while it rests'))).toBe(0)
  expect(await world.run(client.write('fresh', 'while it rests'))).toBe(0)
  await world.run(3000)
  expect(sent(cluster, 'PgPush')).toBe(pushes)
  expect(cluster.osd(away).remoteReserver.held).toBe(0)
  await setFlags(cluster, 0)
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
})

test('no OSD takes part in more PGs than osd_max_backfills, and a forced PG goes first and reports that', async () => {
  const cluster = await cleanCluster({
    seed: 11,
    osds: 4,
    pgNum: 4,
    options: { ...shortLogs, osd_max_backfills: 1, osd_recovery_max_active: 1 },
  })
  const { world } = cluster
  await fill(cluster, 480)
  const out = 3
  cluster.mon.markOut(out)
  let most = 0
  const look = (): void => {
    for (const { daemon } of cluster.running.values()) most = Math.max(most, daemon.localReserver.held, daemon.remoteReserver.held)
    world.scheduler.after(1, undefined, 'world', look)
  }
  look()
  const waiting = (): PgId[] => [...cluster.mon.map.pgsOfPool(POOL)].filter((pg) => cluster.stateOf(pg).includes('backfill_wait'))
  await world.run(() => waiting().length >= 2, 60_000)
  const chosen = waiting().at(-1) as PgId
  expect(primaryPg(cluster, chosen).recovery.force('backfill', true)).toBe(true)
  await world.run(() => cluster.stateOf(chosen).includes('backfilling'), 10_000)
  expect(cluster.stateOf(chosen)).toContain('forced_backfill')
  await cluster.waitClean()
  expect(most).toBe(1)
  for (const { daemon } of cluster.running.values()) {
    expect([daemon.localReserver.held, daemon.localReserver.waiting, daemon.remoteReserver.held, daemon.remoteReserver.waiting]).toEqual([
      0, 0, 0, 0,
    ])
    expect(daemon.recoverySlots.used).toBe(0)
  }
  expect(await cluster.differences()).toEqual([])
})

test('a pool that is deleted during its recovery releases all that it held', async () => {
  const cluster = await cleanCluster({ seed: 11, pgNum: 4, options: { ...shortLogs, osd_max_backfills: 1, osd_recovery_max_active: 1 } })
  const { world } = cluster
  const client = cluster.client()
  for (let i = 0; i < 200; i++) await world.run(client.write(`o${i}`, `o${i}`))
  cluster.kill(0)
  await world.run(50)
  cluster.wipe(0)
  await cluster.start(0)
  await world.run(() => [...cluster.running.values()].some(({ daemon }) => daemon.remoteReserver.held > 0), 60_000)
  cluster.mon.edit((inc) => inc.oldPools?.push(POOL))
  await world.run(300)
  for (const { daemon } of cluster.running.values()) {
    expect([daemon.localReserver.held, daemon.localReserver.waiting, daemon.remoteReserver.held, daemon.remoteReserver.waiting]).toEqual([
      0, 0, 0, 0,
    ])
    expect(daemon.recoverySlots.used).toBe(0)
  }
})

test('a target that is too full refuses backfill, reports that, and accepts it once it has space', async () => {
  const cluster = await cleanCluster({ seed: 11, osds: 4, options: { ...shortLogs, osd_backfill_retry_interval_ms: 1000 } })
  const { world } = cluster
  await fill(cluster, 100)
  cluster.mon.edit((inc) => {
    inc.backfillfullRatioPpm = 900_000
  })
  await world.run(100)
  const target = [0, 1, 2, 3].find((id) => !actingOf(cluster).includes(id)) as number
  const { store } = cluster.running.get(target) as { store: { space(): Promise<object> } }
  const space = store.space.bind(store)
  const full = { totalBytes: 1000, usedBytes: 950, availBytes: 50, dataBytes: 950, omapBytes: 0, metaBytes: 0 }
  store.space = async () => full
  await world.run(2000)
  cluster.mon.markOut(actingOf(cluster)[2] as number)
  await world.run(() => cluster.stateOf(PG).includes('backfill_toofull'), 60_000)
  expect(cluster.stateOf(PG)).toBe('active+backfill_toofull+remapped')
  await world.run(5000)
  expect(sent(cluster, 'PgPush')).toBe(0)
  store.space = space
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
})

test('full OSDs supply the objects that another OSD lacks, and a full OSD receives none', async () => {
  const cluster = await cleanCluster({ options: { osd_backfill_retry_interval_ms: 1000 } })
  const behind = actingOf(cluster)[2] as number
  await fallBehind(cluster, behind, 4)
  cluster.mon.edit((inc) => {
    inc.fullRatioPpm = 950_000
  })
  await setFlags(cluster, MapFlag.norecover)
  await cluster.start(behind)
  const stores = new Map([0, 1, 2].map((id) => [id, (cluster.running.get(id) as { store: { space(): Promise<object> } }).store]))
  const report = (id: number, usedBytes: number): void => {
    const space = { totalBytes: 2 ** 30, usedBytes, availBytes: 2 ** 30 - usedBytes, dataBytes: 0, omapBytes: 0, metaBytes: 0 }
    Object.assign(stores.get(id) ?? {}, { space: async () => space })
  }
  for (const id of stores.keys()) report(id, 2 ** 30 - 1000)
  await cluster.world.run(2000)
  await setFlags(cluster, 0)
  await cluster.world.run(() => cluster.stateOf(PG).includes('recovery_toofull'), 60_000)
  expect(sent(cluster, 'PgPush')).toBe(0)
  report(behind, 0)
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
})

test('recovery that pauses after each object comes to its end', async () => {
  const cluster = await cleanCluster({ pgNum: 8, options: { osd_recovery_sleep_ms: 100 } })
  await fallBehind(cluster, 2, 30)
  await cluster.start(2)
  await cluster.world.run(1000)
  await cluster.waitClean()
  expect(await cluster.differences()).toEqual([])
})
