// `bucket check --check-objects --fix` after the loss of random RADOS objects and omap keys. Every version whose head and data survive must be
// listed in its order and readable, and every other listed version must be named and have a loss record.
import { expect, test } from 'vitest'
import { LOSS_NAMESPACE } from '../../../../src/base/mod.ts'
import { RadosError } from '../../../../src/librados/mod.ts'
import { checkBucket } from '../../../../src/rgw/service/admin/check.ts'
import type { Findings } from '../../../../src/rgw/service/admin/findings.ts'
import { repairBuckets } from '../../../../src/rgw/service/admin/repair.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { lossOf, lossRecords, versionOfLoss } from '../../../../src/rgw/storage/buckets/losses.ts'
import { extentsOf } from '../../../../src/rgw/storage/buckets/stripes/extents.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { DATA, type Gateway, Gateways, INDEX, listed, putText, simulate } from '../bucket/gateways.ts'
import { HOUR, put, readWhole, STRIPE, uploadOf } from '../crashes.ts'

interface Written {
  readonly key: string
  readonly id: string
  readonly etag: string
  readonly data: Buffer
  /** The names of its head and its stripes. */
  readonly oids: readonly string[]
}
type Report = ReturnType<Findings['toJSON']>

const SEEDS = seedsFor({ short: 8, long: 40 })
const KEYS = ['a', 'a/b', '_c', '__ver_d', 'e_f']
const versionsIn = ({ context, index }: Store, bucket: Bucket) => Array.fromAsync(allVersions(context, index, bucket))

async function write({ world }: Gateways, store: Store, bucket: Bucket, key: string): Promise<void> {
  const upload = uploadOf(world.random.bytes(world.random.chance(0.3) ? 2 * STRIPE + 9 : 100))
  if (world.random.chance(0.75)) return void (await store.objects.put(bucket, key, upload, put))
  const uploadId = await store.multipart.create(bucket, key, put)
  const { etag } = await store.multipart.putPart(bucket, key, uploadId, 1, upload)
  await store.multipart.complete(bucket, key, uploadId, [{ number: 1, etag, checksums: new Map() }], {})
}

/** Fills a bucket. @returns its versions in listing order, without the delete markers. */
async function fill(gateways: Gateways, { store }: Gateway, name: string, states: readonly ('' | 'Enabled' | 'Suspended')[]) {
  const { world } = gateways
  let bucket = await store.buckets.create(name, 'o', 0)
  for (const state of states) {
    if (state !== '') bucket = await store.buckets.setVersioning(name, state)
    for (let step = 0; step < 12; step++) {
      const key = KEYS[world.random.below(KEYS.length)] as string
      if (world.random.chance(0.7)) await write(gateways, store, bucket, key)
      else {
        const own = world.random.chance(0.5) ? (await versionsIn(store, bucket)).filter((version) => version.key === key) : []
        await store.objects.remove(bucket, key, undefined, { versionId: own[world.random.below(own.length || 1)]?.id })
      }
    }
  }
  const written: Written[] = []
  const versions = await versionsIn(store, bucket)
  for (const { key, id, entry } of versions.filter(({ marker }) => !marker)) {
    const { oid, head, pieces } = await store.objects.open(bucket, key, undefined, undefined, id)
    const stripes = [...extentsOf(bucket.id, pieces, head.headSize, head.headSize, head.size)].map((stripe) => stripe.oid)
    written.push({ key, id, etag: entry.etag, data: (await readWhole(store, bucket, key, id)) as Buffer, oids: [oid, ...stripes] })
  }
  return { bucket, written, versions }
}

async function filled(gateways: Gateways) {
  const first = await gateways.start()
  first.store.context.options.set('rgw_obj_stripe_size_bytes', STRIPE)
  const buckets = [
    await fill(gateways, first, 'plain', ['']),
    await fill(gateways, first, 'versioned', ['Enabled', 'Enabled']),
    await fill(gateways, first, 'mixed', ['', 'Enabled', 'Suspended']),
  ]
  // A deleted bucket must not return.
  await first.store.buckets.create('deleted', 'o', 0)
  const deleted = await first.store.buckets.setVersioning('deleted', 'Enabled')
  await first.store.objects.remove(deleted, 'k', undefined, { versionId: (await putText(first, deleted, 'k')).versionId })
  await first.store.buckets.remove(deleted, async () => {})
  await first.store.stop()
  return buckets
}

