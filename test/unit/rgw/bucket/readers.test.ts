// Garbage collection leaves the data that a gateway is reading, and a gateway that is the only reader removes all other garbage early.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { onlyReaderCheck } from '../../../../cluster/daemons/only-reader.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import { GarbageCollector } from '../../../../src/rgw/storage/buckets/gc/collector.ts'
import { contentOf } from '../../../endurance/content.ts'
import { type Fixture, startFixture } from '../harness.ts'

const STRIPE_BYTES = 64 << 10
const Bucket = 'bucket'
const source = { Bucket, Key: 'source' }
const copy = { Bucket, Key: 'copy', CopySource: 'bucket/source' }
const LINES = 30_000
const Body = Buffer.from('0123456789\n'.repeat(LINES))
/** All garbage is due after this time, but the lease of an upload has not expired. */
const LATER_MS = 40 * 60_000

let fixture: Fixture
afterEach(() => fixture?.stop())

/** The pauses between the collector's rounds pass a hundred times faster. */
async function start(rgw: Parameters<typeof startFixture>[0] & object = {}): Promise<void> {
  const env = createNodeEnv()
  const after: typeof env.timers.after = (ms, callback) =>
    env.timers.after([2000, 4000, 8000, 16_000].includes(ms) ? ms / 100 : ms, callback)
  const timers = { ...env.timers, after }
  fixture = await startFixture({
    ...rgw,
    options: { rgw_obj_stripe_size_bytes: STRIPE_BYTES },
    rgw: { env: { ...env, timers }, ...rgw.rgw },
  })
  await fixture.s3.createBucket({ Bucket })
}
const garbage = async (): Promise<number> =>
  (await Array.fromAsync(fixture.rgw.store.gc.entries())).filter(({ entry }) => entry.garbage).length
const collectAll = (): Promise<number> => fixture.rgw.store.gc.process(Date.now() + LATER_MS)
const bytesOf = async (object: typeof source): Promise<Buffer> =>
  Buffer.from((await (await fixture.s3.getObject(object)).Body?.transformToByteArray()) ?? [])

const readers: Record<string, () => Promise<void>> = {
  GetObject: async () => expect((await bytesOf(source)).equals(Body)).toBe(true),
  async CopyObject() {
    await fixture.s3.copyObject(copy)
    expect((await bytesOf(copy)).equals(Body)).toBe(true)
  },
  async UploadPartCopy() {
    const { UploadId } = await fixture.s3.createMultipartUpload(copy)
    await fixture.s3.uploadPartCopy({ ...copy, UploadId, PartNumber: 1 })
  },
  async SelectObjectContent() {
    const query = { Expression: 'select count(*) from s3object', ExpressionType: 'SQL' } as const
    const formats = { InputSerialization: { CSV: {} }, OutputSerialization: { CSV: {} } }
    const { Payload = [] } = await fixture.s3.selectObjectContent({ ...source, ...query, ...formats })
    const rows = await Array.fromAsync(Payload, ({ Records }) => Records?.Payload ?? new Uint8Array())
    expect(Buffer.concat(rows).toString()).toBe(`${LINES}\n`)
  },
}

test.for(Object.keys(readers).flatMap((name) => [false, true].map((isVersioned) => ({ name, isVersioned }))))(
  '$name keeps the data of a deleted object until it ends (versioned: $isVersioned)',
  async ({ name, isVersioned }) => {
    await start()
    const { s3, rgw } = fixture
    if (isVersioned) await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    const { VersionId } = await s3.putObject({ ...source, Body })
    const read = rgw.store.objects.read.bind(rgw.store.objects)
    let removedMeanwhile: number | undefined
    vi.spyOn(rgw.store.objects, 'read').mockImplementationOnce(async function* (...given) {
      await s3.deleteObject({ ...source, VersionId })
      removedMeanwhile = await collectAll()
      yield* read(...given)
    })
    await readers[name]?.()
    expect(removedMeanwhile).toBe(0)
    await expect.poll(() => collectAll().then(garbage)).toBe(0)
  },
)

