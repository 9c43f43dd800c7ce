// Two threads of one gateway, in one process. Each has its own store, and they share only the pools, their memory and a message channel.
// test/cluster/gateway-threads runs real threads, which also pass connections to each other.
import { Readable } from 'node:stream'
import { MessageChannel } from 'node:worker_threads'
import type { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { newSharedBudget } from '../../../../src/rgw/common/budget-table.ts'
import { S3Error } from '../../../../src/rgw/common/errors.ts'
import { JoinedThreads } from '../../../../src/rgw/common/threads/joined.ts'
import { type SharedState, SINGLE_THREAD, type Threads } from '../../../../src/rgw/common/threads/mod.ts'
import { newTallies } from '../../../../src/rgw/common/threads/tally.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { tour } from '../../../support/s3-tour.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { callsBy } from '../service-model.ts'

interface Thread {
  readonly threads: Threads
  readonly store: Store
  /** Its requests are served by this thread. */
  readonly s3: S3
  readonly fixture: Fixture
}
interface SdkRequest {
  readonly method: string
  readonly path: string
  readonly query: Record<string, string>
  readonly headers: Record<string, string>
  readonly body?: string | Uint8Array
}

/** Index updates wait longer than any test, so only a flush makes them durable. */
const LIMITS = { completeLingerMs: 3_600_000 }

async function startThread(rados: MemoryRados, threads: Threads): Promise<Thread> {
  const fixture = await startFixture({ rados, limits: LIMITS, rgw: { threads, port: 'none' } })
  async function handle({ method, path, query, headers, body = '' }: SdkRequest) {
    const search = Object.entries(query).map((pair) => pair.map(encodeURIComponent).join('='))
    const answer = await fixture.rgw.answer({
      method,
      url: `${path}?${search.join('&')}`,
      headers: Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
      body: Buffer.from(body),
      signal: new AbortController().signal,
    })
    return { response: { statusCode: answer.status, headers: { ...answer.headers }, body: Readable.from([answer.body]) } }
  }
  return { threads, store: fixture.rgw.store, s3: fixture.client({ requestHandler: { handle } }), fixture }
}

async function startThreads(): Promise<{ first: Thread; second: Thread; stop(): Promise<void> }> {
  const rados = new MemoryRados()
  const { port1, port2 } = new MessageChannel()
  const shared: SharedState = {
    tallies: newTallies(),
    budget: newSharedBudget(2),
    smallThreads: 2,
    hasOsdOnFirst: false,
    sequencer: new BigInt64Array(new SharedArrayBuffer(8)),
    ticketKeys: new Uint8Array(48),
    startedMs: 0,
  }
  const first = await startThread(rados, new JoinedThreads({ index: 0, shared, ports: [undefined, port1] }))
  const second = await startThread(rados, new JoinedThreads({ index: 1, shared, ports: [port2, undefined] }))
  first.threads.tally('threads').add(1)
  async function stop(): Promise<void> {
    await Promise.all([first.fixture.stop(), second.fixture.stop()])
    port1.close()
  }
  return { first, second, stop }
}

test('every operation works on a further thread, and no component falls back to a single thread', async () => {
  const methods = (Object.keys(SINGLE_THREAD) as (keyof Threads)[]).filter((name) => typeof SINGLE_THREAD[name] === 'function')
  const spies = methods.map((name) => vi.spyOn(SINGLE_THREAD, name as 'settle'))
  const getters = (['shared', 'isFirst'] as const).map((name) => vi.spyOn(SINGLE_THREAD, name, 'get'))
  const { first, second, stop } = await startThreads()
  onTestFinished(stop)
  onTestFinished(() => void vi.restoreAllMocks())
  await tour(callsBy(second.s3), callsBy(first.s3))
  expect([...spies, ...getters].filter((spy) => spy.mock.calls.length > 0).map((spy) => spy.getMockName())).toEqual([])
})

describe.each([
  ['first', 'second'],
  ['second', 'first'],
] as const)('the %s thread and the %s', (ownName, otherName) => {
  let own: Thread
  let other: Thread
  let stop: () => Promise<void>
  beforeAll(async () => {
    const started = await startThreads()
    own = started[ownName]
    other = started[otherName]
    stop = started.stop
  })
  afterAll(() => stop())

  test("agree at once on a bucket's cached record", async () => {
    await own.store.buckets.create('cached', 'tester', 0)
    expect((await other.store.buckets.get('cached')).versioning).not.toBe('Enabled')
    await own.store.buckets.setVersioning('cached', 'Enabled')
    expect((await other.store.buckets.get('cached')).versioning).toBe('Enabled')
  })

  test("agree at once on a user's cached record", async () => {
    await own.store.users.create({ uid: 'alice', displayName: 'Before' })
    expect(await other.store.users.byUid('alice')).toMatchObject({ displayName: 'Before' })
    await own.store.users.modify('alice', { displayName: 'After' })
    expect(await other.store.users.byUid('alice')).toMatchObject({ displayName: 'After' })
  })

  test("list each other's writes", async () => {
    const Bucket = 'listed'
    await own.s3.createBucket({ Bucket })
    await own.s3.putObject({ Bucket, Key: 'a', Body: 'data' })
    expect(await other.s3.listObjectsV2({ Bucket })).toMatchObject({ Contents: [{ Key: 'a' }] })
  })

  test('share one quota', async () => {
    const Bucket = 'limited'
    await own.s3.createBucket({ Bucket })
    await own.store.usage.setBucketQuota(Bucket, { enabled: true, maxSize: -1, maxObjects: 3 })
    const puts = [own, other, own, other, own, other].map(({ s3 }, n) => s3.putObject({ Bucket, Key: `k${n}`, Body: 'data' }))
    expect((await Promise.allSettled(puts)).filter(({ status }) => status === 'fulfilled')).toHaveLength(3)
    expect(await refusal(other.s3.putObject({ Bucket, Key: 'more', Body: 'data' }))).toMatchObject({ name: 'QuotaExceeded' })
  })

  test('take turns under one name, and a failed turn gives its error to its caller', async () => {
    const steps: string[] = []
    const entered = Promise.withResolvers<void>()
    const leave = Promise.withResolvers<void>()
    const failure = new S3Error('SlowDown')
    const failing = own.threads.exclusively(async () => {
      entered.resolve()
      await leave.promise
      steps.push('own')
      throw failure
    }, 'name')
    await entered.promise
    const waiting = other.threads.exclusively(async () => steps.push('other'), 'name')
    await other.threads.exclusively(async () => steps.push('unrelated'), 'another name')
    leave.resolve()
    await expect(failing).rejects.toBe(failure)
    await waiting
    expect(steps).toEqual(['unrelated', 'own', 'other'])
  })
})
