// The stored totals of a bucket, against a listing of its versions. The gateways are killed and lose replies, and the shards are tiny.
import { expect, test } from 'vitest'
import { range, unless } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { RadosError } from '../../../../src/librados/mod.ts'
import { usageOf } from '../../../../src/rgw/api/swift/usage.ts'
import { checkBucket } from '../../../../src/rgw/service/admin/check.ts'
import { bucketStats, uploadsOf } from '../../../../src/rgw/service/admin/usage.ts'
import { readHistory } from '../../../../src/rgw/storage/buckets/history.ts'
import { readTotals } from '../../../../src/rgw/storage/buckets/index/totals.ts'
import { type Bucket, historyName } from '../../../../src/rgw/storage/buckets/layout.ts'
import { NO_SUMS, writeSealed } from '../../../../src/rgw/storage/buckets/sums.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { KeyNotes } from '../../../../src/rgw/workers/replication/notes.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { replay, stepsOf } from '../checked-rados.ts'
import { copyToCeph, type Gateway, Gateways, loadRelease, putText, STALE_MS, simulate } from './gateways.ts'

const SEEDS = seedsFor({ short: 3, long: 24, campaign: 300 })
const NOTHING_COUNTED = { read: { rows: 0, heads: 0 } }
const own = { metadata: {}, owner: 'o' }

const totalsOf = ({ store }: Gateway, bucket: Bucket) => readTotals(store.context, store.index, bucket)

async function fromListing({ store }: Gateway, bucket: Bucket) {
  const all = await Array.fromAsync(allVersions(store.context, store.index, bucket))
  const objects = all.filter(({ marker }) => !marker)
  const current = objects.filter(({ latest }) => latest)
  const sizeOf = (versions: typeof all): number => versions.reduce((sum, { entry }) => sum + entry.size, 0)
  return {
    objects: objects.length,
    size: sizeOf(objects),
    markers: all.length - objects.length,
    currentObjects: current.length,
    currentSize: sizeOf(current),
    uploads: (await Array.fromAsync(uploadsOf(store, bucket))).length,
  }
}

/** Makes a gateway write as the previous release does: no sums, no modification times, and no sums of a history in an entry. */
function downgrade({ store }: Gateway): void {
  const { index } = store.context.pools
  const [operate, complete] = [index.operate.bind(index), store.index.complete.bind(store.index)]
  index.operate = (oid, build) => {
    const steps = stepsOf(build).filter((step) => !step.flat().includes('user.rgw.totals'))
    return operate(oid, (op) => replay(steps, op))
  }
  store.index.complete = (bucket, pending, outcome) =>
    complete(bucket, pending, outcome.kind === 'put' ? { ...outcome, entry: { ...outcome.entry, history: undefined } } : outcome)
}

async function request(gateway: Gateway, random: SimRandom): Promise<unknown> {
  const { buckets, objects, multipart, context, index } = gateway.store
  const [bucket, key, kind] = [await buckets.get('b'), `k${random.below(random.pick([2, 20]))}`, random.below(12)]
  if (kind < 6) return putText(gateway, bucket, key, 'x'.repeat(random.below(30)))
  if (kind === 6) return objects.remove(bucket, key)
  if (kind === 7) return totalsOf(gateway, bucket)
  if (kind === 8) return multipart.create(bucket, key, own)
  if (kind === 9) {
    const [upload] = await Array.fromAsync(uploadsOf(gateway.store, bucket))
    return upload && multipart.abort(bucket, upload.key, upload.uploadId)
  }
  const versions = await Array.fromAsync(allVersions(context, index, bucket, { prefix: key }))
  const version = versions[random.below(versions.length + 1)]
  return version && objects.remove(bucket, version.key, undefined, { versionId: version.id })
}

