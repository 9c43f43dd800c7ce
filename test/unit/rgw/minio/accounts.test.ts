// What MinIO's admin API tells a caller about its own account, and what it keeps from other accounts.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, startFixture } from '../harness.ts'
import { Admin, keysOf } from './harness.ts'

let fixture: Fixture
let root: Admin
const allow = (Action: string, bucket: string) => ({ Effect: 'Allow', Action: [Action], Resource: [`arn:aws:s3:::${bucket}`] })
async function rootOf(uid: string): Promise<Admin> {
  const account = { accountId: (await fixture.rgw.store.accounts.create({ name: uid })).id, accountRoot: true }
  await fixture.rgw.users.create({ uid, displayName: uid, accessKey: uid, secretKey: keysOf(uid).secret, ...account })
  return new Admin(fixture, keysOf(uid))
}

beforeAll(async () => {
  fixture = await startFixture()
  root = new Admin(fixture)
  for (const Bucket of ['hidden', 'inbox', 'listed']) {
    await fixture.s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
    await fixture.s3.putObject({ Bucket, Key: 'k', Body: 'data' })
    await root.must(`PUT set-bucket-quota?bucket=${Bucket}`, { size: 1000, quotatype: 'hard' })
  }
})
afterAll(() => fixture.stop())

test('the account info shows only what the caller could obtain otherwise', async () => {
  const full = { size: 4, objects: 1, details: { versioning: true, locking: true, quota: { size: 1000 } } }
  expect(await root.must('GET accountinfo')).toMatchObject({ AccountName: 'TESTKEY', Buckets: [full, full, full] })

  const Statement = [allow('s3:PutObject', 'inbox/*'), allow('s3:ListBucket', 'listed')]
  const user = await root.addUser('clerk', ...Statement)
  const details = { versioning: false, locking: false, quota: null }
  const inbox = { name: 'inbox', size: 0, objects: 0, details, access: { read: false, write: true } }
  const listed = { name: 'listed', size: 4, objects: 1, details, access: { read: true, write: false } }
  expect(await user.must('GET accountinfo')).toMatchObject({ AccountName: 'clerk', Policy: { Statement }, Buckets: [inbox, listed] })

  const policy = { Version: '2012-10-17', Statement: [allow('s3:PutObject', '*')] }
  expect(await (await user.addKey('limited', { policy })).must('GET accountinfo')).toMatchObject({ Policy: policy, Buckets: [inbox] })
  expect(await (await rootOf('stranger')).must('GET accountinfo')).toMatchObject({ AccountName: 'stranger', Buckets: null })
  expect(await root.code('GET accountinfo?prefix-usage=true')).toBe('XMinioAdminInvalidArgument')
})

test('a service account is created with the status that the request names', async () => {
  for (const [status, code] of Object.entries({ enabled: 'ok', on: 'ok', disabled: 'InvalidAccessKeyId', off: 'InvalidAccessKeyId' }))
    expect(await (await root.addKey(`is-${status}`, { status })).code('GET accountinfo'), status).toBe(code)
  expect(await root.code('PUT add-service-account', { status: 'paused' })).toBe('XMinioAdminInvalidArgument')
})

test('a name that another account holds is refused with advice, and with nothing about that account', async () => {
  const [first, second] = [await rootOf('first'), await rootOf('second')]
  await first.addUser('app')
  await fixture.rgw.users.create({ uid: 'keyless', displayName: 'Keyless', keyless: true })
  const secret = { secretKey: 'another-secret' }
  const advice = (name: string): string =>
    `The name '${name}' is not available. It is also an access key, and must be unique among all accounts of this server. Choose another one, such as 'myteam-${name}'.`
  const refusals = [
    ['app', await second.send('PUT add-user?accessKey=app', secret)],
    ['app', await second.send('PUT add-service-account', { accessKey: 'app' })],
    ['keyless', await root.send('PUT add-user?accessKey=keyless', secret)],
  ] as const
  for (const [name, { json }] of refusals) expect(json['Message']).toBe(advice(name))
  expect(await second.must('GET list-users')).toEqual({})
  expect(await new Admin(fixture, keysOf('app')).code('GET accountinfo')).toBe('ok')
})
