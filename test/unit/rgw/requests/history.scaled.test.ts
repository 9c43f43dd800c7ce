// The activity history: what it keeps, its limits, and its gaps.
import assert from 'node:assert/strict'
import { expect, onTestFinished, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { allEntries } from '../../../../src/rgw/common/rados.ts'
import { lifecycleProcess, type Store } from '../../../../src/rgw/mod.ts'
import { DAY_MS } from '../../../../src/rgw/workers/activity/history.ts'
import { activityState } from '../../../../src/rgw/workers/activity/read.ts'
import { STREAMS } from '../../../../src/rgw/workers/activity/streams.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { fail } from '../../../support/memory-state.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { openTestStore } from '../harness.ts'
import { sendSigned } from '../wire.ts'
import { historyOf, startRecorded } from './support.ts'

const Bucket = 'photos'
const MIB = 1 << 20

test.for(seedsFor({ short: 4, long: 8, release: 60 }))(
  'the history has exactly the deletions and replacements of a model (seed %i)',
  async (seed) => {
    const random = new SimRandom(seed, 'history')
    const { s3, history } = await startRecorded({ rgw: { buckets: [Bucket, 'source'] } })
    await s3.putObject({ Bucket: 'source', Key: 'a', Body: 'a' })
    const expected: string[] = []
    const isPresent = async (Key: string) => (await s3.listObjectsV2({ Bucket, Prefix: Key })).KeyCount === 1
    const writes = [
      (Key: string) => s3.putObject({ Bucket, Key, Body: 'x' }),
      (Key: string) => s3.copyObject({ Bucket, Key, CopySource: 'source/a' }),
      async (Key: string) => {
        const { UploadId } = await s3.createMultipartUpload({ Bucket, Key })
        const { ETag } = await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: 1, Body: 'x' })
        return s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts: [{ ETag, PartNumber: 1 }] } })
      },
    ]
    const removals = [
      (Key: string, VersionId?: string) => s3.deleteObject({ Bucket, Key, VersionId }),
      (Key: string, VersionId?: string) => s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key, VersionId }, { Key: 'never' }] } }),
    ]
    let isVersioned = false
    for (let step = 0; step < 40; step++) {
      const [key, choice] = [random.pick(['a', 'b', 'c']), random.below(20)]
      if (choice === 0) {
        isVersioned = true
        await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: random.pick(['Enabled', 'Suspended'] as const) } })
      } else if (choice < 4 && isVersioned) {
        const { Versions = [], DeleteMarkers = [] } = await s3.listObjectVersions({ Bucket, Prefix: key })
        const [marker] = random.chance(0.5) ? DeleteMarkers : []
        const id = (marker ?? Versions[0])?.VersionId
        if (id) expected.push(`${marker ? 'marker' : 'version'}-deleted ${key}`)
        if (id) await random.pick(removals)(key, id)
      } else if (choice < 6 && isVersioned) {
        const id = (await s3.listObjectVersions({ Bucket, Prefix: key })).Versions?.at(-1)?.VersionId
        if (id) expected.push(`restored ${key}`)
        if (id) await s3.copyObject({ Bucket, Key: key, CopySource: `${Bucket}/${key}?versionId=${id}` })
      } else {
        if (await isPresent(key)) expected.push(`${choice < 10 ? 'deleted' : 'replaced'} ${key}`)
        await random.pick<(key: string) => Promise<unknown>>(choice < 10 ? removals : writes)(key)
      }
    }
    const events = await history({ kinds: ['deletion', 'replacement'] })
    expect(events.map((event) => (event.kind === 'gap' ? 'gap' : `${event.effect} ${event.key}`)).sort()).toEqual(expected.sort())
  },
)

test('a new bucket does not inherit the history of an earlier bucket with its name', async () => {
  const { s3, rgw, history } = await startRecorded({ rgw: { buckets: [Bucket] } })
  await s3.putObject({ Bucket, Key: 'private', Body: 'a' })
  await s3.deleteObject({ Bucket, Key: 'private' })
  await s3.deleteBucket({ Bucket })
  await s3.createBucket({ Bucket })
  expect(await history({ bucket: Bucket, kinds: ['deletion'] })).toMatchObject([{ key: 'private' }, { operation: 'DeleteBucket' }])
  expect(await history({ bucketId: (await rgw.store.buckets.get(Bucket)).id })).toMatchObject([{ operation: 'CreateBucket' }])
})

