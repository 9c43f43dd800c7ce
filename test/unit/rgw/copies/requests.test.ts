// Which copies share their source's data, and what clients see of them.
import { createHash, randomBytes } from 'node:crypto'
import type { CopyObjectCommandInput, PutObjectCommandInput, S3 } from '@aws-sdk/client-s3'
import { expect, onTestFinished, test } from 'vitest'
import { RadosError } from '../../../../src/librados/mod.ts'
import { checkBucket } from '../../../../src/rgw/service/admin/check.ts'
import { repairBuckets } from '../../../../src/rgw/service/admin/repair.ts'
import { collectEarly } from '../../../../src/rgw/storage/buckets/gc/early.ts'
import { SIGN_ON_VERSION } from '../../../../src/rgw/storage/buckets/layout.ts'
import { MIN_PART_SIZE } from '../../../../src/rgw/storage/buckets/objects/multipart.ts'
import { readZone } from '../../../../src/rgw/storage/buckets/zone-record.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { INDEX } from '../bucket/gateways.ts'
import { HOUR } from '../crashes.ts'
import { startFixture } from '../harness.ts'
import { expectAccounted, storedReferences, storedStripes } from './accounting.ts'

const STRIPE = 1 << 20
const Bucket = 'bucket'
const DATA = randomBytes(MIN_PART_SIZE + 1000)
const PARTS = [DATA.subarray(0, MIN_PART_SIZE), DATA.subarray(MIN_PART_SIZE)]
const CUSTOMER = { SSECustomerAlgorithm: 'AES256', SSECustomerKey: 'k'.repeat(32) }
const md5Of = (bytes: Uint8Array): string => `"${createHash('md5').update(bytes).digest('hex')}"`

async function start(options: Record<string, unknown> = {}) {
  const osd = { id: 0, up: true, upFrom: 1, lostIn: undefined as number | undefined }
  const rados = Object.assign(new MemoryRados(), {
    osdMap: { format: 5, osds: [osd], poolByName: () => ({ type: 1, flags: 0, application: {}, size: 1 }) },
    tellOsd: async () => ({ text: '', json: { lost_in_epoch: osd.lostIn } }),
  })
  const fixture = await startFixture({
    rados,
    options: { rgw_obj_stripe_size_bytes: STRIPE, rgw_copy_share_above_bytes: 4 * STRIPE, ...options },
  })
  onTestFinished(() => fixture.stop())
  const { s3, rgw } = fixture
  for (const name of [Bucket, 'other']) await s3.createBucket({ Bucket: name })
  return {
    s3,
    rados,
    osd,
    store: rgw.store,
    copy: (given: Partial<CopyObjectCommandInput> = {}) => s3.copyObject({ Bucket, Key: 'copy', CopySource: `${Bucket}/source`, ...given }),
    collect: () => rgw.store.gc.process(Date.now() + 24 * HOUR),
    read: async (given: object = {}) =>
      Buffer.from((await (await s3.getObject({ Bucket, Key: 'copy', ...given })).Body?.transformToByteArray()) ?? []),
  }
}

const putWhole = (s3: S3, given: Partial<PutObjectCommandInput> = {}) => s3.putObject({ Bucket, Key: 'source', Body: DATA, ...given })
async function putParts(s3: S3, Key = 'source', add = (n: number, upload: Upload) => putPart(s3, n, upload), given: object = {}) {
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key, ...given })
  const Parts = []
  for (const n of [0, 1]) Parts.push({ ...(await add(n, { Bucket, Key, UploadId, PartNumber: n + 1 })), PartNumber: n + 1 })
  return s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts } })
}
type Upload = { Bucket: string; Key: string; UploadId: string | undefined; PartNumber: number }
const putPart = (s3: S3, n: number, upload: Upload): Promise<object> => s3.uploadPart({ ...upload, Body: PARTS[n] })

type Case = readonly [isShared: boolean, source: (s3: S3) => Promise<unknown>, copy?: Partial<CopyObjectCommandInput>]
const CASES: Record<string, Case> = {
  'one PUT': [true, putWhole],
  parts: [true, putParts],
  'parts with a composite checksum': [true, (s3) => putParts(s3, 'source', undefined, { ChecksumAlgorithm: 'CRC32' })],
  'another bucket': [true, putParts, { Bucket: 'other' }],
  'new metadata': [true, putWhole, { MetadataDirective: 'REPLACE', Metadata: { a: 'b' } }],
  'the same checksum': [true, putWhole, { ChecksumAlgorithm: 'CRC32' }],
  'the same class': [true, (s3) => putWhole(s3, { StorageClass: 'STANDARD_IA' }), { StorageClass: 'STANDARD_IA' }],
  'another checksum': [false, putWhole, { ChecksumAlgorithm: 'SHA256' }],
  'the whole checksum of composite parts': [
    false,
    (s3) => putParts(s3, 'source', undefined, { ChecksumAlgorithm: 'CRC32' }),
    { ChecksumAlgorithm: 'CRC32' },
  ],
  'a colder class': [false, putWhole, { StorageClass: 'STANDARD_IA' }],
  'a warmer class': [false, (s3) => putWhole(s3, { StorageClass: 'STANDARD_IA' })],
  'an encrypted source': [false, (s3) => putWhole(s3, { ServerSideEncryption: 'AES256' })],
  'an encrypted copy': [false, putParts, CUSTOMER],
}

