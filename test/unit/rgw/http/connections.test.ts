// The gateway's connections: when they close, the memory that they hold, and large bodies.
import { hash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { httpTime } from '../../../../src/rgw/http/response.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { sendSigned } from '../wire.ts'

let fixture: Fixture
beforeAll(async () => {
  const rgw = { unsignedIsInitialUser: true, buckets: ['bkt'] }
  fixture = await startFixture({ rgw, limits: { drainBytes: 1 << 20 } })
})
afterAll(() => fixture.stop())

/** @returns all that came until the gateway closed. */
function open(first: string | Uint8Array, { rgw } = fixture): { socket: Socket; answer: Promise<string> } {
  const socket = connect(Number(new URL(rgw.endpoint).port), '127.0.0.1')
  const chunks: Buffer[] = []
  socket.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', () => {})
  socket.write(first)
  return { socket, answer: new Promise((resolve) => socket.on('close', () => resolve(Buffer.concat(chunks).toString('latin1')))) }
}
const statuses = (answers: string): string[] => [...answers.matchAll(/HTTP\/1\.1 (\d{3}) /g)].map(([, status]) => status as string)
const LAST = 'GET /bkt/absent HTTP/1.1\r\nConnection: close\r\n\r\n'
const put = (path: string, length: number, more = ''): string => `PUT ${path} HTTP/1.1\r\nContent-Length: ${length}\r\n${more}\r\n`

test('many pipelined requests, with small, large and unwanted bodies, get their responses in order', async () => {
  const bodies = [0, 1, 5000, 70_000, 300_000, 2_000_000, 3].map((length) => randomBytes(length).toString('hex').slice(length))
  const unwanted = `${put('/absent/k', 100_000)}${LAST.padEnd(100_000)}`
  const requests = bodies.map((body) => `${put('/bkt/k', body.length)}${body}${unwanted}GET /bkt/k HTTP/1.1\r\n\r\n`)
  const answers = await open(requests.join('') + LAST).answer
  expect(statuses(answers)).toEqual([...bodies.flatMap(() => ['200', '404', '200']), '404'])
  const got = answers.split('HTTP/1.1 ').filter((_, n) => n > 0 && n % 3 === 0)
  expect(got.map((answer) => hash('md5', answer.split('\r\n\r\n')[1] ?? ''))).toEqual(bodies.map((body) => hash('md5', body)))
})

test('small answers that a client is slow to take stay as they were made', async () => {
  const bodies = ['a', 'b'].map((letter) => letter.repeat(12_000))
  for (const [n, body] of bodies.entries()) await sendSigned(fixture, 'PUT', `/bkt/${n}`, { body })
  const clients = bodies.map((_, n) => open(`GET /bkt/${n} HTTP/1.1\r\n\r\n`.repeat(1000) + LAST))
  for (const { socket } of clients) socket.pause()
  let served = -1
  const isStalled = (): boolean => {
    const before = served
    served = fixture.rgw.counters.dump().operations['GetObject']?.sent_bytes ?? 0
    return served === before
  }
  await expect.poll(isStalled, { timeout: 20_000 }).toBe(true)
  for (const { socket } of clients) socket.resume()
  for (const [n, { answer }] of clients.entries()) expect((await answer).split(`\r\n\r\n${bodies[n]}HTTP`).length).toBe(1001)
})

test('a connection ends behind an answer in HTTP/1.0, a broken chunk, and too much of an unwanted body', async () => {
  expect(await open('GET /bkt/absent HTTP/1.0\r\n\r\n').answer).toMatch(/^HTTP\/1\.1 404 [\s\S]*\r\nConnection: close\r\n/)
  const chunked = 'PUT /bkt/absent HTTP/1.1\r\nTransfer-Encoding: chunked\r\nx-amz-decoded-content-length: 1\r\n\r\n1\r\na\r\n'
  expect(statuses(await open(`${chunked}x\r\n${LAST}`).answer)).toEqual(['400'])
  const { socket, answer } = open(put('/absent/k', 2 << 20))
  await once(socket, 'data')
  socket.write(' '.repeat(2 << 20) + LAST)
  expect(statuses(await answer)).toEqual(['404'])
  expect((await sendSigned(fixture, 'GET', '/bkt/absent')).status).toBe(404)
})

test("a connection that has yet to bring a request outlives a leap of the cluster's clock", async () => {
  const real = createNodeEnv()
  const headMs = 54_321
  const delays: number[] = []
  const timers: typeof real.timers = {
    ...real.timers,
    after(ms, run) {
      delays.push(ms)
      return real.timers.after(ms, run)
    },
  }
  const leaping = await startFixture({ rgw: { env: { ...real, timers }, unsignedIsInitialUser: true }, limits: { headMs } })
  onTestFinished(() => leaping.stop())
  const { socket, answer } = open('', leaping)
  await once(socket, 'connect')
  socket.write(LAST)
  expect(statuses(await answer)).toEqual(['404'])
  expect(delays).not.toContain(headMs)
})

test('an unused connection is closed without a response', async () => {
  const hasty = await startFixture({ limits: { headMs: 50 } })
  onTestFinished(() => hasty.stop())
  expect(await open('', hasty).answer).toBe('')
})

test('a head that does not come to its end is refused, and so is a connection too many', async () => {
  const [hasty, narrow] = await Promise.all([startFixture({ limits: { headMs: 50 } }), startFixture({ limits: { maxConnections: 1 } })])
  onTestFinished(async () => void (await Promise.all([hasty.stop(), narrow.stop()])))
  expect(statuses(await open('GET / HTTP/1.1\r\nA', hasty).answer)).toEqual(['400'])
  const first = open('GET / HTTP/1.1\r\n\r\n', narrow)
  await once(first.socket, 'data')
  expect(await open(LAST, narrow).answer).toBe('')
  first.socket.destroy()
  await expect.poll(async () => statuses(await open(LAST, narrow).answer), { timeout: 20_000 }).toEqual(['404'])
})

test('a large body is checked like any other', async () => {
  const body = randomBytes((5 << 20) + 1)
  const other = { sha256: hash('sha256', ''), md5: hash('md5', '', 'base64') }
  const answers = await Promise.all([
    sendSigned(fixture, 'PUT', '/bkt/right', { body }),
    sendSigned(fixture, 'PUT', '/bkt/wrong', { body, sha256: other.sha256 }),
    sendSigned(fixture, 'PUT', '/bkt/wrong', { body, headers: { 'content-md5': other.md5 } }),
  ])
  expect(answers.map(({ code, headers }) => code ?? headers['etag'])).toEqual([
    `"${hash('md5', body)}"`,
    'XAmzContentSHA256Mismatch',
    'BadDigest',
  ])
  expect((await sendSigned(fixture, 'GET', '/bkt/wrong')).status).toBe(404)
})

test('times are written as JavaScript writes them', () => {
  const times = [0, -1, 999, 86_399_999, 86_400_000, 1e12 + 0.5, 1_709_251_199_000, 253_402_300_799_000]
  expect(times.map(httpTime)).toEqual(times.map((ms) => new Date(ms).toUTCString()))
})
