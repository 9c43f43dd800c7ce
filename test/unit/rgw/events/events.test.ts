// Bucket notifications: routing, the record format, and delivery of every acknowledged change.
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import {
  CopyObjectCommand,
  CreateBucketCommand,
  DeleteObjectCommand,
  DeleteObjectsCommand,
  GetBucketNotificationConfigurationCommand,
  type NotificationConfiguration,
  PutBucketNotificationConfigurationCommand,
  PutBucketVersioningCommand,
  PutObjectCommand,
  PutObjectTaggingCommand,
} from '@aws-sdk/client-s3'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { isForbiddenAddress, push } from '../../../../src/rgw/http/client/push.ts'
import type { S3Event } from '../../../../src/rgw/mod.ts'
import { testRados } from '../cluster-rados.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { tester, testIf } from '../owners/tester.ts'
import { type Reply, sendSigned } from '../wire.ts'

const limits = { eventLeaseMs: 300 }

/** Takes events on a loopback port, or refuses them. */
class Receiver {
  readonly events: S3Event[] = []
  readonly others: Record<string, string>[] = []
  refuses = false
  #server: Server | undefined
  port = 0
  async start(): Promise<void> {
    const server = createServer(async (request, response) => {
      let body = ''
      for await (const chunk of request) body += String(chunk)
      if (!this.refuses) {
        const message = JSON.parse(body) as { Records?: S3Event[] }
        if (message.Records) this.events.push(...message.Records)
        else this.others.push(message as Record<string, string>)
      }
      response.writeHead(this.refuses ? 503 : 200).end()
    })
    this.#server = server
    await new Promise<void>((resolve) => server.listen(this.port, '127.0.0.1', resolve))
    this.port = (server.address() as AddressInfo).port
  }
  async stop(): Promise<void> {
    this.#server?.closeAllConnections()
    await new Promise((resolve) => this.#server?.close(resolve))
  }
  get url(): string {
    return `http://127.0.0.1:${this.port}/events`
  }
  get told(): string[] {
    return this.events.map(({ eventName, s3 }) => `${eventName} ${s3.object.key}`)
  }
}

async function until(what: string, probe: () => boolean): Promise<void> {
  for (let i = 0; !probe(); i++) {
    if (i > 3000) throw new Error(`${what} did not happen`)
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
}

const sns = (
  fixture: Fixture,
  Action: string,
  params: Record<string, string> = {},
  by: { accessKey?: string; secret?: string } = {},
): Promise<Reply> =>
  sendSigned(fixture, 'POST', '/', {
    service: 'sns',
    body: new URLSearchParams({ Action, ...params }).toString(),
    headers: { 'content-type': 'application/x-www-form-urlencoded; charset=utf-8' },
    ...by,
  })
const createTopic = (fixture: Fixture, Name: string, endpoint: string, more: Record<string, string> = {}): Promise<Reply> => {
  const entries = Object.entries({ 'push-endpoint': endpoint, ...more }).flatMap(([key, value], n) => [
    [`Attributes.entry.${n + 1}.key`, key],
    [`Attributes.entry.${n + 1}.value`, value],
  ])
  return sns(fixture, 'CreateTopic', { Name, ...Object.fromEntries(entries) })
}
const arn = (name: string): string => tester.topicArn(name)
const notify = (fixture: Fixture, Bucket: string, ...TopicConfigurations: NonNullable<NotificationConfiguration['TopicConfigurations']>) =>
  fixture.s3.send(new PutBucketNotificationConfigurationCommand({ Bucket, NotificationConfiguration: { TopicConfigurations } }))

describe('notifications', () => {
  const receiver = new Receiver()
  let fixture: Fixture
  beforeAll(async () => {
    await receiver.start()
    fixture = await startFixture({ limits })
    for (const Bucket of ['photos', 'kept', 'quiet']) await fixture.s3.send(new CreateBucketCommand({ Bucket }))
    expect((await createTopic(fixture, 'all', receiver.url, { OpaqueData: 'mine' })).body).toContain(`<TopicArn>${arn('all')}</TopicArn>`)
  })
  afterAll(async () => {
    await fixture.stop()
    await receiver.stop()
  })
  afterEach(() => {
    receiver.events.length = 0
    receiver.others.length = 0
  })
  const put = (Bucket: string, Key: string, Body = 'x') => fixture.s3.send(new PutObjectCommand({ Bucket, Key, Body }))

  test('tell of what they are for, as S3 does, after a test event', async () => {
    const Filter = {
      Key: {
        FilterRules: [
          { Name: 'prefix', Value: 'in/' },
          { Name: 'suffix', Value: '.jpg' },
        ],
      },
    } as const
    await notify(
      fixture,
      'photos',
      { Id: 'made', TopicArn: arn('all'), Events: ['s3:ObjectCreated:*'], Filter: { Key: { FilterRules: [...Filter.Key.FilterRules] } } },
      { TopicArn: arn('all'), Events: ['s3:ObjectRemoved:Delete', 's3:ObjectTagging:*'] },
    )
    await until('the test event', () => receiver.others.length === 1)
    expect(receiver.others[0]).toMatchObject({ Service: 'Amazon S3', Event: 's3:TestEvent', Bucket: 'photos' })
    const { TopicConfigurations = [] } = await fixture.s3.send(new GetBucketNotificationConfigurationCommand({ Bucket: 'photos' }))
    expect(TopicConfigurations).toMatchObject([{ Id: 'made', Events: ['s3:ObjectCreated:*'], Filter }, { Id: expect.stringMatching(/./) }])
    const { ETag } = await put('photos', 'in/a b+c/é.jpg')
    await put('photos', 'in/a.png')
    await put('photos', 'out/a.jpg')
    await put('quiet', 'in/a.jpg')
    await fixture.s3.send(new CopyObjectCommand({ Bucket: 'photos', Key: 'in/copy.jpg', CopySource: 'photos/in/a.png' }))
    const Tagging = { TagSet: [{ Key: 'a', Value: 'b' }] }
    await fixture.s3.send(new PutObjectTaggingCommand({ Bucket: 'photos', Key: 'in/a.png', Tagging }))
    await fixture.s3.send(new DeleteObjectCommand({ Bucket: 'photos', Key: 'in/a.png' }))
    await fixture.s3.send(new DeleteObjectsCommand({ Bucket: 'photos', Delete: { Objects: [{ Key: 'out/a.jpg' }] } }))
    await until('six events', () => receiver.events.length >= 5)
    expect(receiver.told.sort()).toEqual([
      'ObjectCreated:Copy in/copy.jpg',
      'ObjectCreated:Put in/a+b%2Bc/%C3%A9.jpg',
      'ObjectRemoved:Delete in/a.png',
      'ObjectRemoved:Delete out/a.jpg',
      'ObjectTagging:Put in/a.png',
    ])
    expect(receiver.events.find(({ eventName }) => eventName === 'ObjectCreated:Put')).toMatchObject({
      eventVersion: '2.1',
      eventSource: 'aws:s3',
      awsRegion: 'us-east-1',
      userIdentity: { principalId: tester.uid },
      requestParameters: { sourceIPAddress: '127.0.0.1' },
      opaqueData: 'mine',
      s3: {
        configurationId: 'made',
        bucket: { name: 'photos', arn: tester.bucketArn('photos') },
        object: { size: 1, eTag: ETag?.replaceAll('"', '') },
      },
    })
  })

  test('name versions and delete markers', async () => {
    await fixture.s3.send(new PutBucketVersioningCommand({ Bucket: 'kept', VersioningConfiguration: { Status: 'Enabled' } }))
    await notify(fixture, 'kept', { TopicArn: arn('all'), Events: ['s3:ObjectCreated:Put', 's3:ObjectRemoved:*'] })
    const { VersionId } = await put('kept', 'k')
    const marker = await fixture.s3.send(new DeleteObjectCommand({ Bucket: 'kept', Key: 'k' }))
    await fixture.s3.send(new DeleteObjectCommand({ Bucket: 'kept', Key: 'k', VersionId }))
    await until('three events', () => receiver.events.length === 3)
    expect(receiver.events.map(({ eventName, s3 }) => [eventName, s3.object.versionId])).toEqual([
      ['ObjectCreated:Put', VersionId],
      ['ObjectRemoved:DeleteMarkerCreated', marker.VersionId],
      ['ObjectRemoved:Delete', VersionId],
    ])
  })

  test('wait for a receiver that refuses or is away, each key in order', async () => {
    await notify(fixture, 'quiet', { TopicArn: arn('all'), Events: ['s3:ObjectCreated:*'] })
    await until('the test event', () => receiver.others.length === 1)
    receiver.refuses = true
    for (let n = 0; n < 5; n++) for (const key of ['a', 'b']) await put('quiet', key, 'x'.repeat(n + 1))
    await receiver.stop()
    await put('quiet', 'a', 'x'.repeat(6))
    receiver.refuses = false
    await receiver.start()
    await until('all events', () => receiver.events.length >= 11)
    const sizes = (key: string) => receiver.events.filter(({ s3 }) => s3.object.key === key).map(({ s3 }) => s3.object.size)
    expect([sizes('a'), sizes('b')]).toEqual([
      [1, 2, 3, 4, 5, 6],
      [1, 2, 3, 4, 5],
    ])
  })

  test('are refused when they would lead nowhere', async () => {
    const wrong = async (configuration: NotificationConfiguration): Promise<string> => {
      const sent = fixture.s3.send(
        new PutBucketNotificationConfigurationCommand({ Bucket: 'quiet', NotificationConfiguration: configuration }),
      )
      return (await refusal(sent)).name
    }
    const Events: ['s3:ObjectCreated:*'] = ['s3:ObjectCreated:*']
    expect(await wrong({ TopicConfigurations: [{ TopicArn: arn('nowhere'), Events }] })).toBe('InvalidArgument')
    expect(await wrong({ QueueConfigurations: [{ QueueArn: 'arn:aws:sqs:us-east-1:1:q', Events }] })).toBe('InvalidArgument')
    expect(await wrong({ TopicConfigurations: [{ TopicArn: arn('all'), Events: ['s3:Nothing' as never] }] })).toBe('InvalidArgument')
    expect(await wrong({ EventBridgeConfiguration: {} })).toBe('NotImplemented')
  })
})

test('topics are their makers', async () => {
  const user = { uid: 'zoe', displayName: 'Zoe', accessKey: 'ZOE', secretKey: 'secret' }
  const fixture = await startFixture({ rgw: { users: [user] } })
  const zoe = { accessKey: 'ZOE', secret: 'secret' }
  const hers = 'arn:aws:sns:default::hers'
  try {
    expect((await sns(fixture, 'CreateTopic', { Name: 'hers' }, zoe)).status).toBe(200)
    // An account has its own names.
    expect((await sns(fixture, 'CreateTopic', { Name: 'hers' })).code).toBe(tester.accountId ? undefined : 'AuthorizationError')
    expect((await createTopic(fixture, 'mine', 'http://127.0.0.1:1/')).status).toBe(200)
    expect((await sns(fixture, 'ListTopics', {}, zoe)).body.match(/<TopicArn>[^<]*/g)).toEqual([`<TopicArn>${hers}`])
    const set = { TopicArn: hers, AttributeName: 'push-endpoint', AttributeValue: 'https://127.0.0.1:1/' }
    expect((await sns(fixture, 'SetTopicAttributes', set, zoe)).status).toBe(200)
    expect((await sns(fixture, 'GetTopic', { TopicArn: hers }, zoe)).body).toContain('<EndpointAddress>https://127.0.0.1:1/<')
    expect((await sns(fixture, 'GetTopicAttributes', { TopicArn: arn('mine') }, zoe)).code).toBe('AuthorizationError')
    expect((await createTopic(fixture, 'kafka', 'kafka://127.0.0.1:1')).code).toBe('InvalidParameter')
    expect((await sns(fixture, 'DeleteTopic', { TopicArn: hers }, zoe)).status).toBe(200)
    expect((await sns(fixture, 'GetTopicAttributes', { TopicArn: hers }, zoe)).code).toBe('NotFound')
  } finally {
    await fixture.stop()
  }
})

test('no event goes where clouds keep the secrets of machines', () => {
  expect(['169.254.0.1', 'fe80::1', '127.0.0.1', '10.0.0.1', 'a-name'].map(isForbiddenAddress)).toEqual([true, true, false, false, false])
})

test('a receiver that switches protocols has refused the event', async () => {
  await using server = createServer((_request, response) => response.writeHead(101, { connection: 'upgrade', upgrade: 'x' }).end())
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  await expect(push(url, '{}', { verifyTls: true, signal: new AbortController().signal })).rejects.toThrow('returned status 101')
})

test('a program hears of every change, and again when it has thrown', async () => {
  const heard: string[] = []
  let throws = true
  const onEvent = ({ eventName, s3 }: S3Event): void => {
    heard.push(`${eventName} ${s3.bucket.name}/${s3.object.key}`)
    if (!throws) return
    throws = false
    throw new Error('not now')
  }
  const fixture = await startFixture({ limits, rgw: { onEvent, buckets: ['photos'] } })
  try {
    await fixture.s3.send(new PutObjectCommand({ Bucket: 'photos', Key: 'k', Body: 'x' }))
    await fixture.s3.send(new DeleteObjectCommand({ Bucket: 'photos', Key: 'k' }))
    await until('three calls', () => heard.length === 3)
    expect(heard).toEqual(['ObjectCreated:Put photos/k', 'ObjectCreated:Put photos/k', 'ObjectRemoved:Delete photos/k'])
  } finally {
    await fixture.stop()
  }
})

// This costly test does not depend on the owner.
testIf(tester.isAdmin)('a gateway that dies at any write costs no event of what was acknowledged', async () => {
  const receiver = new Receiver()
  await receiver.start()
  let crashes = 0
  try {
    for (let n = 1; ; n++) {
      let died = false
      for (const applied of [false, true]) {
        receiver.events.length = 0
        const rados = testRados()
        let fixture = await startFixture({ rados, limits, rgw: { buckets: ['photos'] } })
        await createTopic(fixture, 'all', receiver.url)
        await notify(fixture, 'photos', { TopicArn: arn('all'), Events: ['s3:ObjectCreated:*', 's3:ObjectRemoved:*'] })
        rados.crashAtWrite(n, applied)
        /** A client that does not give up, and an operator who starts the gateway again. */
        const acknowledged = async (send: () => Promise<unknown>): Promise<void> => {
          if ((await refusal(send())).name === 'accepted') return
          died = true
          await fixture.stop()
          rados.fault = undefined
          fixture = await startFixture({ rados, limits })
          await send()
        }
        await acknowledged(() => fixture.s3.send(new PutObjectCommand({ Bucket: 'photos', Key: 'k', Body: 'x' })))
        await acknowledged(() => fixture.s3.send(new DeleteObjectCommand({ Bucket: 'photos', Key: 'k' })))
        rados.fault = undefined
        if (died) crashes++
        await until(`the events after a crash at write ${n}`, () => receiver.told.at(-1) === 'ObjectRemoved:Delete k')
        expect(receiver.told).toContain('ObjectCreated:Put k')
        await fixture.stop()
      }
      if (!died) break
    }
  } finally {
    await receiver.stop()
  }
  expect(crashes).toBeGreaterThan(4)
})