async function run(gateways: Gateways, seed: number): Promise<void> {
  const [{ world }, random] = [gateways, new SimRandom(seed, 'totals')]
  const kind = ['current', 'upgraded', 'on Ceph'][seed % 3]
  gateways.limits = { shardEntriesMax: random.pick([6, 16, 100]) }
  if (kind === 'upgraded') gateways.osdMap.format = 2
  const observer = await gateways.start()
  if (kind === 'on Ceph') copyToCeph(gateways.rados)
  const unversioned = await observer.store.buckets.create('b', 'o', 0).then(() => observer.store.buckets.get('b'))
  const failures: unknown[] = []
  const lose = (): never => {
    throw new RadosError('ETIMEDOUT', 'no answer')
  }
  const loadAndKill = async (): Promise<void> => {
    const gateway = await gateways.start(random.below(20_000))
    if (kind !== 'current' && random.chance(0.3)) downgrade(gateway)
    gateway.latency = () => random.float() * (random.chance(0.03) ? 200 : 10)
    gateway.rados.fault = () => (random.chance(0.005) ? (random.chance(0.5) ? lose() : { after: lose }) : undefined)
    const load = async (): Promise<void> => {
      for (;;) await unless(request(gateway, random), 'ETIMEDOUT', 'NoSuchUpload')
    }
    for (const _ of range(0, 2)) load().catch((error) => failures.push(error))
    await world.sleep(random.float() * 1500)
    world.kill(gateway.name)
  }
  for (const [phase, versioning] of ([undefined, undefined, 'Enabled', 'Suspended'] as const).entries()) {
    if (phase === 1) gateways.osdMap.format = 3
    const bucket = versioning ? await observer.store.buckets.setVersioning('b', versioning) : unversioned
    await Promise.all([loadAndKill(), loadAndKill(), loadAndKill()])
    await world.sleep(1000)
    expect(failures).toEqual([])
    expect(await totalsOf(observer, unversioned)).toMatchObject(await fromListing(observer, bucket))
    // The first read starts the repair of what the gateways have left, and the second counts the shards that lack sums.
    for (const delayMs of [2 * STALE_MS, 30_000]) await world.sleep(delayMs).then(() => totalsOf(observer, bucket))
    const expected = await fromListing(observer, bucket)
    expect(await totalsOf(await gateways.start(), bucket)).toMatchObject({ ...expected, ...(kind !== 'upgraded' && NOTHING_COUNTED) })
  }
}

test.each(SEEDS)('the totals equal a listing after kills, lost replies and writes of older gateways (seed %i)', (seed) =>
  simulate((gateways) => run(gateways, seed), new Gateways(seed)),
)

/** Creates a versioned bucket whose keys have five versions of three bytes. */
async function filled(gateway: Gateway, name: string, keys: number): Promise<Bucket> {
  const { buckets, index } = gateway.store
  await buckets.create(name, 'o', 0)
  const bucket = await buckets.setVersioning(name, 'Enabled')
  for (const _ of range(0, 5)) await Promise.all([...range(0, keys)].map((n) => putText(gateway, bucket, `k${n}`)))
  await index.flush()
  return bucket
}

test('statistics and the first check of a quota cost a new process as much for 200 versions as for 5', () =>
  simulate(async (gateways) => {
    const costOf = async (name: string, keys: number): Promise<number[]> => {
      const writer = await gateways.start()
      await filled(writer, name, keys)
      const bucket = await writer.store.usage.setBucketQuota(name, { enabled: true, maxSize: 1000, maxObjects: -1 })
      const { store, sent } = await gateways.start()
      expect(await store.usage.ofBucket(bucket)).toMatchObject({ objects: 5 * keys, size: 15 * keys })
      const first = sent.length
      expect(await usageOf(store, bucket)).toEqual({ objects: keys, bytes: 3 * keys })
      expect(await bucketStats(store, name)).toMatchObject({ usage: { 'rgw.main': { size_actual: 5 * keys * 4096 } } })
      expect(await (await store.objects.gaugeOf(bucket)).expect('new', 0)).toBe(1000 - 15 * keys)
      return [first, sent.length]
    }
    const small = await costOf('small', 1)
    expect(await costOf('large', 40)).toEqual([3, small[1]])
  }))

