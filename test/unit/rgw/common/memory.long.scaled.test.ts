// The memory budget: its own rules, and every path through a gateway whose clients stall. The budget's accounting is checked here;
// `npm run bench -- slow-clients` measures a real process.
import * as fc from 'fast-check'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import type { Env } from '../../../../src/env/mod.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { ChunkList } from '../../../../src/rgw/common/chunk-list.ts'
import { MINIMUM_BYTES } from '../../../../src/rgw/common/memory-account.ts'
import { MemoryBudget } from '../../../../src/rgw/common/memory-budget.ts'
import { makeCertificates } from '../../../support/certificates.ts'
import { sized } from '../../../support/size.ts'
import { startFixture } from '../harness.ts'
import { BUCKET, csvOf, perform, prepareTransfers, RawClient, type Transfer, until, untilIdle } from '../transfers.ts'
import { sendSigned } from '../wire.ts'

const MIB = 1 << 20

describe('the budget', () => {
  function budgetOf(maxBytes: number): { budget: MemoryBudget; pass(ms: number): void } {
    let now = 0
    let tick: (() => void) | undefined
    const every: Env['timers']['every'] = (_ms, callback) => {
      tick = callback
      return { cancel: () => (tick = undefined) }
    }
    const env = { clock: { now: () => now, monotonic: () => now }, timers: { ...createNodeEnv().timers, every } }
    const pass = (ms: number): void => {
      now += ms
      tick?.()
    }
    return { budget: new MemoryBudget(env, maxBytes), pass }
  }

  test('transfers exceed it by their minimum at most, and closing their accounts releases everything', async () => {
    const step = fc.record({ who: fc.nat(19), bytes: fc.integer({ min: 1, max: 4 * MIB }), isAhead: fc.boolean() })
    const property = fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
      const { budget } = budgetOf(16 * MIB)
      const accounts = Array.from({ length: 20 }, () => budget.open())
      for (const { who, bytes, isAhead } of steps) {
        const account = accounts[who]!
        if (isAhead) account.takeAhead(bytes)
        else {
          account.release(account.bytes)
          expect(account.takePiece(bytes)).toBeGreaterThanOrEqual(Math.min(bytes, MINIMUM_BYTES))
        }
      }
      expect(budget.peakBytes).toBeLessThanOrEqual(budget.maxBytes + accounts.length * MINIMUM_BYTES)
      for (const account of accounts) account.close()
      for (const account of accounts) account.release(1)
      expect(budget.isIdle).toBe(true)
    })
    await fc.assert(property, { seed: 1, numRuns: 30 })
  })

  test('reservations are granted in order, and end with their client or their timeout', async () => {
    const { budget, pass } = budgetOf(4 * MIB)
    const [holder, gone, first, second] = [budget.open(), budget.open(), budget.open(), budget.open()]
    await holder.reserve(3 * MIB)
    const waits = [gone.tryReserve(2 * MIB, 1000), first.tryReserve(3.5 * MIB, 1000), second.tryReserve(MIB, 1000)]
    gone.isAbandoned = true
    pass(25)
    holder.close()
    pass(1000)
    expect(await Promise.all(waits)).toEqual([false, true, false])
    first.close()
    expect(budget.isIdle).toBe(true)
  })

  test('while transfers fill it, listings run one at a time, and fail only if the queue stops', async () => {
    const { budget, pass } = budgetOf(10 * MIB)
    for (let n = 0; n < 200; n++) budget.open().takePiece(MIB)
    const transferBytes = budget.usedBytes
    const listings = Array.from({ length: 10 }, () => budget.open())
    const waits = listings.map((account) => account.reserve(4 * MIB))
    for (const account of listings.slice(0, -2)) {
      pass(20_000)
      await waits.shift()
      await account.reserve(MIB)
      expect(budget.usedBytes).toBe(transferBytes + 5 * MIB)
      account.close()
    }
    await waits.shift()
    pass(30_000)
    await expect(waits.shift()).rejects.toMatchObject({ code: 'SlowDown' })
  })

  test.each([
    { requests: 40, first: 4 * MIB, second: 16 * MIB },
    { requests: 400, first: MINIMUM_BYTES, second: 2 * MIB },
  ])('$requests requests that wait while they hold memory all finish, and the excess is bounded', async ({ requests, first, second }) => {
    const { budget, pass } = budgetOf(20 * MIB)
    const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))
    let finished = 0
    const request = async (): Promise<void> => {
      using account = budget.open()
      await account.reserve(first)
      await account.reserve(second)
      await turn()
      finished++
    }
    for (let n = 0; n < requests; n++) void request()
    for (let ticks = 0; finished < requests && ticks < 1000; ticks++) await turn().then(() => pass(25))
    expect(finished).toBe(requests)
    expect(budget.peakBytes).toBeLessThanOrEqual(Math.max(budget.maxBytes, requests * MINIMUM_BYTES) + budget.maxBytes + second / 2)
    expect(budget.isIdle).toBe(true)
  })

  test('a stalled client is left alone until memory is short, sheds what it can, and is evicted last', async () => {
    const { budget, pass } = budgetOf(4 * MIB)
    const events: string[] = []
    const stalled = budget.open()
    stalled.charge(4 * MIB)
    stalled.watch({
      sinceMs: 0,
      shed: () => events.push('shed'),
      eviction: { account: stalled, evict: () => events.push('evict') && stalled.close() },
    })
    pass(10_000)
    expect(events).toEqual([])
    const waiting = budget.open().reserve(MIB)
    expect(events).toEqual(['shed'])
    pass(500)
    await waiting
    expect(events.at(-1)).toBe('evict')
  })
})

