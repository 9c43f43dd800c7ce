// The OSD's invariants: a violation stops the OSD and names the invariant, and no message from a peer can cause one.
import { expect, test, vi } from 'vitest'
import type { MessageName } from '../../../../proto/mod.ts'
import { type Eversion, SepiolaError, ZERO_VERSION } from '../../../../src/base/mod.ts'
import type { Session } from '../../../../src/msg/types.ts'
import type { ClientOp } from '../../../../src/osd/common/client-op.ts'
import type { PgInterval } from '../../../../src/osd/common/interval.ts'
import { planPurged } from '../../../../src/osd/common/write-plan.ts'
import { infoToPb, type LogEntry, LogOp, OBJECT_INFO_ATTR, PgLog } from '../../../../src/osd/core/mod.ts'
import { localMessage } from '../../../../src/osd/daemon/peers/local-message.ts'
import type { Pg } from '../../../../src/osd/pg/pg.ts'
import { CID, cleanCluster, PG } from '../harness.ts'

const OID = { hash: 0, namespace: '', name: 'a', snap: 0 }

const EFFECTS: Readonly<Record<string, (pg: Pg, interval: PgInterval) => void>> = {
  'a transaction': (pg, interval) => interval.queue([{ op: 'touch', cid: pg.cid, oid: OID }]),
  'a change of the record': (_, interval) => interval.persist(),
  'a step of peering': (_, interval) => interval.run([{ kind: 'persist', remove: [], restore: [] }]),
  PgScan: (pg, interval) => interval.send(pg.core.now.acting[1]!, 'PgScan', {}),
  'a write': (pg, interval) => pg.writes.submit(interval, pg.objects.get(OID), planPurged(pg.core, [], 0), () => {}),
  'a reply to a client': (pg, interval) => pg.ops.answer({} as ClientOp, interval, 0, undefined, []),
}
test.each(Object.entries(EFFECTS))('%s of an ended interval does not happen, and stops the OSD', async (name, effect) => {
  const cluster = await cleanCluster()
  const pg = cluster.primaryOf(PG)!
  const { interval } = pg
  const epoch = pg.core.intervalSince
  cluster.mon.editSnaps(() => ({ minSize: 1 }))
  await cluster.world.run(() => pg.interval !== interval)
  await cluster.waitClean()
  const spies = [vi.spyOn(pg.host, 'send'), vi.spyOn(pg.host.store, 'queueTransaction')]
  effect(pg, interval)
  for (const spy of spies) expect(spy).not.toHaveBeenCalled()
  expect(cluster.osd(pg.host.whoami).state).toBe('stopped')
  expect(cluster.fatal.map(String)).toEqual([
    `AssertionFailed: only work of the current interval takes effect, but ${name} of PG ${CID} belongs to the ended interval of epoch ${epoch}`,
  ])
})

const CORRUPTIONS: Readonly<Record<string, (core: Pg['core']) => unknown>> = {
  'last_update is the head of the PG log': ({ info }) => (info.lastUpdate = ZERO_VERSION),
  'the entries of a PG log are in order': ({ log }) => (log.head = ZERO_VERSION),
  'the primary peers, and no other OSD does': (core) => (core.phase = 'replica'),
  'the acting set and the backfill targets log every write': (core) => core.actingBackfill.pop(),
  'a clean PG has every object': ({ missing, log }) => missing.set({ oid: OID, need: log.head, have: ZERO_VERSION }),
}
test.each(Object.entries(CORRUPTIONS))('a simulation checks that %s', async (invariant, corrupt) => {
  const cluster = await cleanCluster()
  await cluster.world.run(cluster.client().write('a', 'x'))
  const pg = cluster.primaryOf(PG)!
  corrupt(pg.core)
  expect(() => pg.step({ type: 'activate' })).toThrow(invariant)
})