/** The garbage collection log stays, because only it tells a deleted version from a version that its history has lost. */
async function lose({ rados, world }: Gateways, share: number): Promise<void> {
  for (const [pool, { objects }] of rados.pools) {
    if (pool.endsWith('.log')) continue
    for (const [name, { omap }] of [...objects]) {
      const [namespace = '', oid = ''] = name.split('\u0000')
      const keys = [...omap.keys()].filter(() => world.random.chance(share))
      if (world.random.chance(pool === DATA ? share / 2 : share)) objects.delete(name)
      else if (keys.length > 0) await (await rados.openPool(pool)).withNamespace(namespace).omapRmKeys(oid, keys)
    }
  }
}

async function bucketWithId(store: Store, id: string): Promise<Bucket | undefined> {
  const all = await Promise.all((await store.buckets.names()).map((name) => store.buckets.get(name)))
  return all.find((bucket) => bucket.id === id)
}

test.each(SEEDS)('all that survives is served, and the rest is named (seed %i)', (seed) =>
  simulate(async (gateways) => {
    const buckets = await filled(gateways)
    await lose(gateways, [0.05, 0.2, 0.5, 0.9][seed % 4] as number)
    const left = new Set(gateways.rados.names(DATA))
    const { store } = await gateways.start()
    const result = await repairBuckets(store, {})
    expect(Object.values(result.buckets).filter((checked) => 'error' in checked)).toEqual([])
    const ids = await Promise.all((await store.buckets.names()).map(async (name) => (await store.buckets.get(name)).id))
    expect(buckets.map(({ bucket }) => bucket.id)).toEqual(expect.arrayContaining(ids))
    // The collector must not take anything that the repair has restored.
    await store.gc.process(store.context.env.clock.now() + 24 * HOUR)
    const losses = (await Array.fromAsync(lossRecords(store.context).list())).flatMap(
      ({ oid }) => lossOf({ namespace: LOSS_NAMESPACE, oid }) ?? [],
    )

    for (const { bucket: before, written } of buckets) {
      const intact = written.filter(({ oids }) => oids.every((oid) => left.has(`/${oid}`)))
      const bucket = await bucketWithId(store, before.id)
      if (!bucket) {
        expect(intact).toEqual([])
        continue
      }
      const [readable, failing] = [[] as string[], [] as string[]]
      for (const { key, id, entry } of (await versionsIn(store, bucket)).filter(({ marker }) => !marker)) {
        const read = await readWhole(store, bucket, key, id).catch((error: Error) => error)
        if (read instanceof Error) expect(read.message).toContain('no longer exists')
        else expect(read?.equals(written.find(({ etag }) => etag === entry.etag)?.data as Buffer), `${key} ${id}`).toBe(true)
        if (read instanceof Error) failing.push(`${key} ${id}`)
        else readable.push(`${key} ${entry.etag}`)
      }
      expect(readable).toEqual(intact.map(({ key, etag }) => `${key} ${etag}`))
      const { damaged_objects: damaged = [] } = result.buckets[bucket.name] as Report
      expect(damaged.map(({ name, instance }) => `${name} ${instance || 'null'}`).sort()).toEqual(failing.sort())
      const own = losses.filter(({ bucketId }) => bucketId === bucket.id)
      const recorded = await Promise.all(own.map(async (loss) => `${loss.key} ${await versionOfLoss(store.context, loss)}`))
      expect(recorded.sort()).toEqual(failing)

      const again = await checkBucket(store, bucket.name, { fix: false, heads: true })
      expect(again).toMatchObject({ objects: [] })
      expect(Object.keys(again)).not.toContain('restored_versions')
      for (const { key, id } of await versionsIn(store, bucket)) await store.objects.remove(bucket, key, undefined, { versionId: id })
      for (const loss of own) expect(await versionOfLoss(store.context, loss)).toBeUndefined()
      await store.buckets.remove(bucket, (key, uploadId) => store.multipart.abort(bucket, key, uploadId))
    }
    await store.stop()
  }, new Gateways(seed)),
)