test('a chunk list keeps its bytes in order, in few chunks however small the pieces are', async () => {
  const property = fc.property(fc.array(fc.oneof(fc.nat(3), fc.nat(5000), fc.constant('shift')), { size: 'large' }), (steps) => {
    const list = new ChunkList()
    const [pushed, shifted]: [Uint8Array[], Uint8Array[]] = [[], []]
    for (const [n, step] of steps.entries()) {
      if (step === 'shift') shifted.push(list.shift() ?? Buffer.alloc(0))
      else list.push(pushed[pushed.push(Buffer.alloc(Number(step), n)) - 1]!)
    }
    expect(Buffer.concat([...shifted, ...list.chunks]).equals(Buffer.concat(pushed))).toBe(true)
    expect(list.chunks.length).toBeLessThanOrEqual(4 + list.bytes / 512)
  })
  await fc.assert(property, { seed: 1, numRuns: 50 })
})

const STRIPE = 512 << 10
const BUDGET = 2 * MIB
const CLIENTS = sized({ long: 3, release: 6 })
const options = { rgw_obj_stripe_size_bytes: STRIPE }
/** More than the kernel buffers for a client that reads nothing. */
const data = csvOf(6 * MIB)
const fixture = await startFixture({ options, limits: { memoryBytesMax: BUDGET } })
afterAll(() => fixture.stop())
const { uploads, downloads } = await prepareTransfers(fixture, data)
const { memory } = fixture.rgw.store
/** A request may hold a few minimal pieces beside the budget: as they arrive, wait for a stripe to fill, and are written. */
const expectBounded = (clients: number): void => expect(memory.peakBytes).toBeLessThanOrEqual(BUDGET + clients * 4 * MINIMUM_BYTES)

async function stall(transfer: Transfer, bodyBytes?: number, at = fixture): Promise<RawClient> {
  const client = new RawClient(at)
  onTestFinished(() => void client.socket.destroy())
  await client.send(transfer, bodyBytes)
  return client
}
const stallMany = (transfer: Transfer, bodyBytes?: number): Promise<RawClient[]> =>
  Promise.all(Array.from({ length: CLIENTS }, () => stall(transfer, bodyBytes)))
const untilAnswered = (clients: readonly RawClient[]): Promise<void> =>
  until(() => clients.every(({ socket }) => socket.read(0) === null && socket.bytesRead > 0), 'each response has begun')

/** Reserves so much that every stalled download must drop its data. */
async function makeMemoryShort(budget = memory, clients = 3): Promise<void> {
  using account = budget.open()
  for (const bytes of [budget.maxBytes / 2, budget.maxBytes / 2 - clients * (MINIMUM_BYTES / 2 + 1024)])
    expect(await account.tryReserve(bytes, 30_000)).toBe(true)
}

const resumable = Object.entries(downloads).filter(([name]) => !/Select|listing/.test(name))
test.each(resumable)('%s: stalled readers give up their memory, and get the right bytes later', async (_name, path) => {
  const transfer = path(false)
  memory.peakBytes = 0
  const clients = await stallMany(transfer)
  await untilAnswered(clients)
  const fast = await perform(fixture, transfer)
  expectBounded(CLIENTS + 1)
  await makeMemoryShort(memory, CLIENTS)
  // The boundary between several ranges differs in each response.
  const bytesOf = ({ body }: typeof fast): Buffer =>
    transfer.expected ? body : Buffer.from(body.toString('latin1').replace(/--\w{16}/g, ''))
  expect(fast.body.length).toBeGreaterThan(data.length - 2001)
  expect(bytesOf(fast).equals(transfer.expected ?? bytesOf(fast))).toBe(true)
  clients.pop()?.socket.resetAndDestroy()
  for (const response of await Promise.all(clients.map((client) => client.response()))) {
    expect(bytesOf(response).length).toBe(bytesOf(fast).length)
    expect(bytesOf(response).equals(bytesOf(fast))).toBe(true)
  }
  await untilIdle(fixture, 'slow downloads')
})

