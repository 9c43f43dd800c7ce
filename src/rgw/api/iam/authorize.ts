// Authorization of IAM, STS and SNS calls. In every service a Deny takes precedence, and any permissions boundary, session policy or subuser
// access level must also allow the action. In addition:
//
//   IAM   requires an Allow, an account's root user, the admin flag or a capability. A session without a role is always rejected.
//   STS   requires no permission of the caller's own. The role's trust policy decides (sts.ts).
//   SNS   requires an Allow, except from standalone users and root users, and a topic's policy also applies (topic-access.ts).
import { userName } from '../../access/accounts.ts'
import { carriesKey } from '../../access/policies/condition-keys.ts'
import { globalKey, tagValues } from '../../access/policies/global-keys.ts'
import { type AccessQuery, findStatement, supportedPart } from '../../access/policies/policy.ts'
import { isRoot, ownerIdOf } from '../../access/principals.ts'
import { limitOf, ownDenial, type Refusal, refusalMessage } from '../../access/refusals.ts'
import { ServiceError } from '../../common/service-error.ts'
import { accountValue } from '../../workers/events/topic-access.ts'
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
  if (key === 'iam:permissionsboundary') return [input.text('PermissionsBoundary') ?? target.boundary ?? []].flat()
  if (key === 'aws:sourceowner') return accountValue(ownerIdOf(who) ?? '')
  if (key === 'aws:tagkeys') return [...input.tags.map(({ name }) => name), ...input.list('TagKeys')]
  if (key === 'sts:transitivetagkeys') return input.list('TransitiveTagKeys')
  if (key.startsWith('aws:requesttag/')) return tagValues(input.tags, key)
  if (key.startsWith('aws:resourcetag/') || key.startsWith('iam:resourcetag/')) return tagValues(target.tags, key)
  return globalKey({ who, peer, headers, region, nowMs: store.context.env.clock.now(), resourceOwner: target.owner }, key)
}

export const questionOf = (call: ServiceCall, [action, target]: Permission): AccessQuery => ({
  who: call.requester,
  action,
  resource: target.arn,
  alias: target.alias,
  synonym: target.synonym,
  keys: (key) => (carriesKey(action, key) ? keyValues(call, target, key) : undefined),
})

/** Logs the reason, of which the response has only the cause. @param resource as the caller named it, if the caller must not learn more. */
export function accessDenied({ id, requester: who, store }: ServiceCall, action: string, resource: string, refusal: Refusal): ServiceError {
  store.context.log.info({ id, user: who.uid, action, resource, reason: refusal.reason }, 'access denied')
  const code = action.startsWith('sns:') && who.accountId !== undefined ? 'AuthorizationError' : 'AccessDenied'
  return new ServiceError(code, refusalMessage({ who, action }, resource, refusal.cause), 403)
}

const isAboutCaller = ({ input, user }: ServiceCall): boolean => (input.text('UserName') ?? userName(user)) === userName(user)
/** Outside accounts, a user needs no permission for these actions on itself. */
const openToSelf = new Set(['iam:GetUser', 'iam:ListAccessKeys'])
/** An admin needs these to replace a stored policy of its own that now denies more than it did. */
const repairing = new Set(['iam:ListUserPolicies', 'iam:GetUserPolicy', 'iam:PutUserPolicy', 'iam:DeleteUserPolicy'])

/** Returns the refusal if the caller's own policies forbid the action. */
export function prohibition(call: ServiceCall, question: AccessQuery): Refusal | undefined {
  const { who } = question
  const isRepair = who.admin && repairing.has(question.action) && isAboutCaller(call)
  return ownDenial(isRepair ? { ...question, who: { ...who, policies: who.policies.map(supportedPart) } } : question) ?? limitOf(question)
}

/** Whether the user has the radosgw-admin capability for an action. */
export function hasCapability({ user }: ServiceCall, action: string): boolean {
  const type = /Role/.test(action)
    ? 'roles'
    : /OpenID/.test(action)
      ? 'oidc-provider'
      : /Polic|Boundary/.test(action)
        ? 'user-policy'
        : 'users'
  const granted = user.caps.find(({ name }) => name === type)?.value.split(/[,\s]+/) ?? []
  return granted.includes('*') || granted.includes(/^iam:(?:Get|List)/.test(action) ? 'read' : 'write')
}

const because = (reason: string): Refusal => ({ reason, cause: `because ${reason}` })

function refusalOf(call: ServiceCall, question: AccessQuery): Refusal | undefined {
  const { who, action } = question
  const isIam = action.startsWith('iam:')
  if (isIam && who.token && !who.role) return because('temporary credentials without a role cannot call IAM')
  if (action === 'sts:GetSessionToken' && who.token) return because('a session without a role requires long-term credentials')
  const prohibited = prohibition(call, question)
  if (prohibited) return prohibited
  if (action.startsWith('sts:') || findStatement(who.policies, 'Allow', question)) return undefined
  if (who.role) return { reason: 'no policy of the role allows it' }
  const isOpen = who.accountId === undefined && openToSelf.has(action) && isAboutCaller(call)
  const isAllowed = who.admin || (isIam ? who.accountRoot || isOpen || hasCapability(call, action) : isRoot(who))
  return isAllowed ? undefined : { reason: 'no policy or capability allows it' }
}

/** @throws ServiceError AccessDenied. */
export function authorize(call: ServiceCall, permission: Permission): void {
  const [action, { arn, alias }] = permission
  const refusal = refusalOf(call, questionOf(call, permission))
  // The alias omits the path, which would reveal that the user or role exists.
  if (refusal) throw accessDenied(call, action, arn === '*' ? arn : (alias ?? arn), refusal)
}
