// Access logs: each request to a bucket becomes a line in an object of another.
import { GetObjectCommand, type LoggingEnabled, type S3 } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { tester } from '../owners/tester.ts'
import { sendSigned } from '../wire.ts'

const Bucket = 'shop'
let fixture: Fixture
const start = async (seconds: number, more = {}) => {
  fixture = await startFixture({ options: { rgw_bucket_logging_obj_roll_time: seconds }, ...more })
}
beforeEach(async () => {
  await start(3600)
  for (const name of [Bucket, 'logs']) await fixture.s3.createBucket({ Bucket: name })
})
afterEach(() => fixture.stop())

const enable = (more: Partial<LoggingEnabled> = {}) =>
  fixture.s3.putBucketLogging({ Bucket, BucketLoggingStatus: { LoggingEnabled: { TargetBucket: 'logs', TargetPrefix: 'in/', ...more } } })
const flush = () => sendSigned(fixture, 'POST', `/${Bucket}?logging`)
const logs = async (s3 = fixture.s3) => ((await s3.listObjectsV2({ Bucket: 'logs' })).Contents ?? []).map(({ Key }) => Key)
/** Gives the bucket `logs` to another user. @returns that user's client. */
async function giveLogsAway(): Promise<S3> {
  const { users, store } = fixture.rgw
  const { uid } = await users.create({ uid: tester.neighbour('zoe'), displayName: 'Zoe', accessKey: 'ZOE', secretKey: 'secret' })
  await store.buckets.give(tester.stored('logs'), uid)
  return fixture.client({ credentials: { accessKeyId: 'ZOE', secretAccessKey: 'secret' } })
}

test('a record has 26 fields whatever the client sends, and no signature', async () => {
  const { s3 } = fixture
  await s3.putBucketEncryption({
    Bucket: 'logs',
    ServerSideEncryptionConfiguration: { Rules: [{ ApplyServerSideEncryptionByDefault: { SSEAlgorithm: 'AES256' } }] },
  })
  await enable()
  await s3.putObject({ Bucket, Key: 'a "b"\n', Body: 'hello' })
  const url = await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'a "b"\n' }))
  await (await fetch(url, { headers: { range: 'bytes=0-1', 'user-agent': 'x" "y' } })).text()
  await sendSigned(fixture, 'GET', `/${tester.addressed(Bucket)}`, { anonymous: true })
  const { body } = await flush()
  const [Key = ''] = await logs()
  expect([Key, body]).toEqual([expect.stringMatching(/^in\/\d{4}(-\d\d){5}-[0-9A-F]{16}$/), expect.stringContaining(Key)])
  const log = await s3.getObject({ Bucket: 'logs', Key })
  expect(log.ServerSideEncryption).toBe('AES256')
  const text = (await log.Body?.transformToString()) ?? ''
  const records = text
    .trimEnd()
    .split('\n')
    .map((line) => line.match(/\[.*?\]|".*?"|\S+/g) ?? [])
  expect(records.map((fields) => [fields.length, ...[4, 6, 7, 9, 10, 11, 12, 21].map((n) => fields[n])].join(' '))).toEqual([
    `26 ${tester.uid} REST.PUT.LOGGING_STATUS - 200 - - - AuthHeader`,
    `26 ${tester.uid} REST.PUT.OBJECT a%20%22b%22%0A 200 - - 5 AuthHeader`,
    `26 ${tester.uid} REST.GET.OBJECT a%20%22b%22%0A 206 - 2 5 QueryString`,
    '26 - REST.GET.BUCKET - 403 AccessDenied - - -',
  ])
  expect(text).not.toContain(new URL(url).searchParams.get('X-Amz-Signature'))
})

test('a log is written when its gateway stops, when its time has come, and no more once it is switched off', async () => {
  await enable({ TargetObjectKeyFormat: { PartitionedPrefix: { PartitionDateSource: 'EventTime' } } })
  await fixture.stop()
  await start(1, { rados: fixture.rados })
  expect(await logs()).toEqual([expect.stringMatching(/^in\/[^/]+\/us-east-1\/shop\/\d{4}\/\d\d\/\d\d\/[\d-]{10}-00-00-00-/)])
  expect((await logs())[0]?.split('/')[1]).toBe(tester.bucketOwner)
  expect((await fixture.s3.getBucketLogging({ Bucket })).LoggingEnabled?.TargetBucket).toBe('logs')
  await expect.poll(logs, { timeout: 20_000 }).toHaveLength(2)
  await fixture.s3.putBucketLogging({ Bucket, BucketLoggingStatus: {} })
  expect((await fixture.s3.getBucketLogging({ Bucket })).LoggingEnabled).toBeUndefined()
  await flush()
  expect(await logs()).toHaveLength(2)
})

