// The gRPC API over loopback with a real client, in front of handlers made up for the test.
import * as http2 from 'node:http2'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { deflateSync, gzipSync } from 'node:zlib'
import * as grpc from '@grpc/grpc-js'
import { afterEach, describe, expect, it } from 'vitest'
import { pb } from '../../../proto/mod.ts'
import { type EntityName, entity, silentLogger, untilAborted, utf8 } from '../../../src/base/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { createGrpcServer, createMonApiClient, type MonApiClient, type MonApiHandlers } from '../../../src/mon/grpc/mod.ts'
import { SignatureChecker, sign, WINDOW_MS } from '../../../src/mon/grpc/signature.ts'
import type { Session } from '../../../src/msg/mod.ts'

const env = createNodeEnv()
const secret = new Uint8Array(32).fill(5)
const caps: Record<string, Record<string, string>> = { 'client.admin': { mon: 'allow *' }, 'client.weak': { osd: 'allow r' } }
const stops: (() => unknown)[] = []
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop()
})

interface Fake extends MonApiHandlers {
  commands: { who: EntityName; caps: object; args: object; data: Uint8Array }[]
  subscriptions: { session: Session; topic: string; start: number; onetime: boolean }[]
  gone: Session[]
}
function fake(): Fake {
  const f: Fake = {
    commands: [],
    subscriptions: [],
    gone: [],
    isReadable: true,
    onProgress: () => {},
    lookupKey: (name) => (caps[name] ? { secret, caps: caps[name] } : undefined),
    async handleCommand({ name: who, caps: theirCaps }, args, data) {
      f.commands.push({ who, caps: theirCaps, args, data })
      if ((args as { prefix: string }).prefix !== 'status') return { rc: -2, outs: 'no such thing', out: data }
      const json = JSON.stringify({ fsid: 'f', health: { status: 'HEALTH_OK' }, quorum_names: ['a', 'b'] })
      return { rc: 0, outs: '', out: utf8(json) }
    },
    subscribe: (session, topic, start, onetime) => void f.subscriptions.push({ session, topic, start, onetime }),
    unsubscribe: (session) => void f.gone.push(session),
  }
  return f
}
async function serve(
  handlers: MonApiHandlers,
  options: { keepaliveMs?: number; env?: typeof env } = {},
): Promise<{ host: string; port: number }> {
  const server = await createGrpcServer({ env, at: { host: '127.0.0.1', port: 0 }, handlers, log: silentLogger, ...options })
  stops.push(() => server.close())
  return server.endpoint
}
async function client(to: { host: string; port: number }, name = 'client.admin', key = secret): Promise<MonApiClient> {
  const c = await createMonApiClient({ env, to, name: entity(name), secret: key })
  stops.push(() => c.close())
  return c
}
async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 1))
}

