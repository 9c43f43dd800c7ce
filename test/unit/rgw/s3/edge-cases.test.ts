// Requests at the edges of S3's features, where two of them meet or a client asks in an unusual way.
import type { S3 } from '@aws-sdk/client-s3'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { commandLine } from '../command-line.ts'
import { credentials, type Fixture, refusal, startFixture } from '../harness.ts'
import { sendSigned } from '../wire.ts'

const [Bucket, Key, Body] = ['edges', 'k', 'hello']
let fixture: Fixture
let s3: S3
let zoe: S3
beforeEach(async () => {
  const users = [{ uid: 'zoe', displayName: 'Zoe', accessKey: 'ZOE', secretKey: 'secret' }]
  fixture = await startFixture({ rgw: { users, buckets: [Bucket, 'open'], unsignedIsInitialUser: ['open'] } })
  s3 = fixture.s3
  zoe = fixture.client({ credentials: { accessKeyId: 'ZOE', secretAccessKey: 'secret' } })
  await s3.putObject({ Bucket, Key, Body })
})
afterEach(() => fixture.stop())

const outcome = async (call: Promise<unknown>): Promise<string> => (await refusal(call)).name
const policyOf = (more: object): string =>
  JSON.stringify({ Statement: { Effect: 'Allow', Principal: '*', Action: 's3:*', Resource: '*', ...more } })
const keepVersions = () => s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })

test('deleting a version that a bucket without versions does not have leaves the object', async () => {
  await s3.deleteObject({ Bucket, Key, VersionId: '1'.repeat(38) })
  expect((await s3.headObject({ Bucket, Key })).ContentLength).toBe(5)
})

test('strangers learn nothing of a delete marker, and it cannot be copied', async () => {
  await keepVersions()
  const { VersionId } = await s3.deleteObject({ Bucket, Key })
  expect(await outcome(s3.getObject({ Bucket, Key, VersionId }))).toBe('MethodNotAllowed')
  expect(await outcome(zoe.getObject({ Bucket, Key, VersionId }))).toBe('AccessDenied')
  expect(await outcome(s3.copyObject({ Bucket, Key: 'c', CopySource: `${Bucket}/${Key}?versionId=${VersionId}` }))).toBe('InvalidRequest')
})

test("a bucket without ACLs takes others' uploads that give it full control, and no ACL afterwards", async () => {
  await s3.putBucketOwnershipControls({ Bucket, OwnershipControls: { Rules: [{ ObjectOwnership: 'BucketOwnerEnforced' }] } })
  await s3.putBucketPolicy({ Bucket, Policy: policyOf({}) })
  await zoe.putObject({ Bucket, Key, Body, ACL: 'bucket-owner-full-control' })
  expect(await outcome(zoe.putObject({ Bucket, Key, Body, ACL: 'public-read' }))).toBe('AccessControlListNotSupported')
  expect(await outcome(s3.putObjectAcl({ Bucket, Key, ACL: 'private' }))).toBe('AccessControlListNotSupported')
})

test('an owner who confirms it is locked out of its policy, which an admin can take away', async () => {
  const own = { Bucket: 'zoes' }
  await zoe.createBucket(own)
  await zoe.putBucketPolicy({ ...own, Policy: policyOf({ Effect: 'Deny' }), ConfirmRemoveSelfBucketAccess: true })
  expect([await outcome(zoe.deleteBucketPolicy(own)), await outcome(s3.deleteBucketPolicy(own))]).toEqual(['AccessDenied', 'accepted'])
  expect(await outcome(zoe.putBucketPolicy({ ...own, Policy: policyOf({ Principal: undefined, NotPrincipal: { AWS: 'zoe' } }) }))).toBe(
    'MalformedPolicy',
  )
})

test('a policy bounds a retention that is asked for in a document', async () => {
  await keepVersions()
  await s3.putObjectLockConfiguration({ Bucket, ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled' } })
  await s3.putBucketPolicy({
    Bucket,
    Policy: policyOf({ Effect: 'Deny', Condition: { NumericGreaterThan: { 's3:object-lock-remaining-retention-days': 10 } } }),
  })
  const retain = (days: number) =>
    outcome(
      s3.putObjectRetention({ Bucket, Key, Retention: { Mode: 'GOVERNANCE', RetainUntilDate: new Date(Date.now() + days * 86_400_000) } }),
    )
  expect([await retain(11), await retain(9)]).toEqual(['AccessDenied', 'accepted'])
})

test('making a bucket again does not pretend to give it locks', async () => {
  expect(await outcome(s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true }))).toBe('BucketAlreadyOwnedByYou')
  const locked = () => outcome(s3.createBucket({ Bucket: 'locked', ObjectLockEnabledForBucket: true }))
  expect([await locked(), await locked(), await outcome(s3.createBucket({ Bucket: 'a-.b' }))]).toEqual([
    'accepted',
    'accepted',
    'InvalidBucketName',
  ])
})