test("another user's bucket accepts logs for as long as its policy allows them", async () => {
  expect((await refusal(enable({ TargetBucket: 'none' }))).name).toBe('InvalidTargetBucketForLogging')
  const s3 = await giveLogsAway()
  expect((await refusal(enable())).name).toBe('AccessDenied')
  const Statement = {
    Effect: 'Allow',
    Principal: { Service: 'logging.s3.amazonaws.com' },
    Action: 's3:PutObject',
    Resource: 'arn:aws:s3:::logs/in/*',
    Condition: { ArnLike: { 'aws:SourceArn': `arn:aws:s3:::${Bucket}` } },
  }
  await s3.putBucketPolicy({ Bucket: 'logs', Policy: JSON.stringify({ Statement }) })
  expect((await sendSigned(fixture, 'PUT', `/${tester.addressed('logs')}/in/x`, { anonymous: true })).status).toBe(403)
  await enable()
  expect((await flush()).status).toBe(200)
  await s3.deleteBucketPolicy({ Bucket: 'logs' })
  expect([(await flush()).status, (await logs(s3)).length]).toEqual([403, 1])
})

/** Flushes the log, and returns the requester, operation, key, status, error code and aclRequired of each record. */
async function summary(): Promise<string[]> {
  const Key = /<FlushedLoggingObject>(.*?)</.exec((await flush()).body)?.[1]
  const text = (await (await fixture.s3.getObject({ Bucket: 'logs', Key })).Body?.transformToString()) ?? ''
  const records = text
    .trimEnd()
    .split('\n')
    .map((line) => line.match(/\[.*?\]|".*?"|\S+/g) ?? [])
  expect(records.filter((fields) => fields.length !== 26)).toEqual([])
  return records.map((fields) => [4, 6, 7, 9, 10, 25].map((n) => fields[n]).join(' ')).filter((line) => !line.includes('LOGGING_STATUS'))
}

test('every key that a request or a lifecycle rule touches has a record, and so has every refusal', async () => {
  const { s3, rgw } = fixture
  for (const Key of ['a', 'old', 'cold']) await s3.putObject({ Bucket, Key, Body: 'abc', ACL: Key === 'a' ? 'public-read' : 'private' })
  await s3.createMultipartUpload({ Bucket, Key: 'old' })
  const Rules = [
    { Status: 'Enabled' as const, Filter: { Prefix: 'cold' }, Transitions: [{ Days: 1, StorageClass: 'STANDARD_IA' as const }] },
    {
      Status: 'Enabled' as const,
      Filter: { Prefix: 'old' },
      Expiration: { Days: 1 },
      AbortIncompleteMultipartUpload: { DaysAfterInitiation: 1 },
    },
  ]
  await s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules } })
  await enable()
  expect((await s3.getBucketLogging({ Bucket })).LoggingEnabled).toEqual({
    TargetBucket: 'logs',
    TargetPrefix: 'in/',
    TargetObjectKeyFormat: { SimplePrefix: {} },
  })
  const copy = { Bucket: 'logs', Key: 'copy', CopySource: `${Bucket}/a` }
  await s3.copyObject(copy)
  await refusal(s3.copyObject({ ...copy, CopySource: `${Bucket}/none` }))
  await s3.uploadPartCopy({ ...copy, PartNumber: 1, UploadId: (await s3.createMultipartUpload(copy)).UploadId })
  for (const given of [{}, { anonymous: true }, { secret: 'wrong' }])
    await sendSigned(fixture, 'GET', `/${tester.addressed(Bucket)}/a`, given)
  await sendSigned(fixture, 'PUT', `/${Bucket}/a`, { headers: { 'content-md5': 'wrong' } })
  await s3.putObjectAcl({ Bucket, Key: 'a', ACL: 'private' })
  await s3.deleteObjects({ Bucket, Delete: { Quiet: true, Objects: [{ Key: 'b', VersionId: 'wrong' }, { Key: 'a' }] } })
  await rgw.store.lifecycle.process(await rgw.store.buckets.get(tester.stored(Bucket)), Date.now() + 3 * 86_400_000)
  expect(await summary()).toEqual([
    `${tester.uid} REST.COPY.OBJECT_GET a 200 - -`,
    `${tester.uid} REST.COPY.OBJECT_GET none 404 NoSuchKey -`,
    `${tester.uid} REST.COPY.PART_GET a 200 - -`,
    `${tester.uid} REST.GET.OBJECT a 200 - -`,
    '- REST.GET.OBJECT a 200 - Yes',
    '- REST.GET.OBJECT a 403 SignatureDoesNotMatch -',
    `${tester.uid} REST.PUT.OBJECT a 400 InvalidDigest -`,
    `${tester.uid} REST.PUT.ACL a 200 - Yes`,
    `${tester.uid} BATCH.DELETE.OBJECT b 404 NoSuchVersion -`,
    `${tester.uid} BATCH.DELETE.OBJECT a 204 - -`,
    `${tester.uid} REST.POST.MULTI_OBJECT_DELETE - 200 - -`,
    'AmazonS3 S3.TRANSITION_SIA.OBJECT cold - - -',
    'AmazonS3 S3.EXPIRE.OBJECT old - - -',
    'AmazonS3 S3.DELETE.UPLOAD old - - -',
  ])
})

