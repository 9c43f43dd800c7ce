// The cost of versions, in operations on RADOS: nothing where there are none, and no more for a key that has very many.

import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { versionId } from '../../../../src/rgw/storage/buckets/history.ts'
import { listObjects } from '../../../../src/rgw/storage/buckets/index/list.ts'
import { encodeRecord, historyName } from '../../../../src/rgw/storage/buckets/layout.ts'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { listVersions, type VersionQuery } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { isOnCluster } from '../cluster-rados.ts'
import { put, type Scene, scene, uploadOf } from '../crashes.ts'

/** The counts of these tests do not depend on the cluster, and preparing their buckets on a real one takes minutes. */
const inMemory = test.skipIf(isOnCluster)

/** The operations of a call, and of what it leaves to be done, as KIND OBJECT. */
async function operationsOf({ rados, store, bucket }: Scene, act: () => Promise<unknown>): Promise<string[]> {
  await store.index.flush()
  const seen: string[] = []
  rados.fault = ({ oid, kind }) => {
    seen.push(`${kind} ${oid.replaceAll(bucket.id, 'ID').replace(/[0-9a-f]{24}/, 'TAG')}`)
    return undefined
  }
  await act()
  await store.index.flush()
  rados.fault = undefined
  return seen
}

test('in a bucket that has never kept versions, PUT, GET and DELETE are the operations that they are without them', async () => {
  const at = await scene()
  const { store, bucket } = at
  // The owner's record, which holds its quotas, is read once in 5 seconds.
  await store.users.byUid(bucket.owner)
  // So is the directory of the index, until a shard is replaced.
  await store.index.shardObjects(bucket)
  // A request has read the bucket's record before it writes, and the commit finds it in the cache.
  await store.buckets.get(bucket.name)
  const shard = ['read .dir.ID.TAG', 'write .dir.ID.TAG']
  const [pending, end] = ['write .dir.ID.pending', 'write .dir.ID.pending']
  // On Ceph, no guard accepts both a new key and an overwrite, and the gateway guesses wrongly for both PUTs (head-writer.ts).
  const head = isOnCluster ? ['write ID_k', 'write ID_k'] : ['write ID_k']
  for (let n = 0; n < 2; n++) {
    // A PUT that follows another immediately would open a writer session.
    at.now += 1000
    const write = () => store.objects.put(bucket, 'k', uploadOf(Buffer.from('x')), put)
    expect(await operationsOf(at, write)).toEqual([pending, ...head, ...shard, end])
  }
  const read = () => store.objects.open(bucket, 'k', { offset: 0, length: undefined })
  expect(await operationsOf(at, read)).toEqual(['read ID_k'])
  expect(await operationsOf(at, () => store.objects.remove(bucket, 'k'))).toEqual([pending, 'write ID_k', ...shard, end])
  await store.stop()
})

inMemory('an operation on a key with a hundred thousand versions costs as much as on one with four', async () => {
  const at = await scene()
  const { store } = at
  at.bucket = await store.buckets.setVersioning('b', 'Enabled')
  const { bucket } = at
  const write = (key: string) => store.objects.put(bucket, key, uploadOf(Buffer.from('x')), put)
  for (const key of ['few', 'many']) for (let n = 0; n < 4; n++) await write(key)
  const idOf = (n: number): string => versionId(1_000_000 + n, String(n).padStart(24, '0'))
  const entry = { size: 1, owner: 'o', mtimeMs: 1 }
  for (let from = 0; from < 100_000; from += 10_000) {
    const versions = Array.from({ length: 10_000 }, (_, n) => idOf(from + n))
    const pairs = versions.map((id): [string, Uint8Array] => [`v${id}`, encodeRecord(pb.RgwVersion, { id, entry })])
    await store.context.pools.index.omapSet(historyName(bucket.id, 'many'), pairs)
  }
  // The history has no valid sums now, as in an earlier release, so its first change counts it.
  await operationsOf(at, () => write('many'))
  const newest = async (key: string): Promise<string | undefined> => (await store.objects.open(bucket, key, undefined)).versionId
  const works: Record<string, (key: string) => Promise<unknown>> = {
    put: write,
    get: newest,
    'get by id': async (key) => store.objects.open(bucket, key, undefined, undefined, await newest(key)),
    'delete marker': (key) => store.objects.remove(bucket, key),
    'delete by id': async (key) => {
      await write(key)
      await store.objects.remove(bucket, key, undefined, { versionId: await newest(key) })
    },
  }
  for (const [what, work] of Object.entries(works)) {
    const [few, many] = [await operationsOf(at, () => work('few')), await operationsOf(at, () => work('many'))]
    expect(many.length, what).toBe(few.length)
  }
  const list = (query: Partial<VersionQuery>) =>
    listVersions(store.context, store.index, bucket, { prefix: '', delimiter: '', after: '', max: 100, ...query })
  const middle = { after: 'many', afterId: idOf(50_000) }
  let page = await list(middle)
  expect(page.versions.map(({ id }) => id)).toEqual(Array.from({ length: 100 }, (_, n) => idOf(49_999 - n)))
  expect((await operationsOf(at, () => list(middle))).length).toBeLessThanOrEqual(4)
  page = await list({ after: 'many' })
  expect(page.versions).toEqual([])
  await store.stop()
})

