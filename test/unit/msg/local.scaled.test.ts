// The messenger over local connections: on one thread in simulation, and between threads over a message port.
import { MessageChannel } from 'node:worker_threads'
import { describe, expect, onTestFinished, test } from 'vitest'
import {
  allocateBytes,
  allocateForDisk,
  allowArenas,
  type EntityName,
  forbidArenas,
  hashPieces,
  markExclusive,
  noteSums,
  Options,
  pieceSums,
  releaseBuffer,
  silentLogger,
  xxh32,
} from '../../../src/base/mod.ts'
import { type Connection, type Env, LocalNetwork, type Network } from '../../../src/env/mod.ts'
import { acceptFromThread, connectingToMainThread } from '../../../src/env/node/mod.ts'
import { SimRandom, SimWorld } from '../../../src/env/sim/mod.ts'
import { createMessenger, type Dispatcher, type Message, type Messenger, type Session } from '../../../src/msg/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { until, wiredEnv } from './memory-network.ts'

const secret = new Uint8Array(32).fill(7)
const at = { host: '10.0.0.1', port: 7000 }
const LARGE = 100_000

function messengerOf(env: Env, name: string, dispatcher: Dispatcher, dataStays = false): Messenger {
  const self = name as EntityName
  const auth = {
    client: { credentialFor: async () => ({ kind: 'key', name: self, secret }) as const },
    server: { lookupKey: () => ({ secret, caps: {} }), openTicket: () => undefined },
  }
  return createMessenger({ env, self, auth, dispatcher, dataStays, options: new Options(), log: silentLogger })
}

/** Records the connections that a network opens. */
const recording = (network: Network, opened: Connection[]): Network => ({
  listen: network.listen,
  async connect(to, options) {
    const connection = await network.connect(to, options)
    opened.push(connection)
    return connection
  },
})

const summary = ({ body, data }: Message): string => `${(body as { tid: number }).tid} ${data.length} ${xxh32(data)}`

/**
 * Sends messages of all sizes on a lossless session, while connections are cut and the receiver pauses. The receiver echoes each, and then
 * overwrites the data that it was given.
 */
async function echoUnderFaults(server: Env, client: Env, random: SimRandom): Promise<void> {
  const opened: Connection[] = []
  const [sent, received, echoed]: [string[], string[], string[]] = [[], [], []]
  const COUNT = 40
  const done = Promise.withResolvers<void>()
  const onRequest = (session: Session, message: Message): void => {
    received.push(summary(message))
    expect(pieceSums([message.data])).toEqual(hashPieces(message.data))
    session.send('MonGetVersionReply', message.body, [message.data.slice()])
    message.data.fill(0)
    if (!random.chance(0.2)) return
    session.pause()
    server.timers.after(random.below(3), () => session.resume())
  }
  const listener = messengerOf(server, 'mon.a', { onMessage: onRequest }, true)
  const onEcho = (_: Session, message: Message): void => void (echoed.push(summary(message)) === COUNT && done.resolve())
  const sender = messengerOf({ ...client, network: recording(client.network, opened) }, 'mon.b', { onMessage: onEcho })
  const session = sender.connect({ addr: await listener.listen(at), peerType: 'mon', policy: 'lossless' })
  const kept: Uint8Array[] = []
  for (let tid = 1; tid <= COUNT; tid++) {
    const data = allocateBytes(random.pick([0, 1, 4097, 32_768, 32_769, LARGE])).fill(tid)
    const cut = random.below(data.length + 1)
    kept.push(data)
    sent.push(`${tid} ${data.length} ${xxh32(data)}`)
    session.send('MonGetVersion', { tid }, [data.subarray(0, cut), data.subarray(cut)])
    if (random.chance(0.5)) await new Promise<void>((resolve) => client.timers.soon(resolve))
    if (random.chance(0.1)) opened.at(-1)?.destroy()
  }
  await done.promise
  expect(received).toEqual(sent)
  expect(echoed).toEqual(sent)
  expect(kept.map((data, n) => `${n + 1} ${data.length} ${xxh32(data)}`)).toEqual(sent)
  expect(opened.every(({ isLocal }) => isLocal)).toBe(true)
  await Promise.all([sender.close(), listener.close()])
}

interface Pair {
  readonly server: Env
  readonly client: Env
}
function onOneThread(env = wiredEnv().env): Pair & { network: LocalNetwork } {
  const network = new LocalNetwork(env.network, env.timers.soon)
  return { server: { ...env, network }, client: { ...env, network }, network }
}
function onTwoThreads(): Pair & { endThread(): void } {
  const { env } = wiredEnv()
  const { server, network } = onOneThread(env)
  const { port1, port2 } = new MessageChannel()
  onTestFinished(() => port1.close())
  acceptFromThread(port1, network)
  return { server, client: { ...env, network: connectingToMainThread(port2, env.network) }, endThread: () => port2.close() }
}

test('on one thread, every message arrives once, in order and unshared, under simulated schedules', async () => {
  for (const seed of seedsFor({ short: 10, long: 60 })) {
    const world = new SimWorld({ seed })
    const { server, client } = onOneThread(world.process('all'))
    await world.run(echoUnderFaults(server, client, new SimRandom(seed)))
  }
})