test('splits, sweeps, merges, uploads and the notes of replication keep the sums valid', () =>
  simulate(async (gateways) => {
    gateways.limits = { shardEntriesMax: 8 }
    const gateway = await gateways.start()
    const { context, index, multipart, objects } = gateway.store
    const bucket = await filled(gateway, 'b', 20)
    await gateways.world.sleep(1000)
    await multipart.create(bucket, 'k1', own)
    await new KeyNotes(context, bucket.id, 'k1', 'arn').setTransit({})
    expect((await readHistory(context, bucket.id, 'k1'))?.sums).toMatchObject({ objects: 5 })
    expect(await totalsOf(gateway, bucket)).toMatchObject({ objects: 100, uploads: 1, ...NOTHING_COUNTED })
    const shards = await index.shardObjects(bucket)
    for await (const { key, id } of allVersions(context, index, bucket)) await objects.remove(bucket, key, undefined, { versionId: id })
    await gateways.world.sleep(3 * STALE_MS)
    expect((await index.shardObjects(bucket)).length).toBeLessThan(shards.length)
    expect(await totalsOf(gateway, bucket)).toEqual({ ...NO_SUMS, uploads: 1, ...NOTHING_COUNTED })
  }))

test('concurrent edits share their writes, and a gateway that loses every race still gets through', () =>
  simulate(async (gateways) => {
    const [fast, slow] = [await gateways.start(), await gateways.start()]
    const bucket = await filled(fast, 'b', 0)
    const [shard] = await fast.store.index.shardObjects(bucket)
    fast.sent.length = 0
    await Promise.all([...range(0, 50)].map(() => fast.store.multipart.create(bucket, 'k', own)))
    expect(fast.sent.filter(({ oid }) => oid === shard)).toHaveLength(4)
    slow.latency = () => 10
    let isDone = false
    const late = slow.store.multipart.create(bucket, 'late', own).finally(() => (isDone = true))
    while (!isDone) await fast.store.multipart.create(bucket, 'k', own)
    await late
    expect(await totalsOf(fast, bucket)).toMatchObject(await fromListing(fast, bucket))
  }))

test('the buckets of an earlier release are counted once', async () =>
  simulate(
    async (gateways) => {
      const gateway = await gateways.start()
      for (const name of await gateway.store.buckets.names()) {
        const bucket = await gateway.store.buckets.get(name)
        const [first, expected] = [await totalsOf(gateway, bucket), await fromListing(gateway, bucket)]
        expect(first).toMatchObject(expected)
        await gateways.world.sleep(5000)
        await totalsOf(gateway, bucket)
        expect(await totalsOf(await gateways.start(), bucket)).toMatchObject({ ...expected, read: { rows: 0 } })
      }
    },
    new Gateways(1, await loadRelease(2)),
  ))

test.each(['shard', 'history'])('bucket check shows the wrong sums of a %s, and repairs them only with --fix', (where) =>
  simulate(async (gateways) => {
    const gateway = await gateways.start()
    const { store } = gateway
    const bucket = await filled(gateway, 'b', 1)
    const [shard = ''] = await store.index.shardObjects(bucket)
    const wrong = { ...(await totalsOf(gateway, bucket)), size: 1000 }
    await writeSealed(store.context, where === 'shard' ? shard : historyName(bucket.id, 'k0'), wrong, (op) => op.assertExists())
    await putText(gateway, bucket, 'k0')
    const header = (size: number) => ({ usage: { 'rgw.main': { size } } })
    for (const fix of [false, true]) {
      const result = { existing_header: header(1003), calculated_header: header(18) }
      expect(await checkBucket(store, 'b', { fix, heads: false })).toMatchObject({ check_result: result })
    }
    await putText(gateway, bucket, 'k0')
    expect(await totalsOf(gateway, bucket)).toMatchObject({ size: 21, ...NOTHING_COUNTED })
  }),
)
