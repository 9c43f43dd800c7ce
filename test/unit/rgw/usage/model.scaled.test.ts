// Quotas against a model: seeded concurrent operations, recounts, other gateways and crashes. The reference is a plain listing.
import { expect, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/random.ts'
import { S3Error } from '../../../../src/rgw/common/errors.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { listUploads } from '../../../../src/rgw/storage/buckets/index/list.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { unseal } from '../../../../src/rgw/storage/buckets/sums.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { testRados } from '../cluster-rados.ts'
import { options, uploadOf } from '../crashes.ts'
import { openTestStore } from '../harness.ts'

const own = { metadata: {}, owner: 'o' }
const NAMES = ['one', 'two']
const OF_BUCKET = { enabled: true, maxSize: 3000, maxObjects: 5 }
const OF_OWNER = { enabled: true, maxSize: 4500, maxObjects: 8 }

const pause = async (random: SimRandom): Promise<void> => {
  for (let turns = random.below(random.chance(0.1) ? 200 : 10); turns > 0; turns--) await undefined
}
const put = (store: Store, bucket: Bucket, key: string, size: number) => store.objects.put(bucket, key, uploadOf(Buffer.alloc(size)), own)
const codeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'accepted',
    (error: unknown) => (error instanceof S3Error ? error.code : Promise.reject(error)),
  )