describe('the gRPC API', () => {
  it('sends its callers to another monitor when it is cut off from the quorum', async () => {
    const handlers = fake()
    let cutOff = (): void => {}
    let isWaiting = false
    handlers.onCutOff = (listener) => {
      cutOff = listener
    }
    handlers.handleCommand = (_caller, _args, _data, signal) => {
      isWaiting = true
      return untilAborted(signal, new Promise(() => {}))
    }
    const c = await client(await serve(handlers))
    const calls = Promise.allSettled([c.status(), Array.fromAsync(c.subscribeMaps([{ what: 'osdmap', start: 0 }]))])
    await until(() => isWaiting && handlers.subscriptions.length > 0)
    cutOff()
    const unavailable = { reason: { code: 14, details: 'this monitor is out of quorum; try another monitor' } }
    expect(await calls).toMatchObject([unavailable, unavailable])
    await expect.poll(() => handlers.gone).toHaveLength(1)
  })

  it.each([
    ['its present capabilities', { secret, caps: { mon: 'allow r' } }, { value: { outs: 'allow r' } }],
    ['a replaced key', { secret: new Uint8Array(32), caps: {} }, { reason: { code: grpc.status.UNAUTHENTICATED } }],
  ])('judges a command that has waited for a lease by %s', async (_, changed, outcome) => {
    const handlers = fake()
    handlers.handleCommand = (caller, _args, out, signal) => {
      handlers.lookupKey = () => changed
      caller.confirmKey?.()
      return untilAborted(signal, Promise.resolve({ rc: 0, outs: caller.caps['mon'] ?? '', out }))
    }
    const c = await client(await serve(handlers))
    expect(await Promise.allSettled([c.command({ prefix: 'auth ls' })])).toMatchObject([outcome])
  })

  it('waits for a lease before it judges a new key, and keeps no subscriber that has left meanwhile', async () => {
    const current = fake()
    let progress = (): void => {}
    let hasLease = false
    let calls = 0
    const handlers: MonApiHandlers = {
      ...current,
      get isReadable() {
        calls++
        return hasLease
      },
      onProgress(listener) {
        progress = listener
      },
      lookupKey: (name) => (hasLease ? current.lookupKey(name) : undefined),
    }
    const c = await client(await serve(handlers, { env: { ...env, timers: { ...env.timers, after: () => ({ cancel() {} }) } } }))
    const leaving = new AbortController()
    const left = Array.fromAsync(c.subscribeMaps([{ what: 'config', start: 0 }], leaving.signal)).catch(() => {})
    await until(() => calls === 1)
    leaving.abort()
    await left
    const status = c.status()
    void Array.fromAsync(c.subscribeMaps([{ what: 'osdmap', start: 0 }])).catch(() => {})
    await until(() => calls === 3)
    hasLease = true
    progress()
    expect(await status).toMatchObject({ fsid: 'f' })
    expect(current.subscriptions.map(({ topic }) => topic)).toEqual(['osdmap'])
  })

  it('refuses a wrong key although the monitor gets no lease', async () => {
    const c = await client(await serve({ ...fake(), isReadable: false }), 'client.admin', new Uint8Array(32))
    await expect(c.status()).rejects.toMatchObject({ code: grpc.status.UNAUTHENTICATED })
  })

  it('runs commands and tells the status', async () => {
    const handlers = fake()
    const c = await client(await serve(handlers))
    const reply = await c.command({ prefix: 'osd pool rm', pool: 'x' }, Uint8Array.of(1, 2, 3))
    expect([reply.rc, reply.outs, [...reply.out]]).toEqual([-2, 'no such thing', [1, 2, 3]])
    expect(handlers.commands[0]).toMatchObject({
      who: 'client.admin',
      caps: { mon: 'allow *' },
      args: { prefix: 'osd pool rm', pool: 'x' },
    })
    const status = await c.status()
    expect([status.fsid, status.health, status.quorum]).toEqual(['f', 'HEALTH_OK', ['a', 'b']])
    expect(JSON.parse(status.json).fsid).toBe('f')
  })

  it('streams maps until the client leaves', async () => {
    const handlers = fake()
    const c = await client(await serve(handlers))
    const abort = new AbortController()
    const epochs: number[] = []
    const reading = (async () => {
      for await (const update of c.subscribeMaps(
        [
          { what: 'osdmap', start: 3 },
          { what: 'monmap', start: 0, onetime: true },
        ],
        abort.signal,
      )) {
        epochs.push(update.osdMaps?.newest ?? -1)
      }
    })()
    await until(() => handlers.subscriptions.length === 2)
    expect(handlers.subscriptions).toMatchObject([
      { topic: 'osdmap', start: 3, onetime: false },
      { topic: 'monmap', start: 0, onetime: true },
    ])
    const { session } = handlers.subscriptions[0] as Fake['subscriptions'][number]
    expect([session.peer, session.closed, session.pendingBytes]).toEqual(['client.admin', false, 0])
    session.send('OsdMaps', { newest: 3 })
    session.send('OsdMaps', { newest: 4 })
    await until(() => epochs.length === 2)
    expect(epochs).toEqual([3, 4])
    abort.abort()
    await reading
    await until(() => handlers.gone.length === 1)
    expect(session.closed).toBe(true)
  })

  it.each([
    ['is removed', undefined, grpc.status.UNAUTHENTICATED],
    ['is replaced', { secret: new Uint8Array(32), caps: { mon: 'allow *' } }, grpc.status.UNAUTHENTICATED],
    ['loses its capability', { secret, caps: {} }, grpc.status.PERMISSION_DENIED],
  ])('ends the stream of a key that %s', async (_, changed, code) => {
    const handlers = fake()
    const c = await client(await serve(handlers))
    const stream = c.subscribeMaps([{ what: 'osdmap', start: 1 }])[Symbol.asyncIterator]()
    const next = stream.next()
    await until(() => handlers.subscriptions.length === 1)
    handlers.lookupKey = () => changed
    handlers.subscriptions[0]?.session.send('OsdMaps', { newest: 1 })
    await expect(next).rejects.toMatchObject({ code })
    expect(handlers.gone).toHaveLength(1)
  })

  it('gives up a subscriber that vanished without a word', async () => {
    const handlers = fake()
    const to = await serve(handlers, { keepaliveMs: 200 })
    // A network that swallows everything from some moment on, and closes nothing.
    const ends: Socket[] = []
    const wire = createServer((socket) => {
      const onward = connect(to.port, to.host)
      ends.push(socket, onward)
      for (const end of [socket, onward]) end.on('error', () => {})
      socket.pipe(onward).pipe(socket)
    })
    await new Promise<void>((resolve) => wire.listen(0, '127.0.0.1', resolve))
    stops.push(() => {
      for (const end of ends) end.destroy()
      wire.close()
    })
    const through = await client({ host: '127.0.0.1', port: (wire.address() as AddressInfo).port })
    const next = through
      .subscribeMaps([{ what: 'osdmap', start: 1 }])
      [Symbol.asyncIterator]()
      .next()
    next.catch(() => {})
    await until(() => handlers.subscriptions.length === 1)
    for (const end of ends) end.unpipe().resume()
    await until(() => handlers.gone.length === 1)
    expect(handlers.subscriptions[0]?.session.closed).toBe(true)
  })

  it('holds back what a client does not read', async () => {
    const handlers = fake()
    const c = await client(await serve(handlers))
    const stream = c.subscribeMaps([{ what: 'osdmap', start: 1 }])[Symbol.asyncIterator]()
    const first = stream.next()
    await until(() => handlers.subscriptions.length === 1)
    const { session } = handlers.subscriptions[0] as Fake['subscriptions'][number]
    const crush = new Uint8Array(1 << 20)
    for (let i = 0; i < 100 && session.pendingBytes === 0; i++) session.send('OsdMaps', { full: [{ epoch: i, crush }] })
    expect(session.pendingBytes).toBeGreaterThan(0)
    await first
    await stream.return?.()
  })

  it('refuses wrong keys, unknown names, unsigned calls, replays, and what the caps do not allow', async () => {
    const handlers = fake()
    const to = await serve(handlers)
    const unauthenticated = { code: grpc.status.UNAUTHENTICATED }
    await expect((await client(to, 'client.admin', new Uint8Array(32))).status()).rejects.toMatchObject(unauthenticated)
    await expect((await client(to, 'client.nobody')).status()).rejects.toMatchObject(unauthenticated)
    const weak = await client(to, 'client.weak')
    await expect(
      weak
        .subscribeMaps([{ what: 'osdmap', start: 0 }])
        [Symbol.asyncIterator]()
        .next(),
    ).rejects.toMatchObject({
      code: grpc.status.PERMISSION_DENIED,
    })
    const admin = await client(to)
    await expect(
      admin
        .subscribeMaps([{ what: 'secrets', start: 0 }])
        [Symbol.asyncIterator]()
        .next(),
    ).rejects.toMatchObject({
      code: grpc.status.INVALID_ARGUMENT,
    })
    const raw = new grpc.Client(`${to.host}:${to.port}`, grpc.credentials.createInsecure())
    stops.push(() => raw.close())
    const call = (metadata: grpc.Metadata, body: Buffer): Promise<number> =>
      new Promise((resolve) => {
        const same = (b: Buffer): Buffer => b
        raw.makeUnaryRequest('/sepiola.MonApi/Command', same, same, body, metadata, (error) => resolve(error?.code ?? 0))
      })
    const body = Buffer.from(pb.CommandRequest.encode({ cmd: '{"prefix":"x"}' }))
    expect(await call(new grpc.Metadata(), body)).toBe(grpc.status.UNAUTHENTICATED)
    const signed = sign(secret, '/sepiola.MonApi/Command', entity('client.admin'), Date.now(), new Uint8Array(16), body)
    const metadata = new grpc.Metadata()
    for (const [key, value] of Object.entries(signed)) metadata.set(`sepiola-${key}`, value)
    expect(await call(metadata, Buffer.from(pb.CommandRequest.encode({ cmd: '{"prefix":"y"}' })))).toBe(grpc.status.UNAUTHENTICATED)
    expect(handlers.commands).toEqual([])
    expect(await call(metadata, body)).toBe(0)
    expect(await call(metadata, body)).toBe(grpc.status.UNAUTHENTICATED)
    expect(handlers.commands).toHaveLength(1)
    const notJson = Buffer.from(pb.CommandRequest.encode({ cmd: 'status' }))
    const again = sign(secret, '/sepiola.MonApi/Command', entity('client.admin'), Date.now(), new Uint8Array(16).fill(1), notJson)
    for (const [key, value] of Object.entries(again)) metadata.set(`sepiola-${key}`, value)
    expect(await call(metadata, notJson)).toBe(grpc.status.INVALID_ARGUMENT)
  })

  it('says when its port is taken', async () => {
    const to = await serve(fake())
    await expect(createGrpcServer({ env, at: to, handlers: fake(), log: silentLogger })).rejects.toMatchObject({ code: 'EBUSY' })
  })
})

