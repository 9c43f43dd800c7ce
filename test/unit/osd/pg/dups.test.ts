// Duplicate detection after log trimming: a resent operation gets its original reply and is not executed again.
import { expect, test } from 'vitest'
import { OpCode, type pb } from '../../../../proto/mod.ts'
import { utf8 } from '../../../../src/base/mod.ts'
import { CID, cleanCluster, POOL, type TestClient, type TestCluster } from '../harness.ts'

const options = { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 10 }
const logOn = (cluster: TestCluster, osd: number) => cluster.osd(osd).pgs.get(CID)!.core.log

const append = (client: TestClient, name: string, text: string) =>
  client.op(name, [{ code: OpCode.append, dataLen: text.length }], [utf8(text)])
/** No answer reaches the client. */
const deafen = (cluster: TestCluster, client: TestClient): void => {
  cluster.network.drop = (_, to, type) => to === client.endpoint.name && type === 'OsdOpReply'
}
async function writeMany(cluster: TestCluster, count: number): Promise<void> {
  const other = cluster.client('client.other')
  for (let i = 0; i < count; i++) await cluster.world.run(other.write(`o${i % 20}`, `${i}`))
}

test('the primary changes after the log has been trimmed', async () => {
  for (const seed of [1, 2, 3]) {
    const cluster = await cleanCluster({ seed, options })
    const client = cluster.client('client.deaf')
    await cluster.world.run(append(client, 'a', 'x'))
    deafen(cluster, client)
    const answered = append(client, 'a', 'y')
    await cluster.world.run(200)
    const reqids = logOn(cluster, cluster.acting()[0] as number).entries().length
    expect(reqids).toBeLessThan(20)
    await writeMany(cluster, 150)
    for (const osd of cluster.acting()) expect(logOn(cluster, osd).latest({ hash: 0, namespace: '', name: 'a', snap: 0 })).toBeUndefined()
    cluster.kill(cluster.acting()[0] as number)
    await cluster.world.run(5000)
    cluster.network.drop = () => false
    const { result, userVersion } = await cluster.world.run(answered, 60_000)
    expect(result).toBe(0)
    expect(userVersion).toBe(2)
    expect(await cluster.world.run(client.read('a'))).toBe('xy')
  }
})

test('a member that was backfilled, and restarted since, becomes primary', async () => {
  const cluster = await cleanCluster({ seed: 4, options })
  const client = cluster.client('client.deaf')
  await cluster.world.run(append(client, 'a', 'x'))
  const first = cluster.acting()[0] as number
  deafen(cluster, client)
  const answered = append(client, 'a', 'y')
  await cluster.world.run(200)
  cluster.kill(first)
  await cluster.world.run(6000)
  await writeMany(cluster, 150)
  await cluster.start(first)
  await cluster.waitClean()
  await cluster.stop(first)
  await cluster.start(first)
  await cluster.waitClean()
  expect(cluster.acting()[0]).toBe(first)
  await writeMany(cluster, 150)
  for (const osd of cluster.acting())
    expect(logOn(cluster, osd).dups.map(({ version }) => version)).toEqual(logOn(cluster, first).dups.map(({ version }) => version))
  cluster.network.drop = () => false
  const { result } = await cluster.world.run(answered, 60_000)
  expect(result).toBe(0)
  expect(await cluster.world.run(client.read('a'))).toBe('xy')
})

test('so many are kept, and no more, through restarts', async () => {
  const cluster = await cleanCluster({ seed: 5, options: { ...options, osd_pg_log_dups_tracked: 200 } })
  await writeMany(cluster, 600)
  const check = (): void => {
    for (const osd of cluster.acting()) {
      const log = logOn(cluster, osd)
      const covered = log.size + log.dups.length
      expect(covered).toBeGreaterThanOrEqual(200)
      expect(covered).toBeLessThanOrEqual(280)
      const versions = [...log.dups, ...log.entries()].map(({ version }) => version.version)
      expect(versions).toEqual([...versions].sort((a, b) => a - b))
    }
  }
  check()
  const [first = 0] = cluster.acting()
  const before = logOn(cluster, first).dups
  await cluster.stop(first)
  await cluster.start(first)
  await cluster.waitClean()
  expect(logOn(cluster, first).dups).toEqual(before)
  check()
})

test('a PG splits after its log has been trimmed: whichever PG has the object then knows the answer, on every member', async () => {
  for (const pgNum of [2, 64]) {
    const cluster = await cleanCluster({ seed: 6, options })
    const client = cluster.client('client.deaf')
    const names = Array.from({ length: 24 }, (_, i) => `a${i}`)
    for (const name of names) await cluster.world.run(append(client, name, 'x'))
    deafen(cluster, client)
    const answered = names.map((name) => append(client, name, 'y'))
    await cluster.world.run(200)
    await writeMany(cluster, 150)
    const { mon } = cluster
    const before = logOn(cluster, cluster.acting()[0] as number)
    expect(before.entries().some(({ oid }) => names.includes(oid.name))).toBe(false)
    const pool = { ...mon.map.pools.get(POOL), pgNum, pgNumTarget: pgNum, pgNumPending: pgNum, pgNumEpoch: mon.map.epoch + 1 }
    mon.edit((inc) => inc.newPools?.push(pool as pb.PoolInfo.$Properties))
    await cluster.waitClean()
    // From disk, and on a different primary from the OSD that split its log.
    const first = cluster.acting()[0] as number
    for (const osd of [0, 1, 2].filter((id) => id !== first)) {
      await cluster.stop(osd)
      await cluster.start(osd)
      await cluster.waitClean()
    }
    cluster.kill(first)
    await cluster.world.run(5000)
    cluster.network.drop = () => false
    for (const reply of answered) expect((await cluster.world.run(reply, 60_000)).result).toBe(0)
    for (const name of names) expect(await cluster.world.run(client.read(name), 60_000)).toBe('xy')
  }
})
