// IAM and STS on the gateway's address: users and roles with policies, and temporary credentials.
import {
  CreateBucketCommand,
  GetObjectCommand,
  ListBucketsCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  type S3Client,
} from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { accountIdOf } from '../../../../src/rgw/access/accounts.ts'
import { commandLine } from '../command-line.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { type Reply, sendSigned } from '../wire.ts'

const Bucket = 'photos'
let fixture: Fixture
let carol: { accessKey: string; secret: string }

type Signer = { accessKey?: string; secret?: string; token?: string }
const form = { 'content-type': 'application/x-www-form-urlencoded; charset=utf-8' }
function call(service: 'iam' | 'sts', Action: string, params: Record<string, string> = {}, { token, ...by }: Signer = {}): Promise<Reply> {
  const Version = service === 'iam' ? '2010-05-08' : '2011-06-15'
  const body = new URLSearchParams({ Action, Version, ...params }).toString()
  return sendSigned(fixture, 'POST', '/', {
    service,
    body,
    headers: { ...form, ...(token ? { 'x-amz-security-token': token } : {}) },
    ...by,
  })
}
const iam = (Action: string, params: Record<string, string> = {}, by: Signer = {}) => call('iam', Action, params, by)
const sts = (Action: string, params: Record<string, string> = {}, by: Signer = {}) => call('sts', Action, params, by)
const text = ({ body }: Reply, name: string): string => new RegExp(`<${name}>([^<]*)</${name}>`).exec(body)?.[1] ?? ''
const document = (...rules: object[]) =>
  JSON.stringify({ Version: '2012-10-17', Statement: rules.map((rule) => ({ Effect: 'Allow', Resource: '*', ...rule })) })
const trust = (uid: string, more: object = {}) =>
  JSON.stringify({ Statement: { Effect: 'Allow', Principal: { AWS: `arn:aws:iam:::user/${uid}` }, Action: 'sts:AssumeRole', ...more } })
const credentialsOf = (reply: Reply) => ({
  accessKeyId: text(reply, 'AccessKeyId'),
  secretAccessKey: text(reply, 'SecretAccessKey'),
  sessionToken: text(reply, 'SessionToken'),
})
const outcome = async (work: Promise<unknown>): Promise<string> => (await refusal(work)).name
const get = (who: S3Client, Key = 'a') => outcome(who.send(new GetObjectCommand({ Bucket, Key })))

beforeAll(async () => {
  fixture = await startFixture()
  await fixture.rgw.store.buckets.create(Bucket, 'tester', 0)
  await fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'a', Body: 'hello' }))
  expect((await iam('CreateUser', { UserName: 'carol' })).status).toBe(200)
  const key = await iam('CreateAccessKey', { UserName: 'carol' })
  carol = { accessKey: text(key, 'AccessKeyId'), secret: text(key, 'SecretAccessKey') }
})
afterAll(() => fixture.stop())

const clientOf = ({ accessKey, secret }: typeof carol) =>
  fixture.client({ credentials: { accessKeyId: accessKey, secretAccessKey: secret } })

test("a user's policies allow and deny wherever it goes", async () => {
  const s3 = clientOf(carol)
  expect(await get(s3)).toBe('AccessDenied')
  const put = (PolicyDocument: string) => iam('PutUserPolicy', { UserName: 'carol', PolicyName: 'p', PolicyDocument })
  expect((await put(document({ Action: 's3:Get*' }))).status).toBe(200)
  expect(await get(s3)).toBe('accepted')
  expect(decodeURIComponent(text(await iam('GetUserPolicy', { UserName: 'carol', PolicyName: 'p' }), 'PolicyDocument'))).toContain(
    's3:Get*',
  )
  await put(document({ Action: 's3:*' }, { Effect: 'Deny', Action: 's3:ListAllMyBuckets' }))
  expect(await outcome(s3.send(new ListBucketsCommand({})))).toBe('AccessDenied')
  expect((await iam('DeleteUserPolicy', { UserName: 'carol', PolicyName: 'p' })).status).toBe(200)
  expect(await get(s3)).toBe('AccessDenied')
  await iam('AttachUserPolicy', { UserName: 'carol', PolicyArn: 'arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess' })
  expect([await get(s3), await outcome(s3.send(new PutObjectCommand({ Bucket, Key: 'b', Body: 'x' })))]).toEqual([
    'accepted',
    'AccessDenied',
  ])
  await iam('DetachUserPolicy', { UserName: 'carol', PolicyArn: 'arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess' })
  expect((await put('{}')).code).toBe('MalformedPolicyDocument')
})

