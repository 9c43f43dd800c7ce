// No operation of IAM or SNS reads or changes an entity of another namespace, whatever the caller's own policies allow.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { accountIdOf, type Membership } from '../../../../src/rgw/access/accounts.ts'
import { type Fixture, startFixture } from '../harness.ts'
import {
  ADMINISTRATOR,
  allow,
  assume,
  call,
  createAccount,
  createMember,
  credentialsOf,
  IdentityProvider,
  must,
  outcome,
  policy,
  type Signer,
  textOf,
  trusting,
} from './harness.ts'
import { operations, populate, sampleCall, stored } from './sample-calls.ts'

const provider = new IdentityProvider()
const [OWN, FOREIGN] = ['111111111111', '222222222222']
/** They create an entity in the caller's own namespace. */
const creations = /^Create(?:User|Role|Group|Policy|Topic|OpenIDConnectProvider)$/
const managing = operations.filter(({ service }) => service !== 'sts')
const namesEntity = (params: object): boolean => Object.keys(params).some((name) => /(?:Name|Arn)$/.test(name))

beforeAll(() => provider.start())
afterAll(() => provider.stop())

async function administrator(fixture: Fixture, by: Signer): Promise<Signer> {
  const member = await createMember(fixture, 'chief', by)
  await must(call(fixture, 'AttachUserPolicy', { UserName: 'chief', PolicyArn: ADMINISTRATOR }, by))
  return member
}
/** A session of a role in the caller's account, which a standalone admin has opened. */
async function roleSession(fixture: Fixture, root: Signer): Promise<Signer> {
  const role = await must(call(fixture, 'CreateRole', { RoleName: 'chief', AssumeRolePolicyDocument: policy(trusting('*')) }, root))
  await must(call(fixture, 'AttachRolePolicy', { RoleName: 'chief', PolicyArn: ADMINISTRATOR }, root))
  return credentialsOf(assume(fixture, {}, textOf(role, 'Arn')))
}

describe.each<[string, Membership]>([
  ['another account', { accountId: FOREIGN }],
  ['the shared namespace', {}],
])('the entities of %s', (_where, account) => {
  let fixture: Fixture
  let callers: Record<string, Signer>
  beforeAll(async () => {
    fixture = await startFixture()
    await createAccount(fixture, FOREIGN)
    const root = await createAccount(fixture, OWN)
    await populate(fixture, provider, account)
    callers = { root, member: await administrator(fixture, root), session: await roleSession(fixture, root) }
    if (account.accountId) callers['member of the shared namespace'] = await administrator(fixture, {})
  })
  afterAll(() => fixture.stop())

  test('are out of reach of every operation', async () => {
    const before = await stored(fixture, account.accountId)
    const reached: string[] = []
    for (const operation of managing) {
      const params = sampleCall(operation, provider, account)
      for (const [who, by] of Object.entries(callers)) {
        const reply = await call(fixture, operation.name, params, by)
        const isRefused = ['NoSuchEntity', 'AuthorizationError'].includes(outcome(reply))
        const isSafe = namesEntity(params) && !creations.test(operation.name) ? isRefused : !/full|127\.0\.0\.1/.test(reply.body)
        if (!isSafe || reply.status === 500) reached.push(`${who}: ${operation.name}: ${outcome(reply)}`)
      }
    }
    expect(reached).toEqual([])
    expect(await stored(fixture, account.accountId)).toBe(before)
  })
})

test.each([
  ['no policy', undefined],
  ['a policy for the resources of its account', allow('*', `arn:aws:iam::${accountIdOf('tester')}:*`)],
  [
    'a condition on the account of the resource',
    { ...allow('*'), Condition: { StringEquals: { 'aws:ResourceAccount': accountIdOf('tester') } } },
  ],
])("an admin's IAM user with %s cannot reach a standalone user", async (_what, statement) => {
  const fixture = await startFixture()
  try {
    await populate(fixture, provider, {}, {})
    const member = await createMember(fixture, 'member')
    if (statement) await must(call(fixture, 'PutUserPolicy', { UserName: 'member', PolicyName: 'p', PolicyDocument: policy(statement) }))
    const onUsers = managing.filter(({ name, input }) => input.members?.['UserName'] && name !== 'CreateUser')
    const allowed: string[] = []
    for (const operation of onUsers)
      if (outcome(await call(fixture, operation.name, sampleCall(operation, provider), member)) !== 'AccessDenied')
        allowed.push(operation.name)
    expect(allowed).toEqual([])
  } finally {
    await fixture.stop()
  }
})

test("no policy gives an account's user access to its root user", async () => {
  const fixture = await startFixture()
  try {
    const member = await administrator(fixture, await createAccount(fixture, OWN))
    await must(call(fixture, 'CreateGroup', { GroupName: 'full' }, member))
    await must(call(fixture, 'CreateGroup', { GroupName: 'empty' }, member))
    const before = await stored(fixture, OWN)
    const allowed: string[] = []
    for (const operation of managing.filter(({ name, input }) => input.members?.['UserName'] && name !== 'CreateUser')) {
      const params = {
        ...sampleCall(operation, provider),
        UserName: 'root',
        ...(operation.input.members?.['PolicyArn'] && { PolicyArn: ADMINISTRATOR }),
      }
      if (!textOf(await call(fixture, operation.name, params, member), 'Message').includes('name root cannot')) allowed.push(operation.name)
    }
    expect(allowed).toEqual([])
    expect(await stored(fixture, OWN)).toBe(before)
  } finally {
    await fixture.stop()
  }
})
