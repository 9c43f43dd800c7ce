// Temporary credentials end, and stay with the user and the role that they were issued for.
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { SepiolaError } from '../../../../src/base/mod.ts'
import { removeSubuser, setSubuser } from '../../../../src/rgw/mod.ts'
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
} from './harness.ts'

let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
})
afterAll(() => fixture.stop())

const listBuckets = async (by: Signer): Promise<string> => outcome(await send(fixture, by, 'GET', '/'))
const temporary = (by: Signer): Promise<Signer> => credentialsOf(call(fixture, 'GetSessionToken', { DurationSeconds: '900' }, by))

test("credentials from GetSessionToken cannot renew themselves or call IAM, even an admin's", async () => {
  const session = await temporary({})
  const codes = []
  for (const name of ['GetSessionToken', 'CreateAccessKey', 'GetUser', 'GetCallerIdentity'])
    codes.push(outcome(await call(fixture, name, {}, session)))
  expect(codes).toEqual(['AccessDenied', 'AccessDenied', 'AccessDenied', 'ok'])
  expect(outcome(await assume(fixture, session, await createRole(fixture, 'open', trusting('*'))))).toBe('ok')
})

test('a session that another session opens lasts one hour at most', async () => {
  const arn = await createRole(fixture, 'long', trusting('*'), [], { MaxSessionDuration: '43200' })
  const first = await credentialsOf(assume(fixture, {}, arn, { DurationSeconds: '43200' }))
  const chained = async (DurationSeconds: string) => outcome(await assume(fixture, first, arn, { DurationSeconds }))
  expect([await chained('3600'), await chained('3601')]).toEqual(['ok', 'ValidationError'])
})

test('a new user of the same name does not revive the sessions of a deleted user', async () => {
  const ann = await createUser(fixture, 'ann')
  const arn = await createRole(fixture, 'lister', trusting('*'), [allow('s3:*')])
  const sessions = [await temporary(ann), await credentialsOf(assume(fixture, ann, arn))]
  expect(await Promise.all(sessions.map(listBuckets))).toEqual(['ok', 'ok'])
  await fixture.rgw.users.rm('ann')
  await createUser(fixture, 'ann')
  expect(await Promise.all(sessions.map(listBuckets))).toEqual(['InvalidAccessKeyId', 'InvalidAccessKeyId'])
})

test('a new role of the same name does not revive the sessions of a deleted role', async () => {
  const session = await credentialsOf(assume(fixture, {}, await createRole(fixture, 'again', trusting('*'))))
  await must(call(fixture, 'DeleteRole', { RoleName: 'again' }))
  await createRole(fixture, 'again', trusting({ AWS: 'nobody' }), [allow('*')])
  expect(await listBuckets(session)).toBe('AccessDenied')
})

test("a subuser's session ends with the subuser", async () => {
  await createUser(fixture, 'ben')
  await setSubuser(fixture.rgw.store, 'ben', 'sub', { access: 'full', key: { accessKey: 'SUB', secretKey: 'secret' } })
  const session = await temporary({ accessKey: 'SUB', secret: 'secret' })
  expect(await listBuckets(session)).toBe('ok')
  await removeSubuser(fixture.rgw.store, 'ben', 'sub')
  expect(await listBuckets(session)).toBe('AccessDenied')
  await setSubuser(fixture.rgw.store, 'ben', 'sub', { access: 'full', key: { accessKey: 'NEW', secretKey: 'secret' } })
  expect(await listBuckets(session), 'a new subuser of the same name').toBe('AccessDenied')
})

test('a Deny on the time of issue revokes sessions', async () => {
  const session = await credentialsOf(assume(fixture, {}, await createRole(fixture, 'revoked', trusting('*'), [allow('*')])))
  const revoke = async (ms: number): Promise<string> => {
    const Condition = { DateLessThan: { 'aws:TokenIssueTime': new Date(ms).toISOString() } }
    await must(
      call(fixture, 'PutRolePolicy', {
        RoleName: 'revoked',
        PolicyName: 'r',
        PolicyDocument: policy({ ...allow('*'), Effect: 'Deny', Condition }),
      }),
    )
    return listBuckets(session)
  }
  expect([await revoke(Date.now() - 3_600_000), await revoke(Date.now() + 3_600_000)]).toEqual(['ok', 'AccessDenied'])
})

test('a caller whom a role does not trust learns nothing about it', async () => {
  const arn = await createRole(fixture, 'closed', trusting({ AWS: 'nobody' }))
  expect(outcome(await assume(fixture, {}, arn, { DurationSeconds: '7200' }))).toBe('AccessDenied')
})

test("a full cluster's refusal has the error format of IAM", async () => {
  using _create = vi.spyOn(fixture.rgw.store.users, 'create').mockRejectedValue(new SepiolaError('ENOSPC', 'full'))
  const { status, body } = await call(fixture, 'CreateUser', { UserName: 'more' })
  expect([status, String(body)]).toEqual([503, expect.stringMatching(/<ErrorResponse.*The cluster is full/)])
})
