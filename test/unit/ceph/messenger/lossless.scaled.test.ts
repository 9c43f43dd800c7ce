// Lossless sessions on virtual time: delivery over a failing network, who may continue a session, and the limits.
import { expect, test } from 'vitest'
import { EMPTY_BYTES, silentLogger } from '../../../../src/base/mod.ts'
import { DETACHED_MS_MAX, DETACHED_SESSIONS_MAX, LosslessSessions } from '../../../../src/ceph/messenger/lossless-sessions.ts'
import type { OpenSession } from '../../../../src/ceph/messenger/session.ts'
import { SimWorld } from '../../../../src/env/sim/mod.ts'
import { Credentials } from '../../../sim/ceph-client/wire/cephx.ts'
import { out } from '../../../sim/ceph-client/wire/encoding.ts'
import { Tag } from '../../../sim/ceph-client/wire/frames.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { KIND, losslessWorld } from './lossless-world.ts'

const SEEDS = seedsFor({ short: 3, long: 60 })
const MESSAGES = 120
const SIZES = [0, 0, 1, 50, 300, 40_000]

/** The three segments of message `tid`. */
const segmentsOf = (tid: number) =>
  [1, 6, 20].map((step) => Buffer.alloc(SIZES[Math.floor(tid / step) % SIZES.length]!, tid + step)) as [Buffer, Buffer, Buffer]
const isIntact = (tid: number, segments: readonly Uint8Array[]): boolean => segmentsOf(tid).every((meant, i) => meant.equals(segments[i]!))

test(`every message arrives once and in order, through resets, partitions, damage and expired tickets: ${SEEDS.length} seeds`, async () => {
  let reconnections = 0
  for (const seed of SEEDS) {
    const { world, served, client, pass } = await losslessWorld({ seed, ticketMs: 1500, network: { resetChance: 0.01 } })
    const { state, link } = client('a', seed % 2 === 0)
    await world.run(() => state.handshakes > 0)
    const { session, messages, events } = served.at(-1)!
    const faults = [
      () => link.interrupt(),
      () => world.network.breakOne('mds'),
      () => world.cutLinks([['mds', 'a']]),
      () => world.cutLinks([['a', 'mds']]),
      () => link.damage(world.random.bytes(200)),
      () => session.pause(),
      ...Array.from({ length: 4 }, () => () => {
        world.heal()
        session.resume()
      }),
    ]
    for (let tid = 1; tid <= MESSAGES; tid++) {
      const [front, middle, data] = segmentsOf(tid)
      link.send({ ...KIND, tid, front, middle, data })
      session.send(KIND, tid, front, [data], middle)
      if (world.random.below(3) === 0) faults[world.random.below(faults.length)]!()
      await pass(world.random.below(3) * world.random.below(60))
    }
    faults.at(-1)!()
    await world.run(() => messages.length >= MESSAGES && state.received.length >= MESSAGES && session.pendingBytes === 0)
    const all = Array.from({ length: MESSAGES }, (_, n) => [n + 1, true])
    expect(
      messages.map(({ tid, front, middle, data }) => [tid, isIntact(tid, [front, middle, data])]),
      `seed ${seed}`,
    ).toEqual(all)
    expect(
      state.received.map(({ tid, front, middle, data }) => [tid, isIntact(tid, [front.raw(front.left), middle, data])]),
      `seed ${seed}`,
    ).toEqual(all)
    expect(events, `seed ${seed}`).toEqual(events.map((_, n) => (n % 2 === 0 ? 'disconnect' : 'reconnect')))
    expect(session.isConnected).toBe(events.length % 2 === 0)
    reconnections += state.handshakes - 1
  }
  expect(reconnections).toBeGreaterThan(3 * SEEDS.length)
})

async function connected(options: Record<string, unknown> = {}) {
  const harness = await losslessWorld({ seed: 1, options })
  const a = harness.client('a')
  await harness.pass(100)
  return { ...harness, a, mount: harness.served[0]! }
}

test('a daemon that has nothing to send still acknowledges', async () => {
  const { a, pass } = await connected()
  for (let tid = 1; tid <= 100; tid++) a.link.send({ ...KIND, tid })
  await pass(100)
  expect(a.link.unacked).toBeLessThan(32)
})

test('a reconnection brings the current capabilities of the key', async () => {
  const { a, caps, mount, pass } = await connected()
  caps.mds = 'allow r'
  a.link.interrupt()
  await pass(100)
  expect([mount.events, mount.session.peer.caps]).toEqual([['disconnect', 'reconnect'], { mon: 'allow r', mds: 'allow r' }])
})

