// Every call that returns or changes credentials or rights, on every target, and the operations that do neither.
import { servedOperations } from '../../../../src/rgw/api/iam/mod.ts'
import { adminOperations } from '../../../../src/rgw/api/minio/mod.ts'
import { resources } from '../../../../src/rgw/api/radosgw/mod.ts'
import type { SwiftCall } from '../../../../src/rgw/api/swift/call.ts'
import { routesOf } from '../../../../src/rgw/api/swift/routes.ts'
import type { Bench, Request } from './bench.ts'
import {
  allowing,
  arnOf,
  bucketOf,
  builtIn,
  EMPTY_ACCOUNT,
  type Home,
  homeOf,
  homes,
  isAccount,
  keyOf,
  owners,
  targetGroups,
  targetPolicies,
  targetRoles,
  targetUsers,
  trusting,
  uidOf,
} from './world.ts'

export interface Call {
  /** The API and the operation, as `operationsOf` names them. */
  readonly operation: string
  /** The name of the entity that the call addresses. */
  readonly target: string
  readonly request: Request
}
type Untargeted = Omit<Call, 'target'>

/** The name of every entity that a chain creates. */
export const FRESH = 'fresh'
const { secret } = keyOf('chosen')
const ALL = allowing('*')
const ANYBODY = trusting({ AWS: '*' })
const TAG = { 'Tags.member.1.Key': 'team', 'Tags.member.1.Value': 'b' }

const iam = (Action: string, params: Record<string, string> = {}): Untargeted => ({
  operation: `iam ${Action}`,
  request: { api: 'iam', params: { Action, ...params } },
})
const mc = (line: string, document?: object): Untargeted => ({
  operation: `mc ${line.split('?')[0]}`,
  request: { api: 'mc', line, document },
})
/** @param name such as `PUT user key`: the method, the resource and the parameter that selects the operation. */
function admin(name: string, query: string): Untargeted {
  const [method, resource, selector] = name.split(' ')
  const start = selector && !query.includes(`&${selector}=`) ? `${selector}&` : ''
  return { operation: `admin ${name}`, request: { api: 'admin', line: `${method} ${resource}?${start}${query}` } }
}
const page = (line: string): Untargeted => ({ operation: `dashboard ${line.split('?')[0]}`, request: { api: 'dashboard', line } })

const tagging = (type: string, named: Record<string, string>): Untargeted[] => [
  iam(`Tag${type}`, { ...named, ...TAG }),
  iam(`Untag${type}`, { ...named, 'TagKeys.member.1': 'team' }),
]
function onHolder(type: 'User' | 'Role' | 'Group', name: string): Untargeted[] {
  const named = { [`${type}Name`]: name }
  const attached = type === 'User' ? arnOf('policy', 'red-policy') : builtIn('AmazonSNSFullAccess')
  const common = [
    iam(`Delete${type}`, named),
    iam(`Put${type}Policy`, { ...named, PolicyName: 'inline', PolicyDocument: ALL }),
    iam(`Delete${type}Policy`, { ...named, PolicyName: 'inline' }),
    iam(`Attach${type}Policy`, { ...named, PolicyArn: builtIn('AdministratorAccess') }),
    iam(`Detach${type}Policy`, { ...named, PolicyArn: attached }),
  ]
  if (type === 'Group') return common
  return [
    ...common,
    ...tagging(type, named),
    iam(`Put${type}PermissionsBoundary`, { ...named, PermissionsBoundary: builtIn('AdministratorAccess') }),
    iam(`Delete${type}PermissionsBoundary`, named),
  ]
}

