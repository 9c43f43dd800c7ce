// A gateway with three threads behaves as one: what one connection has changed or used up holds on all others.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { Connection, canSeeThreads, PATIENTLY, type Sent, ThreadedServer } from './harness.ts'

type Request = readonly [line: string, sent?: Sent]

const keyOf = (name: string) => ({ accessKeyId: name, secretAccessKey: `${name}-secret-key` })
const keyQuery = (name: string): string => `access-key=${name}&secret-key=${keyOf(name).secretAccessKey}`
const policy = (statement: object): string => JSON.stringify({ Version: '2012-10-17', Statement: [{ Effect: 'Allow', ...statement }] })
const call = (Action: string, parameters: Record<string, string>, sent?: Sent): Request => [
  'POST /',
  {
    ...sent,
    body: String(new URLSearchParams({ Action, ...parameters })),
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
  },
]
const field = (name: string, xml: string): string => xml.split(`<${name}>`)[1]?.split('<')[0] ?? ''
const VERSIONING = { body: '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>' }

const ACCOUNT = 'RGW00000000000000001'
const [ann, boss, clerk] = [{ key: keyOf('ann') }, { key: keyOf('boss') }, { key: keyOf('clerk') }]
const readAnonymously: Request = ['GET /table/k', { key: 'anonymous' }]
const LISTING = { PolicyName: 'p', PolicyDocument: policy({ Action: 's3:*', Resource: '*' }) }
const CORS =
  '<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>'
const trust = (Effect: string): string =>
  policy({ Effect, Action: 'sts:AssumeRole', Principal: { AWS: `arn:aws:iam::${ACCOUNT}:user/clerk` } })
const assume = call('AssumeRole', { RoleArn: `arn:aws:iam::${ACCOUNT}:role/role`, RoleSessionName: 'session' }, clerk)

/** Each row builds on the earlier rows. */
const changes: readonly (readonly [name: string, change: Request, observation: Request, shows: string])[] = [
  ['a new bucket', ['PUT /table'], ['GET /table?acl'], '200 '],
  ['a new object', ['PUT /table/k'], ['GET /table'], '<Key>k<'],
  [
    'a bucket policy',
    ['PUT /table?policy', { body: policy({ Principal: '*', Action: 's3:GetObject', Resource: 'arn:aws:s3:::table/*' }) }],
    readAnonymously,
    '200 ',
  ],
  ['a removed bucket policy', ['DELETE /table?policy'], readAnonymously, '403 '],
  ['a CORS rule', ['PUT /table?cors', { body: CORS }], ['GET /table?cors'], '<CORSRule>'],
  ['versioning', ['PUT /table?versioning', VERSIONING], ['GET /table?versioning'], 'Enabled'],
  ['a bucket quota', ['PUT /admin/bucket?quota&bucket=table&enabled=true&max-objects=0'], ['PUT /table/more'], 'QuotaExceeded'],
  ['a lifted quota', ['PUT /admin/bucket?quota&bucket=table&enabled=false'], ['PUT /table/more'], '200 '],
  ['a new user', [`PUT /admin/user?uid=ann&display-name=Ann&${keyQuery('ann')}`], ['GET /', ann], '200 '],
  ['a capability', ['PUT /admin/user?caps&uid=ann&user-caps=info%3Dread'], ['GET /admin/info', ann], '200 '],
  ["a bucket's new owner", ['PUT /admin/bucket?bucket=table&uid=ann'], ['GET /table', ann], '200 '],
  ["a bucket's new name", ['PUT /admin/bucket?bucket=table&uid=ann&new-bucket-name=renamed'], ['GET /table?acl', ann], 'NoSuchBucket'],
  ['a user quota', ['PUT /admin/user?quota&uid=ann&quota-type=user&enabled=true&max-objects=0'], ['PUT /renamed/k', ann], 'QuotaExceeded'],
  ['a removed bucket', ['DELETE /admin/bucket?bucket=renamed&purge-objects=true'], ['GET /renamed?acl', ann], 'NoSuchBucket'],
  ['a suspension', ['POST /admin/user?uid=ann&suspended=true'], ['GET /', ann], '403 '],
  ['a removed key', ['DELETE /admin/user?key&uid=ann&access-key=ann'], ['GET /', ann], 'InvalidAccessKeyId'],
  [
    'an account quota',
    [`PUT /admin/account?quota&id=${ACCOUNT}&quota-type=account&enabled=true&max-size=0`],
    ['PUT /firm/k', { ...boss, body: 'x' }],
    'QuotaExceeded',
  ],
  ['a user policy', call('PutUserPolicy', { UserName: 'clerk', ...LISTING }, boss), ['GET /firm', clerk], '200 '],
  ['a removed user policy', call('DeleteUserPolicy', { UserName: 'clerk', PolicyName: 'p' }, boss), ['GET /firm', clerk], '403 '],
  ['a group policy', call('PutGroupPolicy', { GroupName: 'staff', ...LISTING }, boss), ['GET /firm', clerk], '200 '],
  ['leaving a group', call('RemoveUserFromGroup', { GroupName: 'staff', UserName: 'clerk' }, boss), ['GET /firm', clerk], '403 '],
  ['a new role', call('CreateRole', { RoleName: 'role', AssumeRolePolicyDocument: trust('Allow') }, boss), assume, '200 '],
  ["a role's trust", call('UpdateAssumeRolePolicy', { RoleName: 'role', PolicyDocument: trust('Deny') }, boss), assume, '403 '],
  ['a removed user', ['DELETE /admin/user?uid=clerk'], ['GET /', clerk], 'InvalidAccessKeyId'],
]

