// The listener for Ceph's clients, on virtual time. Recorded client connections are replayed to it, unchanged and modified.
import { expect, test } from 'vitest'
import { EMPTY_BYTES, Options, silentLogger, utf8 } from '../../../../src/base/mod.ts'
import * as cephx from '../../../../src/ceph/auth/cephx.ts'
import { bits64, type Codec, decode, EntityKind, encode } from '../../../../src/ceph/encoding/mod.ts'
import { control } from '../../../../src/ceph/messenger/control.ts'
import { Tag } from '../../../../src/ceph/messenger/frames.ts'
import { authenticateByKey, CephListener, type CephSession } from '../../../../src/ceph/mod.ts'
import type { Connection } from '../../../../src/env/mod.ts'
import { SimWorld } from '../../../../src/env/sim/mod.ts'
import { parseKey } from '../../../../src/msg/mod.ts'
import { headOf, readFrames, recording, said, writeFrames } from './recorded.ts'

const BANNER_BYTES = 26
const open = recording('sessions/rados-put.json')
const keyed = recording('sessions/cephx-rados-put.json')
/** Its third connection requests the tickets. */
const withKey = (frame: string, from = 'client'): Uint8Array => said(keyed, from, frame, 3)
const withoutKey = ['banner', 'HELLO', 'AUTH_REQUEST', 'AUTH_SIGNATURE', 'CLIENT_IDENT', 'MESSAGE'].map((frame) =>
  said(open, 'client', frame),
)
const proving = ['banner', 'HELLO', 'AUTH_REQUEST', 'AUTH_REQUEST_MORE'].map((frame) => withKey(frame))

function changed<T>(frame: Uint8Array, table: Codec<T, never>, change: (value: T) => T): Uint8Array {
  const read = readFrames(frame)[0]!
  return writeFrames([{ ...read, head: encode(table as Codec<T>, change(decode(table, read.head))) }])
}

function monitor(options: Record<string, unknown> = {}) {
  const world = new SimWorld({ seed: 1 })
  const plain = world.process('mon')
  // With the recorded challenge, the recorded proof holds.
  const challenge = encode(bits64, decode(cephx.challenge, decode(control.authReplyMore, headOf(withKey('AUTH_REPLY_MORE', 'mon')))).value)
  const env = { ...plain, random: { float: () => 0, below: () => 7, bytes: (n: number) => (n === 8 ? challenge : plain.random.bytes(n)) } }
  const state = { inQuorum: true, log: [] as string[], heard: [] as (number | string)[], sessions: [] as CephSession[] }
  const cephListener = new CephListener({
    env,
    options: new Options({ auth_service_required: 'cephx none', ...options }),
    log: { ...silentLogger, warn: (_, text) => void state.log.push(text) },
    self: { kind: EntityKind.mon, id: 0, nonce: 0 },
    auth: authenticateByKey({
      env,
      monSecret: utf8('monitors'),
      lookupKey: () => ({ secret: parseKey(keyed['key of client.admin']), caps: { mon: 'allow r' } }),
      isCurrent: () => state.inQuorum,
      ticketLifeMs: () => 60_000,
      sealForOsds: () => utf8('ticket'),
    }),
    serve(session) {
      state.sessions.push(session)
      return { onMessage: ({ type }) => void state.heard.push(type), onEnd: (reason) => void state.heard.push(reason) }
    },
  })
  const dial = ([first, ...rest]: readonly Uint8Array[]) => {
    const written: Uint8Array[] = []
    const client = {
      remote: { host: '10.0.0.1', port: 1 },
      bufferedBytes: 0,
      isCut: false,
      onData: undefined as Connection['onData'],
      write: (chunks: readonly Uint8Array[]) => void written.push(Buffer.concat(chunks)),
      destroy: () => void (client.isCut = true),
      lastTag: () => readFrames(Buffer.concat(written).subarray(BANNER_BYTES)).at(-1)?.tag,
    }
    cephListener.accept(client as unknown as Connection, first!)
    for (const chunk of rest) client.onData?.(chunk)
    return client
  }
  return { state, dial, pass: (ms: number) => world.run(world.sleep(ms)) }
}

