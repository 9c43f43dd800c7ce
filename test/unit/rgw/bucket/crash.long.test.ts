// The gateway crashes at every RADOS write of a PUT, a DELETE and a multipart completion, before and after the write takes effect. Another
// gateway must then find either the old or the new object. The index must agree with the heads, and garbage collection must leave exactly
// the referenced stripes.
import { randomBytes } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { RadosError } from '../../../../src/librados/mod.ts'
import type { Upload } from '../../../../src/rgw/common/upload.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { listObjects } from '../../../../src/rgw/storage/buckets/index/list.ts'
import { type Bucket, encodeRecord, indexObjectName, pendingName, shardOf } from '../../../../src/rgw/storage/buckets/layout.ts'
import type { CompletePart } from '../../../../src/rgw/storage/buckets/objects/multipart.ts'
import type { MemoryRados } from '../../../support/memory-ioctx.ts'
import { isOnCluster, testRados } from '../cluster-rados.ts'
import { atEveryWrite, HOUR, options, pendings, put, readWhole, type Scene, STRIPE, scene, settled, stripes, uploadOf } from '../crashes.ts'
import { openTestStore } from '../harness.ts'

/** Every stripe belongs to a head or to a part of an upload in progress. */
async function expectNoLeak({ rados, store, bucket }: Scene): Promise<void> {
  const { entries } = await listObjects(store.context, store.index, bucket, { prefix: '', delimiter: '', after: '', max: 1000 })
  const used = new Set<string>()
  for (const { key } of entries) for (const { tag } of (await store.objects.open(bucket, key, undefined)).pieces) used.add(tag ?? '')
  const uploads = [...(rados.pools.get('default.rgw.buckets.non-ec')?.objects ?? [])]
  const inUploads = uploads.map(([, { omap }]) => [...omap.values()].map((value) => Buffer.from(value).toString('latin1')).join()).join()
  for (const name of stripes(rados)) {
    const tag = name.split('_').at(-2) as string
    expect(used.has(tag) || inUploads.includes(tag), name).toBe(true)
  }
}

async function expectListed(at: Scene, key: string): Promise<void> {
  const { entries } = await listObjects(at.store.context, at.store.index, at.bucket, { prefix: '', delimiter: '', after: '', max: 1000 })
  const data = await readWhole(at.store, at.bucket, key)
  const entry = entries.find((one) => one.key === key)?.entry
  expect(entry?.size).toBe(data?.byteLength)
  if (data) expect(entry?.etag).toBe((await at.store.objects.open(at.bucket, key, undefined)).head.etag)
}

const small = randomBytes(1000)
const large = randomBytes(3 * STRIPE + 17)
const larger = randomBytes(5 * STRIPE)

describe('a crash at every write', () => {
  for (const [what, before, after] of [
    ['a new small object', undefined, small],
    ['a new large object', undefined, large],
    ['small over large', large, small],
    ['large over large', larger, large],
    ['large over small', small, large],
  ] as const) {
    test(`PUT: ${what}`, async () => {
      const writes = await atEveryWrite(
        async ({ store, bucket }) => {
          if (before) await store.objects.put(bucket, 'k', uploadOf(before), put)
        },
        ({ store, bucket }) => store.objects.put(bucket, 'k', uploadOf(after), put),
        async (at, outcome) => {
          const data = await readWhole(at.store, at.bucket, 'k')
          const isNew = data?.equals(after) ?? false
          const isOld = before === undefined ? data === undefined : (data?.equals(before) ?? false)
          expect(isNew || (outcome === 'crashed' && isOld)).toBe(true)
          await expectListed(at, 'k')
        },
        expectNoLeak,
      )
      expect(writes).toBeGreaterThanOrEqual(3)
    })
  }

  for (const [what, before] of [
    ['small', small],
    ['large', large],
  ] as const) {
    test(`DELETE: ${what}`, async () => {
      await atEveryWrite(
        async ({ store, bucket }) => void (await store.objects.put(bucket, 'k', uploadOf(before), put)),
        ({ store, bucket }) => store.objects.remove(bucket, 'k'),
        async (at, outcome) => {
          const data = await readWhole(at.store, at.bucket, 'k')
          expect(data === undefined || (outcome === 'crashed' && data.equals(before))).toBe(true)
          await expectListed(at, 'k')
        },
        expectNoLeak,
      )
    })
  }

  test('multipart: upload, completion over an old object, and the client trying again', async () => {
    const parts = [randomBytes(5 << 20), randomBytes(70_000)]
    const whole = Buffer.concat(parts)
    let uploadId = ''
    let retry: CompletePart[] = []
    await atEveryWrite(
      async ({ store, bucket }) => {
        await store.objects.put(bucket, 'k', uploadOf(large), put)
        uploadId = await store.multipart.create(bucket, 'k', { metadata: {}, owner: 'o' })
        retry = []
        for (const [n, part] of parts.entries()) {
          const { etag } = await store.multipart.putPart(bucket, 'k', uploadId, n + 1, uploadOf(part))
          retry.push({ number: n + 1, etag, checksums: new Map() })
        }
        await store.multipart.putPart(bucket, 'k', uploadId, 7, uploadOf(small))
      },
      ({ store, bucket }) => store.multipart.complete(bucket, 'k', uploadId, retry, {}),
      async (at, outcome) => {
        const data = await readWhole(at.store, at.bucket, 'k')
        expect(data?.equals(whole) || (outcome === 'crashed' && data?.equals(large))).toBe(true)
        await expectListed(at, 'k')
        await at.store.multipart.complete(at.bucket, 'k', uploadId, retry, {})
        expect((await readWhole(at.store, at.bucket, 'k'))?.equals(whole)).toBe(true)
        await at.store.index.flush()
        await expectListed(at, 'k')
      },
      expectNoLeak,
    )
  })
})

