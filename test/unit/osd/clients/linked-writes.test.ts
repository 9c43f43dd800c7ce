// Linked writes: a follower takes effect only after its leader, whether the OSD or the client has to keep that order.
import { expect, test } from 'vitest'
import { NEWEST_FORMAT } from '../../../../src/base/mod.ts'
import type { WriteLink } from '../../../../src/librados/contract/write-link.ts'
import type { WriteOp } from '../../../../src/librados/mod.ts'
import { cleanCluster, codeOf } from '../harness.ts'

const NAMES = ['a', 'b', 'c']

/** @param isPipelined overrides what the client concludes from its map. */
async function scene({ osds = 1, format = NEWEST_FORMAT, isPipelined = false } = {}) {
  const cluster = await cleanCluster({ osds, pool: { size: osds, minSize: 1 } })
  const { world, mon, network } = cluster
  mon.edit((inc) => Object.assign(inc, { format }))
  const client = cluster.client()
  await world.run(1000)
  client.objecter.links.arePipelined ||= isPipelined
  const io = client.ioctx()
  const messages: string[] = []
  network.drop = (_from, _to, type) => type.startsWith('OsdOp') && messages.push(type) < 0
  /** Writes each object after the one before. @returns the outcomes. */
  const chain = (first: (op: WriteOp) => unknown = (op) => op.create(), timeoutMs = 0): Promise<string[]> => {
    let link: WriteLink | undefined
    const write = (name: string, n: number): Promise<string> => {
      link = { leader: link }
      return codeOf(io.operate(name, n === 0 ? first : (op) => op.create(), { link, timeoutMs }))
    }
    return world.run(Promise.all(NAMES.map(write)), 10_000)
  }
  const existing = async (): Promise<string[]> => {
    const codes = await world.run(Promise.all(NAMES.map((name) => codeOf(io.stat(name)))), 10_000)
    return NAMES.filter((_, n) => codes[n] === 'ok')
  }
  return { cluster, io, messages, chain, existing }
}

const [OP, REPLY] = ['OsdOp', 'OsdOpReply']
const IN_TURN = [OP, REPLY, OP, REPLY, OP, REPLY]
const CLUSTERS = [
  ['one OSD', {}, [OP, OP, OP, REPLY, REPLY, REPLY]],
  ['one OSD before the upgrade is finalized', { format: 4 }, IN_TURN],
  ['several OSDs', { osds: 3 }, IN_TURN],
  ['OSDs of which the client knows only one', { osds: 3, isPipelined: true }, [OP, OP, OP, REPLY, REPLY, REPLY, OP, REPLY, OP, REPLY]],
] as const

test.each(CLUSTERS)('with %s, the writes of a chain are sent together only if the OSD can keep their order', async (_, given, sent) => {
  const { chain, messages, existing } = await scene(given)
  expect(await chain()).toEqual(['ok', 'ok', 'ok'])
  expect(messages).toEqual(sent)
  expect(await existing()).toEqual(NAMES)
})

test.each(CLUSTERS)('with %s, a refused write cancels all that follow it', async (_, given) => {
  const { chain, existing } = await scene(given)
  expect(await chain((op) => op.assertExists().create())).toEqual(['ENOENT', 'ECANCELED', 'ECANCELED'])
  expect(await existing()).toEqual([])
})

test('the followers of a write that times out fail with it', async () => {
  const { cluster, chain } = await scene()
  cluster.network.drop = (_from, _to, type) => type === REPLY
  expect(await chain(undefined, 1000)).toEqual(['ETIMEDOUT', 'ECANCELED', 'ECANCELED'])
})

test("a leader that needs its follower's object is not blocked for good, and still comes first", async () => {
  const { cluster, io, chain } = await scene()
  await cluster.world.run(io.writeFull('b', Buffer.from('old')))
  expect(await chain((op) => op.copyFrom(io, 'b'))).toEqual(['ok', 'ok', 'ok'])
  const [a, c] = await cluster.world.run(Promise.all([io.stat('a'), io.stat('c')]))
  expect(a.version).toBeLessThan(c.version)
})
