// Authorization of MinIO's admin calls. A call needs the admin flag, a root user of an account, or an Allow for its admin: action. Session
// policies and the permissions boundary must allow the action too.
//
// A policy that was written for IAM must not be weakened by a second API. A Deny for the equivalent IAM action therefore applies, and an
// Allow with NotAction grants no admin: action.
import { carriesKey } from '../../access/policies/condition-keys.ts'
import { globalKey } from '../../access/policies/global-keys.ts'
import { EVERY_BUCKET } from '../../access/policies/minio-actions.ts'
import { type AccessQuery, findStatement, type Policy, type Requester } from '../../access/policies/policy.ts'
import { limitOf, ownDenial, type Refusal, refusalMessage } from '../../access/refusals.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { AdminCall } from './call.ts'

/** The IAM request that would have the same effect. */
export interface IamEquivalent extends Pick<AccessQuery, 'resource' | 'alias' | 'synonym'> {
  readonly action: string
  readonly policyArn?: string | undefined
}
export interface Need {
  /** The action without `admin:`. */
  readonly action: string
  /** An older name of the action, which an Allow or a Deny can use instead. */
  readonly formerly?: string
  readonly iam?: readonly IamEquivalent[]
  /** Whether the call concerns the caller's own credentials. It then needs no Allow. */
  readonly isOwn?: boolean
}

const withoutNotAction = ({ name, statements }: Policy): Policy => ({
  name,
  statements: statements.filter(({ effect, source }) => effect === 'Deny' || !('NotAction' in source)),
})
const forAdminActions = ({ policies, sessionPolicies, boundary, ...who }: Requester): Requester => ({
  ...who,
  policies: policies.map(withoutNotAction),
  sessionPolicies: sessionPolicies?.map(withoutNotAction),
  boundary: boundary && withoutNotAction(boundary),
})

function questionOf(call: AdminCall, { action, policyArn, ...resource }: IamEquivalent): AccessQuery {
  const { peer, headers, region, store } = call
  const who = forAdminActions(call.requester)
  const context = { who, peer, headers, region, nowMs: store.context.env.clock.now() }
  const keys: AccessQuery['keys'] = (key) =>
    key === 'iam:policyarn' && policyArn ? [policyArn] : carriesKey(action, key) ? globalKey(context, key) : undefined
  return { who, action, ...resource, keys }
}

/** Whether the caller has every permission in its account, before any Deny or limit. */
export const isAdministrator = ({ admin, accountRoot, role }: Requester): boolean => !role && (admin || accountRoot === true)

function refusalOf(call: AdminCall, { action, formerly, iam = [], isOwn }: Need): Refusal | undefined {
  const names = formerly ? [action, formerly] : [action]
  const questions = names.map((name) => questionOf(call, { action: `admin:${name}`, resource: '*', alias: EVERY_BUCKET }))
  const denial = [...questions, ...iam.map((one) => questionOf(call, one))].map(ownDenial).find(Boolean)
  if (denial) return denial
  const limits = questions.map(limitOf)
  if (limits.every(Boolean)) return limits[0]
  const isAllowed = (question: AccessQuery): boolean => findStatement(question.who.policies, 'Allow', question) !== undefined
  return isOwn || isAdministrator(call.requester) || questions.some(isAllowed) ? undefined : { reason: 'no policy allows it' }
}

export function isPermitted(call: AdminCall, need: Need): boolean {
  call.decided = true
  return refusalOf(call, need) === undefined
}

export function accessDenied({ id, requester: who, store }: AdminCall, name: string, { reason, cause }: Refusal): ServiceError {
  const action = `admin:${name}`
  store.context.log.info({ id, user: who.uid, action, reason }, 'access denied')
  // mc recognises a refusal by this exact message, so the explanation is a separate field.
  return new AdminRefusal(refusalMessage({ who, action }, '*', cause))
}
export class AdminRefusal extends ServiceError {
  readonly detail: string
  constructor(detail: string) {
    super('AccessDenied', 'Access Denied.', 403)
    this.detail = detail
  }
}

/** @throws ServiceError AccessDenied. */
export function permit(call: AdminCall, need: Need): void {
  call.decided = true
  const refusal = refusalOf(call, need)
  if (refusal) throw accessDenied(call, need.action, refusal)
}

/** Whether the caller's credentials have fewer permissions or a shorter life than their user. */
function isLimited({ requester: { sessionPolicies, token, role, subuser }, user, accessKey }: AdminCall): boolean {
  const expires = user.keys.find((key) => key.accessKey === accessKey)?.service?.expiresMs !== undefined
  return expires || (sessionPolicies?.length ?? 0) > 0 || token !== undefined || role !== undefined || subuser !== undefined
}

/** Limited credentials could otherwise obtain a key without their limits. @throws ServiceError. */
export function refuseIfLimited(call: AdminCall): void {
  if (!isLimited(call)) return
  const message =
    "Credentials that expire or have a policy of their own cannot create users or create or change access keys. Use the user's own access key."
  throw new ServiceError('XMinioIAMActionNotAllowed', message, 403)
}
