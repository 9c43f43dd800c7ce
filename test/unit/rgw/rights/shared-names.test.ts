// Rights that depend on names which several accounts share: access keys, user IDs, roles and tenants.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { changeCaps } from '../../../../src/rgw/mod.ts'
import { addAccount, addUser, setPolicy } from '../accounts/harness.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { allow, call, credentialsOf, outcome, policy, send, trusting } from '../iam/harness.ts'

let fixture: Fixture
beforeEach(async () => {
  fixture = await startFixture()
})
afterEach(() => fixture.stop())

test.each(['create', 'addKey'] as const)('%s fails if another user takes the access key before the record is written', async (method) => {
  const { users, store } = fixture.rgw
  const key = { accessKey: 'shared', secretKey: 'secret' }
  const give = (uid: string) => (method === 'create' ? users.create({ uid, displayName: uid, ...key }) : users.addKey(uid, key))
  if (method === 'addKey') for (const uid of ['slow', 'fast']) await addUser(fixture, uid)
  const pool = store.context.pools.users
  const operate = pool.operate.bind(pool)
  const spy = vi.spyOn(pool, 'operate').mockImplementation(async (oid, ...rest) => {
    if (oid !== 'slow') return operate(oid, ...rest)
    spy.mockRestore()
    await give('fast')
    return operate(oid, ...rest)
  })
  await expect(give('slow')).rejects.toMatchObject({ code: 'EEXIST' })
  expect(await users.holder('shared')).toBe('fast')
  expect((await users.find('slow'))?.keys ?? []).not.toContainEqual(expect.objectContaining(key))
})

test.each(['removeKey', 'rm', 'rename'] as const)(
  "%s of a record with a copy of another user's key leaves that key alone",
  async (method) => {
    const { users } = fixture.rgw
    const { keys } = await users.create({ uid: 'holder', displayName: 'holder', accessKey: 'shared' })
    await addUser(fixture, 'loser')
    await users.update('loser', (user) => ({ ...user, keys }))
    if (method === 'rename') await users.rename('loser', 'other', async () => {})
    else await (method === 'rm' ? users.rm('loser') : users.removeKey('loser', 'shared'))
    expect(await users.holder('shared')).toBe('holder')
  },
)

test("a long-term key with the name of another account's session does not displace that session", async () => {
  const session = await credentialsOf(call(fixture, 'GetSessionToken', {}, await addAccount(fixture, '111111111111')))
  const { accessKey } = session
  await fixture.rgw.users.create({ uid: 'other', displayName: 'other', accessKey, secretKey: 'other-secret' })
  expect((await call(fixture, 'GetCallerIdentity', {}, session)).body).toContain('111111111111:root')
  expect((await call(fixture, 'GetCallerIdentity', {}, { accessKey, secret: 'other-secret', token: 'dummy' })).body).toContain('user/other')
})

test.each([
  ['Allow', 'acme:root', 'ok'],
  ['Allow', 'acme:user/*', 'ok'],
  ['Allow', ':root', 'AccessDenied'],
  ['Allow', ':user/*', 'AccessDenied'],
  ['Deny', 'acme:root', 'AccessDenied'],
  ['Deny', 'acme:user/*', 'AccessDenied'],
  ['Deny', 'other:root', 'ok'],
])("an IAM user of a tenant's user is in that tenant: %s for %s", async (Effect, principal, expected) => {
  const callers = [await addUser(fixture, 'acme$bob'), await addUser(fixture, 'eve', { rootUid: 'acme$bob' })]
  await setPolicy(fixture, 'eve', allow('s3:*'))
  const listing = allow('s3:ListBucket', 'arn:aws:s3:::shared')
  const named = { ...listing, Effect, Principal: { AWS: `arn:aws:iam::${principal}` } }
  await send(fixture, {}, 'PUT', '/shared')
  const document = Effect === 'Deny' ? policy({ ...listing, Principal: '*' }, named) : policy(named)
  expect(outcome(await send(fixture, {}, 'PUT', '/shared?policy', { body: document }))).toBe('ok')
  for (const by of callers) expect(outcome(await send(fixture, by, 'GET', '/%3Ashared'))).toBe(expected)
})