test.for(Object.entries(CASES))('a copy outlives its source: %s', async ([, [isShared, putSource, given = {}]]) => {
  const { s3, rados, store, copy, collect, read } = await start()
  await putSource(s3)
  const source = await s3.headObject({ Bucket, Key: 'source', ChecksumMode: 'ENABLED' })
  const before = storedStripes(rados)
  const { CopyObjectResult: result } = await copy(given)
  expect(storedStripes(rados).length === before.length).toBe(isShared)
  expect(result?.ETag).toBe(isShared ? source.ETag : given.SSECustomerKey ? result?.ETag : md5Of(DATA))
  if (isShared) expect(result?.ChecksumCRC32).toBe(source.ChecksumCRC32)

  await s3.deleteObject({ Bucket, Key: 'source' })
  await collect()
  const target = { Bucket: given.Bucket ?? Bucket, ...(given.SSECustomerKey && CUSTOMER) }
  // The client verifies the checksum.
  expect(await read({ ...target, ChecksumMode: 'ENABLED' })).toEqual(DATA)
  expect(await read({ ...target, Range: `bytes=${STRIPE - 5}-${MIN_PART_SIZE + 5}` })).toEqual(DATA.subarray(STRIPE - 5, MIN_PART_SIZE + 6))
  await expectAccounted(store, rados, true)
  await s3.deleteObject({ Bucket: target.Bucket, Key: 'copy' })
  await collect()
  expect([storedStripes(rados), storedReferences(rados).size]).toEqual([[], 0])
})

test('a copy of a smaller multipart object has the MD5 of its data, and no parts', async () => {
  const { s3, rados, copy } = await start({ rgw_copy_share_above_bytes: DATA.length })
  await putParts(s3)
  expect((await copy()).CopyObjectResult?.ETag).toBe(md5Of(DATA))
  expect(storedReferences(rados).size).toBe(0)
  expect((await s3.headObject({ Bucket, Key: 'copy', PartNumber: 1 })).ContentLength).toBe(DATA.length)
})

test('copies share nothing until the upgrade is finalized', async () => {
  const { s3, rados, copy } = await start()
  rados.osdMap.format = 4
  await putParts(s3)
  await copy()
  await putParts(s3, 'by parts', (n, upload) => copyPart(s3, n, upload))
  expect(storedReferences(rados).size).toBe(0)
  rados.osdMap.format = 5
  await copy()
  expect(storedReferences(rados).size).toBe(2)
})

test.for([
  ['an object', (s3: S3) => s3.copyObject({ Bucket, Key: 'copy', CopySource: `${Bucket}/source` })],
  ['a part', (s3: S3) => putParts(s3, 'copy', (n, upload) => copyPart(s3, n, upload))],
] as const)('the commands of release 0.2.0 reject the zone record once %s shares data', async ([, copy]) => {
  const { s3, rados, store } = await start()
  await putParts(s3)
  rados.osdMap.format = 4
  await copy(s3)
  const before = await readZone(store.context)
  expect(before.compat).toBeLessThanOrEqual(SIGN_ON_VERSION)
  rados.osdMap.format = 5
  await copy(s3)
  const after = await readZone(store.context)
  expect(after.compat).toBeGreaterThan(SIGN_ON_VERSION)
  expect(after).toMatchObject({ name: before.name, createdMs: before.createdMs })
  await store.checkZone()
})

test('a multipart object is copied onto itself without new data, and a copy survives the bucket of its source', async () => {
  const { s3, rados, store, copy, collect, read } = await start()
  await putParts(s3)
  const before = storedStripes(rados)
  await copy({ Key: 'source', MetadataDirective: 'REPLACE', Metadata: { mtime: '1' } })
  await copy({ Bucket: 'other' })
  await s3.deleteObject({ Bucket, Key: 'source' })
  await s3.deleteBucket({ Bucket })
  await collect()
  expect(await read({ Bucket: 'other', PartNumber: 2 })).toEqual(PARTS[1])
  expect(storedStripes(rados)).toEqual(before)
  await expectAccounted(store, rados, true)
})

