// The S3 gateway before and after `sepiola upgrade finalize`.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { FormatTooOld } from '../../../src/base/mod.ts'
import { withSetting } from '../../../src/rgw/storage/buckets/settings.ts'
import type { User } from '../../../src/rgw/storage/identities/users.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'
import { type Fixture, startFixture } from './harness.ts'
import { allow, call, credentialsOf, must, policy, send, tagParams, textOf, trusting } from './iam/harness.ts'
import type { Reply } from './wire.ts'

const osdMap = { format: 2 }
let fixture: Fixture
const trust = policy(trusting({ AWS: '*' }))
const role = { RoleArn: 'arn:aws:iam:::role/old', RoleSessionName: 'session' }
const TOPIC = 'arn:aws:sns:default::topic'
const QUOTA = { enabled: true, maxSize: 1 << 30, maxObjects: -1 }

beforeAll(async () => {
  fixture = await startFixture({ rados: Object.assign(new MemoryRados(), { osdMap, waitForLatestOsdMap: async () => {} }) })
  for (const Bucket of ['bucket', 'logs']) await fixture.s3.createBucket({ Bucket })
  await must(call(fixture, 'CreateTopic', { Name: 'topic' }))
})
afterAll(() => fixture.stop())

const put = (resource: string, body: string): Promise<Reply> => send(fixture, {}, 'PUT', `/bucket?${resource}`, { body })
const changeUser = (change: Partial<User>) => () => fixture.rgw.store.users.update('ann', (user) => ({ ...user, ...change }))
const changeBucket = (change: object) => () => fixture.rgw.store.buckets.update('bucket', (bucket) => ({ ...bucket, ...change }))
const onBucket = (Action: string): object => ({ ...allow(Action, 'arn:aws:s3:::bucket'), Sid: 'One', Principal: { AWS: 'ann' } })
const notify = (inside: string) => () =>
  put(
    'notification',
    `<NotificationConfiguration><TopicConfiguration><Topic>${TOPIC}</Topic>${inside}</TopicConfiguration></NotificationConfiguration>`,
  )
const filtered = (kind: string, name: string) =>
  notify(
    `<Event>s3:ObjectCreated:*</Event><Filter><${kind}><FilterRule><Name>${name}</Name><Value>a</Value></FilterRule></${kind}></Filter>`,
  )

const features: Readonly<Record<string, () => Promise<unknown>>> = {
  'an account': () => fixture.rgw.store.accounts.create(),
  'a user in a tenant': () => fixture.rgw.store.users.create({ uid: 'acme$bob', displayName: 'Bob' }),
  'a group': () => call(fixture, 'CreateGroup', { GroupName: 'group' }),
  'a customer managed policy': () => call(fixture, 'CreatePolicy', { PolicyName: 'own', PolicyDocument: policy(allow('s3:*')) }),
  'a permissions boundary': () =>
    call(fixture, 'PutRolePermissionsBoundary', { RoleName: 'old', PermissionsBoundary: 'arn:aws:iam::aws:policy/AdministratorAccess' }),
  'a service account': () => fixture.rgw.store.users.addKey('ann', { service: { name: '', description: '' } }),
  'a quota': changeUser({ quota: QUOTA }),
  'an operation mask': changeUser({ deniedOps: ['delete'] }),
  'a negative bucket limit': changeUser({ maxBuckets: -1 }),
  'a default placement': changeUser({ placement: 'default-placement' }),
  'a path of a user': changeUser({ path: '/staff/' }),
  'tagging a user': () => call(fixture, 'TagUser', { UserName: 'ann', ...tagParams('team', 'a') }),
  'attaching the policy readwrite': changeUser({ attached: ['readwrite'] }),
  'a policy without a Resource': () =>
    call(fixture, 'PutUserPolicy', { UserName: 'ann', PolicyName: 'p', PolicyDocument: policy({ Effect: 'Allow', Action: 'admin:*' }) }),
  'a session with PolicyArns': () =>
    call(fixture, 'AssumeRole', { ...role, 'PolicyArns.member.1.arn': 'arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess' }),
  'a session policy without a role': () => call(fixture, 'AssumeRole', { Policy: policy(allow('s3:GetObject')) }),
  'tagging an identity provider': () =>
    fixture.rgw.store.providers.create({ url: 'https://id.example', tags: [{ name: 'a', value: 'b' }] }),
  'tagging a topic': () => call(fixture, 'TagResource', { ResourceArn: TOPIC, ...tagParams('team', 'a') }),
  "Swift's object versioning": changeBucket({ swiftArchive: 'logs' }),
  "the bucket setting 'ratelimit'": () =>
    fixture.rgw.store.buckets.update('bucket', (bucket) => withSetting(bucket, 'ratelimit', Buffer.from('{}'))),
  'a policy with a repeated Sid': () => put('policy', policy(onBucket('s3:ListBucket'), onBucket('s3:GetBucketAcl'))),
  'a bucket policy with the action s3:TagResource': () => put('policy', policy(onBucket('s3:TagResource'))),
  'a notification of s3:ObjectAccessed:*': notify('<Event>s3:ObjectAccessed:Get</Event>'),
  'a notification filter by pattern': filtered('S3Key', 'regex'),
  'a notification filter by tags': filtered('S3Tags', 'team'),
  'a notification filter by metadata': filtered('S3Metadata', 'x-amz-meta-a'),
  'a journal log': () =>
    fixture.rgw.store.buckets.update('bucket', (bucket) => {
      const enabled = '<TargetBucket>logs</TargetBucket><TargetPrefix/><LoggingType>Journal</LoggingType>'
      return withSetting(
        bucket,
        'logging',
        Buffer.from(`<BucketLoggingStatus><LoggingEnabled>${enabled}</LoggingEnabled></BucketLoggingStatus>`),
      )
    }),
  'a lifecycle transition to STANDARD': () =>
    put(
      'lifecycle',
      '<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><Transition><Days>1</Days><StorageClass>STANDARD</StorageClass></Transition></Rule></LifecycleConfiguration>',
    ),
}