test('it keeps refused changes and failed authentications, but no refused read', async () => {
  const { fixture, history } = await startRecorded({ rgw: { buckets: [Bucket] } })
  await sendSigned(fixture, 'GET', '/photos/read', { anonymous: true })
  await sendSigned(fixture, 'DELETE', '/photos/deleted', { anonymous: true })
  await sendSigned(fixture, 'GET', '/photos/guessed', { secret: 'wrong' })
  expect(await history()).toMatchObject([
    { kind: 'refusal', key: 'deleted', user: 'anonymous', address: '127.0.0.1' },
    { kind: 'authentication-failure', key: 'guessed', accessKey: 'TESTKEY', error: 'SignatureDoesNotMatch' },
  ])
})

/** A gateway's store with a clock that the test moves. */
async function writer(rados: MemoryRados, clock: { nowMs: number }, options = {}, format?: number) {
  const store = await openTestStore(rados, {
    now: () => clock.nowMs,
    options,
    limits: { activityLingerMs: DAY_MS },
    ...(format && { format }),
  })
  store.activity.start()
  onTestFinished(() => store.stop())
  const actor = () => ({ timeMs: clock.nowMs, api: 's3', operation: 'DeleteObject' }) as const
  return {
    store,
    remove: (key: string) => store.activity.addObjects(actor(), [{ bucket: Bucket, key, effect: 'deleted' }]),
    guess: () => store.activity.add({ ...actor(), kind: 'authentication-failure', key: 'x'.repeat(1000) }),
  }
}
const keysOf = async (store: Store) =>
  (await historyOf(store, { kinds: ['deletion'] })).map((item) => (item.kind === 'gap' ? item.cause : item.key))
async function storedBytes({ context }: Store): Promise<number> {
  const entries = await Promise.all(STREAMS.map((stream) => allEntries(context.pools.activity, stream)))
  return entries.flat().reduce((sum, [key, value]) => sum + key.length + value.length, 0)
}

test('a flood of failures evicts no deletion, and shows as gaps', async () => {
  const clock = { nowMs: 1e12 }
  const { store, remove, guess } = await writer(new MemoryRados(), clock, { rgw_activity_max_bytes: MIB })
  remove('kept')
  for (let second = 0; second < 100; second++) {
    clock.nowMs += 1000
    for (let n = second < 99 ? 20 : 0; n > 0; n--) guess()
    await store.activity.flush()
  }
  expect(await keysOf(store)).toEqual(['kept'])
  expect((await historyOf(store, { kinds: ['authentication-failure'] }))[0]).toMatchObject({ cause: 'evicted', stream: 'failures' })
  expect(await storedBytes(store)).toBeLessThan(MIB / 16 + 100)
})

test.for(seedsFor({ short: 2, long: 4, release: 40 }))(
  'with several writers, lost replies and a jumping clock, every deletion is kept once or lies before the gap (seed %i)',
  async (seed) => {
    const random = new SimRandom(seed, 'limits')
    const [rados, clock] = [new MemoryRados(), { nowMs: 1e12 }]
    const clients = [rados, rados.another()]
    const writers = await Promise.all(clients.map((client) => writer(client, clock, { rgw_activity_max_bytes: MIB })))
    const times = new Map<string, number>()
    const lost = () => fail('ETIMEDOUT', 'no reply')
    for (const client of clients)
      client.fault = ({ kind }) => (kind === 'write' && random.chance(0.2) ? (random.chance(0.5) ? lost() : { after: lost }) : undefined)
    for (let round = 0; round < 150; round++) {
      clock.nowMs += random.below(3000) - (random.chance(0.03) ? 20_000 : 0)
      for (let n = random.below(30); n > 0; n--) {
        const key = `${times.size} `.padEnd(500, 'x')
        times.set(key, clock.nowMs)
        random.pick(writers).remove(key)
      }
      await Promise.all(writers.map(({ store }) => store.activity.flush()))
    }
    for (const client of clients) client.fault = undefined
    await Promise.all(writers.map(({ store }) => store.activity.flush()))
    const { store } = writers[0] as (typeof writers)[number]
    const [gap, ...events] = await historyOf(store, { kinds: ['deletion'] })
    assert(gap?.kind === 'gap' && gap.cause === 'evicted')
    const kept = [...times].filter(([, timeMs]) => timeMs > gap.timeMs).map(([key]) => key)
    assert.deepEqual(events.map((event) => event.kind !== 'gap' && event.key).sort(), kept.sort())
    assert(events.every(({ timeMs }, at) => timeMs >= (events[at - 1]?.timeMs ?? 0)))
    expect(await storedBytes(store)).toSatisfy((bytes: number) => bytes > MIB / 8 && bytes <= MIB / 2)
  },
)

