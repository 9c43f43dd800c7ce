// One valid call of every operation of IAM, STS and SNS, and the users, roles, provider and topics that these calls act on.
import { serviceModels } from '../../../../src/rgw/iam/service-models.ts'
import type { Shape } from '../../../../src/rgw/iam/shape.ts'
import type { Fixture } from '../harness.ts'
import { ADMINISTRATOR, allow, call, type IdentityProvider, must, type Params, policy, tagParams, trusting } from './harness.ts'

export interface ModelOperation {
  readonly service: string
  readonly name: string
  readonly input: Shape
}
export const operations: readonly ModelOperation[] = Object.entries(serviceModels).flatMap(([service, model]) =>
  Object.entries(model.operations).map(([name, input]) => ({ service, name, input })),
)

export const PATH = '/team/'
const READ_ONLY = 'arn:aws:iam::aws:policy/IAMReadOnlyAccess'
const tags = [
  { name: 'team', value: 'red' },
  { name: 'zone', value: 'a' },
]
const trust = policy(trusting('*', { Condition: { StringEqualsIfExists: { 'sts:ExternalId': 'agreed' } } }))

/** `full` and `other` have two of everything. `empty` can be deleted. */
export async function populate(fixture: Fixture, provider: IdentityProvider): Promise<void> {
  const { users, roles, providers } = fixture.rgw.store
  const policies = ['p', 'q'].map((name) => ({ name, value: policy(allow(`s3:Get${name}*`)) }))
  const filled = { policies, attached: [READ_ONLY, ADMINISTRATOR] }
  for (const name of ['full', 'other', 'empty']) {
    await users.create({ uid: name, displayName: name, keyless: true, path: PATH, tags })
    await roles.create({ name, trust, path: PATH, tags })
    if (name === 'empty') continue
    for (const n of [1, 2]) await users.addKey(name, { accessKey: `${name}${n}`, secretKey: 'secret' })
    await users.update(name, (user) => ({ ...user, ...filled }))
    await roles.update(name, (role) => ({ ...role, ...filled }))
  }
  await providers.create({ url: provider.url, tags })
  for (const Name of ['full', 'other']) await must(call(fixture, 'CreateTopic', { Name }))
}

/** The user, role or topic that an operation's sample acts on. */
export const subjectOf = (name: string): string =>
  /^Create(?:User|Role|Topic)$/.test(name) ? 'new' : /^Delete(?:User|Role)$/.test(name) ? 'empty' : 'full'
export const NEW_PROVIDER = 'new.invalid'

export function sampleCall({ name, input }: Pick<ModelOperation, 'name' | 'input'>, provider: IdentityProvider): Params {
  const subject = subjectOf(name)
  const values: Record<string, string | Params> = {
    UserName: subject,
    RoleName: subject,
    Name: subject,
    AccessKeyId: 'full1',
    Status: 'Inactive',
    PolicyName: 'p',
    PolicyDocument: name === 'UpdateAssumeRolePolicy' ? policy(trusting('*')) : policy(allow('s3:*')),
    AssumeRolePolicyDocument: trust,
    PolicyArn: name.startsWith('Attach') ? 'arn:aws:iam::aws:policy/IAMFullAccess' : READ_ONLY,
    Url: `https://${NEW_PROVIDER}`,
    OpenIDConnectProviderArn: provider.arn,
    RoleArn: `arn:aws:iam:::role${PATH}full`,
    RoleSessionName: 'job',
    WebIdentityToken: provider.token(),
    TopicArn: 'arn:aws:sns:default::full',
    AttributeName: 'OpaqueData',
    Tags: tagParams('team', 'blue'),
    TagKeys: { 'TagKeys.member.1': 'team' },
  }
  const given = Object.keys(input.members ?? {}).filter(
    (member) => input.required?.includes(member) || /^(?:User|RoleSession)Name$/.test(member),
  )
  return Object.assign({}, ...given.map((member) => (typeof values[member] === 'string' ? { [member]: values[member] } : values[member])))
}
