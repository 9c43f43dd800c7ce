// Every policy name that MinIO accepts works wherever a name travels: the admin API, ARNs, IAM, claims and roles of single sign-on.
import { afterAll, beforeAll, expect, test } from 'vitest'
import { openIdProviders } from '../../../../src/cli/server/openid.ts'
import { Variables } from '../../../../src/cli/server/variables.ts'
import { fingerprintOf, roleArnOf } from '../../../../src/rgw/access/openid.ts'
import { POLICY_NAMES } from '../../../support/policy-names.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { allow, call, credentialsOf, IdentityProvider, must, outcome, type Params, policy, type Signer, send } from '../iam/harness.ts'
import { Admin, keysOf } from './harness.ts'

const provider = await new IdentityProvider().start()
const configUrl = `${provider.url}/.well-known/openid-configuration`
const roleOf = (CLIENT_ID: string, ROLE_POLICY: string) => {
  const given = Object.entries({ CONFIG_URL: configUrl, CLIENT_ID, ROLE_POLICY })
  return openIdProviders(new Variables(Object.fromEntries(given.map(([name, value]) => [`MINIO_IDENTITY_OPENID_${name}`, value]))), [])
}
const roles = [...roleOf('spaced', 'Storage Admins, acme/backend'), ...roleOf('listed', 'Dev dev;a:b')]
let fixture: Fixture
let admin: Admin

/** Each policy allows uploads of the object with its number. */
beforeAll(async () => {
  fixture = await startFixture({ rgw: { openId: [{ configUrl, clientId: 'app', claimName: 'groups' }, ...roles], buckets: ['files'] } })
  admin = new Admin(fixture)
  for (const [n, name] of POLICY_NAMES.entries())
    await admin.must(`PUT add-canned-policy?${query({ name })}`, policy(allow('s3:PutObject', `arn:aws:s3:::files/${n}`)))
  await admin.addUser('ann')
})
afterAll(() => Promise.all([fixture.stop(), provider.stop()]))

const query = (params: Params): string =>
  Object.entries(params)
    .map(
      ([name, value]) =>
        `${name}=${encodeURIComponent(value).replace(/[*'()!]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`)}`,
    )
    .join('&')
/** Returns the names of the policies whose rights a signer has. */
async function namesOf(signer: Signer): Promise<string[]> {
  const replies = await Promise.all(POLICY_NAMES.map((_, n) => send(fixture, signer, 'PUT', `/files/${n}`)))
  return POLICY_NAMES.filter((_, n) => replies[n]?.status === 200)
}
const exchange = (claims: object, more: Params = {}) =>
  call(fixture, 'AssumeRoleWithWebIdentity', { WebIdentityToken: provider.token(claims), ...more }, { anonymous: true })

test.each(POLICY_NAMES)('%s can be listed, attached, named by a claim, replaced and deleted', async (name) => {
  expect(Object.keys(await admin.must('GET list-canned-policies'))).toContain(name)
  expect(await admin.must(`GET info-canned-policy?${query({ name, v: '2' })}`)).toMatchObject({ PolicyName: name })
  await admin.must(`PUT set-user-or-group-policy?${query({ policyName: name, userOrGroup: 'ann', isGroup: 'false' })}`)
  expect(await namesOf(keysOf('ann'))).toEqual([name])
  expect(await admin.must(`GET idp/builtin/policy-entities?${query({ policy: name })}`)).toMatchObject({
    policyMappings: [{ policy: name, users: ['ann'] }],
  })
  const [PolicyArn = ''] = (await fixture.rgw.users.info('ann')).attached
  const escaped = name.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')
  for (const reply of [
    await call(fixture, 'GetPolicy', { PolicyArn }),
    await call(fixture, 'ListAttachedUserPolicies', { UserName: 'ann' }),
  ])
    expect(reply.body).toContain(`<PolicyName>${escaped}</PolicyName>`)
  await must(call(fixture, 'DetachUserPolicy', { UserName: 'ann', PolicyArn }))
  for (const verb of ['attach', 'detach']) await admin.must(`POST idp/builtin/policy/${verb}`, { policies: [name], user: 'ann' })
  for (const groups of [name, [name]]) expect(await namesOf(await credentialsOf(exchange({ groups })))).toEqual([name])
  await must(exchange({ groups: ['readonly'] }))

  const { Policy } = await admin.must(`GET info-canned-policy?${query({ name, v: '2' })}`)
  await admin.must(`PUT add-canned-policy?${query({ name })}`, policy(allow('s3:*')))
  await admin.must(`DELETE remove-canned-policy?${query({ name })}`)
  expect((await fixture.rgw.store.policies.list('')).map((one) => one.name).sort()).toEqual(
    POLICY_NAMES.filter((one) => one !== name).sort(),
  )
  await admin.must(`PUT add-canned-policy?${query({ name })}`, Policy)
})

test.each<[unknown, string[]]>([
  [
    ['/Dev', '/acme/backend'],
    ['acme/backend', 'Dev'],
  ],
  ['/Dev, /dev', ['Dev', 'dev']],
  [['/acme/Dev', '//Dev', 'Dev/', '/acme/x,Dev', 'DEV', 'top', 'a:b'], ['a:b']],
])('the claim %j names %j', async (groups, names) => {
  expect(await namesOf(await credentialsOf(exchange({ groups })))).toEqual(names)
})

test("a role's policies are separated by commas, and still by spaces unless that is part of a name", async () => {
  const granted = roles.map(async (role) => namesOf(await credentialsOf(exchange({ aud: role.clientId }, { RoleArn: roleArnOf(role) }))))
  expect(await Promise.all(granted)).toEqual([
    ['acme/backend', 'Storage Admins'],
    ['a:b', 'Dev', 'dev'],
  ])
  // The keys that were granted under release 0.2.0 stay valid.
  expect(roles.map(fingerprintOf)).toContain(fingerprintOf({ configUrl, clientId: 'listed', rolePolicies: ['Dev', 'dev', 'a:b'] }))
})

test('IAM keeps its own rules for new names, and no API takes an unusable name', async () => {
  const create = async (PolicyName: string) =>
    outcome(await call(fixture, 'CreatePolicy', { PolicyName, PolicyDocument: policy(allow('s3:*')) }))
  await admin.must('PUT add-canned-policy?name=taken', policy(allow('s3:*')))
  expect([await create('TAKEN'), await create('dev'), await create('x/y')]).toEqual([
    'EntityAlreadyExists',
    'EntityAlreadyExists',
    'ValidationError',
  ])
  for (const name of [' a', 'a ', 'a\nb', 'x'.repeat(257)])
    expect((await admin.send(`PUT add-canned-policy?${query({ name })}`, policy(allow('s3:*')))).json['Message']).toMatch(
      /invalid policy name/i,
    )
})
