// The life cycle of an account's users, groups and managed policies, and its effect on requests.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { silentLogger } from '../../../../src/base/mod.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { sendSigned } from '../wire.ts'
import {
  allow,
  call,
  createAccount,
  createMember,
  createUser,
  must,
  outcome,
  type Params,
  policy,
  type Signer,
  send,
  tagParams,
  textOf,
  textsOf,
  trusting,
} from './harness.ts'

const ID = '123456789012'
let fixture: Fixture
let root: Signer
const errors: unknown[] = []
const log: typeof silentLogger = { ...silentLogger, child: () => log, error: (fields) => void errors.push(fields) }

beforeAll(async () => {
  fixture = await startFixture({ rgw: { log } })
  root = await createAccount(fixture, ID)
  await must(send(fixture, root, 'PUT', '/photos'))
})
afterAll(() => fixture.stop())

const iam = (action: string, params: Params = {}) => must(call(fixture, action, params, root))
const tried = async (action: string, params: Params = {}, by = root) => outcome(await call(fixture, action, params, by))
const lists = async (by: Signer) => outcome(await send(fixture, by, 'GET', '/photos'))
const createPolicy = async (PolicyName: string, statement: object, more: Params = {}) =>
  textOf(await iam('CreatePolicy', { PolicyName, PolicyDocument: policy(statement), ...more }), 'Arn')

test('a user keeps its ID and keys through a rename, and its name is unique regardless of case', async () => {
  const ann = await createMember(fixture, 'Ann', root)
  const id = textOf(await iam('GetUser', { UserName: 'ann' }), 'UserId')
  expect(await tried('CreateUser', { UserName: 'ANN' })).toBe('EntityAlreadyExists')
  await iam('UpdateUser', { UserName: 'Ann', NewUserName: 'Anna', NewPath: '/staff/' })
  const identity = await call(fixture, 'GetCallerIdentity', {}, ann)
  expect([textOf(identity, 'Arn'), textOf(identity, 'UserId')]).toEqual([`arn:aws:iam::${ID}:user/staff/Anna`, id])
  expect(textOf(await iam('CreateUser', { UserName: 'Ann' }), 'UserId')).not.toBe(id)
  expect(await tried('UpdateUser', { UserName: 'Ann', NewUserName: 'anna' })).toBe('EntityAlreadyExists')
  expect(textsOf(await iam('ListUsers'), 'UserName')).toEqual(['Ann', 'Anna'])
  expect(textOf(await iam('GetUser'), 'Arn')).toBe(`arn:aws:iam::${ID}:root`)
  expect(await tried('DeleteUser', { UserName: 'root' })).toBe('NoSuchEntity')
})

test("the account's limits hold, and the summary reports them", async () => {
  const small = await createAccount(fixture, '333333333333')
  await fixture.rgw.store.accounts.update('333333333333', (account) => ({ ...account, maxGroups: 1, maxAccessKeys: 2 }))
  const attempts = [
    await tried('CreateGroup', { GroupName: 'a' }, small),
    await tried('CreateGroup', { GroupName: 'b' }, small),
    await tried('CreateAccessKey', {}, small),
    await tried('CreateAccessKey', {}, small),
  ]
  expect(attempts).toEqual(['ok', 'LimitExceeded', 'ok', 'LimitExceeded'])
  const summary = await call(fixture, 'GetAccountSummary', {}, small)
  const values = textsOf(summary, 'value')
  expect(Object.fromEntries(textsOf(summary, 'key').map((key, n) => [key, Number(values[n])]))).toMatchObject({
    Users: 0,
    Groups: 1,
    GroupsQuota: 1,
    AccessKeysPerUserQuota: 2,
  })
})

test("a group's members get the default version of its policy, also after the group is renamed", async () => {
  const bob = await createMember(fixture, 'bob', root)
  const PolicyArn = await createPolicy('list', allow('s3:ListBucket'), { Path: '/s3/' })
  expect(PolicyArn).toBe(`arn:aws:iam::${ID}:policy/s3/list`)
  await iam('CreateGroup', { GroupName: 'old' })
  await iam('AttachGroupPolicy', { GroupName: 'old', PolicyArn })
  expect(await lists(bob)).toBe('AccessDenied')
  await iam('AddUserToGroup', { GroupName: 'old', UserName: 'bob' })
  await iam('UpdateGroup', { GroupName: 'old', NewGroupName: 'readers' })
  expect(textsOf(await iam('ListGroupsForUser', { UserName: 'bob' }), 'Arn')).toEqual([`arn:aws:iam::${ID}:group/readers`])
  expect(textsOf(await iam('ListEntitiesForPolicy', { PolicyArn }), 'GroupName')).toEqual(['readers'])
  expect(textOf(await iam('GetPolicy', { PolicyArn }), 'AttachmentCount')).toBe('1')
  await iam('CreatePolicyVersion', { PolicyArn, PolicyDocument: policy(allow('s3:GetObject')) })
  expect(await lists(bob)).toBe('ok')
  await iam('SetDefaultPolicyVersion', { PolicyArn, VersionId: 'v2' })
  expect(await lists(bob)).toBe('AccessDenied')
  await iam('SetDefaultPolicyVersion', { PolicyArn, VersionId: 'v1' })
  await iam('RemoveUserFromGroup', { GroupName: 'readers', UserName: 'bob' })
  expect(await lists(bob)).toBe('AccessDenied')
})