async function copyPart(s3: S3, n: number, upload: Upload, boundary = MIN_PART_SIZE): Promise<object> {
  const CopySourceRange = n === 0 ? `bytes=0-${boundary - 1}` : `bytes=${boundary}-${DATA.length - 1}`
  const { CopyPartResult: result = {} } = await s3.uploadPartCopy({ ...upload, CopySource: `${Bucket}/source`, CopySourceRange })
  expect(result.ETag).toBe(md5Of(n === 0 ? DATA.subarray(0, boundary) : DATA.subarray(boundary)))
  return result
}

test.for([
  [MIN_PART_SIZE, 'CRC32', 2],
  [MIN_PART_SIZE, 'SHA256', 2],
  [MIN_PART_SIZE + 1, 'CRC32', 0],
] as const)('parts that are divided at %i and have %s share %i parts', async ([boundary, ChecksumAlgorithm, shared]) => {
  const { s3, rados, store, collect, read } = await start()
  await putParts(s3, 'source', undefined, { ChecksumAlgorithm: 'CRC32' })
  const copied = await putParts(s3, 'copy', (n, upload) => copyPart(s3, n, upload, boundary), { ChecksumAlgorithm })
  expect(storedReferences(rados).size).toBe(shared)
  const sendPart = (n: number, upload: Upload) =>
    s3.uploadPart({ ...upload, ChecksumAlgorithm, Body: n === 0 ? DATA.subarray(0, boundary) : DATA.subarray(boundary) })
  const uploaded = await putParts(s3, 'uploaded', sendPart, { ChecksumAlgorithm })
  expect(copied[`Checksum${ChecksumAlgorithm}`]).toBe(uploaded[`Checksum${ChecksumAlgorithm}`] ?? 'a checksum')
  await s3.deleteObject({ Bucket, Key: 'source' })
  await collect()
  expect(await read()).toEqual(DATA)
  await expectAccounted(store, rados, true)
})

test('after an OSD has lost records, no data is collected until the repair has restored the references', async () => {
  const { s3, rados, osd, store, copy, collect, read } = await start()
  await putParts(s3)
  await copy({ Bucket: 'other' })
  await s3.putObject({ Bucket, Key: 'unshared', Body: DATA })
  const shared = storedStripes(rados).length - 5
  const [first = '', second = ''] = [...storedReferences(rados).keys()].sort()
  const index = await rados.openPool(INDEX)
  await index.remove(first)
  const { pieces } = await store.objects.open(await store.buckets.get('other'), 'copy', undefined)
  await index.omapRmKeys(
    second,
    pieces.map(({ tag }) => tag ?? ''),
  )
  const check = () => checkBucket(store, 'other', { fix: false, heads: true })
  const damaged = [first, second].map((oid) => expect.objectContaining({ name: 'copy', rados_object: oid }))
  expect(await check()).toMatchObject({ damaged_objects: expect.arrayContaining(damaged) })
  osd.lostIn = osd.upFrom++

  for (const Key of ['source', 'unshared']) await s3.deleteObject({ Bucket, Key })
  await store.index.flush()
  await expect(collect()).rejects.toThrow('an OSD has lost records')
  await expect(collectEarly(store.context, store.gc)).rejects.toThrow('an OSD has lost records')
  expect(storedStripes(rados)).toHaveLength(shared + 5)
  await repairBuckets(store, {})
  await store.gc.process(Date.now() + 48 * HOUR)
  expect(storedStripes(rados)).toHaveLength(shared)
  expect(await read({ Bucket: 'other' })).toEqual(DATA)
  expect(await check()).not.toHaveProperty('damaged_objects')
})

test('the repair adds the original to a lost record too, although it checks that bucket first', async () => {
  const { s3, rados, store, copy } = await start()
  await putWhole(s3)
  await copy({ Bucket: 'other' })
  const [[record = '', tags = []] = []] = storedReferences(rados)
  await (await rados.openPool(INDEX)).remove(record)
  expect((await repairBuckets(store, {})).buckets).toMatchObject({ other: { restored_references: [{ name: 'copy' }] } })
  expect(storedReferences(rados).get(record)).toEqual([...tags, 'unknown'])
})

test('an unreadable record keeps its data, and does not hold up other garbage', async () => {
  const { s3, rados, store, copy } = await start()
  await putWhole(s3)
  await copy()
  const shared = storedStripes(rados)
  await putWhole(s3, { Key: 'unshared' })
  const [record] = storedReferences(rados).keys()
  rados.fault = ({ oid }) => {
    if (oid === record) throw new RadosError('EIO', 'unreadable')
    return undefined
  }
  for (const Key of ['source', 'unshared']) await s3.deleteObject({ Bucket, Key })
  await store.index.flush()
  expect(await collectEarly(store.context, store.gc)).toMatchObject({ left: 0 })
  expect(storedStripes(rados)).toEqual(shared)
})
