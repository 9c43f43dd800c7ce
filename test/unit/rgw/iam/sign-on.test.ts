// Single sign-on through STS, with a real provider: policies from a claim or a role, and the end of sessions and access keys.

import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { type OpenIdProvider, roleArnOf } from '../../../../src/rgw/access/openid.ts'
import { RealProvider } from '../../../support/identity-provider.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { Admin, type Keys, keysOf } from '../minio/harness.ts'
import { allow, call, credentialsOf, outcome, type Params, policy, type Signer, send, textOf, variable } from './harness.ts'

const provider = await RealProvider.start()
const { configUrl } = provider
const byClaim = { configUrl, clientId: 'sepiola', claimName: 'groups' }
const byRole = { configUrl, clientId: 'partner', rolePolicies: ['readonly'] }
const KEY = keysOf('own-key')
let fixture: Fixture

async function start(openId: OpenIdProvider[], rados?: Fixture['rados']): Promise<void> {
  const clock = { now: () => Date.now(), monotonic: () => Date.now() }
  fixture = await startFixture({ rados, rgw: { openId, env: { ...createNodeEnv(), clock }, buckets: ['homes'] } })
}
const restart = (...openId: OpenIdProvider[]) => fixture.stop().then(() => start(openId, fixture.rados))
const pass = (seconds: number) => vi.setSystemTime(Date.now() + seconds * 1000)
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  provider.isDown = false
  await start([byClaim, byRole])
  await fixture.s3.putObject({ Bucket: 'homes', Key: 'ada/a', Body: 'a' })
})
afterEach(() => fixture.stop().then(() => vi.useRealTimers()))
afterAll(() => provider[Symbol.asyncDispose]())

const tokenFor = async (groups: unknown, client?: string): Promise<string> =>
  (await provider.tokensOf('id-1', { groups, preferred_username: 'ada' }, client)).id_token
const exchange = (WebIdentityToken: string, more: Params = {}) =>
  call(fixture, 'AssumeRoleWithWebIdentity', { WebIdentityToken, ...more }, { anonymous: true })
const signIn = async (groups: unknown, more?: Params) => credentialsOf(exchange(await tokenFor(groups), more))
/** Returns the methods that are allowed on an object. */
async function rightsOf(signer: Signer, key = 'ada/a'): Promise<string> {
  const allowed: string[] = []
  for (const method of ['PUT', 'GET']) if ((await send(fixture, signer, method, `/homes/${key}`)).status === 200) allowed.push(method)
  return allowed.join(' ')
}
const createKey = (by: Signer, more = {}) =>
  new Admin(fixture, by as Keys).code('PUT add-service-account', { accessKey: KEY.accessKey, secretKey: KEY.secret, ...more })
const uid = async (): Promise<string> => (await fixture.rgw.users.ls()).find((name) => name.startsWith('sso-')) ?? ''

test.each([
  [['staff', 'readonly'], 'GET'],
  ['readonly, writeonly', 'PUT GET'],
  [['writeonly', 'AdministratorAccess'], 'PUT'],
])('the claim %j allows %s', async (groups, rights) => {
  expect(await rightsOf(await signIn(groups))).toBe(rights)
})

test.each([
  [undefined, /no policy in the claim .groups.\. It sent the claims .*preferred_username/],
  [['staff'], /names .staff., but no such policy exists/],
  [['readonly', 'g'.repeat(135_000)], /exceed the limit/],
])('a user with unusable groups is refused, and leaves no record: %#', async (groups, message) => {
  expect(textOf(await exchange(await tokenFor(groups)), 'Message')).toMatch(message)
  expect(await uid()).toBe('')
})

test("a role gives its own policies, and only to its client's tokens", async () => {
  const RoleArn = roleArnOf(byRole)
  const token = await tokenFor(['readwrite'], 'partner')
  expect(await rightsOf(await credentialsOf(exchange(token, { RoleArn })))).toBe('GET')
  expect(outcome(await exchange(token))).toBe('InvalidIdentityToken')
  expect(outcome(await exchange(await tokenFor([]), { RoleArn }))).toBe('InvalidIdentityToken')
  await restart({ ...byRole, rolePolicies: ['readonly', 'typo'] })
  expect(textOf(await exchange(token, { RoleArn }), 'Message')).toMatch(/typo., which does not exist/)
})

