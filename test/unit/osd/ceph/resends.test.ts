// Ceph's clients resend an operation only when they have a reason, so none may be silently dropped, reordered or executed twice.
import { expect, test } from 'vitest'
import { errno } from '../../../../src/base/mod.ts'
import { decode } from '../../../../src/ceph/encoding/mod.ts'
import { BackoffKind, OSD_BACKOFF, OSD_MAP, OSD_OP_REPLY, OsdOpFlag } from '../../../../src/ceph/mod.ts'
import { PoolFlag } from '../../../../src/maps/mod.ts'
import { cleanCluster, PG, type TestCluster, text } from '../harness.ts'
import { append, call, HandClient, read, remove, write } from './client.ts'

const { block, unblock } = BackoffKind

async function lose(cluster: TestCluster, ...osds: number[]): Promise<void> {
  for (const osd of osds) {
    cluster.kill(osd)
    cluster.mon.markDown(osd, true)
  }
  await cluster.world.run(2000)
}

test('an operation from an earlier interval brings the maps between and a backoff, and those behind it wait', async () => {
  const cluster = await cleanCluster()
  const client = new HandClient(cluster)
  const [primary, replica] = cluster.acting() as [number, number]
  const first = client.op('a', [append('1')])
  await lose(cluster, replica)
  const second = client.op('a', [append('2')])
  for (const op of [first, second]) client.send(op)
  await cluster.world.run(1000)
  expect(client.heard.map(({ type }) => type)).toEqual([OSD_MAP.type, OSD_BACKOFF.type])
  const epochs = decode(OSD_MAP.front, client.heard[0]!.front).maps.map(([epoch]) => epoch)
  expect(epochs).toEqual(Array.from({ length: second.epoch - first.epoch }, (_, i) => first.epoch + 1 + i))
  client.heedBackoff(primary)
  expect(client.backoffs).toEqual([block, unblock])
  for (const op of [first, second]) client.send(client.again(op))
  expect(text((await client.run('a', [read])).data)).toBe('12')
})

test('a PG with too few members is blocked until it serves again', async () => {
  const cluster = await cleanCluster()
  const client = new HandClient(cluster)
  const [primary, ...others] = cluster.acting() as [number, number, number]
  await lose(cluster, ...others)
  const op = client.op('a', [write('x')])
  client.send(op)
  client.heedBackoff(primary)
  await cluster.world.run(3000)
  expect([client.backoffs, cluster.primaryOf(PG)!.ops.size]).toEqual([[block], 0])
  await cluster.start(others[0])
  await cluster.world.run(() => client.backoffs.includes(unblock), 30_000)
  expect((await client.ask(client.again(op))).result).toBe(0)
})

test.each([
  ['replicated', undefined],
  ['erasure-coded', [2, 2]],
] as const)('a write that has failed fails again at the next primary (%s)', async (_, code) => {
  const cluster = await cleanCluster({ code })
  const client = new HandClient(cluster)
  const ops = [client.op('a', [remove]), client.op('a', [append('kept')])]
  for (const op of ops) await client.ask(op)
  await lose(cluster, cluster.acting()[0]!)
  const { actingPrimary } = cluster.mon.map.pgToUpActing(PG)
  const results: number[] = []
  for (const op of ops) results.push((await client.ask(client.again(op), actingPrimary)).result)
  expect(results).toEqual([-errno.ENOENT, 0])
  expect(await cluster.world.run(cluster.client().read('a'))).toBe('kept')
})

test("a write's outputs are given only where asked for, and then again after it has left the log", async () => {
  const cluster = await cleanCluster({ options: { osd_min_pg_log_entries: 10 } })
  const client = new HandClient(cluster)
  const steps = [write('x'), call('hello', 'say_hello')]
  expect((await client.run('a', steps)).data).toHaveLength(0)
  const op = client.op('a', steps, { flags: OsdOpFlag.returnOutputs })
  const first = await client.ask(op)
  expect(text(first.data)).toBe('Hello, world!')
  for (let i = 0; i < 80; i++) await client.run('b', [write('x')])
  await lose(cluster, cluster.acting()[0]!)
  expect(cluster.primaryOf(PG)!.core.log.tail.version).toBeGreaterThan(first.version.version)
  expect(await client.ask(client.again(op))).toMatchObject({ data: first.data, userVersion: first.userVersion })
  await client.run('a', [write('x'.repeat(65))])
  const tooLong = client.op('a', [write('y'), read], { flags: OsdOpFlag.returnOutputs })
  for (const { result, answers } of [await client.ask(tooLong), await client.ask(client.again(tooLong))])
    expect([result, ...answers.map((one) => one.result.rval)]).toEqual([-errno.EOVERFLOW, 0, -errno.EOVERFLOW])
  expect(text((await client.run('a', [read])).data)).toBe('x'.repeat(65))
})

test('a full pool leaves writes and reads in their order to the client, except for FULL_TRY and FULL_FORCE', async () => {
  const cluster = await cleanCluster()
  const client = new HandClient(cluster)
  const setFlags = async (flags: number): Promise<void> => {
    cluster.mon.editSnaps(() => ({ flags: PoolFlag.hashpspool | flags }))
    await cluster.world.run(200)
  }
  const [first, second] = [client.op('a', [append('1')]), client.op('a', [append('2')])]
  await setFlags(PoolFlag.full | PoolFlag.fullQuota)
  client.send(first)
  client.send(client.op('a', [read], { flags: OsdOpFlag.orderedAsWrite }))
  const other = new HandClient(cluster)
  const late = other.op('a', [read], { flags: OsdOpFlag.orderedAsWrite })
  expect(await client.result('b', [write('x')], { flags: OsdOpFlag.fullTry })).toBe(-errno.EDQUOT)
  expect(await client.result('b', [write('x')], { flags: OsdOpFlag.fullForce })).toBe(0)
  expect(await client.result('b', [remove], { flags: OsdOpFlag.fullTry })).toBe(0)
  expect(client.all(OSD_MAP)).toHaveLength(1)
  await setFlags(0)
  client.send(second)
  other.send(late)
  await cluster.world.run(200)
  expect(other.backoffs).toEqual([block])
  expect([client.backoffs, client.all(OSD_OP_REPLY).length]).toEqual([[block], 3])
})

test('a replica sends a balanced read on to the primary', async () => {
  const cluster = await cleanCluster()
  const client = new HandClient(cluster)
  const { result } = await client.ask(client.op('a', [read], { flags: OsdOpFlag.balanceReads }), cluster.acting()[1])
  expect([result, client.backoffs]).toEqual([-errno.EAGAIN, []])
})

test('thousands of operations that wait for space and are refused together get their replies in order', async () => {
  const cluster = await cleanCluster({ options: { osd_client_message_cap: 1 } })
  const client = new HandClient(cluster)
  const ops = [client.op('a', [write('x')]), ...Array.from({ length: 3000 }, () => client.op('a', [call('no', 'such')]))]
  for (const op of ops) client.send(op)
  await cluster.world.run(200)
  expect(client.heard.map(({ tid }) => tid)).toEqual(ops.map(({ tid }) => tid))
})