test('a policy has at most five versions, and no version ID is reused', async () => {
  const PolicyArn = await createPolicy('versions', allow('s3:*'))
  const version = { PolicyArn, PolicyDocument: policy(allow('s3:Get*')) }
  for (let n = 2; n <= 5; n++) await iam('CreatePolicyVersion', version)
  expect(await tried('CreatePolicyVersion', version)).toBe('LimitExceeded')
  expect(await tried('DeletePolicyVersion', { PolicyArn, VersionId: 'v1' })).toBe('DeleteConflict')
  await iam('DeletePolicyVersion', { PolicyArn, VersionId: 'v5' })
  expect(await tried('CreatePolicyVersion', { PolicyArn, PolicyDocument: '{}' })).toBe('MalformedPolicyDocument')
  await iam('CreatePolicyVersion', version)
  expect(textsOf(await iam('ListPolicyVersions', { PolicyArn, MaxItems: '3' }), 'VersionId')).toEqual(['v6', 'v4', 'v3'])
  expect(await tried('DeletePolicy', { PolicyArn })).toBe('DeleteConflict')
})

test('a service account that expires cannot obtain a permanent key', async () => {
  const service = { name: '', description: '', expiresMs: Date.now() + 3_600_000 }
  await fixture.rgw.store.users.addKey('tester', { accessKey: 'expiring', secretKey: 'secret', service })
  const by = { accessKey: 'expiring', secret: 'secret' }
  const activation = { AccessKeyId: 'expiring', Status: 'Active' }
  const results = [
    await tried('ListAccessKeys', {}, by),
    await tried('CreateAccessKey', {}, by),
    await tried('UpdateAccessKey', activation, by),
  ]
  expect(results).toEqual(['ok', 'AccessDenied', 'AccessDenied'])
})

test('a built-in policy can be read but not changed', async () => {
  const PolicyArn = 'arn:aws:iam::aws:policy/AmazonS3FullAccess'
  const VersionId = textOf(await iam('GetPolicy', { PolicyArn }), 'DefaultVersionId')
  expect(decodeURIComponent(textOf(await iam('GetPolicyVersion', { PolicyArn, VersionId }), 'Document'))).toContain('"s3:*"')
  expect(await tried('DeletePolicy', { PolicyArn })).toBe('AccessDenied')
  expect(await tried('CreatePolicyVersion', { PolicyArn, PolicyDocument: policy(allow('*')) })).toBe('AccessDenied')
})

test('each kind of use prevents a deletion until it is undone', async () => {
  const names = { UserName: 'used', GroupName: 'used' }
  const [user, group] = [{ UserName: 'used' }, { GroupName: 'used' }]
  const managed = { PolicyArn: await createPolicy('used', allow('s3:*')) }
  const inline = { PolicyName: 'p' }
  const document = { ...inline, PolicyDocument: policy(allow('s3:*')) }
  const deletions = { DeleteUser: user, DeleteGroup: group, DeletePolicy: managed }
  await iam('CreateUser', user)
  await iam('CreateGroup', group)
  const uses: [make: string, Params, undo: string, Params, blocked: (keyof typeof deletions)[]][] = [
    ['AddUserToGroup', names, 'RemoveUserFromGroup', names, ['DeleteUser', 'DeleteGroup']],
    ['PutUserPolicy', { ...user, ...document }, 'DeleteUserPolicy', { ...user, ...inline }, ['DeleteUser']],
    ['PutGroupPolicy', { ...group, ...document }, 'DeleteGroupPolicy', { ...group, ...inline }, ['DeleteGroup']],
    ['AttachUserPolicy', { ...user, ...managed }, 'DetachUserPolicy', { ...user, ...managed }, ['DeleteUser', 'DeletePolicy']],
    ['AttachGroupPolicy', { ...group, ...managed }, 'DetachGroupPolicy', { ...group, ...managed }, ['DeleteGroup', 'DeletePolicy']],
    [
      'PutUserPermissionsBoundary',
      { ...user, PermissionsBoundary: managed.PolicyArn },
      'DeleteUserPermissionsBoundary',
      user,
      ['DeletePolicy'],
    ],
  ]
  for (const [make, given, undo, undone, blocked] of uses) {
    await iam(make, given)
    for (const deletion of blocked) expect(await tried(deletion, deletions[deletion]), `${deletion} after ${make}`).toBe('DeleteConflict')
    await iam(undo, undone)
  }
  for (const [deletion, params] of Object.entries(deletions)) await iam(deletion, params)
})

