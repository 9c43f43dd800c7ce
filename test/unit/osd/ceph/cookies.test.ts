// Watch and notify cookies keep all 64 bits. Linux counts them from 0xffff000000000001, so neighbours differ only in bits that a number drops.
import { expect, test } from 'vitest'
import { errno, utf8 } from '../../../../src/base/mod.ts'
import { decode } from '../../../../src/ceph/encoding/mod.ts'
import { notifyReplies, StepCode, WATCH_EVENT, WatchEventKind, WatchStep, watchEvent, watcherList } from '../../../../src/ceph/mod.ts'
import { cookieText } from '../../../../src/librados/objecter/cookies.ts'
import { ClassObject, type ClassOpContext } from '../../../../src/osd/ops/classes/types.ts'
import { cleanCluster } from '../harness.ts'
import { HandClient, remove, step, write } from './client.ts'

const COOKIES = [9n, 10n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 53n + 1n, 0xffff_0000_0000_0001n, 0xffff_0000_0000_0002n, 2n ** 64n - 1n]
const DECIMALS = COOKIES.map(String)

const watch = (cookie: bigint, op: number = WatchStep.watch) => step(StepCode.watch, (w) => w.bits64(cookie).u64(0).u8(op))
const ack = (notifyId: number, cookie: bigint) => step(StepCode.notifyAck, undefined, (w) => w.u64(notifyId).bits64(cookie).str(''))
const cookiesOf = (all: readonly { cookie: string }[]): string[] => all.map(({ cookie }) => cookie)

async function watched() {
  const cluster = await cleanCluster({ pgNum: 1 })
  const client = new HandClient(cluster)
  await client.run('a', [write('x')])
  for (const cookie of COOKIES.toReversed()) expect(await client.result('a', [watch(cookie)])).toBe(0)
  const listed = async () => cookiesOf(decode(watcherList, (await client.run('a', [step(StepCode.listWatchers)])).data).watchers)
  const events = (wanted: number) =>
    client
      .all(WATCH_EVENT)
      .map(({ front, data }) => ({ ...decode(watchEvent, front), data }))
      .filter(({ kind }) => kind === wanted)
  return { cluster, client, listed, events }
}

test('a watcher is listed, pinged, removed and disconnected by its exact cookie', async () => {
  const { client, listed, events } = await watched()
  expect(await listed()).toEqual(DECIMALS)
  await client.run('a', [watch(0xffff_0000_0000_0001n, WatchStep.unwatch)])
  expect(await client.result('a', [watch(0xffff_0000_0000_0001n, WatchStep.ping)])).toBe(-errno.ENOTCONN)
  expect(await client.result('a', [watch(0xffff_0000_0000_0002n, WatchStep.ping)])).toBe(0)
  await client.run('a', [remove])
  expect(cookiesOf(events(WatchEventKind.disconnect)).reverse()).toEqual(DECIMALS.toSpliced(5, 1))
})

test('a notify reaches each watcher, and its completion names those that replied and those that did not', async () => {
  const { cluster, client, events } = await watched()
  const notify = step(
    StepCode.notify,
    (w) => w.bits64(0xffff_0000_0000_0003n),
    (w) => w.u32(1).u32(2).str('hi'),
  )
  await client.run('a', [notify])
  const heard = events(WatchEventKind.notify)
  expect(cookiesOf(heard).reverse()).toEqual(DECIMALS)
  for (const cookie of COOKIES.filter((one) => one % 2n === 1n)) await client.run('a', [ack(heard[0]!.notifyId, cookie)])
  await cluster.world.run(3000)
  const [complete] = events(WatchEventKind.complete)
  const { acks, timeouts } = decode(notifyReplies, complete!.data)
  expect(complete!.cookie).toBe(String(0xffff_0000_0000_0003n))
  expect([cookiesOf(acks), cookiesOf(timeouts)]).toEqual([1n, 0n].map((rest) => COOKIES.filter((one) => one % 2n === rest).map(String)))
})

test('librados reports a cookie as a number, and in decimal too if the number is rounded', async () => {
  const { cluster } = await watched()
  const io = cluster.client().ioctx()
  const watchers = (await cluster.world.run(io.listWatchers('a'))).reverse()
  expect(watchers.map(({ cookie }) => cookie)).toEqual(COOKIES.map(Number))
  expect(watchers.map(({ exactCookie }) => exactCookie)).toEqual([undefined, undefined, undefined, ...DECIMALS.slice(3)])
  const { timeouts } = await cluster.world.run(io.notify('a', utf8('hi'), { timeoutMs: 500 }))
  expect(timeouts.map(cookieText).reverse()).toEqual(DECIMALS)
})

test('an object class receives a cookie as a number and in decimal', () => {
  const watchers = DECIMALS.map((cookie) => ({ client: 'client.a', nonce: 1, addr: '', timeoutMs: 30_000, cookie }))
  const object = new ClassObject({ watched: { watchers } } as unknown as ClassOpContext, () => undefined, false)
  expect(object.watchers.map(({ cookie, exactCookie }) => [cookie, exactCookie])).toEqual(COOKIES.map((n) => [Number(n), String(n)]))
})

test('the stored cookies are exact after a restart of every OSD', async () => {
  const { cluster } = await watched()
  for (const id of [0, 1, 2]) await cluster.stop(id)
  for (const id of [0, 1, 2]) await cluster.start(id)
  await cluster.waitClean()
  const { data } = await new HandClient(cluster).run('a', [step(StepCode.listWatchers)])
  expect(cookiesOf(decode(watcherList, data).watchers)).toEqual(DECIMALS)
})