describe('requests that a gRPC library would not send', () => {
  function framed(message: Uint8Array, compressed = 0): Buffer {
    const prefix = Buffer.of(compressed, 0, 0, 0, 0)
    prefix.writeUInt32BE(message.length, 1)
    return Buffer.concat([prefix, message])
  }
  /** @returns a function that opens a call, signed for `message`. */
  function caller(to: { port: number }) {
    const session = http2.connect(`http://127.0.0.1:${to.port}`, { maxSessionMemory: 1000 }).on('error', () => {})
    stops.push(() => session.destroy())
    return (method: string, message: Uint8Array, key = secret) => {
      const path = `/sepiola.MonApi/${method}`
      const signed = Object.entries(sign(key, path, entity('client.admin'), Date.now(), env.random.bytes(16), message))
      const headers = Object.fromEntries(signed.map(([name, value]) => [`sepiola-${name}`, value]))
      const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers })
      const status = new Promise<number>((resolve) => {
        for (const event of ['response', 'trailers']) stream.on(event, (got) => 'grpc-status' in got && resolve(Number(got['grpc-status'])))
      })
      stream.on('error', () => {}).resume()
      return { stream, status, send: (bytes: Buffer) => stream.end(bytes) && status }
    }
  }
  const command = (bytes: number) => pb.CommandRequest.encode({ cmd: '{"prefix":"x"}', data: new Uint8Array(bytes) })

  it('survives a refusal that quotes an unpaired surrogate', async () => {
    const c = await client(await serve(fake()))
    await expect(c.command({ prefix: 'status', '\ud83d': {} })).rejects.toMatchObject({ code: grpc.status.INVALID_ARGUMENT })
  })

  it('checks the signature before it decodes, and limits the items', async () => {
    const handlers = fake()
    const call = caller(await serve(handlers))
    const broken = Uint8Array.of(10, 100)
    expect(await call('Command', broken, new Uint8Array(32)).send(framed(broken))).toBe(grpc.status.UNAUTHENTICATED)
    const many = pb.SubscribeRequest.encode({ what: Array.from({ length: 65 }, () => ({ what: 'osdmap' })) })
    expect(await call('SubscribeMaps', many).send(framed(many))).toBe(grpc.status.INTERNAL)
    expect(handlers.subscriptions).toEqual([])
  })

  it('takes one complete message, and limits its expansion', async () => {
    const call = caller(await serve(fake()))
    const [small, large] = [command(100_000), command(2 << 20)]
    for (const compress of [gzipSync, deflateSync]) expect(await call('Command', small).send(framed(compress(small), 1))).toBe(0)
    expect(await call('Command', large).send(framed(large))).toBe(0)
    expect(await call('Command', large).send(framed(gzipSync(large), 1))).toBe(grpc.status.RESOURCE_EXHAUSTED)
    for (const bytes of [Buffer.alloc(0), framed(small).subarray(0, 9), Buffer.concat([framed(small), framed(small)])])
      expect(await call('Command', small).send(bytes)).toBe(grpc.status.INTERNAL)
  })

  it('refuses the oldest incomplete request when too many are open', async () => {
    const to = await serve(fake())
    const message = command(0)
    const oldest = caller(to)('Command', message)
    await new Promise((sent) => oldest.stream.write(Buffer.of(0), sent))
    expect((await (await client(to)).status()).fsid).toBe('f')
    for (let i = 0; i < 11; i++) {
      const call = caller(to)
      for (let j = 0; j < 240; j++) call('Command', message)
    }
    expect(await oldest.status).toBe(grpc.status.RESOURCE_EXHAUSTED)
    expect(await caller(to)('Command', message).send(framed(message))).toBe(0)
  })
})

