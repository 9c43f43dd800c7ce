// Operations of Ceph's clients follow Ceph's rules where those differ from Sepiola's own.
import { expect, test } from 'vitest'
import { CmpOp } from '../../../../proto/mod.ts'
import { ALL_NAMESPACES, errno, globalIdOf, utf8 } from '../../../../src/base/mod.ts'
import { decode, SNAP_DIR, SNAP_HEAD, struct, time, u64, Writer } from '../../../../src/ceph/encoding/mod.ts'
import {
  FIRST_POSITION,
  locator,
  notifyReplies,
  OsdErrno,
  OsdOpFlag,
  type OsdStep,
  objectList,
  objectPosition,
  StepCode,
  snapList,
  WATCH_EVENT,
  WatchEventKind,
  WatchStep,
  watchEvent,
  watcherList,
} from '../../../../src/ceph/mod.ts'
import { PoolFlag } from '../../../../src/maps/mod.ts'
import { cleanCluster, POOL, text } from '../harness.ts'
import { append, call, extent, HandClient, read, remove, step, write } from './client.ts'

const cluster = await cleanCluster({ pgNum: 3 })
const client = new HandClient(cluster)
const { world } = cluster

const inNamespace = (namespace: string) => ({ locator: { ...locator.absent, pool: POOL, namespace } })
const attribute = (code: number, name: string, value: string, cmp = 0): OsdStep =>
  step(
    code,
    (w) => w.u32(name.length).u32(value.length).u8(cmp).u8(1),
    (w) => w.raw(utf8(name + value)),
  )
const copyOf = (name: string): OsdStep =>
  step(
    StepCode.copyFrom,
    (w) => w.u64(SNAP_HEAD),
    (w) => locator.write(w.str(name), inNamespace('').locator) as Writer,
  )
const watch = (cookie: number): OsdStep => step(StepCode.watch, (w) => w.u64(cookie).u64(0).u8(WatchStep.watch))

test.each<[string, OsdStep, string]>([
  ['zeros up to the end shorten an object', extent(StepCode.zero, 2, 9), 'ab'],
  ['an empty write beyond the end lengthens it', write('', 6), 'abcd\0\0'],
  ['a pattern is repeated', extent(StepCode.writeSame, 1, 4, 'xy'), 'axyxy'],
])('%s', async (name, change, content) => {
  await client.run(name, [write('abcd'), change])
  expect(text((await client.run(name, [read])).data)).toBe(content)
})

test.each<[string, OsdStep[], number]>([
  ['an operand greater than the attribute', [attribute(StepCode.cmpXattr, 'k', '6', CmpOp.gt)], 1],
  ['one that is not', [attribute(StepCode.cmpXattr, 'k', '4', CmpOp.gt)], -errno.ECANCELED],
  ['a long name of an attribute', [attribute(StepCode.setXattr, 'k'.repeat(101), '')], -errno.ENAMETOOLONG],
  ['a write that is not as long as it says', [extent(StepCode.write, 0, 9, 'x')], -errno.EINVAL],
  ['a write beyond the largest object', [write('x', 2 ** 63)], -errno.EFBIG],
  ['a rollback behind a write', [write('x'), step(StepCode.rollback, (w) => w.u64(1))], -errno.EINVAL],
  ['a copy of itself', [copyOf('told')], -errno.EINVAL],
  ['a step of cache tiers', [step(0x221c)], -errno.EOPNOTSUPP],
  ['the calls for 300 snapshots of an image', Array(1200).fill(call('rbd', 'get_all_features')), 0],
  ['as many other steps', Array(1200).fill(read), -errno.E2BIG],
])('the result of %s', async (_, steps, result) => {
  await client.run('told', [attribute(StepCode.setXattr, 'k', '5')])
  expect(await client.result('told', steps)).toBe(result)
})

const omapSet = (value: number): OsdStep => step(StepCode.omapSet, undefined, (w) => w.u32(1).str('k').u32(1).u8(value))
const omapIs = (cmp: number, value: number): OsdStep =>
  step(StepCode.omapCmp, undefined, (w) => w.u32(1).str('k').u32(1).u8(value).u32(cmp))
