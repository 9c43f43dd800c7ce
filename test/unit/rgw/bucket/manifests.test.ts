// Ranges of multipart objects: the cache of manifests, the search for a part, and the leases that a download takes ahead.
import { deepStrictEqual } from 'node:assert'
import { expect, onTestFinished, test, vi } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { range } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { openHead } from '../../../../src/rgw/storage/buckets/heads.ts'
import { encodeRecord, HEAD_XATTR, type Piece } from '../../../../src/rgw/storage/buckets/layout.ts'
import { Manifests } from '../../../../src/rgw/storage/buckets/manifests.ts'
import { decrypted, keyStream } from '../../../../src/rgw/storage/buckets/objects/key-stream.ts'
import { extentsOf, readExtents } from '../../../../src/rgw/storage/buckets/stripes/extents.ts'
import { startFixture } from '../harness.ts'
import { DATA, type Gateway, simulate } from './gateways.ts'

const partsOf = (tag: string, count = 2): Piece[] => [...range(0, count)].map((n) => ({ number: n + 1, size: 10, tag, stripeSize: 4 }))
async function writeHead({ store }: Gateway, oid: string, tag: string, pieces: Piece[]): Promise<void> {
  const manifest = encodeRecord(pb.RgwManifest, { pieces })
  const head = encodeRecord(pb.RgwHead, { tag, parts: pieces.length, manifestSize: manifest.length })
  await store.context.pools.data.operate(oid, (op) => op.writeFull(manifest).setXattr(HEAD_XATTR, head))
}
/** Opens an object as a client's read does. @returns the tag of its first piece, and the number of reads. */
async function read({ store, sent }: Gateway, oid: string): Promise<[string | null | undefined, number]> {
  sent.length = 0
  const opened = await openHead(store.context, oid, 'k', { offset: 0, length: 0, manifests: store.manifests })
  return [opened?.pieces[0]?.tag, sent.length]
}

test('a manifest is read once, and again after any change of its head', () =>
  simulate(async (gateways) => {
    const reader = await gateways.start()
    const writer = await gateways.start()
    await writeHead(writer, 'o', 'head', partsOf('first'))
    expect([await read(reader, 'o'), await read(reader, 'o')].flat()).toEqual(['first', 2, 'first', 1])
    await writeHead(writer, 'o', 'head', partsOf('same tag'))
    expect(await read(reader, 'o')).toEqual(['same tag', 2])
    Object.assign(gateways.rados.pools.get(DATA) ?? {}, { version: (gateways.rados.pools.get(DATA)?.version ?? 0) - 1 })
    await writeHead(writer, 'o', 'other head', partsOf('same version'))
    expect(await read(reader, 'o')).toEqual(['same version', 2])
  }))

test('a check sees a damaged manifest at once, and a client once the cache has been dropped', () =>
  simulate(async (gateways) => {
    const gateway = await gateways.start()
    await writeHead(gateway, 'o', 'head', partsOf('first'))
    await read(gateway, 'o')
    for (const { data } of gateways.rados.pools.get(DATA)?.objects.values() ?? []) data.fill(0xff)
    await expect(openHead(gateway.store.context, 'o', 'k')).rejects.toMatchObject({ code: 'EIO' })
    expect(await read(gateway, 'o')).toEqual(['first', 1])
    await gateways.world.sleep(1000)
    await expect(read(gateway, 'o')).rejects.toMatchObject({ code: 'EIO' })
  }))

test('the cache is charged to the budget, keeps to its share, and takes nothing while memory is short', () =>
  simulate(async (gateways) => {
    gateways.limits = { memoryBytesMax: 1 << 20 }
    const gateway = await gateways.start()
    const { memory } = gateway.store
    for (const n of range(0, 10)) {
      await writeHead(gateway, `o${n}`, 'head', partsOf('tag', 100))
      await read(gateway, `o${n}`)
    }
    expect(memory.usedBytes).toBeGreaterThan(32 << 10)
    expect(memory.usedBytes).toBeLessThanOrEqual(64 << 10)
    await gateways.world.sleep(1000)
    expect(memory.isIdle).toBe(true)
    memory.open().charge(600 << 10)
    expect([await read(gateway, 'o0'), await read(gateway, 'o0')].flat()).toEqual(['tag', 2, 'tag', 2])
  }))

