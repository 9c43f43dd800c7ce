// Conditional deletes, and the parts that GetObjectAttributes reports.
import {
  CompleteMultipartUploadCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  type DeleteObjectCommandInput,
  DeleteObjectsCommand,
  GetObjectAttributesCommand,
  HeadObjectCommand,
  PutObjectCommand,
  UploadPartCommand,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'

const Bucket = 'demands'
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterAll(() => fixture.stop())

test('an object that is not as demanded is not deleted', async () => {
  const { s3 } = fixture
  const Key = 'k'
  await s3.send(new PutObjectCommand({ Bucket, Key, Body: 'hello' }))
  const { LastModified, ETag } = await s3.send(new HeadObjectCommand({ Bucket, Key }))
  const remove = (demands: Partial<DeleteObjectCommandInput>, of = Key) =>
    refusal(s3.send(new DeleteObjectCommand({ Bucket, Key: of, ...demands })))
  const failed = { name: 'PreconditionFailed', status: 412 }
  expect(await remove({ IfMatch: '"other"' })).toEqual(failed)
  expect(await remove({ IfMatchSize: 4 })).toEqual(failed)
  expect(await remove({ IfMatchLastModifiedTime: new Date(0) })).toEqual(failed)
  const many = await s3.send(
    new DeleteObjectsCommand({
      Bucket,
      Delete: {
        Objects: [
          { Key, Size: 4 },
          { Key, LastModifiedTime: new Date(0) },
        ],
      },
    }),
  )
  expect(many.Errors?.map(({ Code }) => Code)).toEqual(['PreconditionFailed', 'PreconditionFailed'])
  expect((await remove({ IfMatchSize: 1 }, 'none')).name).toBe('accepted')
  expect((await remove({ IfMatch: ETag, IfMatchSize: 5, IfMatchLastModifiedTime: LastModified })).name).toBe('accepted')
  expect((await refusal(s3.send(new HeadObjectCommand({ Bucket, Key })))).status).toBe(404)
})

test('parts with checksums are told of one by one, by pages', async () => {
  const { s3 } = fixture
  const place = { Bucket, Key: 'parts' }
  const { UploadId } = await s3.send(new CreateMultipartUploadCommand({ ...place, ChecksumAlgorithm: 'SHA256' }))
  const Parts: { PartNumber: number; ETag: string | undefined; ChecksumSHA256: string | undefined }[] = []
  for (const [PartNumber, size] of [
    [2, 5 << 20],
    [5, 5 << 20],
    [9, 7],
  ] as const) {
    const part = { ...place, UploadId, PartNumber, Body: Buffer.alloc(size, 'x'), ChecksumAlgorithm: 'SHA256' as const }
    const { ETag, ChecksumSHA256 } = await s3.send(new UploadPartCommand(part))
    Parts.push({ PartNumber, ETag, ChecksumSHA256 })
  }
  await s3.send(new CompleteMultipartUploadCommand({ ...place, UploadId, MultipartUpload: { Parts } }))
  const read = async (about: object) =>
    (await s3.send(new GetObjectAttributesCommand({ ...place, ObjectAttributes: ['ObjectParts'], ...about }))).ObjectParts
  expect(await read({ MaxParts: 2 })).toMatchObject({
    TotalPartsCount: 3,
    IsTruncated: true,
    NextPartNumberMarker: '5',
    Parts: [
      { PartNumber: 2, Size: 5 << 20, ChecksumSHA256: Parts[0]?.ChecksumSHA256 },
      { PartNumber: 5, Size: 5 << 20, ChecksumSHA256: Parts[1]?.ChecksumSHA256 },
    ],
  })
  expect(await read({ PartNumberMarker: '5' })).toMatchObject({ IsTruncated: false, Parts: [{ PartNumber: 9, Size: 7 }] })
})
