// Accounts over HTTP: ownership, groups, boundaries, service accounts, roles across accounts, and the reasons of refusals.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { accountIdOf } from '../../../../src/rgw/access/accounts.ts'
import { policyArn } from '../../../../src/rgw/storage/identities/managed-policies.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { allow, assume, call, credentialsOf, must, outcome, policy, type Signer, send, textOf, textsOf, trusting } from '../iam/harness.ts'
import { addAccount, addUser, inline, setPolicy, signerOf } from './harness.ts'

const [A, B] = ['111111111111', 'RGW22222222222222222']
let fixture: Fixture
let rootA: Signer
let rootB: Signer

beforeAll(async () => {
  fixture = await startFixture()
  ;[rootA, rootB] = [await addAccount(fixture, A), await addAccount(fixture, B)]
  await must(send(fixture, rootA, 'PUT', '/ours'))
  await must(send(fixture, rootA, 'PUT', '/ours/a', { body: 'x' }))
})
afterAll(() => fixture.stop())

const read = async (by: Signer, path = '/ours/a'): Promise<string> => outcome(await send(fixture, by, 'GET', path))
const write = async (by: Signer, path = '/ours/new'): Promise<string> => outcome(await send(fixture, by, 'PUT', path, { body: 'x' }))
const why = async (by: Signer, path = '/ours/a'): Promise<string> =>
  textOf(await send(fixture, by, 'GET', path), 'Message').replaceAll('&quot;', '"')

test.each([
  ['an account', { accountId: A }, `${A}-maker`, A],
  ["a standalone user's account", { rootUid: 'sam' }, 'maker', 'sam'],
])('%s owns what its users create', async (_name, membership, uid, owner) => {
  const root = owner === A ? rootA : await addUser(fixture, 'sam')
  const maker = await addUser(fixture, 'maker', membership)
  const bucket = `/made-by-${owner}`
  expect([outcome(await send(fixture, maker, 'PUT', bucket)), await read(maker, '/')]).toEqual(['AccessDenied', 'AccessDenied'])
  await setPolicy(fixture, uid, allow('s3:*'))
  await must(send(fixture, maker, 'PUT', bucket))
  await must(send(fixture, maker, 'PUT', `${bucket}/a`, { body: 'x' }))
  expect(await read(root, `${bucket}/a`)).toBe('ok')
  expect(textsOf(await send(fixture, root, 'GET', `${bucket}/a?acl`), 'ID')).toEqual([owner, owner])
  expect(textsOf(await send(fixture, root, 'GET', '/'), 'Name')).toContain(bucket.slice(1))
  const identity = await call(fixture, 'GetCallerIdentity', {}, maker)
  const account = textOf(identity, 'Account')
  expect([account, textOf(identity, 'Arn')]).toEqual([accountIdOf(owner), `arn:aws:iam::${account}:user/maker`])
  expect(outcome(await send(fixture, maker, 'GET', bucket, { headers: { 'x-amz-expected-bucket-owner': account } }))).toBe('ok')
})

test('an ACL names an account by its ID or its email address', async () => {
  for (const grantee of [`id=${B}`, `emailAddress=${B}@example.org`]) {
    await must(send(fixture, rootA, 'PUT', '/ours/shared', { body: 'x', headers: { 'x-amz-grant-read': grantee } }))
    expect([await read(rootB, '/ours/shared'), await read(rootB)]).toEqual(['ok', 'AccessDenied'])
  }
})

test('groups, policy versions and boundaries apply immediately, and a refusal names its cause', async () => {
  const { groups, policies, users } = fixture.rgw.store
  const ann = await addUser(fixture, 'ann', { accountId: A })
  const refused = `User: arn:aws:iam::${A}:user/ann is not authorized to perform: s3:GetObject on resource: "arn:aws:s3:::ours/a"`
  expect(await why(ann)).toBe(`${refused} because no identity-based policy allows the s3:GetObject action`)
  expect(await why(ann, '/ours/b')).toBe((await why(ann)).replace('ours/a', 'ours/b'))
  expect(await why(rootB)).toBe('Access Denied')

  const arn = policyArn(await policies.create({ accountId: A, name: 'reading', document: policy(allow('s3:GetObject')) }))
  const { id } = await groups.create({ accountId: A, name: 'staff' })
  await groups.update(A, 'STAFF', (group) => ({ ...group, name: 'readers', attached: [arn] }))
  await users.update(`${A}-ann`, (user) => ({ ...user, groups: [id] }))
  expect([await read(ann), await write(ann)]).toEqual(['ok', 'AccessDenied'])
  const denying = { id: 'v2', createdMs: 0, document: policy({ ...allow('s3:*'), Effect: 'Deny' }) }
  await policies.update(A, 'reading', (one) => ({ ...one, versions: [...one.versions, denying], defaultVersion: 'v2' }))
  expect(await why(ann)).toBe(`${refused} with an explicit deny in an identity-based policy`)

  await groups.update(A, 'readers', (group) => ({ ...group, attached: [], policies: inline(allow('s3:*')) }))
  const boundary = policyArn(await policies.create({ accountId: A, name: 'writing', document: policy(allow('s3:PutObject')) }))
  await users.update(`${A}-ann`, (user) => ({ ...user, boundary }))
  expect([await why(ann), await write(ann)]).toEqual([`${refused} because no permissions boundary allows the s3:GetObject action`, 'ok'])
  await policies.remove(A, 'writing')
  expect(await write(ann)).toBe('AccessDenied')
})