test("jwt: keys confine a session and the user's keys, and a claim is never a pattern", async () => {
  const Condition = { 'ForAnyValue:StringEquals': { 'jwt:groups': 'staff' } }
  const home = policy({ ...allow('s3:*', `arn:aws:s3:::homes/${variable('jwt:preferred_username')}*`), Condition })
  await new Admin(fixture).must('PUT add-canned-policy?name=home', home)
  expect(await rightsOf(await signIn(['home']))).toBe('')
  const session = await signIn(['home', 'staff'])
  expect(await createKey(session)).toBe('ok')
  for (const signer of [session, KEY]) expect([await rightsOf(signer), await rightsOf(signer, 'bob/a')]).toEqual(['PUT GET', ''])
  for (const preferred_username of ['*', 'ad?', '', undefined]) {
    const { id_token } = await provider.tokensOf('id-2', { groups: ['home', 'staff'], preferred_username })
    expect(await rightsOf(await credentialsOf(exchange(id_token)))).toBe('')
  }
})

test('a key has no more rights than its user, and a limited session creates none', async () => {
  expect(await createKey(await signIn(['readonly'], { Policy: policy(allow('*')) }))).toBe('XMinioIAMActionNotAllowed')
  expect(await createKey(await signIn(['readonly']), { policy: JSON.parse(policy(allow('s3:*'))) })).toBe('ok')
  expect(await rightsOf(KEY)).toBe('GET')
})

test.each<[string, () => unknown, string]>([
  ['a sign-in with fewer policies', () => signIn(['readonly']), 'GET'],
  ['a sign-in without a policy', async () => exchange(await tokenFor([])), ''],
  ['a week without a sign-in', () => pass(7 * 86_400), ''],
  ['a suspension', async () => fixture.rgw.users.modify(await uid(), { suspended: true }), ''],
  ["the user's removal", async () => new Admin(fixture).must(`DELETE remove-user?accessKey=${await uid()}`), ''],
  ["the provider's removal", () => restart(byRole), ''],
  ['a change to a role', () => restart({ configUrl, clientId: 'sepiola', rolePolicies: ['readonly'] }), ''],
])('%s ends the session, and reaches the key and its sessions', async (_event, happen, rights) => {
  const session = await signIn(['readwrite'])
  await createKey(session)
  const signers = [session, KEY, await credentialsOf(call(fixture, 'GetSessionToken', {}, KEY))]
  const all = () => Promise.all(signers.map((signer) => rightsOf(signer)))
  expect(await all()).toEqual(['PUT GET', 'PUT GET', 'PUT GET'])
  await happen()
  expect(await all()).toEqual(['', rights, rights])
})

test('a new token renews the keys, but an old token cannot restore withdrawn rights', async () => {
  await createKey(await signIn(['readwrite']))
  pass(8 * 86_400)
  const old = await tokenFor(['readwrite'])
  pass(2)
  await signIn(['readonly'])
  expect(textOf(await exchange(old), 'Message')).toMatch(/newer token/)
  expect(await rightsOf(KEY)).toBe('GET')
})

test('a granted policy ends although an administrator has replaced the built-in policy of its name', async () => {
  await createKey(await signIn(['readwrite']))
  await new Admin(fixture).must('PUT add-canned-policy?name=readwrite', policy(allow('s3:*')))
  await signIn(['readonly'])
  expect(await rightsOf(KEY)).toBe('GET')
})

test('a request for a day gets credentials for 12 hours', async () => {
  const reply = await exchange(await tokenFor(['readonly']), { DurationSeconds: '86400' })
  expect(textOf(reply, 'Expiration')).toBe(new Date(Date.now() + 43_200_000).toISOString())
})

test('a rotated key is fetched, and the known keys work while the provider is down', async () => {
  const first = await tokenFor(['readonly'])
  expect(outcome(await exchange(first))).toBe('ok')
  provider.restart()
  const second = await tokenFor(['readonly'])
  expect([outcome(await exchange(second)), outcome(await exchange(first))]).toEqual(['ok', 'InvalidIdentityToken'])
  provider.isDown = true
  pass(1200)
  expect(outcome(await exchange(second))).toBe('ok')
  await restart(byClaim)
  expect(outcome(await exchange(second))).toBe('IDPCommunicationError')
  provider.isDown = false
  pass(10)
  expect(outcome(await exchange(second))).toBe('ok')
  pass(3600)
  expect(outcome(await exchange(second))).toBe('ExpiredTokenException')
})

test("claims from the UserInfo endpoint need the same user's access token", async ({ onTestFinished }) => {
  provider.restart({ conformIdTokenClaims: true })
  onTestFinished(() => provider.restart())
  await restart({ ...byClaim, usesUserInfo: true })
  const { id_token, access_token } = await provider.tokensOf('id-1', { groups: ['readonly'] })
  const other = await provider.tokensOf('id-2', { groups: ['readwrite'] })
  expect(outcome(await exchange(id_token))).toBe('ValidationError')
  expect(outcome(await exchange(id_token, { WebIdentityAccessToken: other.access_token }))).toBe('InvalidIdentityToken')
  expect(await rightsOf(await credentialsOf(exchange(id_token, { WebIdentityAccessToken: access_token })))).toBe('GET')
})