test('IAM does not delete a standalone user whose roles would pass to a later user of that name', async () => {
  const { users, store } = fixture.rgw
  await users.create({ uid: 'alice', displayName: 'alice', keyless: true })
  await store.roles.create({ name: 'left', trust: policy(trusting('*')), rootUid: 'alice' })
  expect(outcome(await call(fixture, 'DeleteUser', { UserName: 'alice' }))).toBe('DeleteConflict')
  await store.roles.remove('left')
  expect(outcome(await call(fixture, 'DeleteUser', { UserName: 'alice' }))).toBe('ok')
})

test("a Deny for a capability's action takes the capability away in IAM too", async () => {
  const operator = await addUser(fixture, 'operator')
  await addUser(fixture, 'stranger')
  await changeCaps(fixture.rgw.store, 'operator', 'users=*', true)
  const ask = async (action: string): Promise<string> => outcome(await call(fixture, action, { UserName: 'stranger' }, operator))
  expect(await ask('CreateAccessKey')).toBe('ok')
  await setPolicy(fixture, 'operator', { ...allow('rgw:WriteUsers'), Effect: 'Deny' })
  expect([await ask('CreateAccessKey'), await ask('GetUser')]).toEqual(['AccessDenied', 'ok'])
})

test('a call does not change the user or role of another account that has taken the name meanwhile', async () => {
  const { users, store } = fixture.rgw
  const caller = await addUser(fixture, 'caller')
  await setPolicy(fixture, 'caller', allow('iam:*'))
  await addUser(fixture, 'app', { rootUid: 'caller' })
  const role = { name: 'job', trust: policy(trusting({ AWS: 'tester' })) }
  await store.roles.create({ ...role, rootUid: 'caller' })
  const [updateUser, updateRole] = [users.update.bind(users), store.roles.update.bind(store.roles)]
  vi.spyOn(users, 'update').mockImplementationOnce(async (...given) => {
    await users.rm('app')
    await addUser(fixture, 'app', { rootUid: 'tester' })
    return updateUser(...given)
  })
  vi.spyOn(store.roles, 'update').mockImplementationOnce(async (...given) => {
    await store.roles.remove('job')
    await store.roles.create({ ...role, rootUid: 'tester' })
    return updateRole(...given)
  })
  expect(outcome(await call(fixture, 'CreateAccessKey', { UserName: 'app' }, caller))).toBe('AccessDenied')
  const trust = { RoleName: 'job', PolicyDocument: policy(trusting('*')) }
  expect(outcome(await call(fixture, 'UpdateAssumeRolePolicy', trust, caller))).toBe('AccessDenied')
})

test.each([
  ['DeleteUser', { UserName: 'app' }],
  ['DeleteAccessKey', { UserName: 'app', AccessKeyId: 'app' }],
  ['DeleteRole', { RoleName: 'app' }],
])('%s spares the entity that another account creates under the name just before the write', async (action, params) => {
  const { users, store } = fixture.rgw
  const caller = await addUser(fixture, 'caller')
  await setPolicy(fixture, 'caller', allow('iam:*'))
  const createFor = async (rootUid: string): Promise<void> => {
    await users.create({ uid: 'app', displayName: 'app', accessKey: 'app', keyless: action === 'DeleteUser', rootUid })
    await store.roles.create({ name: 'app', trust: policy(trusting({ AWS: 'tester' })), rootUid })
  }
  await createFor('caller')
  fixture.rados.delay = async ({ oid, kind }) => {
    if (oid !== 'app' || kind !== 'write') return
    fixture.rados.delay = undefined
    await Promise.all([users.rm('app'), store.roles.remove('app')])
    await createFor('tester')
  }
  expect(outcome(await call(fixture, action, params, caller))).toBe('AccessDenied')
  expect([await users.info('app'), await store.roles.info('app')]).toMatchObject([{ rootUid: 'tester' }, { rootUid: 'tester' }])
})
