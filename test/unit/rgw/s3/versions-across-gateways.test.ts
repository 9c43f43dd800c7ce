// A gateway's cached record of a bucket may be from before versioning. Requests about versions must not depend on it.
import type { S3 } from '@aws-sdk/client-s3'
import { expect, onTestFinished, test } from 'vitest'
import { startFixture } from '../harness.ts'

const object = { Bucket: 'shared', Key: 'deleted' }
const { Bucket } = object

test.each<[string, (s3: S3, VersionId: string | undefined) => Promise<unknown>]>([
  ['ListObjectVersions', (s3) => s3.listObjectVersions({ Bucket }).then(({ Versions, DeleteMarkers }) => [Versions, DeleteMarkers])],
  ['GetObject', (s3, VersionId) => s3.getObject({ ...object, VersionId }).then(({ Body }) => Body?.transformToString())],
  ['HeadObject', (s3, VersionId) => s3.headObject({ ...object, VersionId }).then(({ ETag, VersionId: id }) => [ETag, id])],
  ['GetObjectTagging', (s3, VersionId) => s3.getObjectTagging({ ...object, VersionId }).then(({ TagSet }) => TagSet)],
])('%s finds the versions that another gateway has just begun to keep', async (_name, ask) => {
  const writer = await startFixture()
  onTestFinished(() => writer.stop())
  const reader = await startFixture({ rados: writer.rados.another() })
  onTestFinished(() => reader.stop())
  await writer.s3.createBucket({ Bucket })
  await reader.s3.headBucket({ Bucket })
  await writer.s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  const { VersionId } = await writer.s3.putObject({ ...object, Body: 'kept', Tagging: 'a=b' })
  await writer.s3.deleteObject(object)
  expect(await ask(reader.s3, VersionId)).toEqual(await ask(writer.s3, VersionId))
})