test.each(['entity', 'global id'])('the cookies of a session are of no use under another %s', async (what) => {
  const { a, mount, pass } = await connected()
  mount.session.send(KIND, 1, EMPTY_BYTES)
  if (what === 'entity') a.context.id = 'b'
  a.state.credentials = new Credentials(a.context)
  a.link.interrupt()
  await pass(100)
  expect([a.state.resets, a.state.received, mount.events, mount.session.closed]).toEqual([1, [], ['disconnect'], false])
})

test('a client of an earlier instance of the daemon is not told that it was dropped', async () => {
  const { a, self, pass } = await connected()
  self.nonce++
  a.link.interrupt()
  await pass(5000)
  expect([a.state.resets, a.state.handshakes]).toEqual([0, 1])
})

test("a client's new session replaces its old one", async () => {
  const { a, served, pass } = await connected()
  a.link.close()
  a.newLink()
  await pass(100)
  expect(served.map(({ events }) => events)).toEqual([['disconnect', 'replaced'], []])
})

test('a session that its owner closes delivers its last messages, and cannot be continued', async () => {
  const { a, mount, pass } = await connected()
  mount.session.send(KIND, 1, EMPTY_BYTES)
  mount.session.close()
  await pass(2000)
  expect([a.state.received.length, a.state.resets, mount.events]).toEqual([1, 1, []])
})

test('a message that the handler cannot process ends the session', async () => {
  const { a, mount, pass } = await connected()
  mount.onMessage = () => JSON.parse('{')
  a.link.send({ ...KIND, tid: 1 })
  await pass(2000)
  expect([mount.events, a.state.resets]).toEqual([['bad-message'], 1])
})

test('a deferred message is delivered again before later ones, even on a new connection', async () => {
  const { a, mount, pass } = await connected()
  let release: (() => void) | undefined
  mount.onMessage = (message) => void (release ??= mount.session.defer(message))
  for (const tid of [1, 2]) a.link.send({ ...KIND, tid })
  await pass(100)
  a.link.interrupt()
  await pass(100)
  expect(mount.messages.map(({ tid }) => tid)).toEqual([1])
  release!()
  await pass(100)
  expect(mount.messages.map(({ tid }) => tid)).toEqual([1, 1, 2])
})

test('an acknowledgement of a message that was never sent costs the connection and loses nothing', async () => {
  const { a, mount, warnings, pass } = await connected()
  a.link.sendFrame({ tag: Tag.ack, segments: [out().u64(5).done] })
  await pass(10)
  mount.session.send(KIND, 1, EMPTY_BYTES)
  await pass(2000)
  expect([warnings, a.state.received.length]).toEqual([[expect.stringContaining('acknowledged message 5')], 1])
})

test('a session waits for its client for a limited time', async () => {
  const { a, mount, pass } = await connected()
  a.link.close()
  await pass(DETACHED_MS_MAX - 1000)
  expect(mount.events).toEqual(['disconnect'])
  await pass(2000)
  expect(mount.events).toEqual(['disconnect', 'abandoned'])
})

test('when too much is retained, the session that retains the most ends', async () => {
  const { a, client, served, pass } = await connected({ ms_max_send_queue_bytes: 1 << 20 })
  const b = client('b')
  await pass(100)
  for (const { link } of [a, b]) link.close()
  await pass(100)
  for (const [n, kib] of [900, 200].entries()) served[n]!.session.send(KIND, 1, new Uint8Array(kib << 10))
  await pass(1)
  expect(served.map(({ events }) => events)).toEqual([['disconnect', 'queue-full'], ['disconnect']])
})

test('an entity that abandons too many sessions loses its own oldest ones', () => {
  const ended: string[] = []
  const sessions = new LosslessSessions({
    timers: new SimWorld({ seed: 1 }).process('mds').timers,
    log: silentLogger,
    retainedBytesMax: 1,
    serve: ({ peer }) => ({ onMessage() {}, onDisconnect() {}, onReconnect() {}, onEnd: () => ended.push(`${peer.name} ${peer.nonce}`) }),
  })
  for (let nonce = 0; nonce < DETACHED_SESSIONS_MAX + 2; nonce++) {
    const wire = { peer: { name: nonce === 0 ? 'client.a' : 'client.b', globalId: 1, nonce }, inSeq: 0, continueFrom() {} }
    sessions.attach(wire as unknown as OpenSession, { clientCookie: 1n, serverCookie: 1n, sequence: 1 }).onEnd('lost', undefined)
  }
  expect(ended).toEqual(['client.b 1', 'client.b 2'])
})
