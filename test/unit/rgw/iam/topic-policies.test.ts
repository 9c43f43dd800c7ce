// The topics of accounts: their namespace, and the callers that a topic's policy lets in.
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, startFixture } from '../harness.ts'
import {
  allow,
  call,
  createAccount,
  createMember,
  createUser,
  must,
  outcome,
  policy,
  type Signer,
  send,
  textOf,
  textsOf,
} from './harness.ts'

const [OWNER, GUEST] = ['111111111111', '222222222222']
/** The paths of the endpoints that have received an event for an object. */
const heard: string[] = []
const receiver = createServer(async (request, response) => {
  if (Buffer.concat(await request.toArray()).includes('Records')) heard.push(request.url ?? '')
  response.end()
})
let fixture: Fixture
/** Each caller has a bucket of its name. */
let callers: Record<'owner' | 'insider' | 'guest' | 'entitled' | 'unentitled' | 'standalone', Signer>
let TopicArn: string

async function createTopic(by: Signer, path: string): Promise<string> {
  const endpoint = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}${path}`
  const params = { Name: 'news', 'Attributes.entry.1.key': 'push-endpoint', 'Attributes.entry.1.value': endpoint }
  return textOf(await must(call(fixture, 'CreateTopic', params, by)), 'TopicArn')
}
async function member(UserName: string, root: Signer, actions: string[]): Promise<Signer> {
  const signer = await createMember(fixture, UserName, root)
  await must(call(fixture, 'PutUserPolicy', { UserName, PolicyName: 'p', PolicyDocument: policy(allow(actions)) }, root))
  return signer
}

beforeAll(async () => {
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve))
  fixture = await startFixture()
  const [owner, guest] = [await createAccount(fixture, OWNER), await createAccount(fixture, GUEST)]
  callers = {
    owner,
    insider: await member('insider', owner, ['s3:*']),
    guest,
    entitled: await member('entitled', guest, ['s3:*', 'sns:*']),
    unentitled: await member('unentitled', guest, ['s3:*']),
    standalone: await createUser(fixture, 'standalone'),
  }
  for (const [name, by] of Object.entries(callers)) await must(send(fixture, by, 'PUT', `/${name}`))
  TopicArn = await createTopic(owner, '/owner')
})
afterAll(async () => {
  await fixture.stop()
  receiver.closeAllConnections()
  await new Promise((resolve) => receiver.close(resolve))
})

const setPolicy = (AttributeValue: string) =>
  call(fixture, 'SetTopicAttributes', { TopicArn, AttributeName: 'Policy', AttributeValue }, callers.owner)
const notify = (by: Signer, bucket: string) =>
  send(fixture, by, 'PUT', `/${bucket}?notification`, {
    body: `<NotificationConfiguration><TopicConfiguration><Topic>${TopicArn}</Topic></TopicConfiguration></NotificationConfiguration>`,
  })
const statement = (Effect: string, Principal: unknown, more: object = {}): object => ({
  Effect,
  Principal,
  Action: 'SNS:*',
  Resource: '*',
  ...more,
})
const fromBucket = { Action: 'sns:Publish', Condition: { ArnLike: { 'aws:SourceArn': 'arn:aws:s3:::unentitled' } } }

test.each<[string, object[], readers: string, publishers: string]>([
  ['no policy', [], 'owner', 'owner'],
  ['an Allow for another account', [statement('Allow', { AWS: GUEST })], 'owner guest entitled', 'owner guest entitled'],
  [
    'an Allow for a standalone user',
    [statement('Allow', { AWS: 'arn:aws:iam:::user/standalone' })],
    'owner standalone',
    'owner standalone',
  ],
  ['an Allow for its own user', [statement('Allow', { AWS: `arn:aws:iam::${OWNER}:user/insider` })], 'owner insider', 'owner insider'],
  ['an Allow for the events of a bucket', [statement('Allow', { Service: 's3.amazonaws.com' }, fromBucket)], 'owner', 'owner unentitled'],
  [
    "AWS's default policy",
    [statement('Allow', { AWS: '*' }, { Condition: { StringEquals: { 'AWS:SourceOwner': OWNER } } })],
    'owner insider',
    'owner insider',
  ],
  [
    'a Deny for an account',
    [statement('Allow', '*'), statement('Deny', { AWS: GUEST })],
    'owner insider standalone',
    'owner insider standalone',
  ],
  ['a Deny for all callers', [statement('Deny', '*')], 'owner', ''],
])('a topic with %s is open to the expected callers', async (_what, statements, readers, publishers) => {
  await must(setPolicy(statements.length > 0 ? policy(...statements) : ''))
  for (const [name, by] of Object.entries(callers)) {
    const results = [await call(fixture, 'GetTopicAttributes', { TopicArn }, by), await notify(by, name)].map(outcome)
    const may = (names: string): boolean => names.split(' ').includes(name)
    expect(results, name).toEqual([may(readers) ? 'ok' : 'AuthorizationError', may(publishers) ? 'ok' : 'AccessDenied'])
  }
})

test('accounts have topics of the same name, and an event reaches the topic that the ARN names', async () => {
  expect([TopicArn, await createTopic(callers.guest, '/guest'), await createTopic(callers.standalone, '/standalone')]).toEqual([
    `arn:aws:sns:us-east-1:${OWNER}:news`,
    `arn:aws:sns:us-east-1:${GUEST}:news`,
    'arn:aws:sns:default::news',
  ])
  expect(textsOf(await call(fixture, 'ListTopics', {}, callers.owner), 'TopicArn')).toEqual([TopicArn])
  await must(setPolicy(policy(statement('Allow', { AWS: GUEST }, { Resource: `arn:aws:sns:default:${OWNER}:news` }))))
  await must(notify(callers.guest, 'guest'))
  await must(send(fixture, callers.guest, 'PUT', '/guest/a', { body: 'x' }))
  await expect.poll(() => heard).toEqual(['/owner'])
})

test("a call can be signed for S3, as with Ceph's gateway", async () => {
  const form = { service: 's3', body: 'Action=ListTopics', headers: { 'content-type': 'application/x-www-form-urlencoded' } }
  expect(textsOf(await send(fixture, callers.owner, 'POST', '/', form), 'TopicArn')).toEqual([TopicArn])
})

test('a policy that cannot be evaluated is refused', async () => {
  const unknownKey = statement('Deny', '*', { Condition: { Null: { 'aws:SourceVpc': 'true' } } })
  for (const document of ['{', policy(allow('sns:*')), policy(unknownKey)])
    expect(outcome(await setPolicy(document))).toBe('InvalidParameter')
})