describe('signatures', () => {
  const body = utf8('body')
  const name = entity('client.admin')
  const at = 10_000_000
  it('count once, inside the window', () => {
    const checker = new SignatureChecker(() => [secret])
    const call = (nonce: number, stamp = at): ReturnType<typeof sign> =>
      sign(secret, '/m', name, stamp, new Uint8Array(16).fill(nonce), body)
    expect(checker.check('/m', call(1), body, at)).toMatchObject({ name })
    expect(checker.check('/m', call(1), body, at)).toEqual({
      refused: 'this call is a replay; sign the call again with a new nonce',
    })
    expect(checker.check('/m', call(1), body, at + WINDOW_MS)).toEqual({
      refused: 'this call is a replay; sign the call again with a new nonce',
    })
    expect(checker.check('/m', call(1), body, at + WINDOW_MS + 1)).toEqual({
      refused: "the timestamp differs from the monitor's clock by 60 s; check the client's clock",
    })
    expect(checker.check('/m', call(2, at + WINDOW_MS + 1), body, at)).toMatchObject({
      refused: expect.stringMatching(/timestamp differs/),
    })
    expect(checker.check('/m', call(3), body, at + WINDOW_MS)).toMatchObject({ name })
    expect(checker.check('/other', call(4), body, at)).toEqual({ refused: 'client.admin: unknown name or wrong key' })
    expect(checker.check('/m', { ...call(5), nonce: 'xx' }, body, at)).toMatchObject({ refused: expect.stringMatching(/a call requires/) })
  })
})