const [setsSix, isFive] = [attribute(StepCode.setXattr, 'k', '6'), attribute(StepCode.cmpXattr, 'k', '5', CmpOp.eq)]

test.each<[string, OsdStep[], number]>([
  ['an attribute', [setsSix, isFive], 0],
  ['an attribute of a removed object', [remove, isFive], 0],
  ['data', [write('XY'), extent(StepCode.cmpExt, 0, 2, 'ab')], 0],
  ['an omap value', [omapSet(9), omapIs(CmpOp.eq, 1)], 0],
  ['no omap value once the omap is cleared', [step(StepCode.omapClear), omapIs(CmpOp.eq, 1)], -errno.ECANCELED],
  ['an omap value as signed bytes', [omapIs(CmpOp.gt, 0x80)], 0],
])('a guard compares what is stored, not what earlier steps wrote: %s', async (name, steps, result) => {
  await client.run(name, [write('abcd'), attribute(StepCode.setXattr, 'k', '5'), omapSet(1)])
  expect(await client.result(name, steps)).toBe(result)
})

test('a guard fails with ENOENT for an object that only an earlier step has created', async () => {
  expect(await client.result('new', [step(StepCode.create), attribute(StepCode.cmpXattr, 'k', 't', CmpOp.ne)])).toBe(-errno.ENOENT)
  expect(await client.result('new', [omapSet(1), omapIs(CmpOp.eq, 1)])).toBe(-errno.ENOENT)
  expect(await client.run('new', [step(StepCode.create), remove])).toMatchObject({ result: 0, userVersion: 0 })
})

test('a copy has the version of its source, and later versions are higher', async () => {
  const { userVersion } = await client.run('original', [write('abc')])
  expect(await client.run('duplicate', [copyOf('original')])).toMatchObject({ result: 0, userVersion })
  expect((await client.run('duplicate', [write('x')])).userVersion).toBeGreaterThan(userVersion)
})

test('a time is kept to the nanosecond, and goes with a copy', async () => {
  const mtime = { seconds: 77, nanoseconds: 987_654_321 }
  await client.run('timed', [write('abc')], { mtime })
  await client.run('copy', [copyOf('timed')])
  expect(decode(struct({ size: u64, time }), (await client.run('copy', [step(StepCode.stat)])).data)).toEqual({ size: 3, time: mtime })
})

test('a read behind a copy sees it, and is answered behind it', async () => {
  await client.run('source', [write('abc')])
  const copy = client.op('target', [copyOf('source')])
  client.send(copy)
  const { tid, data } = await client.run('target', [step(StepCode.stat)])
  expect([decode(u64, data), ...client.heard.slice(-2).map((reply) => reply.tid)]).toEqual([3, copy.tid, tid])
})

test('a clone is named by its context, and an older context is refused on request', async () => {
  await client.run('cloned', [write('abcd')])
  await client.run('cloned', [write('X', 1)], { snapSeq: 5, snaps: [3, 2] })
  expect(await client.result('cloned', [write('Y')], { snapSeq: 3, snaps: [3], flags: OsdOpFlag.orderSnap })).toBe(-OsdErrno.oldSnapContext)
  const clones = async () => decode(snapList, (await client.run('cloned', [step(StepCode.listSnaps)], { snap: SNAP_DIR })).data).clones
  expect((await clones()).map(({ id, snaps, overlap }) => `${id}: ${snaps}; ${overlap}`)).toEqual(['5: 2,3; 0,1,2,2', `${SNAP_HEAD}: ; `])
  await client.run('cloned', [remove])
  expect(await clones()).toHaveLength(1)
  expect(text((await client.run('cloned', [read], { snap: 2 })).data)).toBe('abcd')
})

test('zeros beyond the largest object change nothing in a removed head that has clones, and fail for an absent object', async () => {
  const zeros = extent(StepCode.zero, 70_000, 128 << 20)
  await client.run('whiteout', [write('abcd')])
  await client.run('whiteout', [remove], { snapSeq: 5, snaps: [3] })
  expect(await client.result('whiteout', [zeros], { snapSeq: 5, snaps: [3] })).toBe(0)
  expect(await client.result('whiteout', [read])).toBe(-errno.ENOENT)
  expect(await client.result('never written', [zeros])).toBe(-errno.EFBIG)
})

