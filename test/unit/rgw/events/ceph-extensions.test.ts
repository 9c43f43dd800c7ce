// Ceph's extensions of bucket notifications, sent as its admin clients send them: filters, single notifications, and a topic's fields.
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import type { S3Event } from '../../../../src/rgw/mod.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { tester } from '../owners/tester.ts'
import { askSigned } from '../wire.ts'

const ARN = tester.topicArn('topic')
const received: string[] = []
const receiver = createServer(async (request, response) => {
  const { Records = [] } = JSON.parse((await request.toArray()).join('')) as { Records?: S3Event[] }
  for (const { eventName, s3 } of Records) received.push(`${s3.configurationId} ${eventName.split(':')[0]} ${s3.object.key}`)
  response.end()
})
let fixture: Fixture
const sns = (params: Record<string, string>) =>
  askSigned(fixture, 'POST', '/', {
    service: 's3',
    body: new URLSearchParams(params).toString(),
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
  })
const ask = (method: string, path: string, body = '') =>
  askSigned(fixture, method, path, { body, sha256: 'UNSIGNED-PAYLOAD', isHashImplied: true })
const rule = (container: string, name: string, value: string): string =>
  `<${container}><FilterRule><Name>${name}</Name><Value>${value}</Value></FilterRule></${container}>`
const configuration = ([id, filter]: [string, string]): string =>
  `<TopicConfiguration><Id>${id}</Id><Topic>${ARN}</Topic><Filter>${filter}</Filter></TopicConfiguration>`
const configure = (filters: Record<string, string>, query = 'notification') =>
  ask(
    'PUT',
    `/bucket?${query}`,
    `<NotificationConfiguration>${Object.entries(filters).map(configuration).join('')}</NotificationConfiguration>`,
  )

beforeAll(async () => {
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve))
  fixture = await startFixture()
  await fixture.s3.createBucket({ Bucket: 'bucket' })
  const attributes = Object.entries({ 'push-endpoint': `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`, max_retries: '3' })
  const entries = attributes.flatMap(([key, value], n) => [
    [`Attributes.entry.${n + 1}.key`, key],
    [`Attributes.entry.${n + 1}.value`, value],
  ])
  await sns({ Action: 'CreateTopic', Name: 'topic', ...Object.fromEntries(entries) })
})
afterAll(async () => {
  await fixture.stop()
  receiver.closeAllConnections()
  receiver.close()
})

const filters = {
  regex: rule('S3Key', 'regex', '[0-9]+'),
  metadata: rule('S3Metadata', 'x-amz-meta-Color', 'red'),
  tags: rule('S3Tags', 'size', 'large'),
}

test('filters by pattern, metadata and tags select the events of writes, deletions and expiry', async () => {
  const { s3, rgw } = fixture
  const Bucket = 'bucket'
  expect((await configure(filters)).status).toBe(200)
  const objects = {
    a1: { Metadata: { color: 'blue' }, Tagging: 'size=small' },
    12: {},
    red: { Metadata: { color: 'red', other: 'x' } },
    large: { Tagging: 'size=large&other=x' },
  }
  for (const [Key, more] of Object.entries(objects)) await s3.putObject({ Bucket, Key, Body: 'x', ...more })
  await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key: 'a1' }, { Key: 'red' }, { Key: 'missing' }] } })
  await s3.deleteObject({ Bucket, Key: 'large' })
  await s3.putObject({ Bucket, Key: 'large', Body: 'x', ...objects.large })
  const Rules = [{ Status: 'Enabled' as const, Filter: {}, Expiration: { Date: new Date(0) } }]
  await s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules } })
  await rgw.store.lifecycle.process(await rgw.store.buckets.get(tester.stored(Bucket)), Date.now())
  await expect
    .poll(() => received.toSorted(), { timeout: 30_000, interval: 5 })
    .toEqual([
      'metadata ObjectCreated red',
      'metadata ObjectRemoved red',
      'regex LifecycleExpiration 12',
      'regex ObjectCreated 12',
      'tags LifecycleExpiration large',
      'tags ObjectCreated large',
      'tags ObjectCreated large',
      'tags ObjectRemoved large',
    ])
})

test('an ID selects one notification to read or to delete', async () => {
  await configure(filters)
  const ids = async (query = ''): Promise<string[]> =>
    [...(await ask('GET', `/bucket?notification${query}`)).body.matchAll(/<Id>(\w+)/g)].map(([, id]) => id as string)
  for (const entry of Object.entries(filters))
    expect((await ask('GET', `/bucket?notification=${entry[0]}`)).body).toContain(configuration(entry))
  expect(await ids('=tags')).toEqual(['tags'])
  for (const id of ['tags', 'missing']) expect((await ask('DELETE', `/bucket?notification=${id}`)).status).toBe(204)
  expect(await ask('GET', '/bucket?notification=tags')).toMatchObject({ status: 404, code: 'NoSuchKey' })
  expect((await configure({}, 'notification=regex')).code).toBe('InvalidArgument')
  expect(await ids()).toEqual(['regex', 'metadata'])
  await ask('DELETE', '/bucket?notification')
  expect(await ids()).toEqual([])
  expect((await ask('GET', '/bucket?tagging')).code).toBe('InvalidRequest')
})

test.each(['(', '(a)\\1', 'a{600}b{600}'])('the pattern %s is refused', async (pattern) => {
  expect((await configure({ one: rule('S3Key', 'regex', pattern) })).code).toBe('InvalidArgument')
})

test("a topic's endpoint has Ceph's fields", async () => {
  expect((await sns({ Action: 'ListTopics' })).body).toContain(
    '<Persistent>false</Persistent><TimeToLive>None</TimeToLive><MaxRetries>3</MaxRetries><RetrySleepDuration>None</RetrySleepDuration>',
  )
})

test('a filter and a quota read no manifest during a deletion, because only its own read is charged to the memory budget', async () => {
  const { s3, rgw } = fixture
  const object = { Bucket: 'bucket', Key: 'parts' }
  await configure({ metadata: filters.metadata })
  await rgw.store.buckets.update(tester.stored('bucket'), (bucket) => ({
    ...bucket,
    quota: { enabled: true, maxSize: 1000, maxObjects: -1 },
  }))
  const upload = { ...object, UploadId: (await s3.createMultipartUpload({ ...object, Metadata: { color: 'red' } })).UploadId }
  const { ETag } = await s3.uploadPart({ ...upload, PartNumber: 1, Body: 'x' })
  await s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  const decodings = vi.spyOn(pb.RgwManifest, 'decode')
  const remove = rgw.store.objects.heads.remove.bind(rgw.store.objects.heads)
  let decodedEarlier: number | undefined
  vi.spyOn(rgw.store.objects.heads, 'remove').mockImplementationOnce((...given) => {
    decodedEarlier = decodings.mock.calls.length
    return remove(...given)
  })
  await s3.deleteObjects({ Bucket: object.Bucket, Delete: { Objects: [{ Key: object.Key }] } })
  expect(decodedEarlier).toBe(0)
  await expect.poll(() => received, { timeout: 30_000 }).toContain('metadata ObjectRemoved parts')
})
