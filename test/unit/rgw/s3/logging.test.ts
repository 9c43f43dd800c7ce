// Access logs: each request to a bucket becomes a line in an object of another.
import { GetObjectCommand, type LoggingEnabled } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'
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
const logs = async () => ((await fixture.s3.listObjectsV2({ Bucket: 'logs' })).Contents ?? []).map(({ Key }) => Key)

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
  await sendSigned(fixture, 'GET', `/${Bucket}`, { anonymous: true })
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
    '26 tester REST.PUT.LOGGING_STATUS - 200 - - - AuthHeader',
    '26 tester REST.PUT.OBJECT a%20%22b%22%0A 200 - - 5 AuthHeader',
    '26 tester REST.GET.OBJECT a%20%22b%22%0A 206 - 2 5 QueryString',
    '26 - REST.GET.BUCKET - 403 AccessDenied - - -',
  ])
  expect(text).not.toContain(new URL(url).searchParams.get('X-Amz-Signature'))
})

test('a log is written when its gateway stops, when its time has come, and no more once it is switched off', async () => {
  await enable({ TargetObjectKeyFormat: { PartitionedPrefix: { PartitionDateSource: 'EventTime' } } })
  await fixture.stop()
  await start(1, { rados: fixture.rados })
  expect(await logs()).toEqual([expect.stringMatching(/^in\/tester\/us-east-1\/shop\/\d{4}\/\d\d\/\d\d\/[\d-]{10}-00-00-00-/)])
  expect((await fixture.s3.getBucketLogging({ Bucket })).LoggingEnabled?.TargetBucket).toBe('logs')
  await expect.poll(logs, { timeout: 20_000 }).toHaveLength(2)
  await fixture.s3.putBucketLogging({ Bucket, BucketLoggingStatus: {} })
  expect((await fixture.s3.getBucketLogging({ Bucket })).LoggingEnabled).toBeUndefined()
  await flush()
  expect(await logs()).toHaveLength(2)
})

test("another user's bucket accepts logs for as long as its policy allows them", async () => {
  const { s3, rgw } = fixture
  expect((await refusal(enable({ TargetBucket: 'none' }))).name).toBe('InvalidTargetBucketForLogging')
  await rgw.store.buckets.give('logs', 'zoe')
  expect((await refusal(enable())).name).toBe('AccessDenied')
  const Statement = {
    Effect: 'Allow',
    Principal: { Service: 'logging.s3.amazonaws.com' },
    Action: 's3:PutObject',
    Resource: 'arn:aws:s3:::logs/in/*',
    Condition: { ArnLike: { 'aws:SourceArn': `arn:aws:s3:::${Bucket}` } },
  }
  await s3.putBucketPolicy({ Bucket: 'logs', Policy: JSON.stringify({ Statement }) })
  expect((await sendSigned(fixture, 'PUT', '/logs/in/x', { anonymous: true })).status).toBe(403)
  await enable()
  expect((await flush()).status).toBe(200)
  await s3.deleteBucketPolicy({ Bucket: 'logs' })
  expect([(await flush()).status, (await logs()).length]).toEqual([403, 1])
})