test('a method cannot list the omap of an object that the operation has created and removed', async () => {
  const snapshot = new Writer().u8(1).u8(1).u32(16).str('i2').str('b').u8(1).u32(0).finish()
  const setSnapshot = call('rbd', 'group_snap_set', snapshot)
  expect(await client.result('group', [setSnapshot, remove, setSnapshot])).toBe(-errno.ENOENT)
  expect(await client.result('group', [setSnapshot])).toBe(0)
})

test('ENOENT has no version for a read of an absent object, and a lower bound for a failed step', async () => {
  const { userVersion } = await client.run('gone', [write('x')])
  expect(await client.run('gone', [call('rbd', 'get_object_prefix')])).toMatchObject({ result: -errno.ENOENT, userVersion })
  await client.run('gone', [remove])
  expect(await client.run('gone', [read])).toMatchObject({ result: -errno.ENOENT, userVersion: 0 })
  const again = await client.run('gone', [remove])
  expect(again.result).toBe(-errno.ENOENT)
  expect(again.userVersion).toBeGreaterThan(userVersion)
})

test('a pool with the flag eio fails the operations of all clients until the flag is cleared', async () => {
  const failing = await cleanCluster()
  const [stock, own] = [new HandClient(failing), failing.client()]
  const setFlags = async (flags: number): Promise<void> => {
    failing.mon.edit((inc) => Object.assign(inc, { newPools: [{ ...failing.mon.map.pools.get(POOL)!, flags }] }))
    await failing.world.run(500)
  }
  const list = step(
    StepCode.list,
    (w) => w.u64(2),
    (w) => objectPosition.write(w, FIRST_POSITION) as Writer,
  )
  await stock.run('a', [write('kept')])
  await setFlags(PoolFlag.hashpspool | PoolFlag.eio)
  for (const one of [read, write('lost'), remove, watch(1), list]) expect(await stock.result('a', [one])).toBe(-errno.EIO)
  expect([await failing.world.run(own.write('a', 'lost')), await failing.world.run(own.read('a'))]).toEqual([-errno.EIO, -errno.EIO])
  await setFlags(PoolFlag.hashpspool)
  expect(await failing.world.run(own.read('a'))).toBe('kept')
})

test('a trivial map keeps its pairs in order', async () => {
  const update = (fill: (w: Writer) => Writer): Promise<number> => client.result('tmap', [step(StepCode.tmapUpdate, undefined, fill)])
  for (const key of 'cab') await update((w) => w.raw(utf8('s')).str(key).str('v'))
  for (const result of [0, -errno.ENOENT]) expect(await update((w) => w.raw(utf8('r')).str('b'))).toBe(result)
  expect(text((await client.run('tmap', [read])).data)).toBe(text(new Writer().str('').u32(2).str('a').str('v').str('c').str('v').finish()))
})

test('an erasure-coded pool without overwrites takes only appends to whole stripes', async () => {
  const coded = new HandClient(await cleanCluster({ code: [2, 1], pool: { flags: PoolFlag.hashpspool } }))
  for (const taken of [append('x'.repeat(128)), write('y', 128)]) expect(await coded.result('a', [taken])).toBe(0)
  for (const refused of [append('z'), write('z'), extent(StepCode.zero, 0, 1), step(StepCode.truncate), step(StepCode.omapClear)]) {
    expect(await coded.result('a', [refused])).toBe(-errno.EOPNOTSUPP)
  }
})

test('a listing goes through all PGs page by page, by namespace and filter', async () => {
  const names = [...'abcdefghi']
  for (const name of names) await client.run(name, [attribute(StepCode.setXattr, 'k', name < 'd' ? 'yes' : 'no')], inNamespace('listed'))
  const listed = async (namespace: string, filter: string[] = []): Promise<string[]> => {
    const found: string[] = []
    for (let from = FIRST_POSITION; !from.isEnd; ) {
      const input = (w: Writer): Writer =>
        objectPosition.write(
          filter.reduce((to, word) => to.str(word), w),
          from,
        ) as Writer
      const list = step(filter.length > 0 ? StepCode.listFiltered : StepCode.list, (w) => w.u64(2), input)
      const { next, objects } = decode(objectList, (await client.run('', [list], { hash: from.hash, ...inNamespace(namespace) })).data)
      found.push(...objects.map(({ name }) => name))
      from = next
    }
    return found.sort()
  }
  expect(await listed('listed')).toEqual(names)
  expect(await listed(ALL_NAMESPACES, ['pg', 'filter', 'plain', '_k', 'yes'])).toEqual([...'abc'])
})

