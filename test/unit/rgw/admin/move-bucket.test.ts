// `bucket move`. The `s3` simulation (test/sim/runs/s3.ts) runs it against concurrent clients, crashes and cluster faults.
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { whereIsS3Object } from '../../../../src/rgw/mod.ts'
import { type MoveResult, moveBucket } from '../../../../src/rgw/service/admin/move-bucket.ts'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { fail } from '../../../support/memory-state.ts'
import { testRados } from '../cluster-rados.ts'
import { HOUR, options, put, readWhole, type Scene, STRIPE, scene, stripes, uploadOf } from '../crashes.ts'
import { refusal, startFixture } from '../harness.ts'

const DEFAULT = 'default.rgw.buckets.data'
const data = randomBytes(2 * STRIPE + 5)

/** Moves the bucket `b`. The clock jumps over the wait for other gateways. */
const move = (at: Scene, pool = 'ec'): Promise<MoveResult> => moveBucket(at.store, 'b', pool, { onProgress: () => (at.now += 5000) })
async function sceneWith(...keys: string[]): Promise<Scene> {
  const at = await scene(testRados())
  await at.rados.createPool('ec')
  for (const key of keys) await at.store.objects.put(at.bucket, key, uploadOf(data), put)
  return at
}

test.each([
  ['ENOSPC', 'a disk is full'],
  ['EDQUOT', 'a pool has reached its quota'],
] as const)('%s stops a move with its cause, and the move resumes', async (code, cause) => {
  const at = await sceneWith('a')
  at.rados.fault = ({ pool, kind }) => (pool === 'ec' && kind === 'write' ? fail(code, 'an internal name') : undefined)
  await expect(move(at)).rejects.toMatchObject({ code, message: expect.stringContaining(`has stopped, because ${cause}`) })
  at.rados.fault = undefined
  expect(await move(at)).toMatchObject({ movedObjects: 1 })
})

test('every version moves and stays what it was, and new data follows', async () => {
  const { s3, rados, rgw, stop } = await startFixture({ options })
  const Bucket = 'moved'
  try {
    await rados.createPool('ec')
    await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
    const begin = async (Key: string) => {
      const { UploadId } = await s3.createMultipartUpload({ Bucket, Key, ServerSideEncryption: 'AES256' })
      const { ETag } = await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: 1, Body: data })
      return () => s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
    }
    const { VersionId } = await s3.putObject({ Bucket, Key: 'held', Body: data, ObjectLockLegalHoldStatus: 'ON', Tagging: 'a=b' })
    await s3.deleteObject({ Bucket, Key: 'held' })
    await s3.putObject({ Bucket, Key: 'small', Body: 'x', ServerSideEncryption: 'AES256' })
    await s3.putObject({ Bucket, Key: 'empty', Body: new Uint8Array(0) })
    await s3.putObject({ Bucket, Key: 'cold', Body: 'x', StorageClass: 'STANDARD_IA' })
    await (await begin('parts'))()
    const complete = await begin('late')
    const seen = async () => {
      const { Versions = [], DeleteMarkers } = await s3.listObjectVersions({ Bucket })
      const read = async ({ Key, VersionId }: (typeof Versions)[number]) => {
        const { $metadata, Body, ...headers } = await s3.getObject({ Bucket, Key, VersionId })
        return { headers, body: await Body?.transformToString('base64') }
      }
      return { Versions, DeleteMarkers, objects: await Promise.all(Versions.map(read)) }
    }
    const poolsOf = async (key: string, id?: string) => [
      ...new Set((await whereIsS3Object(rgw.store, Bucket, key, id)).extents.map(({ pool }) => pool)),
    ]
    const at = await scene(rados, Date.now())
    const moveTo = (pool: string) =>
      moveBucket(at.store, Bucket, pool, { onProgress: () => (at.now += 5000) }).finally(() => rgw.store.buckets.forget(Bucket))
    const before = await seen()

    expect(await moveTo('ec')).toEqual({ movedObjects: 3, movedBytes: 2 * data.length + 1, inOtherClasses: 1, unfinishedUploads: 1 })
    expect(await seen()).toEqual(before)
    expect((await refusal(s3.deleteObject({ Bucket, Key: 'held', VersionId }))).name).toBe('AccessDenied')
    await complete()
    await s3.putObject({ Bucket, Key: 'new', Body: 'x' })
    await (await begin('new parts'))()
    expect(await moveTo('ec')).toMatchObject({ movedObjects: 1, unfinishedUploads: 0 })
    for (const key of ['small', 'parts', 'late', 'new', 'new parts']) expect(await poolsOf(key), key).toEqual(['ec'])
    expect([await poolsOf('held', VersionId), await poolsOf('cold')]).toEqual([['ec'], ['default.rgw.standard_ia.data']])
    await rgw.store.gc.process(Date.now() + 24 * HOUR)
    expect(stripes(rados)).toEqual([])

    const moved = await seen()
    expect(await moveTo(DEFAULT)).toMatchObject({ movedObjects: 6 })
    await rgw.store.gc.process(Date.now() + 24 * HOUR)
    expect([await seen(), rados.names('ec')]).toEqual([moved, []])
    await at.store.stop()
  } finally {
    await stop()
  }
})

test('a download that began before the move continues after it', async () => {
  const at = await sceneWith('k')
  const opened = await at.store.objects.open(at.bucket, 'k', { offset: 5, length: 100 })
  await move(at)
  const chunks = await Array.fromAsync(at.store.objects.read(at.bucket, opened, 5, data.length))
  expect(Buffer.concat(chunks).equals(data.subarray(5))).toBe(true)
})

test('a damaged object is named, and the other objects move', async () => {
  const at = await sceneWith('bad', 'good')
  await at.store.context.pools.data.remove((await whereIsS3Object(at.store, 'b', 'bad')).extents.at(-1)?.oid as string)
  await expect(move(at)).rejects.toMatchObject({
    code: 'EIO',
    message: expect.stringContaining('1 objects could not be moved, such as "bad"'),
  })
  expect((await whereIsS3Object(at.store, 'b', 'good')).extents[0]?.pool).toBe('ec')
  expect((await readWhole(at.store, at.bucket, 'good'))?.equals(data)).toBe(true)
})

test('a move stops when another one names a different pool', async () => {
  const at = await sceneWith('k')
  const onProgress = (): void => {
    at.now += 5000
    void at.store.buckets.update('b', (bucket) => withSetting(bucket, 'data-pool', undefined))
  }
  await expect(moveBucket(at.store, 'b', 'ec', { onProgress })).rejects.toMatchObject({ code: 'ECANCELED' })
})

test.for(['undersized+peered', 'active+undersized+degraded'])('a pool with a PG that stays %s is refused', async (state) => {
  const at = await sceneWith()
  at.rados.monCommand = async () => {
    at.now += HOUR
    return { rc: 0, outs: '', out: Buffer.from(JSON.stringify({ pg_stats: [{ state: 'active+clean' }, { state }] })) }
  }
  await expect(move(at)).rejects.toMatchObject({ code: 'EAGAIN', message: expect.stringContaining(state) })
  expect((await at.store.buckets.get('b')).settings).toEqual([])
})

test.for([
  ['missing', 'ENOENT'],
  ['default.rgw.buckets.index', 'EINVAL'],
] as const)('the pool %s is refused, and the bucket does not change', async ([pool, code]) => {
  const at = await sceneWith()
  await expect(move(at, pool)).rejects.toMatchObject({ code })
  expect((await at.store.buckets.get('b')).settings).toEqual([])
})