test('a service account and its sessions stay within its policy, and end with it', async () => {
  const { users } = fixture.rgw
  const service = { name: '', description: '', policy: policy(allow(['s3:GetObject', 'sts:GetSessionToken'])) }
  const key = signerOf(await users.addKey(`${A}-root`, { accessKey: 'APP', service }))
  const session = await credentialsOf(call(fixture, 'AssumeRole', { Policy: policy(allow('*')) }, key))
  for (const by of [key, session]) expect([await read(by), await write(by)]).toEqual(['ok', 'AccessDenied'])
  expect(outcome(await call(fixture, 'CreateAccessKey', {}, key))).toBe('AccessDenied')
  expect(await write(signerOf(await users.addKey(`${A}-root`, { accessKey: 'APP' })))).toBe('AccessDenied')
  await users.removeKey(`${A}-root`, 'APP')
  expect([await read(key), await read(session)]).toEqual(['InvalidAccessKeyId', 'AccessDenied'])
  expect(await read(signerOf(await users.addKey(`${A}-root`, { service: { ...service, expiresMs: 1 } })))).toBe('InvalidAccessKeyId')
})

test.each([{}, { RoleArn: 'arn:xxx:xxx:xxx:xxxx', RoleSessionName: 'job' }] as Record<string, string>[])(
  "AssumeRole without a role limits the caller's own permissions: %o",
  async (params) => {
    const session = await credentialsOf(call(fixture, 'AssumeRole', { ...params, Policy: policy(allow('s3:PutObject')) }, rootA))
    expect([await write(session), await read(session)]).toEqual(['ok', 'AccessDenied'])
    expect(await why(session)).toContain('because no session policy allows the s3:GetObject action')
    for (const action of ['AssumeRole', 'GetSessionToken', 'ListUsers'])
      expect(outcome(await call(fixture, action, {}, session))).toBe('AccessDenied')
  },
)

test("a role belongs to its account, and another account's user needs both sides to assume it", async () => {
  const { roles } = fixture.rgw.store
  const trust = policy(trusting({ AWS: `arn:aws:iam::${B}:user/bea` }))
  for (const accountId of [A, B]) await roles.create({ accountId, name: 'guest', trust })
  await roles.update('guest', (role) => ({ ...role, policies: inline(allow('s3:*')) }), A)
  const [bea, namesake] = [await addUser(fixture, 'bea', { accountId: B }), await addUser(fixture, 'bea')]
  const arn = `arn:aws:iam::${A}:role/guest`
  const tries = [assume(fixture, bea, arn), assume(fixture, namesake, arn), assume(fixture, bea, `arn:aws:iam::${B}:role/guest`)]
  expect((await Promise.all(tries)).map(outcome)).toEqual(['AccessDenied', 'AccessDenied', 'ok'])
  await setPolicy(fixture, `${B}-bea`, allow('sts:AssumeRole', arn))
  const session = await credentialsOf(assume(fixture, bea, arn))
  await must(send(fixture, session, 'PUT', '/by-guest'))
  expect([await read(rootA, '/by-guest'), await read(rootB, '/by-guest')]).toEqual(['ok', 'AccessDenied'])
  const PolicyArn = { 'PolicyArns.member.1.arn': 'arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess' }
  const reader = await credentialsOf(assume(fixture, bea, arn, PolicyArn))
  expect([await read(reader), await write(reader)]).toEqual(['ok', 'AccessDenied'])
})

