// The query protocol of IAM, STS and SNS.
import { accountIdOf } from '../../../src/rgw/access/accounts.ts'
import type { Target } from '../engine/target.ts'
import { mutateText, oddText } from '../mutate/text.ts'
import { GUEST, serviceRequest, startGateway } from './gateway.ts'
import { mutatePairs } from './mutate-request.ts'
import { ADMIN, encodePairs, type Pairs, Signer } from './request.ts'

interface Input {
  readonly service: string
  readonly form: string
  /** Parameters that hold an address. Their host is always the mock's. */
  readonly addresses: Pairs
  readonly isGuest: boolean
}

const policy = JSON.stringify({ Statement: { Effect: 'Allow', Action: 's3:*', Resource: '*' } })
const trust = JSON.stringify({ Statement: { Effect: 'Allow', Principal: { AWS: '*' }, Action: 'sts:AssumeRole' } })
const [user, role, page] = [{ UserName: 'u' }, { RoleName: 'r' }, { MaxItems: '10' }]
const tags = { 'Tags.member.1.Key': 'a', 'Tags.member.1.Value': 'b' }
const topic = { TopicArn: 'arn:aws:sns:default::t' }
const provider = { OpenIDConnectProviderArn: 'arn:aws:iam:::oidc-provider/MOCKHOST' }
const managed = { PolicyArn: 'arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess' }
const group = { GroupName: 'g' }
const own = { PolicyArn: `arn:aws:iam::${accountIdOf('admin')}:policy/own` }
const policyCalls = (kind: string, holder: object): Record<string, object> => ({
  [`Put${kind}Policy`]: { ...holder, PolicyName: 'p', PolicyDocument: policy },
  [`Get${kind}Policy`]: { ...holder, PolicyName: 'p' },
  [`Delete${kind}Policy`]: { ...holder, PolicyName: 'p' },
  [`List${kind}Policies`]: { ...holder, ...page },
  [`Attach${kind}Policy`]: { ...holder, ...managed },
  [`Detach${kind}Policy`]: { ...holder, ...managed },
  [`ListAttached${kind}Policies`]: holder,
})
const calls: Record<string, Record<string, object>> = {
  iam: {
    CreateUser: { UserName: 'u2', Path: '/' },
    GetUser: user,
    ListUsers: { PathPrefix: '/', ...page },
    UpdateUser: { ...user, NewPath: '/' },
    DeleteUser: { UserName: 'u2' },
    CreateAccessKey: user,
    ListAccessKeys: user,
    UpdateAccessKey: { ...user, AccessKeyId: 'AKIAAAAAAAAAAAAAAAAA', Status: 'Inactive' },
    DeleteAccessKey: { ...user, AccessKeyId: 'AKIAAAAAAAAAAAAAAAAA' },
    CreateRole: { RoleName: 'r2', Path: '/a/', AssumeRolePolicyDocument: trust, Description: 'd', MaxSessionDuration: '7200', ...tags },
    GetRole: role,
    ListRoles: { PathPrefix: '/', ...page },
    UpdateRole: { ...role, Description: 'd', MaxSessionDuration: '7200' },
    DeleteRole: { RoleName: 'r2' },
    TagRole: { ...role, ...tags },
    UntagRole: { ...role, 'TagKeys.member.1': 'a' },
    ListRoleTags: role,
    ...policyCalls('User', user),
    ...policyCalls('Role', role),
    ...policyCalls('Group', group),
    CreateGroup: { ...group, Path: '/a/' },
    GetGroup: { ...group, ...page },
    UpdateGroup: { ...group, NewGroupName: 'G' },
    AddUserToGroup: { ...group, ...user },
    CreatePolicy: { PolicyName: 'own', PolicyDocument: policy, Description: 'd', ...tags },
    CreatePolicyVersion: { ...own, PolicyDocument: policy, SetAsDefault: 'true' },
    DeletePolicyVersion: { ...own, VersionId: 'v2' },
    ListPolicies: { Scope: 'All', OnlyAttached: 'false', ...page },
    ListEntitiesForPolicy: { ...managed, EntityFilter: 'User', ...page },
    PutUserPermissionsBoundary: { ...user, PermissionsBoundary: own.PolicyArn },
    CreateOpenIDConnectProvider: { 'ClientIDList.member.1': 'app', 'ThumbprintList.member.1': 'a'.repeat(40) },
    GetOpenIDConnectProvider: provider,
    ListOpenIDConnectProviders: {},
    DeleteOpenIDConnectProvider: provider,
  },
  sts: {
    GetCallerIdentity: {},
    GetSessionToken: { DurationSeconds: '900' },
    AssumeRole: { RoleArn: 'arn:aws:iam:::role/r', RoleSessionName: 'fuzz', DurationSeconds: '900', ExternalId: 'id', Policy: policy },
  },
  sns: {
    CreateTopic: {
      Name: 't',
      'Attributes.entry.2.key': 'push-endpoint',
      'Attributes.entry.1.key': 'OpaqueData',
      'Attributes.entry.1.value': 'a',
    },
    ListTopics: {},
    GetTopic: topic,
    GetTopicAttributes: topic,
    SetTopicAttributes: { ...topic, AttributeName: 'OpaqueData', AttributeValue: 'b' },
    DeleteTopic: topic,
    TagResource: { ResourceArn: topic.TopicArn, ...tags },
  },
}
const addressParameters: Record<string, string> = { CreateOpenIDConnectProvider: 'Url', CreateTopic: 'Attributes.entry.2.value' }
const samples = Object.entries(calls).flatMap(([service, actions]) =>
  Object.entries(actions).map(([action, params]) => ({ service, action, params: Object.entries(params) as Pairs })),
)
const allParams: Pairs = [...samples.flatMap(({ params }) => params), ['Version', '2010-05-08'], ['Marker', 'a'], ['Action', 'GetUser']]

export const target: Target<Input> = async (harness) => {
  const gateway = await startGateway(harness)
  await gateway.must(gateway.call('iam', Object.entries({ Action: 'CreateUser', ...user })))
  await gateway.must(gateway.call('iam', Object.entries({ Action: 'CreateRole', ...role, AssumeRolePolicyDocument: trust })))
  await gateway.must(gateway.call('sns', Object.entries({ Action: 'CreateTopic', Name: 't' })))
  return {
    ...gateway,
    generate(draw) {
      const { service, action, params } = draw.pick(samples)
      const name = addressParameters[action]
      const addresses: Pairs = name ? [[name, `MOCKURL/${draw.pick(['', oddText(draw)])}`]] : []
      const mutated = draw.chance(0.2)
        ? params
        : draw.repeatedly(params, (current) => mutatePairs(draw, current, allParams, { max: draw.pick([3000, 60_000]) }))
      const form = encodePairs([['Action', action], ...mutated])
      return { service, form: draw.chance(0.15) ? mutateText(draw, form) : form, addresses, isGuest: draw.chance(0.1) }
    },
    async send({ service, form, addresses, isGuest }) {
      const body = [encodePairs(gateway.fillPairs(addresses)), gateway.fillText(form)].filter(Boolean).join('&')
      return (await gateway.send(new Signer(isGuest ? GUEST : ADMIN, service).inHeader({ ...serviceRequest([]), body }))).ok
    },
  }
}
