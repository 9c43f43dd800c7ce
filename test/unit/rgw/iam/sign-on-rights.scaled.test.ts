// The rights of a user of single sign-on: a model of sign-ins and administration, Deny statements for a sign-in, and stored records.
import { afterAll, afterEach, beforeEach, expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { hasMoreRights, isSameUser, mergedUser } from '../../../../src/backup/s3/users.ts'
import { LEFT_BEHIND_POLICY } from '../../../../src/rgw/access/policies/built-in.ts'
import { policyName } from '../../../../src/rgw/storage/identities/policy-names.ts'
import { decodeUser } from '../../../../src/rgw/storage/identities/users.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { seededRandom } from '../../msg/memory-network.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { Admin, type Keys, keysOf } from '../minio/harness.ts'
import {
  allow,
  call,
  createRole,
  credentialsOf,
  IdentityProvider,
  must,
  outcome,
  type Params,
  policy,
  send,
  textOf,
  textsOf,
  trusting,
} from './harness.ts'

const provider = await new IdentityProvider().start()
const KEY = keysOf('own-key')
const SIGN_IN = 'sts:AssumeRoleWithWebIdentity'
let fixture: Fixture
let admin: Admin

beforeEach(async () => {
  const openId = [{ configUrl: `${provider.url}/.well-known/openid-configuration`, clientId: 'app', claimName: 'groups' }]
  fixture = await startFixture({ rgw: { openId, buckets: ['files'] } })
  admin = new Admin(fixture)
})
afterEach(() => fixture.stop())
afterAll(() => provider.stop())

const exchange = (groups: unknown, more: Params = {}) =>
  call(fixture, 'AssumeRoleWithWebIdentity', { WebIdentityToken: provider.token({ groups }), ...more }, { anonymous: true })
const uid = async (): Promise<string> => (await fixture.rgw.users.ls()).find((name) => name.startsWith('sso-')) ?? ''
const record = async (): Promise<Uint8Array> => fixture.rgw.store.context.pools.users.read(await uid())
const addPolicy = (name: string, document: string) => admin.must(`PUT add-canned-policy?name=${name}`, document)
const attach = async (name: string) => admin.must('POST idp/builtin/policy/attach', { policies: [name], user: await uid() })
const deny = (Action: string | string[], more: object = {}): object => ({ Effect: 'Deny', Action, ...more })
const listsOf = (bytes: Uint8Array) => {
  const { attached, signOn } = decodeUser(bytes)
  return { attached: attached.map(policyName), granted: signOn?.policies.map(policyName) }
}

/** Each policy allows or denies uploads of one object, except for `closed`, which denies sign-ins. */
const documents: Readonly<Record<string, string>> = {
  a: policy(allow('s3:PutObject', 'arn:aws:s3:::files/a')),
  b: policy(allow('s3:PutObject', 'arn:aws:s3:::files/b')),
  'not-a': policy(deny('s3:PutObject', { Resource: 'arn:aws:s3:::files/a' })),
  closed: policy(deny(SIGN_IN)),
}
const NAMES = Object.keys(documents)

test.each(seedsFor({ short: 8, release: 200 }))('sign-ins and administration follow the model, seed %i', async (seed) => {
  const { below } = seededRandom(seed)
  const pick = <T>(list: readonly T[]): T => list[below(list.length)] as T
  for (const [name, document] of Object.entries(documents)) await addPolicy(name, document)
  const arns = new Map(textsOf(await call(fixture, 'ListPolicies', { Scope: 'Local' }), 'Arn').map((arn) => [policyName(arn), arn]))
  let session = await credentialsOf(exchange(['a']))
  await new Admin(fixture, session as Keys).addKey(KEY.accessKey)
  const user = await uid()
  await admin.must('PUT update-group-members', { group: 'team', members: [user] })

  const [existing, attached, ofGroup] = [new Set(NAMES), new Set<string>(), new Set<string>()]
  let granted = new Set(['a'])
  let ofSession = 'a'
  let isMember = true
  let isEnabled = true
  const text = (names: Iterable<string>): string => [...new Set(names)].sort().join()
  const rights = (claimed: Iterable<string>) => new Set([...claimed, ...attached, ...(isMember ? ofGroup : [])])

  const steps: Readonly<Record<string, (name: string) => Promise<unknown>>> = {
    async signIn() {
      const claim = below(6) === 0 ? undefined : [...NAMES, 'staff'].filter((name) => below(name === 'closed' ? 6 : 2) === 0)
      const isMalformed = below(8) === 0
      const named = (claim ?? []).filter((name) => existing.has(name))
      const before = await record()
      const reply = await exchange(claim, isMalformed ? { Policy: '{}' } : {})
      const isAccepted = named.length > 0 && isEnabled && !isMalformed && !rights(named).has('closed')
      expect(reply.status === 200, reply.body).toBe(isAccepted)
      if (isAccepted || (claim && named.length === 0)) granted = new Set(named)
      else if (claim && isEnabled && rights(named).has('closed') && [...granted].some((name) => !named.includes(name))) granted = new Set()
      else expect(await record()).toEqual(before)
      if (isAccepted) [session, ofSession] = [await credentialsOf(Promise.resolve(reply)), text(named)]
    },
    async attach(name) {
      const code = await admin.code('POST idp/builtin/policy/attach', { policies: [name], user })
      expect(code === 'ok').toBe(existing.has(name) && !attached.has(name))
      if (code === 'ok') attached.add(name)
    },
    async detach(name) {
      const code = below(2)
        ? await admin.code('POST idp/builtin/policy/detach', { policies: [name], user })
        : outcome(await call(fixture, 'DetachUserPolicy', { UserName: user, PolicyArn: arns.get(name) ?? '' }))
      expect(code === 'ok').toBe(attached.delete(name) || granted.delete(name))
    },
    async set(name) {
      if (!existing.has(name)) return
      await admin.must(`PUT set-user-or-group-policy?policyName=${name}&userOrGroup=${user}&isGroup=false`)
      attached.clear()
      attached.add(name)
    },
    async changeGroup(name) {
      if (!existing.has(name)) return
      await admin.must(`POST idp/builtin/policy/${ofGroup.has(name) ? 'detach' : 'attach'}`, { policies: [name], group: 'team' })
      if (!ofGroup.delete(name)) ofGroup.add(name)
    },
    async changeMembership() {
      await admin.must('PUT update-group-members', { group: 'team', members: [user], isRemove: isMember })
      isMember = !isMember
    },
    async deleteOrCreate(name) {
      if (!existing.has(name)) return existing.add(name) && addPolicy(name, documents[name] ?? '')
      const isUsed = [attached, granted, ofGroup].some((names) => names.has(name))
      expect(await admin.code(`DELETE remove-canned-policy?name=${name}`)).toBe(isUsed ? 'XMinioIAMPolicyInUse' : 'ok')
      return isUsed || existing.delete(name)
    },
    async changeStatus() {
      isEnabled = !isEnabled || below(2) === 0
      await admin.must(`PUT set-user-status?accessKey=${user}&status=${isEnabled ? 'enabled' : 'disabled'}`)
    },
  }

  const history: string[] = []
  for (let n = 0; n < 40; n++) {
    const [step, name] = [pick([...Object.keys(steps), 'signIn', 'signIn', 'signIn', 'detach']), pick(NAMES)]
    history.push(`${step} ${name}`)
    await steps[step]?.(name)
    const held = rights(granted)
    const isActive = isEnabled && granted.size > 0
    const allowed = [held.has('a') && !held.has('not-a'), held.has('b')].map((one) => one && isActive)
    const uploads = (signer: object) =>
      Promise.all(['a', 'b'].map(async (key) => (await send(fixture, signer, 'PUT', `/files/${key}`)).status === 200))
    const seen = {
      key: await uploads(KEY),
      session: await uploads(session),
      inMinio: (await admin.must(`GET user-info?accessKey=${user}`))['policyName'] ?? '',
      inIam: text(textsOf(await call(fixture, 'ListAttachedUserPolicies', { UserName: user }), 'PolicyName')),
    }
    const listed = text([...attached, ...granted])
    const forSession = allowed.map((one) => one && ofSession === text(granted))
    expect(seen, history.join(', ')).toEqual({ key: allowed, session: forSession, inMinio: listed, inIam: listed })
  }
})

test.each([
  [['suspended'], 403],
  [['readwrite', 'suspended'], 403],
  [['closed'], 403],
  [['readwrite', 'closed'], 200],
])("after a refused sign-in with the claim %j, the user's session and key get %i", async (claim, status) => {
  await addPolicy('suspended', policy(deny('*', { Resource: '*' })))
  await addPolicy('closed', policy(deny(SIGN_IN)))
  const session = await credentialsOf(exchange(['readwrite']))
  await new Admin(fixture, session as Keys).addKey(KEY.accessKey)
  expect(outcome(await exchange(claim))).toBe('AccessDenied')
  const works = async (signer: object) => (await send(fixture, signer, 'PUT', '/files/a')).status === 200
  expect([await works(session), await works(KEY)]).toEqual([status === 200, status === 200])
})

const longerThan = (seconds: number) => ({ Condition: { NumericGreaterThan: { 'sts:DurationSeconds': String(seconds) } } })
test.each<[object, Params, number | RegExp]>([
  [deny(SIGN_IN), {}, /explicit deny.*Ask an administrator/],
  [deny('sts:*'), {}, /explicit deny/],
  [deny('*', { Resource: '*' }), {}, /explicit deny/],
  [deny(SIGN_IN, { Resource: 'arn:aws:s3:::files' }), {}, /explicit deny/],
  [deny(['s3:*', 'sts:*'], { Resource: 'arn:aws:s3:::*' }), {}, /explicit deny/],
  [deny('*', { Resource: 'arn:aws:s3:::files/*' }), {}, 3600],
  [deny('sts:*', { Resource: 'arn:aws:iam:::role/admin' }), {}, 3600],
  [deny(SIGN_IN, { Condition: { StringEquals: { 'jwt:sub': 'zoe' } } }), {}, /explicit deny/],
  [deny(SIGN_IN, { Condition: { StringEquals: { 'jwt:sub': 'yan' } } }), {}, 3600],
  [deny(SIGN_IN, { Condition: { StringEquals: { 'aws:UserAgent': 'tests' } } }), {}, /explicit deny/],
  [deny(SIGN_IN, { Condition: { StringEquals: { 'sts:RoleSessionName': 'job' } } }), { RoleSessionName: 'job' }, /explicit deny/],
  [deny(SIGN_IN, longerThan(1800)), { DurationSeconds: '900' }, 900],
  [deny(SIGN_IN, longerThan(1800)), { DurationSeconds: '7200' }, /DurationSeconds to at most 1800/],
  [deny(SIGN_IN, longerThan(1800)), {}, 1800],
  [deny(SIGN_IN, longerThan(600)), {}, /explicit deny/],
])('a sign-in under %j with %j gets %s', async (statement, params, expected) => {
  await addPolicy('limits', policy(statement))
  const reply = await exchange(['readwrite', 'limits'], params)
  if (expected instanceof RegExp) return expect([textOf(reply, 'Message'), await uid()]).toEqual([expect.stringMatching(expected), ''])
  const token = textOf(reply, 'SessionToken').split('.')[0] ?? ''
  const { expiresMs, issuedMs } = JSON.parse(Buffer.from(token, 'base64url').toString())
  expect(Math.round((expiresMs - issuedMs) / 60_000)).toBe(expected / 60)
})

test("a role's trust policy can limit the duration too", async () => {
  await must(call(fixture, 'CreateOpenIDConnectProvider', { Url: provider.url, 'ClientIDList.member.1': 'app' }))
  const Condition = { NumericLessThanEquals: { 'sts:DurationSeconds': '1800' } }
  const RoleArn = await createRole(fixture, 'web', trusting({ Federated: provider.arn }, { Condition }))
  const ask = async (more: Params) => outcome(await exchange([], { RoleArn, RoleSessionName: 'job', ...more }))
  expect([await ask({ DurationSeconds: '1800' }), await ask({ DurationSeconds: '1801' }), await ask({})]).toEqual([
    'ok',
    'AccessDenied',
    'AccessDenied',
  ])
})

test("a permissions boundary's Deny refuses a sign-in, and its lack of an Allow does not", async () => {
  await must(exchange(['readwrite']))
  for (const [PolicyName, statement, expected] of [
    ['narrow', allow('s3:*'), 'ok'],
    ['shut', deny(SIGN_IN), 'AccessDenied'],
  ] as const) {
    const created = await must(call(fixture, 'CreatePolicy', { PolicyName, PolicyDocument: policy(statement) }))
    await must(call(fixture, 'PutUserPermissionsBoundary', { UserName: await uid(), PermissionsBoundary: textOf(created, 'Arn') }))
    expect(outcome(await exchange(['readwrite']))).toBe(expected)
  }
})

test('a policy that a migration has left behind refuses the sign-in until it is replaced', async () => {
  await must(call(fixture, 'CreatePolicy', { PolicyName: 'limits', PolicyDocument: LEFT_BEHIND_POLICY }))
  expect(textOf(await exchange('readwrite,limits'), 'Message')).toMatch(/A migration has left the policy limits/)
  await addPolicy('limits', documents['not-a'] ?? '')
  await must(exchange('readwrite,limits'))
})

test.each(['limits', 'readonly'])('the lost policy %s, which may have had a Deny, refuses sign-ins that name it', async (name) => {
  await addPolicy(name, documents['not-a'] ?? '')
  await must(exchange(['readwrite', name]))
  await fixture.rgw.store.context.pools.iam.remove('policies/')
  expect(textOf(await exchange(['readwrite', name]), 'Message')).toMatch(/no longer exists/)
  await must(exchange(['readwrite']))
})

/** Release 0.2.0 drops the fields that it does not know. */
function asOfRelease(bytes: Uint8Array, change: Partial<pb.RgwUser> = {}): Uint8Array {
  const user = pb.RgwUser.decode(bytes)
  return pb.RgwUser.encode({ ...user, signOn: { ...user.signOn, attached: [], isApart: false }, ...change })
}

test('release 0.2.0 finds all policies in a record, and its records are read without making a granted policy permanent', async () => {
  await must(exchange(['readwrite', 'readonly']))
  await attach('writeonly')
  const bytes = await record()
  const all = pb.RgwUser.decode(bytes).attached
  expect(all.map(policyName).sort()).toEqual(['readonly', 'readwrite', 'writeonly'])
  expect(listsOf(asOfRelease(bytes))).toEqual({ attached: ['writeonly'], granted: ['readonly', 'readwrite'] })
  // In that release, an administrator has detached one granted policy, and has replaced the other by a policy of the account.
  const attached = ['arn:aws:iam::123456789012:policy/readonly']
  expect(decodeUser(asOfRelease(bytes, { attached }))).toMatchObject({ attached: [], signOn: { policies: attached } })
  await fixture.rgw.store.context.pools.users.writeFull(await uid(), asOfRelease(bytes))
  await must(exchange(['diagnostics']))
  expect(listsOf(await record())).toEqual({ attached: ['writeonly'], granted: ['diagnostics'] })
})

test("a restore adds the administrators' restrictions to a user who has signed in again, but not an earlier sign-in's policies", async () => {
  await must(exchange(['readwrite']))
  await attach('writeonly')
  await admin.must(`PUT set-user-status?accessKey=${await uid()}&status=disabled`)
  const saved = await record()
  await admin.must(`DELETE remove-user?accessKey=${await uid()}`)
  await must(exchange(['readonly', 'writeonly']))
  const existing = await record()
  for (const [ours, theirs] of [existing, asOfRelease(existing)].flatMap((one) =>
    [saved, asOfRelease(saved)].map((other) => [one, other] as const),
  )) {
    expect([isSameUser(ours, theirs), hasMoreRights(ours, theirs)]).toEqual([true, false])
    const merged = mergedUser(ours, theirs)
    expect([listsOf(merged), decodeUser(merged).suspended]).toEqual([{ attached: ['writeonly'], granted: ['readonly', 'writeonly'] }, true])
  }
})