/** Two buckets of an owner with quotas, and a clock that the test moves. */
async function world(seed: number) {
  const random = new SimRandom(seed, 'quotas')
  const cluster = testRados()
  const clock = { ms: 1e12 }
  const gateway = async () => {
    const rados = cluster.another()
    const store = await openTestStore(rados, { options, now: () => clock.ms })
    rados.delay = () => pause(random)
    return { rados, store }
  }
  const { store: observer } = await gateway()
  await observer.users.create({ uid: 'o', displayName: 'o' })
  await observer.users.update('o', (user) => ({ ...user, quota: OF_OWNER, bucketQuota: OF_BUCKET }))
  for (const name of NAMES) await observer.buckets.create(name, 'o', 0)

  async function contents(name: string) {
    observer.buckets.forget(name)
    const { context, index, buckets, multipart } = observer
    const bucket = await buckets.get(name)
    const versions = await Array.fromAsync(allVersions(context, index, bucket))
    const uploads = await Promise.all(
      (await listUploads(context, bucket, { prefix: '', delimiter: '', after: '', max: 1000 })).uploads.map(async ({ key, uploadId }) => {
        const { parts } = await multipart.listParts(bucket, key, uploadId, 0, 100).catch(() => ({ parts: [] }))
        return { key, uploadId, parts }
      }),
    )
    const sizes = [...versions.map(({ entry }) => entry.size), ...uploads.flatMap(({ parts }) => parts.map(({ size }) => size))]
    return { versions, uploads, size: sizes.reduce((a, b) => a + b, 0), objects: versions.filter(({ marker }) => !marker).length }
  }

  /** Starts random operations. @param mayShrink whether they may free anything. */
  async function burst(store: Store, count: number, mayShrink: boolean): Promise<Promise<string>[]> {
    const known = await Promise.all(NAMES.map(contents))
    const act = async (): Promise<unknown> => {
      await pause(random)
      const at = random.below(NAMES.length)
      const bucket = await store.buckets.get(NAMES[at] as string)
      const { versions, uploads } = known[at] as (typeof known)[0]
      const key = mayShrink ? `k${random.below(4)}` : `n${random.u32()}`
      const size = random.below(1200)
      const kind = random.below(mayShrink ? 12 : 6)
      const upload = uploads.length > 0 ? random.pick(uploads) : undefined
      if (kind < 3) return put(store, bucket, key, size)
      if (kind === 3 && uploads.length < 2) return store.multipart.create(bucket, key, own)
      if (kind < 6) {
        const number = mayShrink ? 1 + random.below(2) : 3 + random.below(9000)
        return upload && store.multipart.putPart(bucket, upload.key, upload.uploadId, number, uploadOf(Buffer.alloc(size)))
      }
      if (kind === 6) return store.objects.remove(bucket, key)
      if (kind < 10) {
        const version = versions.length > 0 ? random.pick(versions) : undefined
        return version && store.objects.remove(bucket, version.key, undefined, { versionId: version.id })
      }
      if (!upload) return undefined
      const wanted = upload.parts.slice(0, 1).map(({ number, etag }) => ({ number, etag, checksums: new Map() }))
      return random.chance(0.3)
        ? store.multipart.abort(bucket, upload.key, upload.uploadId)
        : store.multipart.complete(bucket, upload.key, upload.uploadId, wanted, {})
    }
    return Array.from({ length: count }, () => codeOf(act()))
  }

  /** Checks that a gateway accepts exactly what fits, and reports what the listing shows. @returns what is free. */
  async function expectExact(store: Store): Promise<{ bytes: number; objects: number }> {
    const all = await Promise.all(NAMES.map(contents))
    const sum = (field: 'size' | 'objects'): number => all.reduce((total, one) => total + one[field], 0)
    const free = NAMES.map((name, at) => ({
      name,
      bytes: Math.min(OF_BUCKET.maxSize - (all[at]?.size ?? 0), OF_OWNER.maxSize - sum('size')),
      objects: Math.min(OF_BUCKET.maxObjects - (all[at]?.objects ?? 0), OF_OWNER.maxObjects - sum('objects')),
    }))
    for (const { name, bytes, objects } of free) {
      const bucket = await store.buckets.get(name)
      expect(await codeOf(put(store, bucket, 'probe', Math.max(0, bytes) + 1))).toBe('QuotaExceeded')
      const fitting = put(store, bucket, 'probe', Math.max(0, bytes))
      expect(await codeOf(fitting)).toBe(objects > 0 ? 'accepted' : 'QuotaExceeded')
      if (objects > 0) await store.objects.remove(bucket, 'probe', undefined, { versionId: (await fitting).versionId })
    }
    expect(await store.usage.ofOwner('o')).toMatchObject({ size: sum('size'), objects: sum('objects') })
    return { bytes: Math.min(...free.map(({ bytes }) => bytes)), objects: Math.min(...free.map(({ objects }) => objects)) }
  }

  async function changeVersioning(store: Store): Promise<void> {
    if (random.chance(0.3)) await store.buckets.setVersioning(random.pick(NAMES), random.pick(['Enabled', 'Suspended'] as const))
  }
  return { random, clock, gateway, observer, contents, burst, expectExact, changeVersioning }
}

test.each(seedsFor({ short: 2, long: 25 }))(
  'one gateway never exceeds a quota, and accepts all that fits, even during recounts (seed %i)',
  async (seed) => {
    const { random, clock, gateway, observer, burst, expectExact, changeVersioning } = await world(seed)
    const { store } = await gateway()
    const outcomes = new Set<string>()
    for (let round = 0; round < 10; round++) {
      await changeVersioning(store)
      const running = await burst(store, 16, round % 3 > 0)
      if (random.chance(0.5)) {
        // Another gateway deletes nothing, which makes this one count again among its own operations.
        await observer.objects.remove(await observer.buckets.get(random.pick(NAMES)), 'none', undefined, { versionId: 'null' })
        clock.ms += 5000
        running.push(...(await burst(store, 8, true)))
      }
      for (const outcome of await Promise.all(running)) outcomes.add(outcome)
      const free = await expectExact(store)
      expect(Math.min(free.bytes, free.objects)).toBeGreaterThanOrEqual(0)
    }
    expect([...outcomes]).toEqual(expect.arrayContaining(['accepted', 'QuotaExceeded']))
    await Promise.all([store.stop(), observer.stop()])
  },
)