test('buckets are listed by region', async () => {
  await s3.createBucket({ Bucket: 'far', CreateBucketConfiguration: { LocationConstraint: 'eu-west-1' } })
  expect((await s3.listBuckets({ BucketRegion: 'eu-west-1', MaxBuckets: 1 })).Buckets).toMatchObject([
    { Name: 'far', BucketRegion: 'eu-west-1' },
  ])
})

test('requests without a signature reach the objects of the buckets named for them, and nothing else', async () => {
  const status = async (method: string, path: string, headers = {}) =>
    (await sendSigned(fixture, method, path, { anonymous: true, headers })).status
  expect([await status('PUT', '/open/a'), await status('GET', '/open'), await status('DELETE', '/open/a')]).toEqual([200, 200, 204])
  const copy = await status('PUT', '/open/a', { 'x-amz-copy-source': `${Bucket}/${Key}` })
  expect([copy, await status('GET', `/${Bucket}/${Key}`), await status('PUT', '/new'), await status('DELETE', '/open')]).toEqual([
    403, 403, 403, 403,
  ])
})

test("a made-up session token beside a user's own key does no harm", async () => {
  expect(await outcome(fixture.client({ credentials: { ...credentials, sessionToken: 'testing' } }).headObject({ Bucket, Key }))).toBe(
    'accepted',
  )
})

test('a requester who pays is told so', async () => {
  await s3.putBucketPolicy({ Bucket, Policy: policyOf({}) })
  await s3.putBucketRequestPayment({ Bucket, RequestPaymentConfiguration: { Payer: 'Requester' } })
  expect((await zoe.headObject({ Bucket, Key, RequestPayer: 'requester' })).RequestCharged).toBe('requester')
})

test('a part is read with its own checksum', async () => {
  const sum = { ChecksumAlgorithm: 'SHA256' } as const
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key, ...sum })
  const { ETag, ChecksumSHA256 } = await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: 1, Body, ...sum })
  await s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag, ChecksumSHA256 }] } })
  expect(await s3.headObject({ Bucket, Key, PartNumber: 1, ChecksumMode: 'ENABLED' })).toMatchObject({ ChecksumSHA256, PartsCount: 1 })
})

test('DeleteObjects answers for each key, even if none is valid', async () => {
  expect((await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key: 'x'.repeat(1025) }] } })).Errors).toMatchObject([
    { Code: 'KeyTooLongError' },
  ])
})

test("what clients of Ceph's gateway ask beyond S3 is answered", async () => {
  const { ETag } = await s3.headObject({ Bucket, Key })
  const write = (IfNoneMatch?: string) => outcome(s3.putObject({ Bucket, Key, Body, IfNoneMatch }))
  expect([await write(ETag), await write('"other"')]).toEqual(['PreconditionFailed', 'accepted'])
  expect((await s3.listObjectsV2({ Bucket, ContinuationToken: '' })).KeyCount).toBe(1)
  expect((await sendSigned(fixture, 'HEAD', `/${Bucket}?read-stats=true`)).headers).toMatchObject({
    'x-rgw-object-count': '1',
    'x-rgw-bytes-used': '5',
  })
  expect((await sendSigned(fixture, 'GET', `/${Bucket}?allow-unordered=true&delimiter=/`)).code).toBe('InvalidArgument')
})

test("radosgw-admin's words show topics and notifications", async () => {
  const admin = commandLine(fixture.rados)
  await fixture.rgw.store.events.topics.put('news', 'tester', new Map())
  const { arn: TopicArn } = await admin.run('topic get --topic news')
  await s3.putBucketNotificationConfiguration({
    Bucket,
    NotificationConfiguration: { TopicConfigurations: [{ TopicArn, Events: ['s3:ObjectCreated:*'] }] },
  })
  expect(await admin.run(`notification list --bucket ${Bucket}`)).toMatchObject({ notifications: [{ TopicArn }] })
  await admin.run('topic rm --topic news')
  expect(await admin.run('topic list')).toEqual({ topics: [] })
})