/** Returns the message of a refusal for the format, or 'ok'. @throws any other failure. */
async function attempt(use: () => Promise<unknown>): Promise<string> {
  try {
    const reply = (await use()) as Reply
    if (reply.status === 501) return textOf(reply, 'Message').replaceAll('&apos;', "'")
    await must(Promise.resolve(reply))
    return 'ok'
  } catch (error) {
    if (error instanceof FormatTooOld) return error.message
    throw error
  }
}

test('before finalize, IAM creates standalone users and roles, whose records the previous release reads', async () => {
  await must(call(fixture, 'CreateUser', { UserName: 'ann' }))
  await must(call(fixture, 'CreateRole', { RoleName: 'old', AssumeRolePolicyDocument: trust }))
  const { users, roles } = fixture.rgw.store.context.pools
  // A record starts with its version and the oldest version that can read it.
  for (const record of [await users.read('ann'), await roles.read('old')]) expect([...record.subarray(0, 4)]).toEqual([8, 1, 16, 1])
  await credentialsOf(call(fixture, 'AssumeRole', { ...role, Policy: policy(allow('s3:GetObject')) }))
})

test('every feature that the previous release lacks is refused by name before finalize, and works afterwards', async () => {
  for (const [feature, use] of Object.entries(features)) {
    osdMap.format = 2
    expect(await attempt(use)).toContain(`${feature} needs format 3`)
    osdMap.format = 3
    expect(await attempt(use), feature).toBe('ok')
  }
})

test('a record that already has such a feature can be changed before finalize, so that a key can be revoked', async () => {
  osdMap.format = 2
  const { users } = fixture.rgw.store
  const [key] = (await users.info('ann')).keys
  expect(await users.removeKey('ann', key?.accessKey ?? '')).toMatchObject({ keys: [], quota: QUOTA })
  expect(await attempt(changeBucket({ quota: { enabled: true } }))).toContain('a quota needs format 3')
})

const byClaim = { ...allow('s3:*', 'arn:aws:s3:::bucket'), Condition: { StringEquals: { 'jwt:sub': 'a' } } }
const named = { PolicyName: 'claims', PolicyDocument: policy(byClaim) }
test.each<[string, () => Promise<unknown>]>([
  ['a user of single sign-on', changeUser({ signOn: { settings: '', policies: [], claims: {}, issuedMs: 1, confirmedMs: 1 } })],
  ['a jwt: key in a managed policy', () => call(fixture, 'CreatePolicy', named)],
  ["a jwt: key in a user's policy", () => call(fixture, 'PutUserPolicy', { ...named, UserName: 'ann' })],
  ["a jwt: key in a group's policy", () => call(fixture, 'PutGroupPolicy', { ...named, GroupName: 'group' })],
  ["a jwt: key in a role's policy", () => call(fixture, 'PutRolePolicy', { ...named, RoleName: 'old' })],
  ['a jwt: key in a session policy', () => call(fixture, 'AssumeRole', { Policy: policy(byClaim) })],
  ['a jwt: key in a bucket policy', () => put('policy', policy({ ...byClaim, Principal: { AWS: 'ann' } }))],
])('%s needs format 4', async (_feature, use) => {
  osdMap.format = 3
  expect(await attempt(use)).toContain('needs format 4')
  osdMap.format = 4
  expect(await attempt(use)).toBe('ok')
})

const briefly = { Effect: 'Deny', Action: 'sts:AssumeRoleWithWebIdentity' }
const limit = { ...briefly, Resource: '*', Condition: { NumericGreaterThan: { 'sts:DurationSeconds': '900' } } }
test.each<[string, () => Promise<unknown>]>([
  ['a Deny for sign-ins without a Resource', () => call(fixture, 'CreatePolicy', { PolicyName: 'never', PolicyDocument: policy(briefly) })],
  ['sts:DurationSeconds', () => call(fixture, 'CreatePolicy', { PolicyName: 'briefly', PolicyDocument: policy(limit) })],
  ['a policy name with a slash', () => fixture.rgw.store.policies.create({ name: 'a/b', document: policy(allow('s3:*')) })],
  ['a policy name in another case', () => fixture.rgw.store.policies.create({ name: 'NEVER', document: policy(allow('s3:*')) })],
])('%s needs format 5', async (_feature, use) => {
  osdMap.format = 4
  expect(await attempt(use)).toContain('needs format 5')
  osdMap.format = 5
  expect(await attempt(use)).toBe('ok')
})