test('between threads, every message arrives once, in order and unshared', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const { server, client } = onTwoThreads()
    await echoUnderFaults(server, client, new SimRandom(seed))
  }
})

describe.each([
  ['one thread', onOneThread],
  ['two threads', onTwoThreads],
])('on %s', (_, pairOf) => {
  /** Returns the data with which a reply arrives. The server releases its data as an OSD does. */
  async function reply(data: Uint8Array): Promise<Uint8Array> {
    const { server, client } = pairOf()
    const onRequest = (session: Session): void => session.send('MonGetVersionReply', {}, [data], () => releaseBuffer(data))
    const listener = messengerOf(server, 'mon.a', { onMessage: onRequest })
    const arrived = Promise.withResolvers<Uint8Array>()
    const caller = messengerOf(client, 'client.a', { onMessage: (_session, message) => arrived.resolve(message.data) })
    caller.connect({ addr: await listener.listen(at), peerType: 'mon', policy: 'lossy' }).send('MonGetVersion', {})
    return arrived.promise.finally(() => Promise.all([caller.close(), listener.close()]))
  }

  test('exclusive data moves to the receiver, which may change and release it', async () => {
    const data = markExclusive(allocateBytes(LARGE).fill(5))
    noteSums(data, hashPieces(data))
    const arrived = await reply(data)
    expect(arrived.buffer === data.buffer || data.length === 0).toBe(true)
    expect(xxh32(arrived)).toBe(xxh32(new Uint8Array(LARGE).fill(5)))
    expect(pieceSums([arrived.fill(6)])).toEqual(hashPieces(arrived))
    releaseBuffer(arrived)
    expect(arrived).toHaveLength(0)
  })

  test('data that its sender keeps is copied', async () => {
    const stored = new Uint8Array(LARGE).fill(5)
    ;(await reply(stored)).fill(6)
    expect(xxh32(stored)).toBe(xxh32(new Uint8Array(LARGE).fill(5)))
  })

  test('data in an arena arrives', async () => {
    allowArenas(1 << 20)
    onTestFinished(forbidArenas)
    expect(xxh32(await reply(markExclusive(allocateForDisk(1 << 20).fill(5))))).toBe(xxh32(new Uint8Array(1 << 20).fill(5)))
  })

  test('a connection uses the network unless it may be local and its listener is in the process', async () => {
    const { server, client } = pairOf()
    const listener = await server.network.listen(at, () => {})
    expect((await client.network.connect(listener.endpoint)).isLocal).toBeUndefined()
    expect((await client.network.connect(listener.endpoint, { mayBeLocal: true })).isLocal).toBe(true)
    await listener.close()
    await expect(client.network.connect(listener.endpoint, { mayBeLocal: true })).rejects.toMatchObject({ code: 'ECONNREFUSED' })
  })

  test.each([
    ['end', undefined],
    ['destroy', 'ECONNRESET'],
  ] as const)('after %s, a paused peer receives the earlier data and then one close', async (how, code) => {
    const { server, client } = pairOf()
    const events: unknown[] = []
    let accepted: Connection | undefined
    const { endpoint } = await server.network.listen(at, (connection) => {
      accepted = connection
      connection.onData = (chunk) => events.push(...chunk)
      connection.onClose = (error) => events.push((error as { code?: string } | undefined)?.code)
      connection.pause()
    })
    const outgoing = await client.network.connect(endpoint, { mayBeLocal: true })
    let closes = 0
    outgoing.onClose = () => closes++
    outgoing.write([Uint8Array.of(1), Uint8Array.of(2)])
    outgoing[how]()
    outgoing.write([Uint8Array.of(3)])
    await new Promise((resolve) => setTimeout(resolve, 5))
    expect(events).toEqual([])
    accepted?.resume()
    await until(() => events.length >= 3 && closes > 0)
    expect([events, closes]).toEqual([[1, 2, code], 1])
  })
})

test('data that is released before it is sent ends the session, and never arrives', async () => {
  const { server, client } = onOneThread()
  const arrived: Message[] = []
  const listener = messengerOf(server, 'mon.a', { onMessage: (_session, message) => void arrived.push(message) })
  const reset = Promise.withResolvers<string>()
  const caller = messengerOf(client, 'client.a', { onMessage() {}, onReset: (_session, reason) => reset.resolve(reason) })
  const data = markExclusive(allocateBytes(LARGE))
  caller.connect({ addr: await listener.listen(at), peerType: 'mon', policy: 'lossy' }).send('MonGetVersion', {}, [data])
  releaseBuffer(data)
  expect([await reset.promise, arrived]).toEqual(['bad-frame', []])
  await Promise.all([caller.close(), listener.close()])
})

test('the end of a thread resets its connections', async () => {
  const { server, client, endThread } = onTwoThreads()
  const closed = Promise.withResolvers<Error | undefined>()
  const { endpoint } = await server.network.listen(at, (connection) => {
    connection.onClose = closed.resolve
  })
  await client.network.connect(endpoint, { mayBeLocal: true })
  endThread()
  expect(await closed.promise).toMatchObject({ code: 'ECONNRESET' })
})