test.each([
  ['in/', 'accepted'],
  ['in/*', 'accepted'],
  ['in/2*', 'accepted'],
  ['out/*', 'AccessDenied'],
])("a target's policy for %s is refused at the start, or its logs arrive", async (path, outcome) => {
  const s3 = await giveLogsAway()
  const Statement = {
    Effect: 'Allow',
    Principal: { Service: 'logging.s3.amazonaws.com' },
    Action: 's3:PutObject',
    Resource: `arn:aws:s3:::logs/${path}`,
  }
  await s3.putBucketPolicy({ Bucket: 'logs', Policy: JSON.stringify({ Statement }) })
  expect([(await refusal(enable())).name, (await flush()).status, (await logs(s3)).length]).toEqual([
    outcome,
    200,
    outcome === 'accepted' ? 1 : 0,
  ])
})

const configure = (extensions: string) =>
  sendSigned(fixture, 'PUT', `/${Bucket}?logging`, {
    body: `<BucketLoggingStatus><LoggingEnabled><TargetBucket>logs</TargetBucket><TargetPrefix/>${extensions}</LoggingEnabled></BucketLoggingStatus>`,
  })
const JOURNAL = '<LoggingType>Journal</LoggingType>'
const filter = (name: string) => `<Filter><S3Key><FilterRule><Name>${name}</Name><Value>in/</Value></FilterRule></S3Key></Filter>`
const flushedText = async (from = fixture) => {
  const Key = /<FlushedLoggingObject>(.*?)</.exec((await sendSigned(from, 'POST', `/${Bucket}?logging`)).body)?.[1]
  return (await (await from.s3.getObject({ Bucket: 'logs', Key })).Body?.transformToString()) ?? ''
}

test('a journal has the changes of the selected keys, and another gateway can deliver them', async () => {
  const { s3 } = fixture
  await configure(JOURNAL + filter('prefix'))
  const object = { Bucket, Key: 'in/a b' }
  await s3.putObject({ Bucket, Key: 'out', Body: 'abc' })
  await sendSigned(fixture, 'PUT', `/${tester.addressed(Bucket)}/in/refused`, { anonymous: true })
  await s3.copyObject({ ...object, CopySource: `${Bucket}/out` })
  await s3.headObject(object)
  await s3.putObjectAcl({ ...object, ACL: 'private' })
  await s3.putObjectTagging({ ...object, Tagging: { TagSet: [] } })
  await s3.deleteObject(object)
  const upload = { ...object, UploadId: (await s3.createMultipartUpload(object)).UploadId }
  const { ETag } = await s3.uploadPart({ ...upload, PartNumber: 1, Body: 'abc' })
  await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key: object.Key }, { Key: 'out' }] } })
  const other = await startFixture({ rados: fixture.rados })
  const text = await flushedText(other).finally(() => other.stop())
  const abc = `in/a%20b 3 - ${ETag?.slice(1, -1)}`
  expect(
    text
      .replaceAll(`${tester.bucketOwner} ${tester.addressed(Bucket)} [`, '[')
      .replace(/^\[.*?\] /gm, '')
      .split('\n'),
  ).toEqual([
    `REST.PUT.OBJECT ${abc}`,
    `REST.PUT.ACL ${abc}`,
    `REST.PUT.OBJECT_TAGGING ${abc}`,
    'REST.DELETE.OBJECT in/a%20b - - -',
    expect.stringMatching(/^REST.POST.UPLOAD in\/a%20b 3 - \w{32}-1$/),
    'REST.POST.DELETE_MULTI_OBJECT in/a%20b - - -',
    '',
  ])
  expect([(await flush()).status, (await logs()).length]).toEqual([200, 1])
})

test('a write fails while its journal cannot be delivered, a deletion succeeds, and no record is lost', async () => {
  const { s3 } = fixture
  const put = async (Key: string) => (await refusal(s3.putObject({ Bucket, Key, Body: '' }))).name
  await configure(JOURNAL)
  await put('first')
  await s3.putBucketPolicy({
    Bucket: 'logs',
    Policy: JSON.stringify({ Statement: { Effect: 'Deny', Principal: '*', Action: 's3:PutObject', Resource: '*' } }),
  })
  expect([await put('second'), (await flush()).status]).toEqual(['AccessDenied', 403])
  await s3.deleteObject({ Bucket, Key: 'first' })
  await s3.deleteBucketPolicy({ Bucket: 'logs' })
  expect([await put('third'), (await s3.listObjectsV2({ Bucket })).KeyCount]).toEqual(['ServiceUnavailable', 0])
  expect([await flushedText(), await put('fourth')]).toEqual([expect.stringContaining('REST.PUT.OBJECT first 0'), 'accepted'])
})

test("Ceph's other extensions apply or are refused", async () => {
  const refused = [JOURNAL + filter('regex'), JOURNAL + filter('other'), filter('prefix'), '<RecordsBatchSize>-1</RecordsBatchSize>']
  expect(await Promise.all(refused.map(async (one) => (await configure(one)).status))).toEqual([501, 400, 400, 400])
  await configure('<RecordsBatchSize>2</RecordsBatchSize>')
  expect((await sendSigned(fixture, 'GET', `/${Bucket}?logging`)).headers['last-modified']).toMatch(/ GMT$/)
  await expect.poll(logs).toHaveLength(1)
})