const entryAt = (version: Eversion): LogEntry => ({
  op: LogOp.modify,
  oid: OID,
  version,
  priorVersion: ZERO_VERSION,
  reqid: undefined,
  userVersion: 1,
  mtimeMs: 0,
  returnCode: 0,
})
/** The versions of some log entries, of which the last is the head. */
const DISORDERS: Readonly<Record<string, (epoch: number) => Eversion[]>> = {
  'that repeat': (epoch) => [5, 5].map((version) => ({ epoch, version })),
  'that fall': (epoch) => [6, 5, 7].map((version) => ({ epoch, version })),
  'beyond the head': (epoch) => [6, 5].map((version) => ({ epoch, version })),
  'of a future epoch': (epoch) => [{ epoch: epoch + 9, version: 5 }],
}
test.each(Object.entries(DISORDERS))('a member refuses log entries %s, and keeps running', async (_, versionsIn) => {
  const cluster = await cleanCluster()
  const [primary, member] = cluster.acting() as [number, number]
  const { epoch } = cluster.mon.map
  const entries = versionsIn(epoch).map(entryAt)
  const last = entries.at(-1)!
  const info = infoToPb(cluster.primaryOf(PG)!.core.info)
  const messages: [MessageName, object][] = [
    ['RepOp', { before: entries.slice(0, -1), entry: last }],
    ['PgLogMsg', { info, tail: ZERO_VERSION, head: last.version, entries, activate: true }],
  ]
  const session = { peer: `osd.${primary}`, caps: 'allow *' } as unknown as Session
  for (const [type, body] of messages)
    expect(() => cluster.osd(member).onMessage(session, localMessage(type, { epoch, pg: PG, ...body }))).toThrow('out of order')
  expect(await cluster.world.run(cluster.client().write('a', 'x'))).toBe(0)
  expect(cluster.fatal).toEqual([])
})

const LONG_NAME = { ...OID, name: 'x'.repeat(100_000) }
const WHOLE = { first: true, last: true }
const MALFORMED: readonly [MessageName, string, object][] = [
  ['PgPush', 'no object', WHOLE],
  ['PgPush', 'a name that is too long', { ...WHOLE, oid: LONG_NAME }],
  ['PgPush', "the PG's own record", { oid: { ...OID, name: '' }, removed: true }],
  ['PgPush', 'an impossible size', { ...WHOLE, oid: OID, size: 2 ** 52 }],
  [
    'PgPush',
    'an invalid object info',
    { ...WHOLE, oid: { ...OID, snap: 1 }, attrs: [{ key: OBJECT_INFO_ATTR, value: Uint8Array.of(255) }] },
  ],
  ['PgPushReply', 'no object', {}],
  ['PgPull', 'no object', {}],
  ['PgScan', 'a cursor that is too long', { after: LONG_NAME, max: 1 }],
  ['PgScanReply', 'an item without an object', { named: true, items: [{}] }],
  ['PgBackfillProgress', 'no cursor', {}],
  ['EcRead', 'no object', {}],
]
test.each(MALFORMED)('a member refuses a %s with %s, and keeps running', async (type, _, body) => {
  const cluster = await cleanCluster()
  const [primary, member] = cluster.acting() as [number, number]
  const session = { peer: `osd.${primary}`, caps: 'allow *' } as unknown as Session
  const message = localMessage(type, { epoch: cluster.mon.map.epoch, pg: PG, ...body })
  expect(() => cluster.osd(member).onMessage(session, message)).toThrow(SepiolaError)
  expect(await cluster.world.run(cluster.client().write('a', 'x'))).toBe(0)
  expect(cluster.fatal).toEqual([])
})

test('the last piece of an object whose first piece never came changes nothing', async () => {
  const cluster = await cleanCluster()
  await cluster.world.run(cluster.client().write('a', 'x'))
  const [primary, member] = cluster.acting() as [number, number]
  const session = { peer: `osd.${primary}`, caps: 'allow *' } as unknown as Session
  const oid = { ...OID, hash: cluster.mon.map.objectHash('a', '') }
  cluster.osd(member).onMessage(session, localMessage('PgPush', { epoch: cluster.mon.map.epoch, pg: PG, oid, last: true }))
  await cluster.world.run(1000)
  expect(cluster.fatal).toEqual([])
  expect(await cluster.differences()).toEqual([])
})

test('large erasure-coded reads that a new interval interrupts leave the throttle', async () => {
  const cluster = await cleanCluster({ code: [2, 1] })
  const { world, network } = cluster
  const client = cluster.client()
  await world.run(client.write('a', 'x'.repeat(1 << 20)))
  const pg = cluster.primaryOf(PG)!
  const [entered, left] = [vi.spyOn(pg.host.answers, 'enter'), vi.spyOn(pg.host.answers, 'leave')]
  vi.spyOn(pg.shards!, 'onReadReply').mockImplementationOnce(() => {})
  const read = client.read('a')
  await world.run(() => network.sent.has('EcReadReply'))
  await world.run(100)
  cluster.mon.editSnaps(() => ({ minSize: 3 }))
  expect(await world.run(read)).toHaveLength(1 << 20)
  expect(entered.mock.calls.length).toBeGreaterThan(1)
  expect(left).toHaveBeenCalledTimes(entered.mock.calls.length)
})

test('a stored log that is out of order is invalid input, and fails no assertion', () => {
  const entries = [2, 1].map((version) => entryAt({ epoch: 1, version }))
  expect(() => PgLog.from(ZERO_VERSION, { epoch: 1, version: 2 }, entries)).toThrow(expect.objectContaining({ code: 'EINVAL' }))
})
