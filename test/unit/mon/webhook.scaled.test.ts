// The health webhook, on the production monitors in simulation.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { pb } from '../../../proto/mod.ts'
import type { WebhookStatus } from '../../../src/base/commands/replies.ts'
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { mayRun, parseMonCaps } from '../../../src/mon/core/auth/caps.ts'
import { seedsFor } from '../../support/seeds.ts'

const SECRET_URL = 'https://hooks.example/PATHSECRET?QUERYSECRET'
interface Event {
  readonly id: number
  readonly type: string
  readonly raised: readonly string[]
  readonly cleared: readonly string[]
  readonly dropped: number
}

async function boot(seed: number, mons: number) {
  const cluster = new SimCluster({ seed, mons, osds: 0, store: 'memory', commitMs: 1, options: {} })
  const { world } = cluster
  const receiver = { events: [] as Event[], attempts: 0, reply: (): number | 'refuses' | 'hangs' => 204 }
  cluster.postJson = async (url, token, body, signal) => {
    expect([url, token]).toEqual([SECRET_URL, 'TOKENSECRET'])
    receiver.attempts++
    const reply = receiver.reply()
    if (reply === 'refuses') throw Object.assign(new Error(`cannot reach ${url}`), { code: 'ECONNREFUSED' })
    if (reply === 'hangs') return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))
    if (reply === 204) receiver.events.push(JSON.parse(body))
    return reply
  }
  await cluster.mkfs()
  cluster.startAll()
  const rados = await world.run(cluster.connect('client.test'))
  const ask = async (prefix: string, args: object = {}, input = '') => {
    const { rc, outs, out } = await world.run(rados.monCommand({ prefix, ...args, format: 'json' }, utf8(input)))
    return rc < 0 ? Promise.reject(new Error(outs)) : outs + fromUtf8(out)
  }
  const show = async (): Promise<WebhookStatus> => JSON.parse(await ask('health webhook show'))
  const set = await ask('health webhook set', { url: SECRET_URL }, 'TOKENSECRET\n')
  return { cluster, world, receiver, ask, show, set }
}

const seeds = seedsFor({ short: 1, campaign: 50 })
test.each(seeds)('every lasting change arrives in order, although leaders crash and the receiver fails (seed %i)', async (seed) => {
  const { cluster, world, receiver, ask, show } = await boot(seed, 3)
  const random = new SimRandom(seed, 'webhook')
  receiver.reply = () => random.pick([204, 500, 302, 'refuses', 'hangs'] as const)
  for (const prefix of ['osd set', 'osd unset', 'osd set']) {
    await ask(prefix, { key: 'noout' })
    await world.run(random.below(8000))
    const leader = [...cluster.monitors.values()].find(({ isLeader }) => isLeader)
    cluster.kill(`mon.${leader?.name}`, { powerLoss: true })
    await world.run(random.below(3000))
    cluster.startAll()
    await world.run(12_000)
  }
  receiver.reply = () => 204
  while ((await show()).queued > 0) await world.run(2000)
  const events = [...new Map(receiver.events.map((event) => [event.id, event])).values()]
  expect(events.map(({ id }) => id)).toEqual(events.map((_, i) => i + 1))
  // A repeated event is identical.
  for (const event of receiver.events) expect(event).toEqual(events[event.id - 1])
  const changes = events.flatMap(({ raised, cleared }) => [...raised.map((code) => `+${code}`), ...cleared.map((code) => `-${code}`)])
  expect(changes.filter((one) => one.endsWith('OSDMAP_FLAGS'))).toEqual(['+OSDMAP_FLAGS', '-OSDMAP_FLAGS', '+OSDMAP_FLAGS'])
  expect(cluster.violations).toEqual([])
})

test('the queue is bounded, retries slow down, and no output or log has the secrets', async () => {
  const { world, receiver, ask, show, set } = await boot(1, 1)
  receiver.reply = () => 'refuses'
  await ask('health mute', { code: 'TOO_FEW_OSDS', sticky: true })
  for (let n = 0; n < 103; n++) await ask('health webhook test')
  receiver.attempts = 0
  await world.run(30_000)
  expect(receiver.attempts).toBeLessThan(7)
  const status = await show()
  expect(status).toMatchObject({
    origin: 'https://hooks.example',
    queued: 100,
    dropped: 3,
    last_error: 'the request failed (ECONNREFUSED)',
  })
  const log = await ask('log last', { num: 1000, channel: '*' })
  expect(log).toMatch(/cannot call the health webhook/)
  expect([set, JSON.stringify(status), log, await ask('report'), await ask('config-key dump'), ...world.logLines].join()).not.toMatch(
    /SECRET/,
  )
  receiver.reply = () => 204
  await ask('health webhook test')
  await world.run(1000)
  expect(receiver.events[0]).toMatchObject({ id: 5, type: 'test' })
  await ask('health webhook rm')
  expect(await show()).toMatchObject({ origin: null, queued: 0 })
  await expect(ask('health webhook test')).rejects.toThrow(/no health webhook is set/)
  for (const [url, token, why] of [
    ['ftp://hooks.example/SECRET', '', /^invalid webhook URL: expected up to 2048 characters that begin with http:\/\/ or https:\/\/$/],
    [`https://hooks.example/${'x'.repeat(2048)}`, '', /invalid webhook URL/],
    [SECRET_URL, 'a\r\nHost: b', /invalid webhook token/],
    ['https://a:b@hooks.example', 'c', /both a token and a user/],
  ] as const)
    await expect(ask('health webhook set', { url }, token)).rejects.toThrow(why)
})

test('a muted check and a brief change cause no event', async () => {
  const { world, receiver, ask } = await boot(1, 1)
  await ask('health mute', { code: 'TOO_FEW_OSDS', sticky: true })
  await ask('osd set', { key: 'noout' })
  await world.run(2000)
  await ask('osd unset', { key: 'noout' })
  await world.run(10_000)
  expect(receiver.events).toEqual([])
})

test("a gateway's key cannot direct the monitors' requests", () => {
  const may = (verb: string, permission: 'r' | 'rw') => mayRun(parseMonCaps('allow rw')!, { prefix: `health webhook ${verb}`, permission })
  expect([may('set', 'rw'), may('test', 'rw'), may('rm', 'rw'), may('show', 'r')]).toEqual([false, false, false, true])
})

test('the stored records of the webhook and of a recovery have these bytes', () => {
  const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
  const state = { version: 1, url: 'u', token: 't', reported: { A: 'B' }, firstId: 2, nextId: 3, dropped: 4 }
  expect(hex(pb.HealthWebhookState.encode(state))).toBe('08011201751a017422060a0141120142280230033804')
  expect(hex(pb.MonMap.encode({ recovery: { epoch: 1, osdEpoch: 2, osdModifiedMs: 3 } }))).toBe('3a06080110021803')
  expect(hex(pb.OsdMapOffer.encode({ osd: 1, oldest: 2, newest: 3, maps: [Uint8Array.of(4)] }))).toBe('080110021803220104')
})