test('a delegate can create only users with the required boundary, which limits them', async () => {
  const PermissionsBoundary = await createPolicy('boundary', allow('s3:GetObject'))
  const delegate = await createMember(fixture, 'delegate', root)
  const Condition = { StringEquals: { 'iam:PermissionsBoundary': PermissionsBoundary } }
  const PolicyDocument = policy({ ...allow(['iam:CreateUser', 'iam:PutUserPolicy']), Condition }, allow('iam:CreateAccessKey'))
  await iam('PutUserPolicy', { UserName: 'delegate', PolicyName: 'p', PolicyDocument })
  const everything = { PolicyName: 'all', PolicyDocument: policy(allow('*')) }
  expect(await tried('CreateUser', { UserName: 'free' }, delegate)).toBe('AccessDenied')
  expect(await tried('PutUserPolicy', { UserName: 'delegate', ...everything }, delegate)).toBe('AccessDenied')
  const bounded = await createMember(fixture, 'bounded', delegate, { PermissionsBoundary })
  expect(await tried('PutUserPolicy', { UserName: 'bounded', ...everything }, delegate)).toBe('ok')
  expect(await lists(bounded)).toBe('AccessDenied')
  await iam('DeleteUserPermissionsBoundary', { UserName: 'bounded' })
  expect(await lists(bounded)).toBe('ok')
})

const AssumeRolePolicyDocument = policy(trusting('*'))

test('the names of roles are unique regardless of case, with and without an account', async () => {
  for (const by of [root, {}]) {
    const create = (RoleName: string) => tried('CreateRole', { RoleName, AssumeRolePolicyDocument }, by)
    expect([await create('Twin'), await create('twin')]).toEqual(['ok', 'EntityAlreadyExists'])
  }
})

test('only a role without an account has tags with several values, and no tag key starts with aws:', async () => {
  const keeper = await createUser(fixture, 'keeper')
  await fixture.rgw.users.update('keeper', (user) => ({ ...user, caps: [{ name: 'roles', value: '*' }] }))
  const role = { RoleName: 'tagged', ...tagParams('team', 'red'), 'Tags.member.2.Key': 'team', 'Tags.member.2.Value': 'blue' }
  const create = (by: Signer) => tried('CreateRole', { ...role, AssumeRolePolicyDocument }, by)
  expect([await create(root), await create(keeper), await tried('TagRole', role, keeper)]).toEqual(['InvalidInput', 'ok', 'ok'])
  const first = await call(fixture, 'ListRoleTags', { RoleName: 'tagged', MaxItems: '1' }, keeper)
  const rest = await call(fixture, 'ListRoleTags', { RoleName: 'tagged', Marker: textOf(first, 'Marker') }, keeper)
  expect([textsOf(first, 'Value'), textsOf(rest, 'Value')]).toEqual([['blue'], ['red']])
  expect(await tried('TagRole', { RoleName: 'tagged', ...tagParams('AWS:team', 'red') }, keeper)).toBe('InvalidInput')
})

test('concurrent changes to one entity all succeed', async () => {
  await iam('CreateUser', { UserName: 'busy' })
  await iam('CreateRole', { RoleName: 'busy', AssumeRolePolicyDocument })
  const provider = textOf(await iam('CreateOpenIDConnectProvider', { Url: 'https://busy.invalid' }), 'OpenIDConnectProviderArn')
  const entities: Record<string, Params> = {
    TagUser: { UserName: 'busy' },
    TagRole: { RoleName: 'busy' },
    TagOpenIDConnectProvider: { OpenIDConnectProviderArn: provider },
    TagResource: { ResourceArn: textOf(await iam('CreateTopic', { Name: 'busy' }), 'TopicArn') },
  }
  for (const [action, named] of Object.entries(entities)) {
    const results = await Promise.all(Array.from({ length: 15 }, (_, n) => tried(action, { ...named, ...tagParams(`k${n}`, '') })))
    expect(new Set(results), action).toEqual(new Set(['ok']))
  }
})

test.each(['GET', 'POST'])('%s can send a call in the query string', async (method) => {
  const url = '/?Action=GetCallerIdentity&Version=2011-06-15'
  expect(textOf(await send(fixture, root, method, url, { service: 'sts' }), 'Account')).toBe(ID)
  expect(outcome(await send(fixture, { anonymous: true }, method, url))).toBe('MissingAuthenticationToken')
})

test('the log of a failed request omits the query string, which can hold a token', async () => {
  fixture.rados.delay = () => Promise.reject(new Error('broken'))
  const { status } = await sendSigned(fixture, 'GET', '/?Action=GetUser&UserName=hidden', { service: 'iam' })
  fixture.rados.delay = undefined
  expect([status, errors]).toEqual([500, expect.arrayContaining([expect.objectContaining({ url: '/' })])])
  expect(JSON.stringify(errors)).not.toContain('hidden')
})