// With Ceph's guards, a PUT needs a second operation if it guesses wrongly whether the key exists.
test.skipIf(isOnCluster)('a small PUT is one operation on its head, whether or not there was one', async () => {
  const { rados, store, bucket } = await scene()
  const onHead: string[] = []
  rados.fault = ({ pool, kind }) => {
    if (pool === 'default.rgw.buckets.data') onHead.push(kind)
    return undefined
  }
  for (const text of ['new', 'replaced']) await store.objects.put(bucket, 'k', uploadOf(Buffer.from(text)), put)
  rados.fault = undefined
  expect(onHead).toEqual(['write', 'write'])
  expect((await readWhole(store, bucket, 'k'))?.toString()).toBe('replaced')
  await store.stop()
})

test('an upload that breaks off leaves nothing behind', async () => {
  const { store, bucket, rados } = await scene()
  const broken = uploadOf(larger)
  let chunks = 0
  const upload: Upload = { ...broken, next: async () => (++chunks > 25 ? Promise.reject(new Error('gone')) : broken.next()) }
  await expect(store.objects.put(bucket, 'k', upload, put)).rejects.toThrow('gone')
  expect(stripes(rados)).toEqual([])
  await store.index.flush()
  expect(pendings(rados)).toEqual([])
})

test('readers finish an object that is replaced and deleted meanwhile', async () => {
  const at = await scene()
  const { store, bucket } = at
  await store.objects.put(bucket, 'k', uploadOf(larger), put)
  const opened = await store.objects.open(bucket, 'k', { offset: 0, length: 10 })
  await store.objects.put(bucket, 'k', uploadOf(large), put)
  await store.objects.remove(bucket, 'k')
  await store.gc.process()
  const tail: Uint8Array[] = []
  for await (const chunk of store.objects.read(bucket, opened, STRIPE, larger.byteLength)) tail.push(chunk)
  expect(Buffer.concat(tail).equals(larger.subarray(STRIPE))).toBe(true)
  at.now += HOUR
  await store.gc.process()
  expect(stripes(at.rados)).toEqual([])
})

test.each([
  ['', false],
  [', some of whose answers are lost,', true],
])('concurrent puts and deletes%s from two gateways leave the index equal to the heads', async (_what, answersGetLost) => {
  const rados = testRados()
  let seed = 7
  const random = (n: number): number => {
    seed = (seed + 0x6d2b79f5) | 0
    let t = Math.imul(seed ^ (seed >>> 15), seed | 1)
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
    return ((t ^ (t >>> 14)) >>> 0) % n
  }
  rados.delay = async () => {
    for (let i = random(6); i > 0; i--) await new Promise((resolve) => setImmediate(resolve))
  }
  const lose = (): never => {
    throw new RadosError('ETIMEDOUT', 'no answer')
  }
  const gateways = [await openTestStore(rados, { options }), await openTestStore(rados, { options })] as const
  const bucket = await gateways[0].buckets.create('b', 'o', 0)
  if (answersGetLost) {
    rados.fault = ({ pool, kind }) =>
      pool === 'default.rgw.buckets.data' && kind === 'write' && random(4) === 0 ? { after: lose } : undefined
  }
  for (let round = 0; round < 15; round++) {
    const operations = Array.from({ length: 20 }, async () => {
      const { objects } = gateways[random(2)] as Store
      const key = `k${random(3)}`
      if (random(3) === 0) await objects.remove(bucket, key)
      else await objects.put(bucket, key, uploadOf(randomBytes(random(3) === 0 ? STRIPE + random(1000) : random(1000))), put)
    })
    const results = await Promise.allSettled(operations)
    if (!answersGetLost) expect(results.filter(({ status }) => status === 'rejected')).toEqual([])
    for (const { index } of gateways) await index.flush()
    if (answersGetLost) await settled(() => pendings(rados).length === 0)
    expect(pendings(rados)).toEqual([])
    for (const key of ['k0', 'k1', 'k2']) {
      for (const store of gateways) await expectListed({ rados, store, bucket, now: 0 }, key)
    }
  }
  for (const store of gateways) await store.stop()
})