test('old entries are hidden at once, and removed by the next write to any stream', async () => {
  const clock = { nowMs: 1e12 }
  const { store, remove, guess } = await writer(new MemoryRados(), clock, { rgw_activity_retention_days: 2 })
  for (const key of ['old', 'new']) {
    remove(key)
    await store.activity.flush()
    clock.nowMs += 1.5 * DAY_MS
  }
  guess()
  expect(await keysOf(store)).toEqual(['new'])
  expect(await allEntries(store.context.pools.activity, 'deletions')).toHaveLength(1)
})

test('on a full cluster entries wait, and those that do not fit into memory become a gap with their number', async () => {
  const [rados, clock] = [new MemoryRados(), { nowMs: 1e12 }]
  const { store, remove } = await writer(rados, clock)
  rados.fault = ({ kind }) => (kind === 'write' ? fail('ENOSPC', 'full') : undefined)
  for (let n = 0; n < 50_007; n++) remove('a')
  expect(await store.activity.flush()).toBe(false)
  rados.fault = undefined
  const items = await historyOf(store)
  expect([items.length, items.filter(({ kind }) => kind === 'gap')]).toMatchObject([
    50_001,
    [{ cause: 'dropped', lost: 7, stream: 'deletions' }],
  ])
})

test('a time in which the history is off is a gap, also for commands', async () => {
  const [rados, clock] = [new MemoryRados(), { nowMs: 1e12 }]
  const { store, remove } = await writer(rados, clock)
  const command = await openTestStore(rados, { now: () => clock.nowMs })
  for (const [key, isOn] of [
    ['before', true],
    ['during', false],
    ['after', true],
  ] as const) {
    clock.nowMs += 1000
    store.context.options.set('rgw_activity_history', isOn)
    await store.activity.flush()
    clock.nowMs += 1000
    remove(key)
    command.activity.add({ timeMs: clock.nowMs + 1, api: 'command', operation: 'object rm', kind: 'deletion', key })
    await command.activity.flush()
    expect((await activityState(command.context)).state).toBe(isOn ? 'on' : 'off')
  }
  expect(await keysOf(store)).toEqual(['before', 'before', 'off', 'on', 'after', 'after'])
  await command.stop()
})

test('nothing is written until the upgrade is finalized', async () => {
  const { store, remove } = await writer(new MemoryRados(), { nowMs: 1e12 }, {}, 4)
  remove('a')
  expect([await keysOf(store), await storedBytes(store), (await activityState(store.context)).state]).toEqual([[], 0, 'not-finalized'])
})

test('a lifecycle rule that deletes an object is named', async () => {
  const { s3, rgw, history } = await startRecorded({ rgw: { buckets: [Bucket] } })
  await s3.putObject({ Bucket, Key: 'a', Body: 'a' })
  const Rules = [{ Status: 'Enabled' as const, Filter: {}, Expiration: { Date: new Date('2020-01-01') } }]
  await s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules } })
  await lifecycleProcess(rgw.store, Bucket)
  expect(await history({ kinds: ['deletion'] })).toMatchObject([{ api: 'lifecycle', effect: 'deleted', key: 'a' }])
})