test("Ceph's clients and Sepiola's hear and answer one another's notifies", async () => {
  const own = cluster.client()
  const io = own.ioctx()
  const ownId = globalIdOf('client.test', own.endpoint.addr.nonce)
  await client.run('watched', [write('x')])
  await world.run(io.watch('watched', { onNotify: (payload) => utf8(`heard ${text(payload)}`) }))
  const events = () => client.all(WATCH_EVENT).map(({ front, data }) => ({ ...decode(watchEvent, front), data }))
  const { data: id } = await client.run('watched', [
    step(
      StepCode.notify,
      (w) => w.u64(8),
      (w) => w.u32(1).u32(5).str('hi'),
    ),
  ])
  await world.run(200)
  expect(events()).toMatchObject([{ kind: WatchEventKind.complete, cookie: '8', notifyId: decode(u64, id), result: 0 }])
  expect(decode(notifyReplies, events()[0]!.data).acks.map(({ globalId, payload }) => [globalId, text(payload)])).toEqual([
    [ownId, 'heard hi'],
  ])

  await client.run('watched', [watch(2 ** 47)])
  const { watchers } = decode(watcherList, (await client.run('watched', [step(StepCode.listWatchers)])).data)
  expect(watchers.map(({ entity }) => entity.number).sort((a, b) => a - b)).toEqual([ownId, client.peer.globalId])
  const notified = io.notify('watched', utf8('back'))
  await world.run(200)
  const { notifier, notifyId, cookie } = events()[1]!
  expect([notifier, cookie]).toEqual([ownId, String(2 ** 47)])
  await client.run('watched', [step(StepCode.notifyAck, undefined, (w) => w.u64(notifyId).bits64(BigInt(cookie)).str('yes'))])
  expect((await world.run(notified)).acks.map(({ payload }) => text(payload)).sort()).toEqual(['heard back', 'yes'])
})

test('caps and the blocklist hold, and a fenced watcher is told', async () => {
  const bounded = new HandClient(cluster, 'allow rw pool=data namespace=mine')
  expect(await bounded.result('a', [write('x'), watch(1)], inNamespace('mine'))).toBe(0)
  expect(await bounded.result('a', [read])).toBe(-errno.EPERM)
  for (const one of [copyOf('a'), call('hello', 'say_hello')])
    expect(await bounded.result('a', [one], inNamespace('mine'))).toBe(-errno.EPERM)
  cluster.mon.edit((inc) => Object.assign(inc, { newBlocklist: [{ addr: `127.0.0.1:0/${bounded.peer.nonce}`, untilMs: 1e15 }] }))
  await world.run(200)
  expect(bounded.all(WATCH_EVENT).map(({ front }) => decode(watchEvent, front).kind)).toEqual([WatchEventKind.disconnect])
  expect(await bounded.result('a', [write('y')], inNamespace('mine'))).toBe(-errno.ESHUTDOWN)
})

test('steps with any arguments and inputs are answered, and harm no OSD', async () => {
  const { random } = world.process('arguments')
  const number = (): number => [0, 0, 0, 0, 1, 1, 2, 4, 8, 2 ** 31, -1][random.below(11)]!
  const numbers = (w: Writer): Writer => Array.from({ length: random.below(8) }, number).reduce((to, one) => to.u32(one), w)
  for (const code of Object.values(StepCode)) {
    await client.run('any', [write('some bytes')])
    for (let i = 0; i < 20; i++) expect(await client.result('any', [step(code, numbers, numbers)])).not.toBe(-errno.EIO)
  }
  expect([cluster.fatal, await cluster.differences()]).toEqual([[], []])
})