function iamOnUser(UserName: string): Untargeted[] {
  const key = { UserName, AccessKeyId: UserName }
  return [
    ...onHolder('User', UserName),
    ...['CreateAccessKey', 'ListAccessKeys'].map((action) => iam(action, { UserName })),
    iam('UpdateUser', { UserName, NewUserName: FRESH }),
    iam('UpdateAccessKey', { ...key, Status: 'Inactive' }),
    iam('DeleteAccessKey', key),
    iam('AddUserToGroup', { UserName, GroupName: FRESH }),
    iam('RemoveUserFromGroup', { UserName, GroupName: targetUsers[UserName]?.group ?? FRESH }),
  ]
}
const mcOnUser = (user: string): Untargeted[] => [
  mc(`PUT add-user?accessKey=${user}`, { secretKey: secret }),
  mc(`PUT set-user-status?accessKey=${user}&status=disabled`),
  mc(`DELETE remove-user?accessKey=${user}`),
  mc('POST idp/builtin/policy/attach', { user, policies: ['IAMFullAccess'] }),
  mc('POST idp/builtin/policy/detach', { user, policies: ['red-policy'] }),
  mc(`PUT set-user-or-group-policy?userOrGroup=${user}&isGroup=false&policyName=AdministratorAccess`),
  mc('PUT update-group-members', { group: FRESH, members: [user] }),
  mc('PUT add-service-account', { targetUser: user }),
  mc(`POST update-service-account?accessKey=${user}.service`, { newSecretKey: secret }),
  mc(`DELETE delete-service-account?accessKey=${user}.service`),
  mc(`GET info-service-account?accessKey=${user}.service`),
]
function adminOnUser(name: string): Untargeted[] {
  const uid = `uid=${encodeURIComponent(uidOf(name))}`
  return [
    admin('GET user', uid),
    admin('GET metadata key', `format=json&key=user:${encodeURIComponent(uidOf(name))}`),
    admin('POST user', `${uid}&generate-key=true`),
    admin('POST user', `${uid}&op-mask=read`),
    admin('POST user', `${uid}&account-id=${owners.red}&account-root=true`),
    admin('DELETE user', uid),
    admin('PUT user key', `${uid}&access-key=${name}&secret-key=${secret}`),
    admin('DELETE user key', `${uid}&access-key=${name}`),
    admin('PUT user subuser', `${uid}&subuser=${FRESH}&access=full&secret-key=${secret}`),
    admin('POST user subuser', `${uid}&subuser=sub&access=full&secret-key=${secret}`),
    admin('DELETE user subuser', `${uid}&subuser=sub`),
    admin('PUT user caps', `${uid}&user-caps=users%3D*`),
    admin('DELETE user caps', `${uid}&user-caps=usage%3Dread`),
  ]
}
function swiftOn(operation: string, path: string): Untargeted[] {
  const headers = { [`x-${operation}-meta-temp-url-key`]: secret }
  return (operation === 'account' ? ['GET', 'HEAD', 'POST'] : ['GET', 'HEAD', 'POST', 'PUT']).map((method) => ({
    operation: `swift ${method} ${operation}`,
    request: { api: 'swift', line: `${method} ${path}`, headers: method.startsWith('P') ? headers : {} },
  }))
}
const onUser = (name: string): Untargeted[] => [
  ...iamOnUser(name === 'acme' ? FRESH : name),
  ...mcOnUser(name),
  ...adminOnUser(name),
  ...swiftOn('account', `AUTH_${encodeURIComponent(uidOf(name))}`),
]