test('only admins, and those whom they let, administer', async () => {
  expect([(await iam('ListUsers', {}, carol)).code, (await iam('GetUser', {}, carol)).status]).toEqual(['AccessDenied', 200])
  await iam('PutUserPolicy', { UserName: 'carol', PolicyName: 'p', PolicyDocument: document({ Action: 'iam:List*' }) })
  expect([(await iam('ListUsers', {}, carol)).status, (await iam('CreateUser', { UserName: 'x' }, carol)).code]).toEqual([
    200,
    'AccessDenied',
  ])
  await iam('DeleteUserPolicy', { UserName: 'carol', PolicyName: 'p' })
  expect((await iam('ListUsers', {}, { accessKey: 'UNKNOWN' })).code).toBe('InvalidClientTokenId')
  expect((await iam('ListUsers', {}, { secret: 'wrong' })).code).toBe('SignatureDoesNotMatch')
  const unsigned = await sendSigned(fixture, 'POST', '/', { anonymous: true, headers: form, body: 'Action=ListUsers&Version=2010-05-08' })
  expect(unsigned.code).toBe('MissingAuthenticationToken')
  expect([(await iam('CreateInstanceProfile')).code, (await iam('GetRole', { RoleName: 'none' })).code]).toEqual([
    'InvalidAction',
    'NoSuchEntity',
  ])
})

test('a role gives those whom it trusts what its policies allow, for a while', async () => {
  const RoleArn = 'arn:aws:iam:::role/reader'
  await iam('CreateRole', {
    RoleName: 'reader',
    AssumeRolePolicyDocument: trust('carol', { Condition: { StringEquals: { 'sts:ExternalId': 'x1' } } }),
  })
  await iam('PutRolePolicy', { RoleName: 'reader', PolicyName: 'p', PolicyDocument: document({ Action: 's3:*' }) })
  const assume = (params: Record<string, string>, by: Signer = carol) =>
    sts('AssumeRole', { RoleArn, RoleSessionName: 'job', ExternalId: 'x1', ...params }, by)
  expect((await assume({}, {})).code).toBe('AccessDenied')
  expect((await assume({ ExternalId: 'x2' })).code).toBe('AccessDenied')
  expect((await assume({ RoleArn: 'arn:aws:iam:::role/none' })).code).toBe('AccessDenied')
  expect((await assume({ DurationSeconds: '7200' })).code).toBe('ValidationError')
  const reply = await assume({ Policy: document({ Action: ['s3:GetObject', 's3:PutObject'] }) })
  expect(text(reply, 'Arn')).toBe(`arn:aws:sts::${accountIdOf('tester')}:assumed-role/reader/job`)
  const credentials = credentialsOf(reply)
  const s3 = fixture.client({ credentials })
  // Both the role and the session's policy must allow it.
  expect([await get(s3), await outcome(s3.send(new ListObjectsV2Command({ Bucket })))]).toEqual(['accepted', 'AccessDenied'])
  const url = await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'a' }), { expiresIn: 60 })
  expect(await (await fetch(url)).text()).toBe('hello')
  const by = { accessKey: credentials.accessKeyId, secret: credentials.secretAccessKey, token: credentials.sessionToken }
  expect(text(await sts('GetCallerIdentity', {}, by), 'Arn')).toBe(`arn:aws:sts::${accountIdOf('tester')}:assumed-role/reader/job`)
  expect((await sts('GetSessionToken', {}, by)).code).toBe('AccessDenied')
  // A policy that is taken away is gone for sessions too.
  await iam('DeleteRolePolicy', { RoleName: 'reader', PolicyName: 'p' })
  expect(await get(s3)).toBe('AccessDenied')
  await iam('DeleteRole', { RoleName: 'reader' })
  expect(await get(s3)).toBe('AccessDenied')
})

test("a session of one's own does what its user may, and ends", async () => {
  const reply = await sts('GetSessionToken', { DurationSeconds: '900' })
  const credentials = credentialsOf(reply)
  expect(await get(fixture.client({ credentials }))).toBe('accepted')
  expect(await get(fixture.client({ credentials: { ...credentials, sessionToken: `${credentials.sessionToken}x` } }))).toBe('InvalidToken')
  expect(await get(fixture.client({ credentials: { ...credentials, sessionToken: undefined } }))).toBe('InvalidAccessKeyId')
  const ended = await fixture.rgw.store.sessions.issue({ uid: 'tester', expiresMs: Date.now() - 1 })
  const old = { accessKeyId: ended.accessKey, secretAccessKey: ended.secretKey, sessionToken: ended.token }
  expect(await get(fixture.client({ credentials: old }))).toBe('ExpiredToken')
  expect(text(await sts('GetCallerIdentity'), 'Account')).toMatch(/^\d{12}$/)
})

test('an access key can be switched off, and a user goes when nothing of it is left', async () => {
  const status = (Status: string) => iam('UpdateAccessKey', { UserName: 'carol', AccessKeyId: carol.accessKey, Status })
  await status('Inactive')
  expect(await get(clientOf(carol))).toBe('InvalidAccessKeyId')
  await status('Active')
  expect(await get(clientOf(carol))).toBe('AccessDenied')
  expect((await iam('DeleteUser', { UserName: 'carol' })).code).toBe('DeleteConflict')
  await iam('DeleteAccessKey', { UserName: 'carol', AccessKeyId: carol.accessKey })
  expect((await iam('DeleteUser', { UserName: 'carol' })).status).toBe(200)
  expect((await iam('GetUser', { UserName: 'carol' })).code).toBe('NoSuchEntity')
})

