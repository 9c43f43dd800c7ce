// Authorization of IAM, STS and SNS calls. In every service a Deny takes precedence, and any session policy or subuser access level must
// also allow the action. In addition:
//
//   IAM   requires an Allow, the admin flag or a capability. Credentials from GetSessionToken are always rejected.
//   STS   requires no permission of the caller's own. The role's trust policy decides (sts.ts).
//   SNS   requires an Allow in a role session. Users manage their own topics (sns.ts).
import { carriesKey } from '../access/condition-keys.ts'
import { globalKey, tagValues } from '../access/global-keys.ts'
import { type AccessQuery, explain, findStatement, supportedPart } from '../access/policy.ts'
import { arnOf } from '../access/principals.ts'
import { ServiceError } from '../common/service-error.ts'
import type { Permission, ServiceCall, Target } from './call.ts'

const parameterKeys = new Map([
  ['iam:policyarn', 'PolicyArn'],
  ['sts:externalid', 'ExternalId'],
  ['sts:rolesessionname', 'RoleSessionName'],
])

function keyValues(call: ServiceCall, target: Target, key: string): readonly string[] | undefined {
  const { input, requester: who, peer, headers, region, store } = call
  const parameter = parameterKeys.get(key)
  if (parameter) return [input.text(parameter) ?? []].flat()
  if (key === 'aws:tagkeys') return [...input.tags.map(({ name }) => name), ...input.list('TagKeys')]
  if (key.startsWith('aws:requesttag/')) return tagValues(input.tags, key)
  if (key.startsWith('aws:resourcetag/') || key.startsWith('iam:resourcetag/')) return tagValues(target.tags, key)
  return globalKey({ who, peer, headers, region, nowMs: store.context.env.clock.now(), resourceOwner: target.owner }, key)
}

export const questionOf = (call: ServiceCall, [action, target]: Permission): AccessQuery => ({
  who: call.requester,
  action,
  resource: target.arn,
  alias: target.alias,
  keys: (key) => (carriesKey(action, key) ? keyValues(call, target, key) : undefined),
})

/** Logs the reason, which the response omits. @param resource as the caller named it, if the caller must not learn more. */
export function accessDenied({ id, requester, store }: ServiceCall, action: string, resource: string, reason: string): ServiceError {
  store.context.log.info({ id, user: requester.uid, action, resource, reason }, 'access denied')
  const message = `User: ${arnOf(requester) ?? 'anonymous'} is not authorized to perform: ${action} on resource: ${resource}`
  return new ServiceError('AccessDenied', message, 403)
}

const isAboutCaller = ({ input, user }: ServiceCall): boolean => (input.text('UserName') ?? user.uid) === user.uid
/** A user needs no permission for these actions on itself. */
const openToSelf = new Set(['iam:GetUser', 'iam:ListAccessKeys'])
/** An admin needs these to replace a stored policy of its own that now denies more than it did. */
const repairing = new Set(['iam:ListUserPolicies', 'iam:GetUserPolicy', 'iam:PutUserPolicy', 'iam:DeleteUserPolicy'])

/** Returns the reason why the caller's own policies forbid the action, if they do. */
export function prohibition(call: ServiceCall, question: AccessQuery): string | undefined {
  const { admin, policies, sessionPolicies = [] } = question.who
  const isRepair = admin && repairing.has(question.action) && isAboutCaller(call)
  const denial = findStatement([...(isRepair ? policies.map(supportedPart) : policies), ...sessionPolicies], 'Deny', question)
  if (denial) return explain(denial)
  const bound = sessionPolicies.find((policy) => !findStatement([policy], 'Allow', question))
  return bound && `${bound.name} does not allow it`
}

/** Whether the user has the radosgw-admin capability for an action. */
function hasCapability({ user }: ServiceCall, action: string): boolean {
  const type = /Role/.test(action) ? 'roles' : /OpenID/.test(action) ? 'oidc-provider' : /UserPolic/.test(action) ? 'user-policy' : 'users'
  const granted = user.caps.find(({ name }) => name === type)?.value.split(/[,\s]+/) ?? []
  return granted.includes('*') || granted.includes(/^iam:(?:Get|List)/.test(action) ? 'read' : 'write')
}

function refusal(call: ServiceCall, question: AccessQuery): string | undefined {
  const { who, action } = question
  const isIam = action.startsWith('iam:')
  if (isIam && who.token && !who.role) return 'credentials from GetSessionToken cannot call IAM'
  if (action === 'sts:GetSessionToken' && who.token) return 'GetSessionToken requires long-term credentials'
  const prohibited = prohibition(call, question)
  if (prohibited !== undefined) return prohibited
  if (action.startsWith('sts:') || findStatement(who.policies, 'Allow', question)) return undefined
  if (who.role) return 'no policy of the role allows it'
  const isAllowed = !isIam || who.admin || hasCapability(call, action) || (openToSelf.has(action) && isAboutCaller(call))
  return isAllowed ? undefined : 'no policy or capability allows it'
}

/** @throws ServiceError AccessDenied. */
export function authorize(call: ServiceCall, permission: Permission): void {
  const [action, { arn, alias }] = permission
  const reason = refusal(call, questionOf(call, permission))
  // The alias omits the path, which would reveal that the user or role exists.
  if (reason !== undefined) throw accessDenied(call, action, arn === '*' ? arn : (alias ?? arn), reason)
}
