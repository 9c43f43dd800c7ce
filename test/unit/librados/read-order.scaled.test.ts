// A read never sees a write that was called after it, however often it is sent; and no other sequence of operations waits for that.
import { expect, test } from 'vitest'
import { OpFlag } from '../../../proto/mod.ts'
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { Rng } from '../paxos/cluster.ts'
import { FakeCluster, flush, payloadOf, type SentFrame } from './fake-cluster.ts'

const sentOf = ({ sent }: FakeCluster): string[] =>
  sent.map(({ body }) => `${body.flags & OpFlag.write ? 'write' : 'read'} ${body.oid?.name}`)
const ignore = (call: Promise<unknown>): void => void call.catch(() => {})

test('only a write behind an unanswered read of the same object waits, with what follows it', () => {
  const cluster = new FakeCluster()
  const { io } = cluster
  const write = (name: string) => io.writeFull(name, utf8('x'))
  for (const call of [write('a'), write('a'), io.stat('a'), io.stat('a'), write('b'), io.stat('c', { unordered: true }), write('c')])
    ignore(call)
  expect(sentOf(cluster)).toEqual(['write a', 'write a', 'read a', 'read a', 'write b', 'read c', 'write c'])
  const [, , first, second] = cluster.sent.splice(0) as SentFrame[]
  for (const call of [write('a'), io.stat('a'), write('a')]) ignore(call)
  cluster.answer(first as SentFrame)
  expect(sentOf(cluster)).toEqual([])
  cluster.answer(second as SentFrame)
  expect(sentOf(cluster)).toEqual(['write a', 'read a'])
})

test('a read that is given up no longer holds writes back, and a write that is given up is never sent', async () => {
  const cluster = new FakeCluster()
  const { io } = cluster
  const calls = [io.stat('a', { timeoutMs: 20 }), io.remove('a', { timeoutMs: 10 }), io.writeFull('a', utf8('x'))]
  for (const call of calls) ignore(call)
  cluster.timers.advance(20)
  await expect(calls[1]).rejects.toMatchObject({ code: 'ETIMEDOUT' })
  expect(sentOf(cluster)).toEqual(['read a', 'write a'])
})

test('with lost requests, lost replies and restarts, each read returns the last write that was called before it', async () => {
  let resent = 0
  for (const seed of seedsFor({ short: 100, long: 2000 })) {
    const random = new Rng(seed)
    const cluster = new FakeCluster()
    const objects = new Map<string, string>()
    /** The OSDs' log, which answers a write that comes again. */
    const applied = new Set<number>()
    const replies: { sent: SentFrame; data: Uint8Array }[] = []
    const serveOne = (): void => {
      const sent = cluster.sent.shift()
      if (!sent || sent.session.closed) return
      const [name, tid] = [sent.body.oid?.name ?? '', sent.body.reqid?.tid ?? 0]
      const isWrite = (sent.body.flags & OpFlag.write) !== 0
      if (isWrite && !applied.has(tid)) objects.set(name, payloadOf(sent))
      applied.add(tid)
      replies.push({ sent, data: utf8(isWrite ? '' : (objects.get(name) ?? '')) })
    }
    const replyOne = (): void => {
      const reply = replies.shift()
      if (reply && !reply.sent.session.closed)
        cluster.answer(reply.sent, { results: [{ rval: 0, dataLen: reply.data.length }] }, reply.data)
    }
    const called = new Map<string, string>()
    const [seen, expected, writes]: [Promise<string>[], string[], Promise<unknown>[]] = [[], [], []]
    for (let step = 0; step < 150; step++) {
      const name = random.chance(0.7) ? 'a' : 'b'
      const action = random.below(20)
      if (action < 3) writes.push(cluster.io.writeFull(name, utf8(called.set(name, `write ${step}`).get(name) ?? '')))
      else if (action < 6) {
        seen.push(cluster.io.read(name).then(fromUtf8))
        expected.push(called.get(name) ?? '')
      } else if (action < 12) serveOne()
      else if (action < 16) replyOne()
      else if (action === 16 && replies[0]) cluster.reset(replies[0].sent.session)
      else if (action === 17) {
        const osd = cluster.primaryOf(name)
        cluster.setOsd(osd, { upFrom: cluster.map.epoch + 1, addr: { host: '127.0.0.1', port: 7000 + osd, nonce: 2 + step } })
      } else cluster.timers.advance(20)
    }
    for (let turn = 0; turn < 10_000 && cluster.objecter.counters.opsInFlight > 0; turn++) {
      cluster.timers.advance(20)
      serveOne()
      replyOne()
    }
    await flush()
    expect(cluster.objecter.counters.opsInFlight, `seed ${seed}`).toBe(0)
    expect(await Promise.all(seen), `seed ${seed}`).toEqual(expected)
    await Promise.all(writes)
    resent += cluster.objecter.counters.opsResent
  }
  expect(resent).toBeGreaterThan(100)
})