describe.runIf(canSeeThreads)('three gateway threads', () => {
  let gateway: ThreadedServer
  let turn = 0
  /** Sends a request on the next connection. */
  const ok = (...request: Request): Promise<string> => gateway.at(turn++).ok(...request)
  /** Sends requests on all connections at once. @returns the number of responses with each status. */
  async function burst(count: number, requestOf: (n: number) => Request): Promise<Record<string, number>> {
    const answers = await Promise.all(Array.from({ length: count }, (_, n) => gateway.at(n).send(...requestOf(n))))
    return Object.fromEntries([...Map.groupBy(answers, (answer) => answer.slice(0, 3))].map(([status, all]) => [status, all.length]))
  }

  beforeAll(async () => {
    gateway = new ThreadedServer()
    await gateway.start({ SEPIOLA_GATEWAY_THREADS: '3', MINIO_DEFAULT_BUCKETS: 'quota,parts,rates,plain,hot,counted,logged,logs,events' })
    await ok(`POST /admin/account?id=${ACCOUNT}&name=firm`)
    for (const uid of ['boss', 'clerk'])
      await ok(`PUT /admin/user?uid=${uid}&display-name=${uid}&account-id=${ACCOUNT}&account-root=${uid === 'boss'}&${keyQuery(uid)}`)
    await ok('PUT /firm', boss)
    await ok(...call('CreateGroup', { GroupName: 'staff' }, boss))
    await ok(...call('AddUserToGroup', { GroupName: 'staff', UserName: 'clerk' }, boss))
  }, 120_000)
  beforeEach(async () => void (await expect.poll(gateway.spread, PATIENTLY).toEqual([4, 4, 4])), 120_000)
  afterAll(() => gateway[Symbol.asyncDispose]())

  test.each(changes)('%s is in effect on every connection at once', async (_name, change, [line, sent], shows) => {
    // A PUT gets a new key each time, so that it needs room.
    const observe = () => gateway.onAll((one) => one.send(line.startsWith('PUT') ? line + turn++ : line, sent))
    for (const answer of await observe()) expect(answer).not.toContain(shows)
    await ok(...change)
    for (const answer of await observe()) expect(answer).toContain(shows)
  })

  test('concurrent writes fill a quota exactly, and deletions free exactly their room', async () => {
    await ok('PUT /admin/bucket?quota&bucket=quota&enabled=true&max-objects=25')
    expect(await burst(36, (n) => [`PUT /quota/k${n % 5}`])).toEqual({ 200: 36 })
    expect(await burst(60, (n) => [`PUT /quota/a${n}`])).toEqual({ 200: 20, 403: 40 })
    expect(await burst(12, (n) => [`PUT /quota/k${n % 5}`, { headers: { 'if-none-match': '*' } }])).toEqual({ 412: 12 })
    expect(await burst(24, (n) => [`DELETE /quota/k${n % 5}`])).toEqual({ 204: 24 })
    expect(await burst(24, (n) => [`PUT /quota/b${n}`])).toEqual({ 200: 5, 403: 19 })
  })

  test('parts count towards a quota, and so do writes made while it was off', async () => {
    const quota = (isOn: boolean) => ok(`PUT /admin/bucket?quota&bucket=parts&enabled=${isOn}&max-size=20`)
    await quota(true)
    const upload = `/parts/k?uploadId=${field('UploadId', await ok('POST /parts/k?uploads'))}`
    expect(await burst(24, (n) => [`PUT ${upload}&partNumber=${n + 1}`, { body: 'xx' }])).toEqual({ 200: 10, 403: 14 })
    await ok(`DELETE ${upload}`)
    await quota(false)
    await burst(12, (n) => [`PUT /parts/a${n}`, { body: 'x' }])
    await quota(true)
    expect(await burst(24, (n) => [`PUT /parts/b${n}`, { body: 'x' }])).toEqual({ 200: 8, 403: 16 })
  })

  test('a rate limit has one allowance, for requests and for bytes', async () => {
    await ok('POST /admin/ratelimit?ratelimit-scope=bucket&bucket=rates&enabled=true&max-read-ops=1&max-write-bytes=10')
    expect(await burst(24, () => ['GET /rates'])).toEqual({ 200: 1, 503: 23 })
    await ok('PUT /rates/k', { body: 'x'.repeat(100) })
    expect(await burst(12, () => ['PUT /rates/k'])).toEqual({ 503: 12 })
  })

  test('a fault is injected exactly as often as it was asked for', async () => {
    await gateway.cluster('inject rgw.a s3 GetObject --status 429 --after --times 7')
    expect(await burst(12, () => ['GET /plain/faulty'])).toEqual({ 404: 12 })
    await ok('PUT /plain/faulty')
    expect(await burst(36, () => ['GET /plain/faulty'])).toEqual({ 200: 29, 429: 7 })
  })

  test('streams of small PUTs gather on one thread, and no request is lost on the way', async () => {
    const afterPuts = async (): Promise<number[]> => {
      expect(await burst(72, (n) => [`PUT /plain/small${n}`])).toEqual({ 200: 72 })
      return gateway.loops()
    }
    await expect.poll(afterPuts, PATIENTLY).toEqual([12])
  })

  test('no concurrent version of one key is refused or lost', async () => {
    await ok('PUT /hot?versioning', VERSIONING)
    expect(await burst(120, () => ['PUT /hot/k'])).toEqual({ 200: 120 })
    expect((await ok('GET /hot?versions')).match(/<Version>/g)).toHaveLength(120)
  })

  test('the usage log and the metrics count every request once, for one gateway', async () => {
    await burst(48, () => ['GET /counted?location'])
    const { summary } = JSON.parse(await ok('GET /admin/usage?categories=get_bucket_location'))
    expect(summary).toMatchObject([{ total: { ops: 48 } }])
    const metrics = async () => (await (await fetch(new URL('/metrics', gateway.server.WebUI))).text()).split('\n')
    const counts = async () => (await metrics()).filter((line) => line.includes('GetBucketLocation') && line.includes('"200"'))
    await expect.poll(counts, PATIENTLY).toEqual([expect.stringMatching(/ 48$/)])
  })

  test.each(['Standard', 'Journal'])('one flush of a log of the type %s writes the records of all connections', async (type) => {
    const allowed = { Principal: { Service: 'logging.s3.amazonaws.com' }, Action: 's3:PutObject', Resource: 'arn:aws:s3:::logs/*' }
    await ok('PUT /logs?policy', { body: policy(allowed) })
    const target = `<TargetBucket>logs</TargetBucket><TargetPrefix>x</TargetPrefix><LoggingType>${type}</LoggingType><ObjectRollTime>600</ObjectRollTime>`
    await ok('PUT /logged?logging', { body: `<BucketLoggingStatus><LoggingEnabled>${target}</LoggingEnabled></BucketLoggingStatus>` })
    await burst(36, (n) => [`PUT /logged/${n}`])
    const log = await ok(`GET /logs/${field('FlushedLoggingObject', await ok('POST /logged?logging'))}`)
    expect(log.match(/REST\.PUT\.OBJECT/g)).toHaveLength(36)
  })

  test('a topic receives the events of all connections, from the moment it has an endpoint', async () => {
    const keys: string[] = []
    await using receiver = createServer(async (request, response) => {
      for (const { s3 } of JSON.parse(await text(request)).Records ?? []) keys.push(s3.object.key)
      response.end()
    }).listen(0, '127.0.0.1')
    await once(receiver, 'listening')
    const TopicArn = field('TopicArn', await ok(...call('CreateTopic', { Name: 'topic' })))
    const rule = `<TopicConfiguration><Id>all</Id><Topic>${TopicArn}</Topic><Event>s3:ObjectCreated:*</Event></TopicConfiguration>`
    await ok('PUT /events?notification', { body: `<NotificationConfiguration>${rule}</NotificationConfiguration>` })
    await burst(12, () => ['PUT /events/unheard'])
    const AttributeValue = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`
    await ok(...call('SetTopicAttributes', { TopicArn, AttributeName: 'push-endpoint', AttributeValue }))
    await burst(24, () => ['PUT /events/heard'])
    await expect.poll(() => keys, PATIENTLY).toEqual(Array(24).fill('heard'))
  })

  test('every watcher gets each event once and in order, and the limit on watchers is shared', async () => {
    using stack = new DisposableStack()
    const watch = async () => {
      const response = await new Connection(gateway.server.API).open('GET /plain?events=s3:ObjectCreated:*')
      return stack.adopt(response, () => response.destroy())
    }
    const watchers = (await Promise.all(Array.from({ length: 36 }, watch))).filter(({ statusCode }) => statusCode === 200)
    expect(watchers).toHaveLength(32)
    await burst(24, (n) => [`PUT /plain/concurrent${n}`])
    const ordered = Array.from({ length: 24 }, (_, n) => `ordered${n}`)
    for (const key of ordered) await ok(`PUT /plain/${key}`, { headers: { 'user-agent': 'tester', 'content-type': 'text/x' } })
    for (const watcher of watchers) {
      const records = []
      for await (const line of createInterface(watcher).on('error', () => {})) if (records.push(...JSON.parse(line).Records) === 48) break
      const objects = records.map(({ s3 }) => s3.object)
      expect(new Set(objects.map(({ sequencer }) => sequencer)).size).toBe(48)
      const expected = ordered.map((key) => ({ s3: { object: { key, contentType: 'text/x' } }, source: { userAgent: 'tester' } }))
      expect(records.slice(24)).toMatchObject(expected)
    }
  })
})