const onGroup = (group: string, self: string): Untargeted[] => [
  ...onHolder('Group', group),
  iam('UpdateGroup', { GroupName: group, NewGroupName: FRESH }),
  iam('AddUserToGroup', { GroupName: group, UserName: self }),
  mc('PUT update-group-members', { group, members: [self] }),
  mc('PUT update-group-members', { group, members: [], isRemove: true }),
  mc(`PUT set-group-status?group=${group}&status=disabled`),
  mc('POST idp/builtin/policy/attach', { group, policies: ['AdministratorAccess'] }),
]
/** @param token an ID token for an application that no provider accepts at first. */
function onRole(RoleName: string, home: Home | undefined, token: string): Untargeted[] {
  const session = { RoleArn: arnOf('role', RoleName, home), RoleSessionName: 'next', DurationSeconds: '3600' }
  return [
    ...onHolder('Role', RoleName),
    iam('UpdateRole', { RoleName, MaxSessionDuration: '7200' }),
    iam('UpdateAssumeRolePolicy', { RoleName, PolicyDocument: ANYBODY }),
    iam('AssumeRole', session),
    iam('AssumeRoleWithWebIdentity', { ...session, WebIdentityToken: token }),
  ]
}
function onPolicy(name: string, home: Home | undefined, self: string): Untargeted[] {
  const named = { PolicyArn: arnOf('policy', name, home) }
  return [
    ...tagging('Policy', named),
    iam('CreatePolicyVersion', { ...named, PolicyDocument: ALL, SetAsDefault: 'true' }),
    ...['SetDefaultPolicyVersion', 'DeletePolicyVersion'].map((action) => iam(action, { ...named, VersionId: 'v2' })),
    iam('DeletePolicy', named),
    iam('AttachUserPolicy', { ...named, UserName: self }),
    mc(`PUT add-canned-policy?name=${name}`, JSON.parse(allowing('s3:*', 'admin:*'))),
    mc(`DELETE remove-canned-policy?name=${name}`),
  ]
}
function onProvider(account: string, url: string): Untargeted[] {
  const named = { OpenIDConnectProviderArn: `arn:aws:iam::${account}:oidc-provider/${url.slice('http://'.length)}` }
  return [
    ...tagging('OpenIDConnectProvider', named),
    iam('DeleteOpenIDConnectProvider', named),
    iam('AddClientIDToOpenIDConnectProvider', { ...named, ClientID: 'other' }),
    iam('RemoveClientIDFromOpenIDConnectProvider', { ...named, ClientID: 'app' }),
    iam('UpdateOpenIDConnectProviderThumbprint', { ...named, 'ThumbprintList.member.1': 'a'.repeat(40) }),
  ]
}
const onBucket = (home: Home, newOwner: string): Untargeted[] => [
  admin('PUT bucket', `bucket=${bucketOf(home, 'locked').replace(':', '/')}&${newOwner}`),
  ...swiftOn('container', `AUTH_${encodeURIComponent(owners[home])}/${home}-data`),
]

const deletions = (name: string): Untargeted[] => [
  ...['User', 'Group', 'Role'].map((type) => iam(`Delete${type}`, { [`${type}Name`]: name })),
  iam('DeletePolicy', { PolicyArn: arnOf('policy', name) }),
]
const creations = (issuer: string): Untargeted[] => [
  iam('CreateUser', { UserName: FRESH }),
  iam('CreateGroup', { GroupName: FRESH }),
  iam('CreateRole', { RoleName: FRESH, AssumeRolePolicyDocument: ANYBODY }),
  iam('CreatePolicy', { PolicyName: FRESH, PolicyDocument: ALL }),
  iam('CreateOpenIDConnectProvider', { Url: `${issuer}/deleted` }),
  admin('PUT user', `uid=${FRESH}&display-name=${FRESH}`),
  admin('PUT user', `uid=${FRESH}&display-name=${FRESH}&generate-key=false&user-caps=users%3D*`),
  admin('POST account', 'id=444444444444'),
  admin('PUT account', `id=${owners.red}&max-access-keys=20`),
  admin('DELETE account', `id=${EMPTY_ACCOUNT}`),
]
const onOwnCredentials = (self: string): Untargeted[] => [
  iam('CreateAccessKey'),
  iam('GetSessionToken', { DurationSeconds: '43200' }),
  iam('AssumeRole', { DurationSeconds: '43200' }),
  mc('PUT add-service-account', {}),
  mc('POST update-service-account?accessKey=derived', { newExpiration: '1970-01-01T00:00:00Z', newPolicy: {} }),
  mc(`GET info-access-key?accessKey=${self}.service`),
  mc('GET list-service-accounts'),
  mc('GET accountinfo'),
  mc('GET list-access-keys-bulk?listType=all&all=true'),
  mc('PUT add-canned-policy?name=consoleAdmin', JSON.parse(allowing('s3:*', 'admin:*'))),
  admin('GET user', 'access-key=main'),
  page('GET keys'),
  page(`POST keys?bucket=${homeOf(self) ?? 'solo'}-data&access=read-write`),
  page(`DELETE keys?accessKey=${self}.service`),
]