test.each([1, 2, 3])('a lost history gets its newest version and delete marker back from the index (seed %i)', (seed) =>
  simulate(async (gateways) => {
    const buckets = await filled(gateways)
    const index = await gateways.rados.openPool(INDEX)
    for await (const { oid } of index.list()) if (oid.startsWith('.ver.')) await index.operate(oid, (op) => op.omapClear())
    const { store } = await gateways.start()
    await repairBuckets(store, {})
    const newest = (versions: Awaited<ReturnType<typeof versionsIn>>) =>
      versions.filter(({ latest }) => latest).map(({ key, id, marker, entry }) => [key, id, marker, entry.etag])
    for (const { bucket, versions } of buckets) expect(newest(await versionsIn(store, bucket))).toEqual(newest(versions))
  }, new Gateways(seed)),
)

test.each([1, 2, 3, 4, 5, 6])('a repair beside a writing client restores and loses nothing (seed %i)', (seed) =>
  simulate(async (gateways) => {
    const [client, admin] = [await gateways.start(), await gateways.start()]
    for (const gateway of [client, admin]) gateway.latency = () => 1 + gateways.world.random.below(20)
    client.store.context.options.set('rgw_obj_stripe_size_bytes', STRIPE)
    let isWriting = true
    const writing = fill(gateways, client, 'busy', ['', 'Enabled', 'Suspended']).finally(() => (isWriting = false))
    while (isWriting) expect(JSON.stringify(await repairBuckets(admin.store, {}))).not.toMatch(/restored_versions|lost_objects|damaged/)
    await writing
  }, new Gateways(seed)),
)

test('a lost head is named, and older data never takes its place', () =>
  simulate(async (gateways) => {
    const gateway = await gateways.start()
    const { store } = gateway
    const plain = await store.buckets.create('plain', 'o', 0)
    await store.buckets.create('versioned', 'o', 0)
    const bucket = await store.buckets.setVersioning('versioned', 'Enabled')
    await putText(gateway, plain, 'gone')
    const only = await putText(gateway, bucket, 'gone')
    await putText(gateway, bucket, 'newer')
    const newer = await putText(gateway, bucket, 'newer', 'new')
    await store.index.flush()
    const { objects } = gateways.rados.pools.get(DATA) ?? {}
    for (const name of objects?.keys() ?? []) if (name.endsWith('gone') || name.includes(newer.tag)) objects?.delete(name)
    // A repair that is interrupted while it reports a loss has not removed the entry yet.
    const told: object[] = []
    for (const name of ['plain', 'versioned']) {
      const onLoss = (loss: object): never => {
        told.push(loss)
        throw new Error('interrupted')
      }
      await expect(checkBucket(store, name, { fix: true, heads: true, onLoss })).rejects.toThrow('interrupted')
    }
    expect(told).toEqual([
      { bucket: 'plain', name: 'gone', instance: '' },
      { bucket: 'versioned', name: 'gone', instance: only.versionId },
    ])
    expect((await repairBuckets(store, {})).buckets).toMatchObject({
      plain: { lost_objects: [{ name: 'gone', instance: '' }] },
      versioned: {
        lost_objects: [{ name: 'gone', instance: only.versionId }],
        damaged_objects: [{ name: 'newer', instance: newer.versionId }],
      },
    })
    await expect(readWhole(store, bucket, 'newer')).rejects.toThrow('no longer exists')
  }))

test('the repair continues past an unreadable head and an unreadable bucket', () =>
  simulate(async (gateways) => {
    const first = await gateways.start()
    for (const name of ['a', 'b', 'c']) {
      const bucket = await first.store.buckets.create(name, 'o', 0)
      for (const key of ['bad', 'good']) await putText(first, bucket, key)
    }
    await first.store.stop()
    gateways.rados.pools.get(INDEX)?.objects.clear()
    const gateway = await gateways.start()
    gateway.rados.fault = ({ oid }) => {
      if (oid === 'a' || oid.endsWith('_bad')) throw RadosError.of(-5, oid)
    }
    const named = { damaged_objects: [{ name: 'bad' }] }
    expect((await repairBuckets(gateway.store, {})).buckets).toMatchObject({ a: { error: expect.any(String) }, b: named, c: named })
    for (const name of ['b', 'c']) expect(await listed(gateway, await gateway.store.buckets.get(name))).toEqual({ good: 'old' })
  }))