test.each(seedsFor({ short: 1, long: 15 }))(
  "a gateway is exact 5 seconds after another's last write, and at its start after a crash (seed %i)",
  async (seed) => {
    const { random, clock, gateway, observer, burst, expectExact, changeVersioning } = await world(seed)
    const { store } = await gateway()
    let other = await gateway()
    for (let round = 0; round < 6; round++) {
      await changeVersioning(store)
      clock.ms += 5000
      const crashes = random.chance(0.5)
      if (crashes) other.rados.crashAtWrite(1 + random.below(12), random.chance(0.5))
      const mayShrink = round % 3 > 0
      await Promise.allSettled([...(await burst(store, 8, mayShrink)), ...(await burst(other.store, 8, mayShrink))])
      if (crashes) {
        other.rados.vanish()
        other = await gateway()
      }
      // A versioned write waits for the abandoned writes from before versioning, until they are stale.
      clock.ms += crashes ? 120_000 : 5000
      await expectExact(other.store)
      clock.ms += 5000
      await expectExact(store)
    }
    await Promise.all([store.stop(), other.store.stop(), observer.stop()])
  },
)

test('a check costs one read, an unchanged bucket is not counted again, and a bucket without a quota pays nothing', async () => {
  const { clock, gateway, observer } = await world(1)
  await observer.users.update('o', (user) => ({ ...user, quota: undefined, bucketQuota: undefined }))
  const limited = await observer.usage.setBucketQuota('one', { ...OF_BUCKET, maxObjects: -1 })
  const { rados, store } = await gateway()
  const readsOfPut = async (bucket: Bucket): Promise<number> => {
    const before = rados.reads
    await put(store, bucket, `k${before}${clock.ms++}`, 1)
    await store.index.flush()
    // The update of the index reads the shard.
    return rados.reads - before - 1
  }
  const open = await store.buckets.get('two')
  await readsOfPut(open)
  expect(await readsOfPut(open)).toBe(0)
  expect(await readsOfPut(limited)).toBeGreaterThan(1)
  expect(await readsOfPut(limited)).toBe(1)
  clock.ms += 3_600_000
  // The records of the owner and the bucket, the pending-entries object, and the head.
  expect(await readsOfPut(limited)).toBe(4)
  await Promise.all([store.stop(), observer.stop()])
})

test('a request does not wait for the recount of a large shard that an older gateway writes', async () => {
  const { clock, gateway, observer } = await world(1)
  await observer.users.update('o', (user) => ({ ...user, quota: undefined, bucketQuota: undefined }))
  const { rados, store } = await gateway()
  const open = await observer.buckets.get('one')
  for (let n = 0; n < 5001; n++)
    observer.index.complete(open, { key: `k${n}`, tag: 't', startedMs: 0 }, { kind: 'put', version: 1, entry: { size: 1 } })
  await observer.index.flush()
  const [shard = ''] = await observer.index.shardObjects(open)
  await unseal(observer.context, shard)
  const bucket = await store.usage.setBucketQuota('one', { enabled: true, maxSize: 5011, maxObjects: -1 })
  expect(await codeOf(put(store, bucket, 'a', 11))).toBe('QuotaExceeded')
  await put(observer, bucket, 'foreign', 5)
  clock.ms += 5000
  const listing = Promise.withResolvers<void>()
  rados.delay = async ({ oid, kind }) => (kind === 'read' && oid === shard ? listing.promise : undefined)
  expect(await codeOf(put(store, bucket, 'a', 1))).toBe('accepted')
  listing.resolve()
  const attempt = () => codeOf(store.objects.gaugeOf(bucket).then((gauge) => gauge.expect('b', 5)))
  await expect.poll(attempt, { interval: 5, timeout: 30_000 }).toBe('QuotaExceeded')
  expect(await codeOf(put(store, bucket, 'b', 4))).toBe('accepted')
  await Promise.all([store.stop(), observer.stop()])
})
