// The limit on operations that make no progress.
import { expect, test } from 'vitest'
import { FakeCluster, flush, type SentFrame } from './fake-cluster.ts'

const LIMIT_MS = 20_000
const data = new Uint8Array(1)
const last = (cluster: FakeCluster): SentFrame => cluster.sent.at(-1) as SentFrame

function limited(reported = ''): FakeCluster {
  const cluster = new FakeCluster()
  cluster.objecter.limitStalls({ limitMs: LIMIT_MS, askMonitors: async () => reported })
  return cluster
}
/** Returns a function that gives the outcome so far. */
function outcomeOf(call: Promise<unknown>): () => string {
  let outcome = 'waiting'
  call.then(
    () => (outcome = 'done'),
    (error: Error) => (outcome = error.message),
  )
  return () => outcome
}
async function pass(cluster: FakeCluster, ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 1000) {
    await flush()
    cluster.timers.advance(1000)
  }
  await flush()
}

test('operations need no timer of their own', async () => {
  const cluster = limited()
  for (let n = 0; n < 100; n++) outcomeOf(cluster.io.stat(`o${n}`))
  await flush()
  expect([cluster.sent.length, cluster.timers.pending]).toEqual([100, 1])
})

test('an operation does not fail while the operations ahead of it are being answered', async () => {
  const cluster = limited()
  const outcomes = ['a', 'b', 'c', 'd'].map((name) => outcomeOf(cluster.io.writeFull(name, data)))
  await flush()
  for (const sent of cluster.sent) {
    await pass(cluster, LIMIT_MS - 2000)
    cluster.answer(sent)
  }
  await flush()
  expect(outcomes.map((outcome) => outcome())).toEqual(['done', 'done', 'done', 'done'])
})

test("a read of an unfound object fails with the monitors' report, although later operations succeed", async () => {
  const cluster = limited('1/9 objects unfound')
  const unfound = outcomeOf(cluster.io.stat('unfound'))
  await flush()
  cluster.serve = (sent) => queueMicrotask(() => cluster.answer(sent))
  for (let ms = 0; ms < 2 * LIMIT_MS; ms += 1000) {
    await cluster.io.writeFull('other', data)
    await pass(cluster, 1000)
  }
  expect(unfound()).toMatch(/does not answer a read in PG 1\.\d of pool p \(1\/9 objects unfound\)/)
})

test('a failed write blocks its object until the OSD answers it', async () => {
  const cluster = limited()
  const first = outcomeOf(cluster.io.writeFull('a', data))
  await pass(cluster, LIMIT_MS)
  await expect(cluster.io.writeFull('a', data)).rejects.toMatchObject({ code: 'ETIMEDOUT', message: first() })
  expect(cluster.sent).toHaveLength(1)
  cluster.answer(last(cluster))
  const second = outcomeOf(cluster.io.writeFull('a', data))
  await pass(cluster, LIMIT_MS - 1000)
  expect([cluster.sent.length, second()]).toEqual([2, 'waiting'])
})

test.each([
  ['a new primary', (cluster: FakeCluster) => cluster.setOsd(last(cluster).osd, { up: false })],
  ['a new session', (cluster: FakeCluster) => cluster.reset(last(cluster).session)],
])('a failed write is not sent to %s', async (_name, change) => {
  const cluster = limited()
  outcomeOf(cluster.io.writeFull('a', data))
  await pass(cluster, LIMIT_MS)
  change(cluster)
  await pass(cluster, 1000)
  expect([cluster.sent.length, cluster.objecter.counters.opsInFlight]).toEqual([1, 0])
})

test.each([1, 2, 3, 4, 5])("an operation fails with the monitors' report although another began %i seconds later", async (seconds) => {
  const cluster = limited('1 pg inactive')
  const first = outcomeOf(cluster.io.stat('a'))
  await pass(cluster, seconds * 1000)
  outcomeOf(cluster.io.stat('b'))
  await pass(cluster, LIMIT_MS)
  expect(first()).toContain('(1 pg inactive)')
})
