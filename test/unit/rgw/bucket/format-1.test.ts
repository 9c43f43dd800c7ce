// A bucket that the gateway of format 1 wrote opens unchanged, and takes every feature that came later.
// It has a small object, one in stripes that replaced another, one in parts and an unfinished upload; each is its own key over and over.
import { expect, onTestFinished, test } from 'vitest'
import { stripes } from '../crashes.ts'
import { startFixture } from '../harness.ts'
import { loadRelease } from './gateways.ts'

const Bucket = 'photos'
const sizes = { parts: 70_000, small: 10, striped: 150_000, unfinished: 70_000 }

test('its user, objects, upload and garbage are there, and become versions in another storage class', async () => {
  const { s3, rgw, rados, stop } = await startFixture({ rados: await loadRelease(1), rgw: { initialUser: undefined } })
  onTestFinished(stop)
  const expectWhole = async (VersionId?: string): Promise<void> => {
    for (const [Key, size] of Object.entries(sizes))
      expect(await (await s3.getObject({ Bucket, Key, VersionId })).Body?.transformToString()).toBe(Buffer.alloc(size, Key).toString())
  }
  expect((await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key)).toEqual(['parts', 'small', 'striped'])
  expect(await s3.headObject({ Bucket, Key: 'small' })).toMatchObject({ ContentType: 'text/plain', Metadata: { by: 'zoe' }, TagCount: 1 })
  const upload = { Bucket, Key: 'unfinished', UploadId: (await s3.listMultipartUploads({ Bucket })).Uploads?.[0]?.UploadId }
  await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: (await s3.listParts(upload)).Parts } })
  await expectWhole()

  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  await s3.putBucketLifecycleConfiguration({
    Bucket,
    LifecycleConfiguration: { Rules: [{ Status: 'Enabled', Filter: {}, Transitions: [{ Days: 0, StorageClass: 'STANDARD_IA' }] }] },
  })
  const later = Date.UTC(2200, 0)
  expect((await rgw.store.lifecycle.process(await rgw.store.buckets.get(Bucket), later)).moved).toBe(4)
  for (const Key of Object.keys(sizes)) await s3.deleteObject({ Bucket, Key })
  await rgw.store.gc.process(later)
  await expectWhole('null')
  expect(stripes(rados)).toEqual([])
})
