// The usage log's storage: several gateways, filters, limits, and its writes.
import { expect, test } from 'vitest'
import type { Store } from '../../../../src/rgw/service/store.ts'
import type { UsageFilter } from '../../../../src/rgw/workers/usage/mod.ts'
import { testRados } from '../cluster-rados.ts'
import { HOUR } from '../crashes.ts'
import { openTestStore } from '../harness.ts'

const START = 400_000 * HOUR
const count = ({ usage: { log } }: Store, owner: string, bucket: string, operation = 'PutObject'): void =>
  log.add({ log, owner, bucket, operation }, true, 1, 2)
const rows = async (store: Store, filter?: UsageFilter): Promise<string[]> =>
  (await Array.fromAsync(store.usage.log.read(filter))).map((row) => `${row.owner} ${(row.hourMs - START) / HOUR} ${row.bucket} ${row.ops}`)

test('the figures of gateways that write concurrently add up, and survive a stop', async () => {
  const cluster = testRados()
  const open = () => openTestStore(cluster.another(), { now: () => START })
  const stores = [await open(), await open(), await open()]
  for (const store of stores) for (const operation of ['PutObject', 'UploadPart']) count(store, 'o', 'b', operation)
  await Promise.all(stores.map((store) => store.stop()))
  expect(await Array.fromAsync((await open()).usage.log.read())).toEqual([
    { owner: 'o', bucket: 'b', hourMs: START, category: 'put_obj', ops: 6, successfulOps: 6, bytesSent: 6, bytesReceived: 12 },
  ])
})

test('a filter selects the same entries for reading and for trimming', async () => {
  const ends = [undefined, START + HOUR, START + HOUR + 1]
  const filters = [undefined, 'ann'].flatMap((owner) =>
    [undefined, '', 'b'].flatMap((bucket) => ends.flatMap((startMs) => ends.map((endMs) => ({ owner, bucket, startMs, endMs })))),
  )
  for (const filter of filters) {
    let now = START
    const store = await openTestStore(testRados(), { now: () => now })
    const [selected, kept]: [string[], string[]] = [[], []]
    for (const owner of ['ann', 'bob'])
      for (const hour of [0, 1, 2])
        for (const bucket of ['', 'b', 'bb']) {
          const hourMs = START + hour * HOUR
          now = hourMs + 5
          count(store, owner, bucket)
          const { startMs = 0, endMs = 2 * START } = filter
          const matches = (filter.owner ?? owner) === owner && (filter.bucket ?? bucket) === bucket && hourMs >= startMs && hourMs < endMs
          ;(matches ? selected : kept).push(`${owner} ${hour} ${bucket} 1`)
        }
    expect(await rows(store, filter)).toEqual(selected)
    await store.usage.log.trim(filter)
    expect(await rows(store)).toEqual(kept)
  }
})

test('old entries expire, and a disabled log records nothing', async () => {
  let now = START
  const store = await openTestStore(testRados(), { now: () => now, options: { rgw_usage_log_retention_days: 1 } })
  for (const hour of [0, 2, 25]) {
    now = START + hour * HOUR
    count(store, 'o', 'b')
    await store.usage.log.flush()
  }
  expect(await rows(store)).toEqual(['o 2 b 1', 'o 25 b 1'])
  const off = await openTestStore(testRados(), { options: { rgw_enable_usage_log: false } })
  count(off, 'o', 'b')
  expect(await rows(off)).toEqual([])
})

test('requests share one write, an idle log writes nothing, and a slow cluster cannot fill the memory', async () => {
  const rados = testRados()
  const store = await openTestStore(rados, { now: () => START })
  for (let n = 0; n < 1000; n++) count(store, 'o', `b${n % 10}`)
  expect(rados.writes).toBe(0)
  await store.usage.log.flush()
  await store.usage.log.flush()
  expect(rados.writes).toBe(1)
  await store.usage.log.trim()
  for (let n = 0; n < 21_000; n++) count(store, `o${n % 100}`, `b${n}`)
  expect(await rows(store)).toHaveLength(20_000)
})
