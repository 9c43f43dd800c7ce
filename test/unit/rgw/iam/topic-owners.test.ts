// A bucket's events reach only the user who owned the topic when the notification was set.
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { renameUser } from '../../../../src/rgw/mod.ts'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { allow, assume, call, createRole, createUser, credentialsOf, must, outcome, type Signer, send, trusting } from './harness.ts'

/** The keys of the events that arrived, by the path of their endpoint. */
const heard = new Map<string, string[]>()
const receiver = createServer(async (request, response) => {
  let body = ''
  for await (const chunk of request) body += String(chunk)
  const key = (JSON.parse(body) as { Records?: { s3: { object: { key: string } } }[] }).Records?.[0]?.s3.object.key
  if (key && request.url !== '/refusing') heard.set(request.url ?? '', [...(heard.get(request.url ?? '') ?? []), key])
  response.writeHead(request.url === '/refusing' ? 503 : 200).end()
})
let fixture: Fixture
let stranger: Signer
let count = 0

beforeAll(async () => {
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve))
  fixture = await startFixture()
  stranger = await createUser(fixture, 'stranger')
})
afterAll(async () => {
  await fixture.stop()
  receiver.closeAllConnections()
  await new Promise((resolve) => receiver.close(resolve))
})

const arn = (name: string): string => `arn:aws:sns:default::${name}`
const createTopic = (by: Signer, Name: string, path: string) =>
  call(
    fixture,
    'CreateTopic',
    {
      Name,
      'Attributes.entry.1.key': 'push-endpoint',
      'Attributes.entry.1.value': `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/${path}`,
    },
    by,
  )
const configuration = (topic: string): string =>
  `<NotificationConfiguration><TopicConfiguration><Id>a</Id><Topic>${arn(topic)}</Topic><Event>s3:ObjectCreated:*</Event></TopicConfiguration></NotificationConfiguration>`
const notify = (by: Signer, bucket: string, topic: string, headers = {}) =>
  send(fixture, by, 'PUT', `/${bucket}?notification`, { body: configuration(topic), headers })
const put = (bucket: string, key: string) => must(send(fixture, {}, 'PUT', `/${bucket}/${key}`, { body: 'x' }))

/** A user with a bucket and a topic, all of one name. */
async function setUp(path?: string): Promise<{ name: string; user: Signer }> {
  const name = `owner${count++}`
  const user = await createUser(fixture, name)
  await must(send(fixture, user, 'PUT', `/${name}`))
  await must(createTopic(user, name, path ?? name))
  return { name, user }
}

/** Another user creates the topic. Once its queue is empty, that user has heard only of its own bucket. */
async function expectNoLeak(name: string, bucket = name, by = stranger): Promise<void> {
  const own = `${name}-taken`
  await must(createTopic(by, name, own))
  await put(bucket, 'private')
  await must(send(fixture, by, 'PUT', `/${own}`))
  await must(notify(by, own, name))
  await put(own, 'own')
  await expect
    .poll(async () => (await fixture.rgw.store.context.pools.events.omapGet(`queue.${name}`, { prefix: 'e', max: 1 })).entries)
    .toEqual([])
  expect(heard.get(`/${own}`)).toEqual(['own'])
}
const deleteTopic = (by: Signer, name: string) => must(call(fixture, 'DeleteTopic', { TopicArn: arn(name) }, by))

test('a topic receives events if its owner re-creates it, but not if another user does', async () => {
  const { name, user } = await setUp()
  await must(notify(user, name, name))
  await deleteTopic(user, name)
  await must(createTopic(user, name, name))
  await put(name, 'again')
  await expect.poll(() => heard.get(`/${name}`)).toEqual(['again'])
  await deleteTopic(user, name)
  await expectNoLeak(name)
})

test('a notification that was set before its topic existed is not open to any user who creates the topic', async () => {
  const { name, user } = await setUp()
  await deleteTopic(user, name)
  await must(notify(user, name, name, { 'x-amz-skip-destination-validation': 'true' }))
  await expectNoLeak(name)
})

test('events that an interrupted DeleteTopic left in the queue are not delivered to the next owner', async () => {
  const { name, user } = await setUp('refusing')
  await must(notify(user, name, name))
  await put(name, 'queued')
  await fixture.rgw.store.context.pools.events.operate('topics', (op) => op.omapRmKeys([name]))
  await expectNoLeak(name)
})

test("a notification of an earlier release reaches the topics of the bucket's owner, and not those of others", async () => {
  const { name, user } = await setUp()
  await fixture.rgw.store.buckets.update(name, (bucket) => withSetting(bucket, 'notification', Buffer.from(configuration(name))))
  await put(name, 'old')
  await expect.poll(() => heard.get(`/${name}`)).toEqual(['old'])
  await deleteTopic(user, name)
  await expectNoLeak(name)
})

test('a renamed user keeps its topics, and a new user of the old name gets nothing', async () => {
  const { name, user } = await setUp()
  await must(notify(user, name, name))
  await renameUser(fixture.rgw.store, name, `${name}-renamed`, {})
  const namesake = await createUser(fixture, name)
  expect(outcome(await createTopic(namesake, name, 'namesake'))).toBe('AuthorizationError')
  await put(name, 'renamed')
  await expect.poll(() => heard.get(`/${name}`)).toEqual(['renamed'])
  await deleteTopic(user, name)
  await expectNoLeak(name, name, namesake)
})

test('a topic of an earlier release belongs to its owner, and not to a later user of the same name', async () => {
  const { users, events, context } = fixture.rgw.store
  const name = 'departed'
  const user = await createUser(fixture, name)
  await events.topics.put('early', name, new Map())
  const read = async (by: Signer) => outcome(await call(fixture, 'GetTopicAttributes', { TopicArn: arn('early') }, by))
  expect(await read(user)).toBe('ok')
  await users.rm(name)
  const removedMs = context.env.clock.now()
  await expect.poll(() => context.env.clock.now()).toBeGreaterThan(removedMs + 1)
  const namesake = await createUser(fixture, name)
  expect([await read(namesake), outcome(await createTopic(namesake, 'early', 'x'))]).toEqual(['AuthorizationError', 'AuthorizationError'])
})

test("an admin's session in a role cannot name the topics of others", async () => {
  const { name } = await setUp()
  const session = await credentialsOf(assume(fixture, {}, await createRole(fixture, 'notifier', trusting('*'), [allow('s3:*')])))
  expect(outcome(await notify(session, name, name))).toBe('InvalidArgument')
})

test('of two users who create a topic at the same time, one gets it', async () => {
  const { user } = await setUp()
  const replies = await Promise.all([user, stranger].map((by) => createTopic(by, 'contested', 'contested')))
  expect(replies.map(outcome).sort()).toEqual(['AuthorizationError', 'ok'])
})