const streamed = Object.entries(uploads).filter(([, path]) => path(false).body.length >= data.length)
test.each(streamed)('%s: stalled writers give up their memory, and store the right bytes later', async (name, path) => {
  const transfer = path(false)
  const sent = transfer.body.length - 100_000
  memory.peakBytes = 0
  const clients = await stallMany(transfer, sent)
  expect((await perform(fixture, transfer)).status).toBe(transfer.status)
  expectBounded(CLIENTS + 1)
  for (const { socket } of clients) socket.write(transfer.body.subarray(sent))
  for (const client of clients) expect((await client.response()).status).toBe(transfer.status)
  await untilIdle(fixture, 'slow uploads')
  if (/SSE-C|part/.test(name)) return
  expect((await sendSigned(fixture, 'GET', `/${BUCKET}/${name === 'form' ? 'form' : 'put'}`)).body === data.toString()).toBe(true)
})

test.each(Object.entries(uploads).filter(([name]) => name.includes('copy')))(
  '%s: many concurrent requests stay within the budget',
  async (_name, path) => {
    const transfer = path(false)
    memory.peakBytes = 0
    const responses = await Promise.all(Array.from({ length: CLIENTS }, () => perform(fixture, transfer)))
    for (const { status, body } of responses) expect([status, body.includes('<Error>')]).toEqual([transfer.status, false])
    expectBounded(2 * CLIENTS)
    await untilIdle(fixture, 'copies')
  },
)

test.each(['Select', 'document'])('%s: a stalled client whose memory cannot be freed is evicted for a waiting request', async (name) => {
  const transfer = (downloads[name] ?? uploads[name])!(false)
  const client = await stall(transfer, name === 'Select' ? undefined : transfer.body.length - 1)
  await until(() => memory.usedBytes >= 256 << 10, 'the request holds memory')
  await makeMemoryShort()
  const { status, body } = await client.response()
  expect(name === 'Select' ? [status, body.includes('Stats')] : [status, body.includes('SlowDown')]).toEqual(
    name === 'Select' ? [200, false] : [503, true],
  )
  await untilIdle(fixture, 'an eviction')
})

test('under TLS a stalled reader gives up its memory too', async () => {
  const tls = makeCertificates('test', ['127.0.0.1'])
  const secure = await startFixture({ options, rados: fixture.rados.another(), limits: { memoryBytesMax: BUDGET }, rgw: { tls } })
  onTestFinished(() => secure.stop())
  const client = new RawClient(secure, tls.ca)
  await client.send(downloads['GET']!(false))
  await until(() => secure.rgw.store.memory.peakBytes >= STRIPE / 2, 'the download has begun')
  await makeMemoryShort(secure.rgw.store.memory)
  expect((await client.response()).body.equals(data)).toBe(true)
  await untilIdle(secure, 'a download under TLS')
})

test('a reader that stays silent is disconnected, on every path', async () => {
  const impatient = await startFixture({ options, rados: fixture.rados.another(), limits: { idleMs: 50 } })
  onTestFinished(() => impatient.stop())
  const paths = Object.entries(downloads).filter(([name]) => !name.includes('listing'))
  await untilAnswered(await Promise.all(paths.map(([, path]) => stall(path(false), undefined, impatient))))
  await untilIdle(impatient, 'silent readers')
})

test('a download that has dropped its data never continues with the bytes of a newer object', async () => {
  const large = await startFixture({
    options: { rgw_obj_stripe_size_bytes: 16 * MIB },
    rgw: { unsignedIsInitialUser: true, buckets: ['bkt'] },
  })
  onTestFinished(() => large.stop())
  const old = csvOf(12 * MIB)
  const get = { head: Buffer.from('GET /bkt/k HTTP/1.1\r\n\r\n'), body: Buffer.alloc(0), status: 200 }
  await sendSigned(large, 'PUT', '/bkt/k', { body: old, sha256: 'UNSIGNED-PAYLOAD' })
  const [retagged, replaced] = [await stall(get, 0, large), await stall(get, 0, large)]
  await untilAnswered([retagged, replaced])
  await makeMemoryShort(large.rgw.store.memory)
  const holding = await stall(get, 0, large)
  await untilAnswered([holding])
  await sendSigned(large, 'PUT', '/bkt/k?tagging', { body: '<Tagging><TagSet/></Tagging>' })
  expect((await retagged.response()).body.equals(old)).toBe(true)
  await sendSigned(large, 'PUT', '/bkt/k', { body: Buffer.alloc(old.length), sha256: 'UNSIGNED-PAYLOAD' })
  const { body } = await replaced.response()
  expect([body.length < old.length, body.equals(old.subarray(0, body.length))]).toEqual([true, true])
  expect((await holding.response()).body.equals(old)).toBe(true)
})
