// The gateway's features for MinIO's and LocalStack's users: health routes, webhook targets, public initial buckets and any credentials.
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { GetObjectCommand, type QueueConfiguration, type S3 } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Availability } from '../../../../src/rgw/gateway/health.ts'
import { checkWebhooks } from '../../../../src/rgw/workers/events/webhooks.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { Admin, keysOf } from '../minio/harness.ts'

const HEALTHY = { reads: true, writes: true, withoutThisMachine: true }
let availability: Availability | undefined = HEALTHY
const received: { url?: string; headers: IncomingHttpHeaders; body: unknown }[] = []
const receiver = createServer(async (sent, reply) => {
  received.push({ url: sent.url, headers: sent.headers, body: await json(sent) })
  reply.end()
})
let fixture: Fixture
const as = (accessKeyId: string, secretAccessKey: string, sessionToken?: string): S3 =>
  fixture.client({ credentials: { accessKeyId, secretAccessKey, sessionToken } })
const statusOf = async (path: string, init?: RequestInit): Promise<number> => (await fetch(fixture.rgw.endpoint + path, init)).status

beforeAll(async () => {
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const base = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`
  fixture = await startFixture({
    rgw: {
      availability: async () => availability ?? Promise.reject(new Error('no reply')),
      anyCredentials: true,
      users: [{ uid: 'zoe', displayName: 'Zoe', accessKey: 'ZOE', secretKey: 'secret' }],
      buckets: ['private', 'download', 'upload', 'public', 'events'],
      publicBuckets: { download: 'download', upload: 'upload', public: 'public' },
      webhooks: [
        { id: '_', endpoint: `${base}/default`, authToken: 'Basic abc' },
        { id: 'x', endpoint: `${base}/x`, authToken: 'token' },
      ],
    },
  })
})
afterAll(async () => {
  await fixture.stop()
  receiver.close()
})

describe('the health routes', () => {
  const ROUTES = ['live', 'ready', 'cluster/read', 'cluster', 'cluster?maintenance=true']
  test.each([
    [{ ...HEALTHY, withoutThisMachine: false }, [200, 200, 200, 200, 412]],
    [{ ...HEALTHY, writes: false }, [200, 200, 200, 503, 412]],
    [undefined, [200, 503, 503, 503, 412]],
    [HEALTHY, [200, 200, 200, 200, 200]],
  ])('report %j', async (state, statuses) => {
    availability = state
    for (const method of ['GET', 'HEAD'])
      expect(await Promise.all(ROUTES.map((route) => statusOf(`/minio/health/${route}`, { method })))).toEqual(statuses)
  })

  test('leave a bucket named minio its objects', async () => {
    const [Bucket, Key] = ['minio', 'health/live']
    const unsigned = async (): Promise<string> => (await fetch(`${fixture.rgw.endpoint}/${Bucket}/${Key}`)).text()
    await fixture.s3.createBucket({ Bucket })
    await fixture.s3.putObject({ Bucket, Key, Body: 'mine' })
    expect(await (await fixture.s3.getObject({ Bucket, Key })).Body?.transformToString()).toBe('mine')
    expect(await unsigned()).toBe('')
    await fixture.s3.putObjectAcl({ Bucket, Key, ACL: 'public-read' })
    expect(await unsigned()).toBe('')
    expect([await statusOf('/minio/health/ready'), await statusOf('/minio/health/other')]).toEqual([200, 403])
  })
})

test.each(['v2/metrics/cluster', 'metrics/v3', 'prometheus/metrics'])("a bucket named minio cannot answer for MinIO's %s", async (Key) => {
  const Bucket = 'minio'
  await fixture.s3.createBucket({ Bucket })
  await fixture.s3.putObject({ Bucket, Key, Body: 'minio_cluster_health_status 1', ACL: 'public-read' })
  const response = await fetch(`${fixture.rgw.endpoint}/${Bucket}/${Key}`)
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('Scrape /metrics')])
  expect(await (await fixture.s3.getObject({ Bucket, Key })).Body?.transformToString()).toContain('health_status')
})

test.each([
  ['private', 403, 403],
  ['download', 200, 403],
  ['upload', 403, 200],
  ['public', 200, 200],
])('the initial bucket %s answers an anonymous GET with %d and a PUT with %d', async (Bucket, ...statuses) => {
  await fixture.s3.putObject({ Bucket, Key: 'k', Body: 'v' })
  expect([await statusOf(`/${Bucket}/k`), await statusOf(`/${Bucket}/new`, { method: 'PUT', body: 'v' })]).toEqual(statuses)
})

describe('webhook targets', () => {
  const Bucket = 'events'
  const queue = (QueueArn: string): QueueConfiguration => ({ QueueArn, Events: ['s3:ObjectCreated:*'] })
  const configure = (...QueueConfigurations: QueueConfiguration[]) =>
    fixture.s3.putBucketNotificationConfiguration({ Bucket, NotificationConfiguration: { QueueConfigurations } })

  test("receive each event once, in MinIO's format and with their token", async () => {
    const queues = ['arn:minio:sqs::_:webhook', 'arn:minio:sqs::x:webhook', 'arn:minio:sqs:eu-west-1:x:webhook'].map(queue)
    await configure(...queues)
    expect((await fixture.s3.getBucketNotificationConfiguration({ Bucket })).QueueConfigurations).toMatchObject(queues)
    const Key = 'a b/c+d.txt'
    await fixture.s3.putObject({ Bucket, Key, Body: 'hi\n', ContentType: 'text/plain', Metadata: { 'my-name': 'b' } })
    await fixture.s3.copyObject({ Bucket, Key, CopySource: `${Bucket}/${encodeURIComponent(Key)}`, MetadataDirective: 'REPLACE' })
    const namesAt = (path: string) => received.flatMap(({ url, body }) => (url === path ? (body as { EventName: string }).EventName : []))
    for (const path of ['/default', '/x']) await expect.poll(() => namesAt(path)).toEqual(['s3:ObjectCreated:Put', 's3:ObjectCreated:Copy'])
    const [first, second] = ['/default', '/x'].map((path) => received.find(({ url }) => url === path))
    expect([first?.headers.authorization, second?.headers.authorization]).toEqual(['Basic abc', 'Bearer token'])
    const object = {
      key: 'a+b%2Fc%2Bd.txt',
      size: 3,
      eTag: '764efa883dda1e11db47671c4a3bbd9e',
      contentType: 'text/plain',
      userMetadata: { 'X-Amz-Meta-My-Name': 'b', 'content-type': 'text/plain' },
    }
    expect(first?.body).toMatchObject({
      Key: 'events/a b/c+d.txt',
      Records: [{ eventSource: 'minio:s3', eventName: 's3:ObjectCreated:Put', userIdentity: { principalId: 'TESTKEY' }, s3: { object } }],
    })
  })

  test.each(['arn:minio:sqs::absent:webhook', 'arn:minio:sqs::x:kafka', 'arn:aws:sqs:us-east-1:1:x'])('do not include %s', async (arn) => {
    expect(await refusal(configure(queue(arn)))).toEqual({ name: 'InvalidArgument', status: 400 })
  })

  test.each([{ id: 'a:b' }, { id: '' }, { endpoint: 'ftp://hush' }, { authToken: 'hush\r\nx: y' }])('are invalid with %j', (change) => {
    expect(() => checkWebhooks([{ id: 'x', endpoint: 'http://a', ...change }])).toThrow(/^invalid (?!.*hush)/)
  })
})

describe('any credentials', () => {
  const object = { Bucket: 'private', Key: 'any' }

  test('act as the initial user', async () => {
    for (const client of [as('test', 'test'), as('test', 'test', 'token'), as('TESTKEY', 'wrong')]) {
      await client.putObject({ ...object, Body: 'v' })
      expect((await fetch(await getSignedUrl(client, new GetObjectCommand(object)))).status).toBe(200)
    }
    const version2 = { authorization: `AWS test:${'A'.repeat(27)}=`, date: new Date().toUTCString() }
    expect(await statusOf('/private/any', { headers: version2 })).toBe(200)
  })

  test("are refused by MinIO's admin API, which says why", async () => {
    expect((await new Admin(fixture, keysOf('test')).send('GET list-users')).json['Message']).toMatch(/Use the root user's keys/)
  })

  test('may sign the chunks of an upload', async () => {
    const date = new Date().toISOString().replace(/[-:]|\.\d+/g, '')
    const signature = '0'.repeat(64)
    const headers = {
      'x-amz-content-sha256': 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD',
      'x-amz-date': date,
      'x-amz-decoded-content-length': '2',
    }
    const authorization = `AWS4-HMAC-SHA256 Credential=test/${date.slice(0, 8)}/us-east-1/s3/aws4_request, SignedHeaders=host;${Object.keys(headers).join(';')}, Signature=${signature}`
    const body = `2;chunk-signature=${signature}\r\nhi\r\n0;chunk-signature=${signature}\r\n\r\n`
    expect(await statusOf('/private/any', { method: 'PUT', headers: { ...headers, authorization }, body })).toBe(200)
    expect(await (await fixture.s3.getObject(object)).Body?.transformToString()).toBe('hi')
  })

  test('leave other users their own signatures and permissions', async () => {
    expect(await refusal(as('ZOE', 'secret').getObject(object))).toMatchObject({ name: 'AccessDenied' })
    expect(await refusal(as('ZOE', 'wrong').listBuckets())).toMatchObject({ name: 'SignatureDoesNotMatch' })
  })

  test.each([
    [{ host: 'storage:9000' }, 200],
    [{ host: 'host.docker.internal' }, 200],
    [{ host: 'rebound.example.com' }, 403],
    [{ origin: 'https://example.com' }, 403],
    [{ 'sec-fetch-site': 'cross-site' }, 403],
  ])('with the headers %j get %d', async (headers, status) => {
    for (const client of [as('test', 'test'), as('TESTKEY', 'wrong')]) {
      const [response] = await once(request(await getSignedUrl(client, new GetObjectCommand(object)), { headers }).end(), 'response')
      expect(response.resume().statusCode).toBe(status)
    }
  })
})