test('commands make subusers that may do less, capabilities, and roles', async () => {
  const { run } = commandLine(fixture.rados)
  await run('user create --uid dave --display-name Dave --access-key DAVE --secret-key davedave')
  const made = await run('subuser create --uid dave --subuser reader --access read --access-key READ --secret-key readread')
  expect(made).toMatchObject({
    subusers: [{ id: 'dave:reader', permissions: 'read' }],
    keys: [{ user: 'dave' }, { user: 'dave:reader', access_key: 'READ' }],
  })
  const [dave, reader] = [clientOf({ accessKey: 'DAVE', secret: 'davedave' }), clientOf({ accessKey: 'READ', secret: 'readread' })]
  await dave.send(new CreateBucketCommand({ Bucket: 'daves' }))
  const put = (who: S3Client) => outcome(who.send(new PutObjectCommand({ Bucket: 'daves', Key: 'a', Body: 'x' })))
  const list = (who: S3Client) => outcome(who.send(new ListObjectsV2Command({ Bucket: 'daves' })))
  expect([await put(dave), await put(reader), await list(reader)]).toEqual(['accepted', 'AccessDenied', 'accepted'])
  // Neither by credentials that it fetches, nor by topics, does it get beyond reading.
  await iam('CreateRole', { RoleName: 'daves', AssumeRolePolicyDocument: trust('dave') })
  const limited = { accessKey: 'READ', secret: 'readread' }
  const replies = [
    await sts('GetSessionToken', {}, limited),
    await sts('AssumeRole', { RoleArn: 'arn:aws:iam:::role/daves', RoleSessionName: 'job' }, limited),
    await sts('CreateTopic', { Name: 'news', Version: '2010-03-31' }, limited),
  ]
  expect(replies.map(({ code }) => code)).toEqual(['AccessDenied', 'AccessDenied', 'AccessDenied'])
  await iam('DeleteRole', { RoleName: 'daves' })
  expect(await run('subuser rm --subuser dave:reader')).toMatchObject({ subusers: [], keys: [{ access_key: 'DAVE' }] })

  const by = { accessKey: 'DAVE', secret: 'davedave' }
  expect((await iam('ListRoles', {}, by)).code).toBe('AccessDenied')
  expect(await run('caps', 'add', '--uid', 'dave', '--caps', 'roles=read, write; users=read')).toMatchObject({
    caps: [
      { type: 'roles', perm: '*' },
      { type: 'users', perm: 'read' },
    ],
  })
  expect(await run('caps', 'rm', '--uid', 'dave', '--caps', 'roles=write')).toMatchObject({ caps: [{ type: 'roles', perm: 'read' }, {}] })

  const role = (...words: string[]) => run(...words, '--role-name', 'writer')
  expect(await role('role', 'create', '--assume-role-policy-doc', trust('dave'))).toMatchObject({ Arn: 'arn:aws:iam:::role/writer' })
  await role('role-policy', 'put', '--policy-name', 'p', '--policy-doc', document({ Action: 's3:*' }))
  expect([await role('role-policy', 'list'), await role('role-policy', 'get', '--policy-name', 'p')]).toEqual([
    ['p'],
    { 'Permission policy': document({ Action: 's3:*' }) },
  ])
  await role('role', 'policy', 'attach', '--policy-arn', 'arn:aws:iam::aws:policy/AmazonS3FullAccess')
  expect(await role('role', 'policy', 'list', 'attached')).toMatchObject({ AttachedPolicies: [{ PolicyName: 'AmazonS3FullAccess' }] })
  await expect(role('role', 'rm')).rejects.toMatchObject({ code: 'ENOTEMPTY' })
  await expect(role('role-policy', 'put', '--policy-name', 'q', '--policy-doc', '{}')).rejects.toMatchObject({ code: 'EINVAL' })
  await role('role', 'policy', 'detach', '--policy-arn', 'arn:aws:iam::aws:policy/AmazonS3FullAccess')
  await role('role-policy', 'delete', '--policy-name', 'p')
  await role('role', 'delete')
  expect(await run('role list')).toEqual([])
})

test('a call is decided by the name that it acts on, and a session refuses what it cannot carry', async () => {
  await fixture.rgw.users.create({ uid: 'erin', displayName: 'Erin', accessKey: 'ERIN', secretKey: 'erinerin' })
  const erin = { accessKey: 'ERIN', secret: 'erinerin' }
  expect((await iam('ListAccessKeys', { UserName: 'tester' }, erin)).code).toBe('AccessDenied')
  expect((await iam('ListAccessKeys', { UserName: 'tester', RoleName: 'erin' }, erin)).code).toBe('ValidationError')
  const bound = await sts('AssumeRole', { RoleArn: 'arn:aws:iam:::role/any', RoleSessionName: 'job', SourceIdentity: 'erin' })
  expect(text(bound, 'Message')).toBe('The parameter SourceIdentity of AssumeRole is not supported. Remove it from the request.')
})