const entriesOf = (rados: MemoryRados, kind: string): string[] =>
  [...(rados.pools.get('default.rgw.buckets.index')?.objects.values() ?? [])].flatMap(({ omap }) =>
    [...omap.keys()].filter((name) => name.startsWith(kind)),
  )

/** A gateway that has put 'k' and keeps the completion to itself, and another an hour later. */
async function slowAndOther(): Promise<{ rados: MemoryRados; slow: Store; other: Store; bucket: Bucket }> {
  const rados = testRados()
  let now = 1e12
  const slow = await openTestStore(rados, { options, now: () => now, limits: { completeLingerMs: 1e9 } })
  const bucket = await slow.buckets.create('b', 'o', 0)
  await slow.objects.put(bucket, 'k', uploadOf(small), put)
  expect(entriesOf(rados, 'k')).toEqual([])
  now += HOUR
  return { rados, slow, other: await openTestStore(rados, { options, now: () => now }), bucket }
}

test('a completion that comes after all has been settled without it brings nothing back', async () => {
  const { rados, slow, other, bucket } = await slowAndOther()
  await listObjects(other.context, other.index, bucket, { prefix: '', delimiter: '', after: '', max: 1000 })
  await settled(() => pendings(rados).length === 0)
  expect(entriesOf(rados, 'k')).toEqual(['kk'])
  await other.objects.remove(bucket, 'k')
  await other.index.flush()
  // Long enough for tombstones to be swept.
  await new Promise((resolve) => setTimeout(resolve, 150))
  await slow.index.flush()
  expect(entriesOf(rados, 'k')).toEqual([])
  await Promise.all([slow.stop(), other.stop()])
})

test('a deletion whose answer is lost is not undone by the completion of an older PUT', async () => {
  const { rados, slow, other, bucket } = await slowAndOther()
  rados.fault = ({ pool, kind }) => {
    if (pool !== 'default.rgw.buckets.data' || kind !== 'write') return undefined
    rados.fault = undefined
    return {
      after: () => {
        throw new RadosError('ETIMEDOUT', 'no answer')
      },
    }
  }
  await expect(other.objects.remove(bucket, 'k')).rejects.toThrow('no answer')
  await settled(() => pendings(rados).length === 1)
  await slow.index.flush()
  expect(entriesOf(rados, 'k')).toEqual([])
  expect(pendings(rados)).toEqual([])
  await Promise.all([slow.stop(), other.stop()])
})

test('a bucket of a time when pending entries were in the index shards keeps what its gateway had not completed', async () => {
  const rados = testRados()
  const before = await openTestStore(rados, { options, limits: { completeLingerMs: 1e9 }, format: 2 })
  const bucket = await before.buckets.create('b', 'o', 0)
  await before.objects.put(bucket, 'k', uploadOf(small), put)
  // As that version left it when it was killed.
  const { index, buckets } = before.context.pools
  const entries = await index.omapGet(pendingName(bucket.id), { prefix: 'p', max: 10 })
  expect(entries.entries).toHaveLength(1)
  await index.omapSet(indexObjectName(bucket.id, String(shardOf('k', bucket.shards))), entries.entries)
  await index.remove(pendingName(bucket.id))
  await buckets.writeFull('b', encodeRecord(pb.RgwBucket, { ...bucket, pendingBeside: false }))

  const store = await openTestStore(rados, { options })
  const found = (await store.buckets.find('b')) as Bucket
  await store.objects.put(found, 'l', uploadOf(small), put)
  const listing = await listObjects(store.context, store.index, found, { prefix: '', delimiter: '', after: '', max: 1000 })
  expect(listing.entries.map(({ key }) => key)).toEqual(['k', 'l'])
  await store.stop()
})
