// The permissions of IAM, STS and SNS calls. In every service a Deny takes precedence, and any permissions boundary, session policy or
// subuser access level must also allow the action. In addition:
//
//   IAM   requires an Allow, an account's root user, the admin flag or a capability. A session without a role is always rejected.
//   STS   requires no permission of the caller's own. The role's trust policy decides (trust.ts).
//   SNS   requires an Allow, except from standalone users and root users, and a topic's policy also applies (topic-access.ts).

import { type AccessQuery, findStatement, supportedPart } from '../../../access/policies/policy.ts'
import { isRoot } from '../../../access/principals.ts'
import { because, limitOf, ownDenial, type Refusal } from '../../../access/refusals.ts'
import { ServiceError } from '../../../common/service-error.ts'
import { type Caller, type Grant, reportRefusal } from '../caller.ts'
import { hasCapability, isDenied } from '../capabilities.ts'
import { refusalToReach } from '../guard.ts'

export interface IamQuestion extends AccessQuery {
  /** The account or standalone user that owns the resource. Undefined for an accountless resource. */
  readonly owner: string | undefined
  /** Whether the call names no user but the caller. */
  readonly isAboutCaller: boolean
}

/** Outside accounts, a user needs no permission for these actions on itself. */
const openToSelf = new Set(['iam:GetUser', 'iam:ListAccessKeys'])
/** An admin needs these to replace a stored policy of its own that now denies more than it did. */
const repairing = new Set(['iam:ListUserPolicies', 'iam:GetUserPolicy', 'iam:PutUserPolicy', 'iam:DeleteUserPolicy'])

/** Returns the refusal if the caller's own policies forbid the action. */
export function prohibition(question: IamQuestion): Refusal | undefined {
  const { who, action, isAboutCaller } = question
  const isRepair = who.admin && repairing.has(action) && isAboutCaller
  return ownDenial(isRepair ? { ...question, who: { ...who, policies: who.policies.map(supportedPart) } } : question) ?? limitOf(question)
}

/** The radosgw-admin capability of an IAM action is the first whose pattern matches. */
const capabilityTypes = [
  [/Role/, 'roles'],
  [/OpenID/, 'oidc-provider'],
  [/Polic|Boundary/, 'user-policy'],
] as const
function isByCapability(caller: Caller, action: string): boolean {
  const type = capabilityTypes.find(([pattern]) => pattern.test(action))?.[1] ?? 'users'
  const permission = /^iam:(?:Get|List)/.test(action) ? 'read' : 'write'
  return action.startsWith('iam:') && hasCapability(caller, type, permission) && !isDenied(caller, `${type}=${permission}`)
}

function refusalOfSession({ who, action }: IamQuestion): Refusal | undefined {
  if (action.startsWith('iam:') && who.token && !who.role) return because('temporary credentials without a role cannot call IAM')
  return action === 'sts:GetSessionToken' && who.token ? because('a session without a role requires long-term credentials') : undefined
}

function lackOfAllow(question: IamQuestion, { by }: Grant): Refusal | undefined {
  const { who, action, isAboutCaller } = question
  if (by === 'capability' || action.startsWith('sts:') || findStatement(who.policies, 'Allow', question)) return undefined
  if (who.role) return { reason: 'no policy of the role allows it' }
  const isOpen = who.accountId === undefined && openToSelf.has(action) && isAboutCaller
  const isAllowed = who.admin || (action.startsWith('iam:') ? who.accountRoot || isOpen : isRoot(who))
  return isAllowed ? undefined : { reason: 'no policy or capability allows it' }
}

/** @param resource as the caller named it, if the caller must not learn more. */
export function accessDenied(caller: Caller, action: string, resource: string, refusal: Refusal, isForeignTopic = false): ServiceError {
  const code =
    action.startsWith('sns:') && (isForeignTopic || caller.requester.accountId !== undefined) ? 'AuthorizationError' : 'AccessDenied'
  return reportRefusal(caller, action, resource, refusal, (message) => new ServiceError(code, message, 403))
}

/** @throws ServiceError AccessDenied. */
export function permitIam(caller: Caller, question: IamQuestion): void {
  const { action, resource, alias, owner } = question
  const grant: Grant = { by: isByCapability(caller, action) ? 'capability' : 'iam', action }
  const outOfReach = refusalToReach({ ...caller, grant }, owner)
  const refusal = refusalOfSession(question) ?? prohibition(question) ?? lackOfAllow(question, grant) ?? (outOfReach && because(outOfReach))
  // The alias omits the path, which would reveal that the user or role exists.
  if (refusal) throw accessDenied(caller, action, resource === '*' ? resource : (alias ?? resource), refusal)
  // The first permission is the call's own action. Others, such as iam:TagUser, only accompany it.
  caller.grant ??= grant
}
