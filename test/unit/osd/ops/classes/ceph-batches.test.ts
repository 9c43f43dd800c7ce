// Batches of calls through Ceph's protocol, whose built-in classes read the stored object instead of earlier steps.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../../../../cluster/mod.ts'
import { fromUtf8, utf8 } from '../../../../../src/base/mod.ts'
import { bool, bytes, decode, encode, list, section, str, time, u32 } from '../../../../../src/ceph/encoding/mod.ts'
import type { IoCtx } from '../../../../../src/librados/mod.ts'
import type { ObjectClass } from '../../../../../src/osd/ops/classes/types.ts'

const entries = list(section(2, 1, { section: str, name: str, time, data: bytes, id: str }))
const addition = (...names: string[]): Uint8Array =>
  encode(section(2, 1, { entries, monotonic: bool }), { entries: names.map((name) => ({ name, time: { seconds: 7 } })), monotonic: true })
const everything = encode(section(1, 1, { from: time, marker: str, to: time, max: u32 }), {})
const counter: ObjectClass = {
  count: {
    write: true,
    async run(object) {
      const stored = await object.omapValue('count')
      await object.omapSet([['count', utf8(String(Number(stored ? fromUtf8(stored) : 0) + 1))]])
    },
  },
}

let cluster: Cluster
let io: IoCtx
beforeAll(async () => {
  cluster = await Cluster.start({ osds: 1, rgw: 0, classes: { counter } })
  const rados = await cluster.connect({ protocol: 'ceph' })
  await rados.createPool('data')
  io = await rados.openPool('data')
})
afterAll(() => cluster[Symbol.asyncDispose]())

async function namesIn(log: string): Promise<string[]> {
  return decode(section(1, 1, { entries }), await io.exec(log, 'log', 'list', everything)).entries.map(({ name }) => name)
}

test('every call of log.add keeps its entry, in order, although all have the same time', async () => {
  const names = Array.from({ length: 24 }, (_, i) => `entry ${i}`)
  for (const batch of [names.slice(0, 12), names.slice(12)])
    await io.operate('log', (op) => batch.reduce((all, name) => all.exec('log', 'add', addition(name)), op))
  expect(await namesIn('log')).toEqual(names)
})

test('one call adds, and one call trims, more than 1,000 entries', async () => {
  await io.operate('long', (op) => op.exec('log', 'add', addition(...Array.from({ length: 1200 }, (_, i) => String(i)))))
  await io.operate('long', (op) => op.exec('log', 'trim', encode(section(1, 1, { from: time, to: time }), { to: { seconds: 7 } })))
  expect(await namesIn('long')).toEqual([])
})

test("a program's class sees the earlier calls of the operation", async () => {
  await io.operate('visits', (op) => op.exec('counter', 'count').exec('counter', 'count').exec('counter', 'count'))
  const [stored] = await io.operateRead('visits', (op) => op.omapGetByKeys(['count']))
  expect(fromUtf8(stored.get('count') as Uint8Array)).toBe('3')
})
