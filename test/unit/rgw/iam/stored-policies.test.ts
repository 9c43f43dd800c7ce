// Policies that an earlier release stored, and that are refused today, still load, fail closed, and can be replaced.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { type Fixture, startFixture } from '../harness.ts'
import {
  allow,
  assume,
  call,
  createRole,
  createUser,
  credentialsOf,
  must,
  outcome,
  policy,
  type Signer,
  send,
  trusting,
  variable,
} from './harness.ts'

let fixture: Fixture
let [owner, guest]: Signer[] = []
beforeAll(async () => {
  fixture = await startFixture()
  owner = await createUser(fixture, 'owner')
  guest = await createUser(fixture, 'guest')
  for (const bucket of ['old', 'plain']) await must(send(fixture, owner, 'PUT', `/${bucket}`))
  await createRole(fixture, 'old', trusting('*'))
})
afterAll(() => fixture.stop())

const ROLE = 'arn:aws:iam:::role/old'
const as = async (by: Signer | undefined, method: string, path: string, body = ''): Promise<string> =>
  outcome(await send(fixture, by as Signer, method, path, { body }))
/** Writes past the validation, with the confirmation that the policy may lock the owner out. */
const storeInBucket = (text: string) =>
  fixture.rgw.store.buckets.update('old', (bucket) =>
    withSetting(withSetting(bucket, 'policy', Buffer.from(text)), 'policy-binds-owner', Buffer.from('true')),
  )
const storeInUser = (uid: string, value: string) =>
  fixture.rgw.users.update(uid, (user) => ({ ...user, policies: [{ name: 'old name', value }] }))
/** `TWICE` becomes a second StringEquals in the same object. */
const document = (...statements: object[]): string => policy(...statements).replaceAll('TWICE', 'StringEquals')

describe.each([
  ['a key that is never filled', { StringNotEquals: { 'aws:SourceVpce': 'vpce-1' } }],
  ['a key that is never filled, with a plain operator', { StringEquals: { 'aws:PrincipalOrgID': 'o-1' } }],
  ['a key of another action', { Null: { 'iam:PolicyARN': 'true' } }],
  ['an unknown variable', { StringNotEquals: { 'aws:UserAgent': variable('aws:nickname') } }],
  ['a malformed variable', { StringLike: { 'aws:UserAgent': ['*', variable('aws:username').slice(0, -1)] } }],
  ['an operator twice', { StringEquals: { 'aws:UserAgent': 'other' }, TWICE: { 'aws:UserAgent': 'tests' } }],
])('a stored statement with %s', (_what, Condition) => {
  test('fails closed in a bucket policy, which its owner can replace', async () => {
    const open = { ...allow(['s3:ListBucket', 's3:GetBucketLocation']), Principal: '*' }
    const [allowing, denying] = [
      document({ ...open, Condition }),
      document(open, { ...open, Effect: 'Deny', Action: ['s3:List*', 's3:*Policy'], Condition }),
    ]
    expect(await as(owner, 'PUT', '/old?policy', denying)).toBe('MalformedPolicy')
    await storeInBucket(allowing)
    expect([await as(guest, 'GET', '/old'), await as(owner, 'GET', '/old')]).toEqual(['AccessDenied', 'ok'])
    await storeInBucket(denying)
    expect([await as(guest, 'GET', '/old'), await as(guest, 'GET', '/old?location')]).toEqual(['AccessDenied', 'ok'])
    expect((await send(fixture, owner as Signer, 'GET', '/old?policy')).body).toBe(denying)
    expect(await as(owner, 'PUT', '/old?policy', policy(open))).toBe('ok')
    await storeInBucket(denying)
    expect(await as(owner, 'DELETE', '/old?policy')).toBe('ok')
  })

  test('fails closed in the policy of a user and of a role, which an admin can delete', async () => {
    const session = await credentialsOf(assume(fixture, {}, ROLE))
    for (const statements of [[{ ...allow('s3:*'), Condition }], [allow('s3:*'), { ...allow('s3:*'), Effect: 'Deny', Condition }]]) {
      const value = document(...statements)
      await storeInUser('guest', value)
      await fixture.rgw.store.roles.update('old', (role) => ({ ...role, policies: [{ name: 'p', value }] }))
      expect([await as(guest, 'GET', '/plain'), await as(session, 'GET', '/plain')]).toEqual(['AccessDenied', 'AccessDenied'])
    }
    await must(call(fixture, 'DeleteUserPolicy', { UserName: 'guest', PolicyName: 'old name' }))
    await must(call(fixture, 'DeleteRolePolicy', { RoleName: 'old', PolicyName: 'p' }))
  })

  test('fails closed in a trust policy, which an admin can replace', async () => {
    for (const statements of [[trusting('*', { Condition })], [trusting('*'), trusting('*', { Effect: 'Deny', Condition })]]) {
      await fixture.rgw.store.roles.update('old', (role) => ({ ...role, trust: document(...statements) }))
      expect(outcome(await assume(fixture, {}, ROLE))).toBe('AccessDenied')
    }
    await must(call(fixture, 'UpdateAssumeRolePolicy', { RoleName: 'old', PolicyDocument: policy(trusting('*')) }))
  })
})

test('a stored Deny with an unsupported principal applies to everyone, within its other conditions', async () => {
  const open = { ...allow('s3:ListBucket'), Principal: '*' }
  const Condition = { StringEquals: { 's3:prefix': 'secret' } }
  await storeInBucket(policy(open, { ...open, Effect: 'Deny', Principal: { AWS: 'arn:aws:iam:::group/staff' }, Condition }))
  expect([await as(guest, 'GET', '/old?prefix=secret'), await as(guest, 'GET', '/old')]).toEqual(['AccessDenied', 'ok'])
})

test('a stored document that cannot be parsed denies everything except its replacement', async () => {
  await storeInBucket('{"Statement": [], "Statement": {"Effect": "Allow", "Principal": "*", "Action": "*", "Resource": "*"}}')
  expect([await as(guest, 'GET', '/old'), await as(owner, 'GET', '/old'), await as(owner, 'DELETE', '/old?policy')]).toEqual([
    'AccessDenied',
    'AccessDenied',
    'ok',
  ])
})

test('the only admin can delete a stored policy that now denies it everything; another user cannot', async () => {
  const value = policy(allow('*'), { ...allow('*'), Effect: 'Deny', Condition: { NumericGreaterThan: { 'aws:MultiFactorAuthAge': 3600 } } })
  for (const uid of ['tester', 'guest']) await storeInUser(uid, value)
  const remove = async (UserName: string, by: Signer | undefined) =>
    outcome(await call(fixture, 'DeleteUserPolicy', { UserName, PolicyName: 'old name' }, by))
  expect([await remove('guest', guest), await remove('guest', {}), await remove('tester', {}), await remove('guest', {})]).toEqual([
    'AccessDenied',
    'AccessDenied',
    'ok',
    'ok',
  ])
})
