// Samples of the ways in which a caller of release 0.1.2 could gain rights. chains.scaled.test.ts searches for all of them.
import { afterEach, beforeEach, expect, test } from 'vitest'
import { changeCaps } from '../../../../src/rgw/mod.ts'
import { addAccount, addUser, setPolicy } from '../accounts/harness.ts'
import { credentials, type Fixture, startFixture } from '../harness.ts'
import { allow, call, outcome, policy } from '../iam/harness.ts'
import { Admin, keysOf } from '../minio/harness.ts'
import { askSigned } from '../wire.ts'

const RED = '111111111111'

let fixture: Fixture
beforeEach(async () => {
  fixture = await startFixture()
})
afterEach(() => fixture.stop())

test("an account's administrators cannot create a key for a member that has rights over the gateway", async () => {
  const root = await addAccount(fixture, RED)
  const manager = await addUser(fixture, 'manager', { accountId: RED })
  await setPolicy(fixture, `${RED}-manager`, allow('iam:*'))
  for (const name of ['plain', 'operator', 'admin']) await addUser(fixture, name, { accountId: RED })
  await changeCaps(fixture.rgw.store, `${RED}-operator`, 'users=read', true)
  await fixture.rgw.users.modify(`${RED}-admin`, { admin: true })
  for (const by of [root, manager]) {
    expect(outcome(await call(fixture, 'CreateAccessKey', { UserName: 'plain' }, by))).toBe('ok')
    for (const UserName of ['operator', 'admin']) {
      const reply = await call(fixture, 'CreateAccessKey', { UserName }, by)
      expect(outcome(reply)).toBe('AccessDenied')
      expect(reply.body).toContain('the admin flag or capabilities')
    }
  }
})

test.each([
  ['an expiry', { expiresMs: Date.now() + 3_600_000 }],
  ['a policy', { policy: policy(allow('rgw:*')) }],
])("an admin's key with %s neither creates nor reads a key through the Admin Operations API", async (_, limit) => {
  const by = { accessKey: 'limited', secret: 'limited-secret' }
  await fixture.rgw.users.addKey('tester', {
    accessKey: by.accessKey,
    secretKey: by.secret,
    service: { name: '', description: '', ...limit },
  })
  for (const line of ['PUT user?key&uid=tester', 'POST user?uid=tester&generate-key=true', 'PUT user?uid=new&display-name=New']) {
    const [method = '', path] = line.split(' ')
    expect((await askSigned(fixture, method, `/admin/${path}`, by)).status, line).toBe(403)
  }
  for (const path of ['user?uid=tester', 'metadata/user?key=tester'])
    expect((await askSigned(fixture, 'GET', `/admin/${path}`, by)).body).not.toContain(credentials.secretAccessKey)
  expect((await askSigned(fixture, 'GET', '/admin/user?uid=tester', by)).status).toBe(200)
})

test.each([true, false])(
  'a consoleAdmin with IAMFullAccess gets no key of its root or of another account (admin flag: %s)',
  async (admin) => {
    const root = new Admin(fixture)
    const manager = await root.addUser('manager')
    await root.addUser('colleague')
    await root.must('POST idp/builtin/policy/attach', { policies: ['consoleAdmin'], user: 'manager' })
    await manager.must('POST idp/builtin/policy/attach', { policies: ['IAMFullAccess'], user: 'manager' })
    await addUser(fixture, 'stranger')
    await fixture.rgw.users.modify('tester', { admin })
    const create = async (UserName: string): Promise<string> =>
      outcome(await call(fixture, 'CreateAccessKey', { UserName }, keysOf('manager')))
    expect([await create('tester'), await create('stranger'), await create('colleague')]).toEqual(['AccessDenied', 'AccessDenied', 'ok'])
  },
)

test("a policy of another standalone user cannot be attached, which would keep its owner's members from changing it", async () => {
  const stranger = await addUser(fixture, 'stranger')
  await setPolicy(fixture, 'stranger', allow('iam:*'))
  const created = await call(fixture, 'CreatePolicy', { PolicyName: 'own', PolicyDocument: policy(allow('s3:*')) })
  const PolicyArn = /<Arn>(.*?)</.exec(created.body)?.[1] ?? ''
  expect(outcome(await call(fixture, 'AttachUserPolicy', { UserName: 'stranger', PolicyArn }, stranger))).toBe('NoSuchEntity')
  expect(outcome(await call(fixture, 'AttachUserPolicy', { UserName: 'stranger', PolicyArn }))).toBe('ok')
})