test('names and limits hold when several callers create users and groups concurrently', async () => {
  const { accounts, groups, users } = fixture.rgw.store
  const { id } = await accounts.create({ maxUsers: 3, maxGroups: 1, maxAccessKeys: 1 })
  const codes = async (work: Promise<unknown>[]) =>
    (await Promise.allSettled(work)).map((one) => (one.status === 'fulfilled' ? 'ok' : one.reason.code)).sort()
  const create = (displayName: string, n: number) => users.create({ uid: `racer-${displayName}-${n}`, displayName, accountId: id })
  expect(await codes(['Ann', 'ann', 'ANN'].map(create))).toEqual(['EEXIST', 'EEXIST', 'ok'])
  expect(await codes(['b', 'c', 'd'].map(create))).toEqual(['EDQUOT', 'ok', 'ok'])
  const members = await users.membersOf(id)
  expect((await users.ls()).filter((uid) => uid.startsWith('racer-'))).toEqual(members.map(({ uid }) => uid).sort())
  expect(await codes(['g', 'h'].map((name) => groups.create({ accountId: id, name })))).toEqual(['EDQUOT', 'ok'])
  const { uid } = members[1] as { uid: string }
  const clashes = [users.addKey(uid), users.setName(uid, 'aNN'), accounts.create({ id }), users.create({ uid: id, displayName: 'x' })]
  expect(await codes([...clashes, accounts.create({ id: accountIdOf('tester') })])).toEqual(['EDQUOT', ...Array(4).fill('EEXIST')])
})

test('the users of a standalone user follow its rename, and prevent its removal', async () => {
  const { users } = fixture.rgw
  await addUser(fixture, 'boss')
  await addUser(fixture, 'clerk', { rootUid: 'boss' })
  await users.rename('boss', 'chief', async () => {})
  await users.setName('clerk', 'aide')
  expect((await users.membersOf('chief')).map(({ uid }) => uid)).toEqual(['aide'])
  await expect(users.rm('chief')).rejects.toThrow("it still has IAM users, such as 'aide'")
  await users.rm('aide')
  await users.rm('chief')
})

test("a new secret keeps a key's subuser and its status", async () => {
  const { users } = fixture.rgw
  await users.update(`${A}-root`, (user) => ({ ...user, subusers: [{ name: 'reader', value: 'read' }] }))
  await users.addKey(`${A}-root`, { accessKey: 'READER', subuser: 'reader', inactive: true })
  const renewed = async (more = {}) => signerOf(await users.addKey(`${A}-root`, { accessKey: 'READER', ...more }))
  expect(await read(await renewed())).toBe('InvalidAccessKeyId')
  const key = await renewed({ inactive: false })
  expect([await read(key), await write(key)]).toEqual(['ok', 'AccessDenied'])
})

test('policies and ACLs that name a user by its user ID still apply after it joins an account', async () => {
  const [old, namesake] = [await addUser(fixture, 'old'), await addUser(fixture, 'peer', { accountId: B })]
  await must(send(fixture, {}, 'PUT', '/lasting'))
  await must(send(fixture, {}, 'PUT', '/lasting/a', { body: 'x', headers: { 'x-amz-grant-read': 'id=old' } }))
  await fixture.rgw.users.update('old', (user) => ({ ...user, accountId: B, displayName: 'Olga' }))
  await fixture.rgw.users.setName(`${B}-peer`, 'old')
  expect(await read(old, '/lasting/a')).toBe('AccessDenied')
  for (const uid of ['old', `${B}-peer`]) await setPolicy(fixture, uid, allow('s3:*'))
  expect([await read(old, '/lasting/a'), await read(namesake, '/lasting/a')]).toEqual(['ok', 'AccessDenied'])

  const writes = async (AWS: string, Effect: string): Promise<string[]> => {
    const statement = { ...allow('s3:PutObject', 'arn:aws:s3:::lasting/*'), Principal: '*' }
    const body = policy({ ...statement, Effect, Principal: { AWS } }, ...(Effect === 'Deny' ? [statement] : []))
    await must(send(fixture, {}, 'PUT', '/lasting?policy', { body }))
    return [await write(old, '/lasting/b'), await write(namesake, '/lasting/b')]
  }
  for (const name of ['arn:aws:iam:::user/old', `arn:aws:iam::${accountIdOf('old')}:user/old`, 'arn:aws:iam::old:root', 'old']) {
    expect(await writes(name, 'Allow'), name).toEqual(['ok', 'AccessDenied'])
    expect((await writes(name, 'Deny'))[0], name).toBe('AccessDenied')
  }
  for (const name of ['arn:aws:iam:::root', 'arn:aws:iam:::user/*', `arn:aws:iam::${A}:user/old`])
    expect(await writes(name, 'Allow'), name).toEqual(['AccessDenied', 'AccessDenied'])
})

test('an IAM user that is named like an account or a tenant does not get its access', async () => {
  await addUser(fixture, 'maker-of-names')
  for (const name of [accountIdOf('partner'), 'acme']) {
    const user = await addUser(fixture, name, { rootUid: 'maker-of-names' })
    await setPolicy(fixture, name, allow('s3:*'))
    const body = policy({ ...allow('s3:GetObject', 'arn:aws:s3:::ours/*'), Principal: { AWS: `arn:aws:iam::${name}:root` } })
    await must(send(fixture, rootA, 'PUT', '/ours?policy', { body }))
    expect(await read(user), name).toBe('AccessDenied')
  }
  await must(send(fixture, rootA, 'DELETE', '/ours?policy'))
})