test('a client gets its session though it comes byte by byte, and its keepalives are answered', async () => {
  const { state, dial, pass } = monitor()
  const keepalive = writeFrames([{ tag: Tag.keepalive, head: new Uint8Array(8), front: EMPTY_BYTES, data: EMPTY_BYTES }])
  const client = dial([...Buffer.concat([...withoutKey, keepalive])].map((byte) => Uint8Array.of(byte)))
  await pass(60_000)
  expect([state.heard, client.lastTag(), client.isCut]).toEqual([[5], Tag.keepaliveAck, false])
})

const ident = (change: object): Uint8Array[] =>
  withoutKey.with(
    4,
    changed(withoutKey[4]!, control.clientIdent, (all) => ({ ...all, ...change })),
  )
const reclaiming = changed(proving[2]!, control.authRequest, (all) => ({
  ...all,
  payload: encode(cephx.introduction, { ...decode(cephx.introduction, all.payload), globalId: 2 ** 48 + 1 }),
}))

test.each([
  ['are disabled', withoutKey, { ms_ceph_protocol: false }],
  ['messenger v1', [utf8('ceph v027')], {}],
  ['revision 1', withoutKey.with(0, withoutKey[0]!.with(10, 0)), {}],
  ['expected the frame authRequest', withoutKey.toSpliced(2, 2), {}],
  ['method or connection mode', withoutKey, { auth_service_required: 'cephx' }],
  ['method or connection mode', proving, { ms_service_mode: 'secure' }],
  ['upgrade it to Ceph 14', ident({ supported: 0n }), {}],
  ['earlier instance', ident({ dialled: { kind: 2, host: '127.0.0.1', port: 1, nonce: 9 } }), {}],
  ['without the matching ticket', proving.with(2, reclaiming), {}],
  ['signature does not match', [...proving, withKey('AUTH_SIGNATURE'), withKey('CLIENT_IDENT')], {}],
])('a client is rejected after a delay, and the log says "%s"', async (reason, frames, options) => {
  const { state, dial, pass } = monitor(options)
  const client = dial(frames)
  expect(client.isCut).toBe(false)
  await pass(11_000)
  expect([state.log, state.sessions, client.isCut]).toEqual([[expect.stringContaining(reason)], [], true])
})

test('clients of messenger v1 are told which option they need, at most once per second', async () => {
  const { state, dial, pass } = monitor()
  for (let second = 0; second < 3; second++) {
    for (let i = 0; i < 20; i++) dial([utf8('ceph v027')])
    await pass(1001)
  }
  await pass(11_000)
  expect(state.log).toEqual(Array(3).fill(expect.stringContaining('add the option ms_mode=prefer-crc')))
})

test('a monitor gives tickets for OSDs only once it is in quorum', async () => {
  const { state, dial, pass } = monitor()
  state.inQuorum = false
  const client = dial(proving)
  await pass(5000)
  expect(client.lastTag()).toBe(Tag.authReplyMore)
  state.inQuorum = true
  await pass(100)
  expect(client.lastTag()).toBe(Tag.authSignature)
})

test('peers that never finish their handshakes do not block other clients', () => {
  const { state, dial } = monitor()
  const idle = Array.from({ length: 600 }, () => dial(withoutKey.slice(0, 1)))
  dial(withoutKey)
  expect([state.sessions.length, idle.filter(({ isCut }) => !isCut).length]).toEqual([1, 511])
})

test('a client that does not read loses its session', async () => {
  const { state, dial, pass } = monitor({ ms_max_send_queue_bytes: 1 << 20 })
  const client = dial(withoutKey)
  client.bufferedBytes = 2 << 20
  state.sessions[0]!.send({ type: 4, version: 1, compat: 1 }, 0, EMPTY_BYTES)
  await pass(10)
  expect([state.heard, client.isCut]).toEqual([[5, 'queue-full'], true])
})