test('only code that runs under a hold reads the data of objects', () => {
  const root = join(import.meta.dirname, '../../../../src/rgw')
  const reads = (file: string): boolean => /\bobjects\.read\(|\breadExtents\(|\.readerOf\(/.test(readFileSync(join(root, file), 'utf8'))
  const holderOf = {
    'service/objects/object-data.ts': 'service/objects/object-data.ts',
    'service/replicas/delivery.ts': 'service/replicas/delivery.ts',
    'service/replicas/rechecks.ts': 'service/replicas/rechecks.ts',
    'service/replicas/source.ts': 'service/replicas/delivery.ts',
    'storage/buckets/heads.ts': 'service/objects/object-data.ts',
    'storage/buckets/objects/multipart.ts': 'storage/buckets/objects/multipart.ts',
    'storage/buckets/objects/transitions.ts': 'workers/lifecycle/run.ts',
    'storage/buckets/stripes/extents.ts': 'service/objects/object-data.ts',
  }
  const files = globSync('**/*.ts', { cwd: root }).map((file) => file.replaceAll('\\', '/'))
  expect(files.filter(reads).sort()).toEqual(Object.keys(holderOf))
  for (const holder of Object.values(holderOf)) expect(readFileSync(join(root, holder), 'utf8')).toContain('readers.hold(')
})

test('the only reader frees overwritten and deleted objects, replaced parts and aborted uploads', async () => {
  await start({ rgw: { isOnlyReader: async () => true } })
  const { s3, rgw } = fixture
  const stripes = async (): Promise<number> => (await Array.fromAsync(rgw.store.context.pools.data.list())).length
  for (const _ of [1, 2]) await s3.putObject({ ...source, Body })
  await s3.deleteObject(source)
  const { UploadId } = await s3.createMultipartUpload(source)
  for (const name of ['old', 'new']) await s3.uploadPart({ ...source, UploadId, PartNumber: 1, Body: contentOf(name, STRIPE_BYTES) })
  await expect.poll(stripes).toBe(1)
  await s3.abortMultipartUpload({ ...source, UploadId })
  await expect.poll(stripes).toBe(0)
  await expect.poll(garbage).toBe(0)
})

test('a completion keeps a part that is replaced after it was listed', async () => {
  const isOnlyReader = vi.fn(async () => true)
  await start({ rgw: { isOnlyReader } })
  const { s3, rgw } = fixture
  const { UploadId } = await s3.createMultipartUpload(source)
  const { ETag } = await s3.uploadPart({ ...source, UploadId, PartNumber: 1, Body })
  const { heads } = rgw.store.objects
  const prepare = heads.prepare.bind(heads)
  vi.spyOn(heads, 'prepare').mockImplementationOnce(async (...given) => {
    await s3.uploadPart({ ...source, UploadId, PartNumber: 1, Body: 'other' })
    isOnlyReader.mockClear()
    await expect.poll(async () => isOnlyReader.mock.calls.length > 3 || (await garbage()) === 0).toBe(true)
    return prepare(...given)
  })
  await s3.completeMultipartUpload({ ...source, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  expect((await bytesOf(source)).equals(Body)).toBe(true)
})

test('garbage waits while the gateway cannot tell that it is the only reader', async () => {
  const isOnlyReader = vi.fn(async () => false).mockRejectedValueOnce(new Error('no answer'))
  await start({ rgw: { isOnlyReader } })
  for (const _ of [1, 2]) await fixture.s3.putObject({ ...source, Body })
  await expect.poll(() => isOnlyReader.mock.calls.length).toBeGreaterThan(3)
  expect(await garbage()).toBe(1)
  isOnlyReader.mockResolvedValue(true)
  await expect.poll(garbage).toBe(0)
})

test('a delay that was given explicitly always applies', async () => {
  const collectUnread = vi.spyOn(GarbageCollector.prototype, 'collectUnread').mockClear()
  await start({ limits: { gcWaitMs: LATER_MS }, rgw: { isOnlyReader: async () => true } })
  await fixture.rgw.whenReady()
  expect(collectUnread).not.toHaveBeenCalled()
})

test('a server with other machines, monitors or gateways is never the only reader', async () => {
  const rados = { tellMon: async () => ({ json: { may_be_connected: false } }) } as unknown as Rados
  const alone = { mons: [{ id: 'a' }], rgws: ['a'] }
  const others = [{ machine: { name: 'one', host: '127.0.0.1' } }, { mons: [{ id: 'a' }, { id: 'b' }] }, { mons: [] }, { rgws: ['a', 'b'] }]
  const answers = await Promise.all([{}, ...others].map((change) => onlyReaderCheck(rados, () => ({ ...alone, ...change }))()))
  expect(answers).toEqual([true, false, false, false, false])
})
