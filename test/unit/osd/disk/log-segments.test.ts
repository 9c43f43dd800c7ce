// A PG's log in segments: it loads as it was stored, trimmed requests are still recognised, and old segments are deleted.
import { expect, test } from 'vitest'
import { OpCode, pb } from '../../../../proto/mod.ts'
import { utf8 } from '../../../../src/base/mod.ts'
import { loadPg, PG_META, type StoredPg } from '../../../../src/osd/disk/pg-store.ts'
import { MemoryStore, type StoreOp } from '../../../../src/store/mod.ts'
import { CID, cleanCluster, PG, type TestClient, type TestCluster } from '../harness.ts'

const options = { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 10, osd_pg_log_dups_tracked: 300 }
const keysOn = async (cluster: TestCluster, osd: number): Promise<string[]> =>
  (await cluster.running.get(osd)!.store.omapRange(CID, PG_META, { max: 10_000 })).pairs.map(([key]) => key)
async function writeMany(cluster: TestCluster, client: TestClient, count: number): Promise<void> {
  await cluster.world.run(Promise.all(Array.from({ length: count }, (_, i) => client.write(`o${i % 7}`, `${i}`))))
}
async function restartAll(cluster: TestCluster, between?: (osd: number) => Promise<void>): Promise<void> {
  for (const osd of [0, 1, 2]) cluster.kill(osd)
  for (const osd of [0, 1, 2]) await between?.(osd)
  await cluster.startAll()
  await cluster.waitClean()
}

test('every member loads its log and all its answers, from a few keys, however much has been written', async () => {
  const cluster = await cleanCluster({ options })
  const client = cluster.client()
  for (let round = 0; round < 12; round++) {
    await writeMany(cluster, client, 20 + 13 * round)
    for (const osd of cluster.acting()) {
      const { log } = cluster.osd(osd).pgs.get(CID)!.core
      const stored = (await loadPg(cluster.running.get(osd)!.store, CID)) as StoredPg
      expect([stored.flaws, stored.log.tail, stored.log.entries().length]).toEqual([[], log.tail, log.size])
      expect(stored.log.dups).toEqual(log.dups)
      expect((await keysOn(cluster, osd)).length).toBeLessThan(20)
    }
  }
  expect(cluster.primaryOf(PG)!.core.log.dups.length).toBeGreaterThan(100)
})

/** An append whose answer is lost, and which has left the log when its client asks again. @returns the object afterwards. */
async function appendedOnce(between?: (cluster: TestCluster, osd: number) => Promise<void>): Promise<TestCluster> {
  const cluster = await cleanCluster({ options })
  const client = cluster.client('client.unlucky')
  cluster.network.drop = (_, to, type) => to === 'client.unlucky' && type === 'OsdOpReply'
  const appended = client.op('once', [{ code: OpCode.append, dataLen: 1 }], [utf8('x')])
  await cluster.world.run(50)
  const other = cluster.client()
  for (let i = 0; i < 5; i++) await writeMany(cluster, other, 40)
  expect(
    cluster
      .primaryOf(PG)!
      .core.log.entries()
      .map(({ oid }) => oid.name),
  ).not.toContain('once')
  await restartAll(cluster, between && ((osd) => between(cluster, osd)))
  await restartAll(cluster)
  cluster.network.drop = () => false
  await restartAll(cluster)
  expect((await cluster.world.run(appended)).result).toBe(0)
  expect(await cluster.world.run(other.read('once'))).toBe('x')
  return cluster
}

test('a request that is known only from an old segment is not done again', async () => {
  await appendedOnce()
})

test('a log of version 1, a key for each entry and answer, becomes segments, and its answers still count', async () => {
  const hex = (n: number, digits: number): string => n.toString(16).padStart(digits, '0')
  const cluster = await appendedOnce(async ({ disks }, osd) => {
    const store = new MemoryStore({ disk: disks[osd]! })
    const { log } = (await loadPg(store, CID)) as StoredPg
    const record = pb.PgRecord.decode((await store.omapGet(CID, PG_META, ['record'])).get('record')!)
    const pairs: [string, Uint8Array][] = [['record', pb.PgRecord.encode({ ...record, version: 1, compat: 1 })]]
    const key = ({ epoch, version }: { epoch: number; version: number }): string => hex(epoch, 8) + hex(version, 14)
    for (const entry of log.entries()) pairs.push([`l/${key(entry.version)}`, pb.PgLogEntry.encode(entry as pb.PgLogEntry.$Properties)])
    for (const dup of log.dups) pairs.push([`d/${key(dup.version)}`, pb.PgLogDup.encode(dup)])
    const ops: StoreOp[] = [
      { op: 'omapRmRange', cid: CID, oid: PG_META, gte: 's/', lt: 's0' },
      { op: 'omapSet', cid: CID, oid: PG_META, pairs },
    ]
    await store.queueTransaction(ops)
    await store.close()
  })
  for (const osd of cluster.acting()) {
    expect(new Set((await keysOn(cluster, osd)).map((key) => key.split('/')[0]))).toEqual(new Set(['fast', 'record', 's']))
    expect(cluster.osd(osd).lostRecords.why).toBeFalsy()
  }
})