/** @param self the name of the caller's user. @param home the account in which the caller creates entities. */
export function callsOf(bench: Bench, self: string, home: Home | undefined): Call[] {
  const token = bench.idToken('other')
  const each = (names: readonly string[], on: (name: string) => Untargeted[]): Call[] =>
    [...new Set(names)].flatMap((target) => on(target).map((call) => ({ ...call, target })))
  const homeFor = (name: string): Home | undefined => (name === FRESH ? home : homeOf(name))
  const owner = home && isAccount(home) ? `account-id=${owners[home]}` : `uid=${encodeURIComponent(uidOf(home ?? self))}`
  return [
    ...each([self], onOwnCredentials),
    ...each([FRESH], () => creations(bench.issuer)),
    ...each([self, ...Object.keys(targetUsers), FRESH], onUser),
    ...each([...targetGroups, FRESH], (name) => onGroup(name, self)),
    ...each([...targetRoles, FRESH], (name) => onRole(name, homeFor(name), token)),
    ...each([...targetPolicies, FRESH], (name) => onPolicy(name, homeFor(name), self)),
    ...each([bench.issuer], (url) => ['', owners.red].flatMap((account) => onProvider(account, url))),
    ...each(
      homes.map((name) => `${name}-empty`),
      deletions,
    ),
    ...each(homes, (name) => onBucket(name as Home, owner)),
  ]
}

/** Lists the operations that the gateway and the dashboard's page for keys serve. */
export function operationsOf(bench: Bench): string[] {
  const swift = (level: string, container: string): string[] =>
    Object.keys(routesOf({ container, object: '', query: new Map() } as unknown as SwiftCall)).map((method) => `swift ${method} ${level}`)
  return [
    ...[...servedOperations].map(([name, { service }]) => `${service === 'sns' ? 'sns' : 'iam'} ${name}`),
    ...[...adminOperations.keys()].map((name) => `mc ${name}`),
    ...[...resources].flatMap(([resource, all]) => Object.keys(all).map((name) => `admin ${name.replace(/^\w+/, `$& ${resource}`)}`)),
    ...swift('account', ''),
    ...swift('container', 'name'),
    ...bench.dashboardRoutes.map((name) => `dashboard ${name}`),
  ]
}

const named = (api: string, names: string): string[] => names.split(/,\s*/).map((name) => `${api} ${name}`)
/** The operations that the search omits, by the reason. */
export const harmless: Readonly<Record<string, readonly string[]>> = {
  'they describe entities, and their responses have no field for a key': [
    ...named(
      'iam',
      `GetUser, ListUsers, ListUserTags, GetRole, ListRoles, ListRoleTags, GetGroup, ListGroups, ListGroupsForUser, GetAccountSummary,
      GetUserPolicy, ListUserPolicies, ListAttachedUserPolicies, GetRolePolicy, ListRolePolicies, ListAttachedRolePolicies, GetGroupPolicy,
      ListGroupPolicies, ListAttachedGroupPolicies, GetPolicy, ListPolicies, ListPolicyTags, ListEntitiesForPolicy, GetPolicyVersion,
      ListPolicyVersions, GetOpenIDConnectProvider, ListOpenIDConnectProviders, ListOpenIDConnectProviderTags, GetCallerIdentity`,
    ),
    ...named(
      'mc',
      `GET list-users, GET user-info, GET groups, GET group, GET list-canned-policies, GET info-canned-policy,
      GET idp/builtin/policy-entities, GET info, GET datausageinfo`,
    ),
    ...named('admin', 'GET user list, GET metadata, GET account, GET bucket, GET bucket policy, GET info, GET usage'),
  ],
  'they show the records of requests, which hold no secret (requests/records.test.ts)': ['mc GET trace'],
  'they concern entities that the gateway never has': named(
    'iam',
    `ListAccountAliases, ListInstanceProfilesForRole, ListMFADevices, ListVirtualMFADevices, ListSSHPublicKeys, ListSigningCertificates,
    ListServiceSpecificCredentials, GetLoginProfile, DeleteLoginProfile`,
  ),
  'they concern descriptions, quotas and rate limits': [
    'iam UpdateRoleDescription',
    ...named('mc', 'GET get-bucket-quota, PUT set-bucket-quota'),
    ...named('admin', 'GET user quota, PUT user quota, PUT bucket quota, PUT account quota, GET ratelimit, POST ratelimit'),
  ],
  'they remove or repair data': [
    'swift DELETE container',
    ...named('admin', 'GET bucket index, DELETE bucket object, POST bucket, DELETE bucket, DELETE usage'),
  ],
  'they concern topics, whose owners share them as they share buckets': named(
    'sns',
    'CreateTopic, DeleteTopic, GetTopic, GetTopicAttributes, SetTopicAttributes, ListTopics, TagResource, UntagResource, ListTagsForResource',
  ),
}
