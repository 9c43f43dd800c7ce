// DeleteObjects with many keys: how many deletions run at a time, what they hold, and the order of the entries of one key.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { range } from '../../../../src/base/mod.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { untilIdle } from '../transfers.ts'

const Bucket = 'doomed'
let fixture: Fixture
beforeEach(async () => {
  fixture = await startFixture()
  await fixture.s3.createBucket({ Bucket })
})
afterEach(() => fixture.stop())

type Entry = { Key: string; VersionId?: string | undefined; ETag?: string | undefined }
const remove = (Objects: Entry[]) => fixture.s3.deleteObjects({ Bucket, Delete: { Objects } })
const entriesOf = (prefix: string): Entry[] => [...range(0, 300)].map((n) => ({ Key: `${prefix}${n}` }))
const enableVersions = () => fixture.s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })

/** Holds the cluster's operations. @returns a function that lets them continue. */
function holdCluster(): () => void {
  const { promise, resolve } = Promise.withResolvers<void>()
  fixture.rados.delay = ({ kind }) => (kind === 'write' ? promise : Promise.resolve())
  return resolve
}

test('requests share the wide window, and get none of it while memory is short', async () => {
  const removals = vi.spyOn(fixture.rgw.store.objects, 'remove')
  const begun = () => removals.mock.calls.length
  let release = holdCluster()
  const first = remove(entriesOf('a'))
  await expect.poll(begun).toBe(128)
  const second = remove(entriesOf('b'))
  await expect.poll(begun).toBe(128 + 16)
  release()
  expect([(await first).Deleted?.map(({ Key }) => ({ Key })), (await second).Deleted?.length]).toEqual([entriesOf('a'), 300])
  await untilIdle(fixture, 'the deletions')

  removals.mockClear()
  using other = fixture.rgw.store.memory.open()
  other.charge(0.8 * fixture.rgw.store.memory.maxBytes)
  release = holdCluster()
  const third = remove(entriesOf('c'))
  await expect.poll(begun).toBe(16)
  release()
  expect((await third).Deleted).toHaveLength(300)
})

test.each(['unversioned', 'versioned'])('in a bucket that is %s, the entries of one key take effect in their order', async (kind) => {
  if (kind === 'versioned') await enableVersions()
  const keys = [...range(0, 20)].map((n) => `k${n}`)
  const [{ ETag } = {}] = await Promise.all(keys.map((Key) => fixture.s3.putObject({ Bucket, Key, Body: 'x' })))
  const { Deleted, Errors } = await remove(keys.flatMap((Key) => [{ Key, ETag: '"other"' }, { Key, ETag }, { Key, ETag }, { Key }]))
  expect(Errors?.map(({ Key, Code }) => [Key, Code])).toEqual(
    keys.flatMap((key) => [
      [key, 'PreconditionFailed'],
      [key, 'NoSuchKey'],
    ]),
  )
  expect(Deleted?.map(({ Key }) => Key)).toEqual(keys.flatMap((key) => [key, key]))
})

test('all versions of a key are removed by one request', async () => {
  await enableVersions()
  const written = await Promise.all([...range(0, 40)].map(() => fixture.s3.putObject({ Bucket, Key: 'k', Body: 'x' })))
  const entries = written.map(({ VersionId }) => ({ Key: 'k', VersionId }))
  expect((await remove(entries)).Deleted).toEqual(entries)
  expect((await fixture.s3.listObjectVersions({ Bucket })).Versions).toBeUndefined()
})

test.each(['unversioned', 'versioned'])('in a bucket that is %s, a deletion is charged for the manifest that it reads', async (kind) => {
  if (kind === 'versioned') await enableVersions()
  const { s3, rgw } = fixture
  const upload = { Bucket, Key: 'k', UploadId: (await s3.createMultipartUpload({ Bucket, Key: 'k' })).UploadId }
  const { ETag } = await s3.uploadPart({ ...upload, PartNumber: 1, Body: 'x' })
  const { VersionId } = await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  const charged: number[] = []
  const { objects } = rgw.store
  const removeObject = objects.remove.bind(objects)
  vi.spyOn(objects, 'remove').mockImplementation((bucket, key, condition, options) =>
    removeObject(bucket, key, condition, options).finally(() => charged.push(options?.memory?.bytes ?? 0)),
  )
  await remove([{ Key: 'k', VersionId }])
  expect(charged[0]).toBeGreaterThan(200)
  await untilIdle(fixture, 'the deletion')
})