test('a range finds the same stripes and key streams as a walk through all parts', async () => {
  const random = new SimRandom(1)
  const key = random.bytes(32)
  for (let round = 0; round < 200; round++) {
    const pieces = [...range(0, random.below(12))].map((n) => ({ size: random.pick([0, 1, 4, 9]), tag: `t${n}`, stripeSize: 4 }))
    const places = pieces.flatMap(({ size, tag }) => [...range(0, size)].map((at) => `b__shadow_${tag}_${at >> 2}@${at % 4}`))
    const base = random.pick([0, 5])
    const from = random.below(places.length + 1)
    const to = from + random.below(places.length + 1 - from)
    const found = [...extentsOf('b', pieces, base, base + from, base + to)]
    deepStrictEqual(
      found.flatMap(({ oid, offset, length }) => [...range(offset, offset + length)].map((at) => `${oid}@${at}`)),
      places.slice(from, to),
    )
    const stored = Buffer.concat(pieces.map(({ size, tag }) => keyStream(key, tag)(new Uint8Array(size))))
    const plain = await Array.fromAsync(decrypted(ReadableStream.from([stored.subarray(from, to)]), pieces, from, key))
    deepStrictEqual(Buffer.concat(plain), Buffer.alloc(to - from))
  }
})

test.each([
  ['plentiful', 0, 2],
  ['short', 0.6, 1],
])('while memory is %s, a download that ends early returns its leases', (_, usedShare, leasesHeld) =>
  simulate(async (gateways) => {
    const { store } = await gateways.start()
    const stripeSize = 1 << 20
    const held = new Set<object>()
    const operateRead = async () => {
      const lease = { end: stripeSize, read: async (_at: number, into: Uint8Array) => into, release: () => held.delete(lease) }
      held.add(lease)
      return [lease]
    }
    const pools = { ...store.context.pools, ofStripes: async () => ({ leasing: 'local', operateRead }) as never }
    const memory = store.memory.open()
    memory.charge(usedShare * store.memory.maxBytes)
    const extents = extentsOf('b', [{ size: 4 * stripeSize, tag: 't', stripeSize }], 0, 0, 4 * stripeSize)
    const chunks = readExtents({ ...store.context, pools }, extents, undefined, { memory })
    for (const _ of range(0, 2)) await chunks.next()
    expect(held.size).toBe(leasesHeld)
    await chunks.return(undefined)
    await gateways.world.sleep(1)
    expect(held.size).toBe(0)
  }),
)

test('the ranges that a client requests share one manifest', async () => {
  const { s3, rgw, stop } = await startFixture()
  onTestFinished(stop)
  const object = { Bucket: 'ranges', Key: 'k' }
  await s3.createBucket({ Bucket: object.Bucket })
  const upload = { ...object, UploadId: (await s3.createMultipartUpload(object)).UploadId }
  const { ETag } = await s3.uploadPart({ ...upload, PartNumber: 1, Body: 'abcdef' })
  await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  // The cache is never dropped, however slow the machine is.
  const { timers } = rgw.store.context.env
  Object.assign(rgw.store, { manifests: new Manifests({ ...timers, after: () => ({ cancel() {} }) }, rgw.store.memory) })
  const decodings = vi.spyOn(pb.RgwManifest, 'decode')
  const textOf = async (Range: string) => (await s3.getObject({ ...object, Range })).Body?.transformToString()
  expect([await textOf('bytes=1-2'), await textOf('bytes=3-'), await textOf('bytes=-1')]).toEqual(['bc', 'def', 'f'])
  expect(decodings).toHaveBeenCalledTimes(1)
})