inMemory('a page of versions costs what it shows, however many keys there are', async () => {
  const at = await scene()
  const { store } = at
  at.bucket = await store.buckets.setVersioning('b', 'Enabled')
  const { bucket } = at
  for (let n = 0; n < 600; n++) {
    const key = `k${String(n).padStart(4, '0')}`
    for (let versions = n % 3; versions >= 0; versions--) await store.objects.put(bucket, key, uploadOf(Buffer.from('x')), put)
    // Object listings skip hidden keys without reading them.
    if (n >= 300) await store.objects.remove(bucket, key)
  }
  const query = { prefix: '', delimiter: '', after: '', max: 30 }
  const page = await operationsOf(at, () => listVersions(store.context, store.index, bucket, query))
  // Two reads of the shard, a look at what is pending, and the histories of at most as many keys as there are on the page.
  expect(page.length).toBeLessThanOrEqual(3 + query.max + 16)
  const objects = await operationsOf(at, () => listObjects(store.context, store.index, bucket, { ...query, after: 'k0299' }))
  expect(objects.length).toBe(2)
  await store.stop()
})

inMemory('among a million versions a page and a rule cost what they cost among thirty thousand', async () => {
  const ids = Array.from({ length: 1000 }, (_, n) => versionId(1_000_000 + n, String(n).padStart(24, '0')))
  const pairs = ids.map((id): [string, Uint8Array] => [`v${id}`, encodeRecord(pb.RgwVersion, { id, entry: { mtimeMs: 1 } })])
  const old =
    '<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>901</NewerNoncurrentVersions></NoncurrentVersionExpiration>'
  const rules = Buffer.from(
    `<LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix>k0007</Prefix>${old}</Rule></LifecycleConfiguration>`,
  )
  const costsWith = async (keys: number): Promise<number[]> => {
    const at = await scene()
    const { store } = at
    const bucket = withSetting(await store.buckets.setVersioning('b', 'Enabled'), 'lifecycle', rules)
    for (let n = 0; n < keys; n++) {
      const key = `k${String(n).padStart(4, '0')}`
      for (let again = 0; again < 2; again++) await store.objects.put(bucket, key, uploadOf(Buffer.from('x')), put)
      await store.context.pools.index.omapSet(historyName(bucket.id, key), pairs)
    }
    const page = () => listVersions(store.context, store.index, bucket, { prefix: '', delimiter: '', after: 'k0002', max: 20 })
    const expire = async () => expect((await store.lifecycle.process(bucket, at.now)).versions).toBe(100)
    // Writes to the index and the log share operations as time has it, so reads are compared.
    const costs = [await operationsOf(at, page), await operationsOf(at, expire)].map(
      (all) => all.filter((one) => one.startsWith('read')).length,
    )
    await store.stop()
    return costs
  }
  const [few, many] = [await costsWith(30), await costsWith(1000)]
  for (const n of [0, 1]) expect(many[n]).toBeLessThanOrEqual((few[n] ?? 0) * 1.2)
})
