// However many transfers of one sender stall, other senders keep a share of each limit.
import { once } from 'node:events'
import { connect } from 'node:net'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { MemoryBudget } from '../../../../src/rgw/common/memory-budget.ts'
import { SINGLE_THREAD } from '../../../../src/rgw/common/threads/mod.ts'
import { Admission, Admissions } from '../../../../src/rgw/http/server/admission.ts'
import { defaultHttpLimits } from '../../../../src/rgw/http/server/limits.ts'
import { type Begun, Client, whole } from '../../../support/races/site.ts'
import { credentials, startFixture } from '../harness.ts'
import { csvOf, perform, prepareTransfers, RawClient, type Transfer, until, untilIdle } from '../transfers.ts'

const LIMIT = 8
const fixture = await startFixture({ limits: { maxBodies: LIMIT, maxSlowDownloads: LIMIT, maxRequests: LIMIT } })
const { uploads } = await prepareTransfers(fixture, csvOf(256 << 10))
const own = new Client(fixture.rgw.endpoint, credentials)
const other = new Client(fixture.rgw.endpoint, { accessKeyId: 'other', secretAccessKey: 'the-other-secret' })
const LARGE = Buffer.alloc(12 << 20)
beforeAll(async () => {
  await fixture.rgw.users.create({ uid: 'other', displayName: 'Other', accessKey: 'other', secretKey: 'the-other-secret' })
  await other.must('PUT /of-other')
  await other.must('PUT /of-other/large', { body: LARGE })
  await own.must('PUT /transfers/large', { body: LARGE })
})
afterAll(() => fixture.stop())

/** Sends half of a body, once the gateway waits for it. @returns the first status, which is 100 unless the request is refused. */
async function stall(client: RawClient, { head, body, status }: Transfer): Promise<string> {
  await client.send({ head: Buffer.concat([head.subarray(0, -2), Buffer.from('expect: 100-continue\r\n\r\n')]), body, status }, 0)
  const [first] = await once(client.socket.resume(), 'data')
  client.socket.write(body.subarray(0, body.length >> 1))
  return String(first).slice(9, 12)
}

async function expectOtherIsServed(): Promise<void> {
  expect((await (await other.stall('PUT /of-other/key', { body: 'other' })).finish()).status).toBe(200)
  expect((await other.must('GET /of-other/large')).body.length).toBe(LARGE.length)
  await other.must('GET /of-other')
}

const withBody = Object.entries(uploads).filter(([name, path]) => path(false).body.length > 0 && !name.includes('100-continue'))

test.for(withBody)('%s: a sender whose uploads stall fills the limit, and others are still served', async ([name, path]) => {
  const clients = Array.from({ length: LIMIT + 1 }, () => new RawClient(fixture))
  const last = clients.at(-1) as RawClient
  for (const client of clients.slice(0, -1)) expect(await stall(client, path(false))).toBe('100')
  // A form names its sender in its body.
  if ((await stall(last, path(false))) !== '503') expect(String((await once(last.socket, 'data'))[0])).toMatch(/^HTTP.1.1 503/)
  await expectOtherIsServed()
  for (const { socket } of clients) socket.destroy()
  await untilIdle(fixture, name)
  expect((await perform(fixture, path(false))).status).toBe(path(false).status)
})

test('a sender whose downloads stall fills the limit, and others are still served', async () => {
  const stalled: Begun[] = []
  // A download counts as stalled only once its socket is full.
  const isRefused = async (): Promise<boolean> => {
    const begun = await own.begin('GET /transfers/large')
    if (begun.status === 200) stalled.push(begun)
    return begun.status === 503 && String((await whole(begun)).body).includes('too many downloads')
  }
  await expect.poll(isRefused, { timeout: 30_000 }).toBe(true)
  await expectOtherIsServed()
  for (const begun of stalled) expect((await whole(begun)).body.length).toBe(LARGE.length)
})

test('a sender whose requests wait for the cluster fills the limit, and others are still served', async () => {
  const { promise: released, resolve: release } = Promise.withResolvers<void>()
  let held = 0
  fixture.rados.delay = async ({ oid }) => void (oid.endsWith('held') && ++held && (await released))
  const waiting = Array.from({ length: LIMIT }, () => own.send('GET /transfers/held'))
  await until(() => held === LIMIT, 'the requests wait')
  expect((await own.send('GET /transfers/plain')).status).toBe(503)
  await expectOtherIsServed()
  release()
  for (const { status } of await Promise.all(waiting)) expect(status).toBe(404)
})

test.runIf(process.platform === 'linux')('an address that holds all connections leaves some to other addresses', async () => {
  const narrow = await startFixture({ limits: { maxConnections: LIMIT } })
  onTestFinished(() => narrow.stop())
  const isServed = (localAddress: string): Promise<boolean> =>
    new Promise((resolve) => {
      const socket = connect({ host: '127.0.0.1', port: Number(new URL(narrow.rgw.endpoint).port), localAddress })
      socket
        .on('error', () => {})
        .on('close', () => resolve(false))
        .on('data', () => resolve(true))
      // The second request stays incomplete, and so keeps the connection.
      socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\nGET')
      onTestFinished(() => void socket.destroy())
    })
  for (let n = 0; n < LIMIT; n++) expect(await isServed('127.0.0.1')).toBe(true)
  expect([await isServed('127.0.0.1'), await isServed('127.0.0.2')]).toEqual([false, true])
})

test('with the default limits, neither one user nor any number of addresses takes the share of a user', () => {
  const all = new Admissions(defaultHttpLimits, SINGLE_THREAD)
  const budget = new MemoryBudget(createNodeEnv(), 1 << 20)
  const admitted: Admission[] = []
  /** @returns the number of transfers that were admitted. */
  function fill(kind: 'upload' | 'download', uid: string | undefined): number {
    for (let n = 0; ; n++) {
      const admission = new Admission(all, budget.open(), kind === 'upload')
      try {
        admission.begin()
        admission.identify(uid, `address ${n}`)
        if (kind === 'upload') admission.beginBody(undefined)
        else admission.beginDownload(undefined)
      } catch {
        admission.end()
        return n
      }
      if (kind === 'download') admission.countDownload(1)
      admitted.push(admission)
    }
  }
  expect([fill('upload', 'greedy'), fill('download', 'greedy')]).toEqual([4096, 2048])
  expect([fill('upload', undefined), fill('upload', 'modest')]).toEqual([512, 64])
  for (const admission of admitted) admission.end()
  expect([all.requests.get(), all.bodies.get(), all.requests.get('user greedy'), all.bodies.get('user greedy')]).toEqual([0, 0, 0, 0])
})

test('senders take turns in the queue for memory', async () => {
  const budget = new MemoryBudget(createNodeEnv(), 2 << 20)
  const holder = budget.open()
  holder.charge(2 << 20)
  let order = ''
  const reservations = [...'aaaaaabbc'].map(async (sender) => {
    using account = Object.assign(budget.open(), { sender })
    await account.reserve(1 << 20)
    order += sender
  })
  holder.close()
  await Promise.all(reservations)
  expect(order).toBe('aabcabaaa')
})
