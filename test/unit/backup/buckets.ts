// Buckets with every kind of S3 object, and what S3 tells about them.
import { createHash, randomBytes } from 'node:crypto'
import type { S3 } from '@aws-sdk/client-s3'
import { range } from '../../../src/base/mod.ts'
import type { Simulated } from './clusters.ts'

export const CUSTOMER = { SSECustomerAlgorithm: 'AES256', SSECustomerKey: 'k'.repeat(32) }
export const policyOf = (bucket: string): string =>
  JSON.stringify({
    Version: '2012-10-17',
    Statement: [{ Effect: 'Deny', Principal: '*', Action: 's3:PutObject', Resource: [`arn:aws:s3:::${bucket}/frozen/*`] }],
  })

export async function fill(s3: S3, largeBytes = 5 << 19): Promise<void> {
  const [Bucket, Key] = ['kept', 'doc']
  await s3.createBucket({ Bucket, ObjectOwnership: 'ObjectWriter' })
  await s3.putObject({ Bucket, Key, Body: 'before versioning' })
  await s3.putObject({ Bucket, Key: '_only', Body: 'no history', ACL: 'authenticated-read' })
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  await s3.putObject({ Bucket, Key, Body: randomBytes(largeBytes), Tagging: 'a=b', Metadata: { note: 'x' }, ChecksumAlgorithm: 'SHA256' })
  await s3.deleteObject({ Bucket, Key })
  // This history is too long for its record.
  for (const n of range(0, 34)) await s3.putObject({ Bucket, Key: 'many', Body: `version ${n}` })
  await s3.putObject({ Bucket, Key: 'cold/é😀', Body: 'cold', StorageClass: 'STANDARD_IA' })
  await s3.putObject({ Bucket, Key: 'empty', Body: Buffer.alloc(0), Metadata: { large: 'm'.repeat(1500) } })
  await s3.putObject({ Bucket, Key: 'sse-s3', Body: 'secret', ServerSideEncryption: 'AES256' })
  await s3.putObject({ Bucket, Key: 'sse-kms', Body: 'secret', ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'mine' })
  await s3.putObject({ Bucket, Key: 'sse-c', Body: 'secret', ...CUSTOMER })
  const upload = {
    Bucket,
    Key: 'parts',
    UploadId: (await s3.createMultipartUpload({ Bucket, Key: 'parts', ServerSideEncryption: 'AES256' })).UploadId,
  }
  const Parts = []
  for (const [n, size] of [5 << 20, 10].entries())
    Parts.push({ PartNumber: n + 1, ETag: (await s3.uploadPart({ ...upload, PartNumber: n + 1, Body: randomBytes(size) })).ETag })
  await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts } })
  await s3.putBucketTagging({ Bucket, Tagging: { TagSet: [{ Key: 'team', Value: 'a' }] } })
  await s3.putBucketPolicy({ Bucket, Policy: policyOf(Bucket) })
  await s3.createBucket({ Bucket: 'locked', ObjectLockEnabledForBucket: true })
  const lock = {
    ObjectLockMode: 'COMPLIANCE',
    ObjectLockRetainUntilDate: new Date('9999-12-31T23:59:59.999Z'),
    ObjectLockLegalHoldStatus: 'ON',
  } as const
  await s3.putObject({ Bucket: 'locked', Key, Body: 'held', ...lock })
}

/** Returns everything that S3 tells about a bucket's versions. */
export async function contentsOf(s3: S3, Bucket: string): Promise<unknown> {
  const plain = ({ $metadata: _, ...rest }: { $metadata: unknown }) => rest
  const { Versions = [], DeleteMarkers } = await s3.listObjectVersions({ Bucket })
  const objects = []
  for (const { Key, VersionId } of Versions) {
    const version = { Bucket, Key, VersionId }
    const readable = { ...version, ...(Key === 'sse-c' && CUSTOMER) }
    const { Body, ...headers } = await s3.getObject({ ...readable, ChecksumMode: 'ENABLED' })
    const data = createHash('md5').update((await Body?.transformToByteArray()) ?? '')
    const others = [s3.getObjectTagging(version), s3.getObjectAcl(version), s3.headObject({ ...readable, PartNumber: 1 })]
    objects.push([data.digest('hex'), ...[headers, ...(await Promise.all(others))].map(plain)])
  }
  const { Contents } = await s3.listObjectsV2({ Bucket })
  return { Versions, DeleteMarkers, Contents, objects, versioning: plain(await s3.getBucketVersioning({ Bucket })) }
}

export async function namesIn({ rados }: Pick<Simulated, 'rados'>, pool: string): Promise<string[]> {
  return (await Array.fromAsync((await rados.openPool(pool)).list())).map(({ oid }) => oid)
}
