// The permissions of MinIO's admin calls, and of the dashboard's page for service accounts. A call needs the admin flag, a root user of an account, or an Allow for its admin: action. Session
// policies and the permissions boundary must allow the action too.
//
// A policy that was written for IAM must not be weakened by a second API. A Deny for the equivalent IAM action therefore applies, and an
// Allow with NotAction grants no admin: action.

import { carriesKey } from '../../../access/policies/condition-keys.ts'
import { globalKey } from '../../../access/policies/global-keys.ts'
import { EVERY_BUCKET } from '../../../access/policies/minio-actions.ts'
import { type AccessQuery, findStatement, type Policy, type Requester } from '../../../access/policies/policy.ts'
import { arnOf, ownerIdOf, userArn } from '../../../access/principals.ts'
import { because, limitOf, ownDenial, type Refusal, refusalMessage } from '../../../access/refusals.ts'
import { ServiceError } from '../../../common/service-error.ts'
import type { User } from '../../../storage/identities/users.ts'
import { type Caller, contextOf, reportRefusal } from '../caller.ts'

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

const withoutNotAction = (policy: Policy): Policy => ({
  ...policy,
  statements: policy.statements.filter(({ effect, source }) => effect === 'Deny' || !('NotAction' in source)),
})
const forAdminActions = ({ policies, sessionPolicies, boundary, ...who }: Requester): Requester => ({
  ...who,
  policies: policies.map(withoutNotAction),
  sessionPolicies: sessionPolicies?.map(withoutNotAction),
  boundary: boundary && withoutNotAction(boundary),
})

function questionOf(call: Caller, { action, policyArn, ...resource }: IamEquivalent): AccessQuery {
  const who = forAdminActions(call.requester)
  const context = { ...contextOf(call), who }
  const keys: AccessQuery['keys'] = (key) =>
    key === 'iam:policyarn' && policyArn ? [policyArn] : carriesKey(action, key) ? globalKey(context, key) : undefined
  return { who, action, ...resource, keys }
}

/** Whether the caller has every permission in its account, before any Deny or limit. */
const isAdministrator = ({ admin, accountRoot, role }: Requester): boolean => !role && (admin || accountRoot === true)

function refusalOf(call: Caller, { action, formerly, iam = [], isOwn }: Need): Refusal | undefined {
  const names = formerly ? [action, formerly] : [action]
  const questions = names.map((name) => questionOf(call, { action: `admin:${name}`, resource: '*', alias: EVERY_BUCKET }))
  const denial = [...questions, ...iam.map((one) => questionOf(call, one))].map(ownDenial).find(Boolean)
  if (denial) return denial
  const limits = questions.map(limitOf)
  if (limits.every(Boolean)) return limits[0]
  const isAllowed = (question: AccessQuery): boolean => findStatement(question.who.policies, 'Allow', question) !== undefined
  return isOwn || isAdministrator(call.requester) || questions.some(isAllowed) ? undefined : { reason: 'no policy allows it' }
}

export const isPermitted = (caller: Caller, need: Need): boolean => refusalOf(caller, need) === undefined

/** mc recognises a refusal by its exact message, so the explanation is a separate field. */
export class AdminRefusal extends ServiceError {
  readonly detail: string
  constructor(caller: Caller, action: string, refusal: Refusal) {
    super('AccessDenied', 'Access Denied.', 403)
    this.detail = refusalMessage({ who: caller.requester, action: `admin:${action}` }, '*', refusal.cause)
    reportRefusal(caller, `admin:${action}`, '*', refusal, () => this)
  }
}

/** @throws AdminRefusal. */
export function permit(caller: Caller, need: Need): void {
  const refusal = refusalOf(caller, need)
  if (refusal) throw new AdminRefusal(caller, need.action, refusal)
  caller.grant = { by: 'minio', action: `admin:${need.action}` }
}

/** Returns the root users of the caller's account. The root of an implicit account is its standalone user. */
export async function rootUsersOf({ requester, store: { users } }: Caller): Promise<User[]> {
  if (requester.accountId !== undefined) return (await users.membersOf(requester.accountId)).filter(({ accountRoot }) => accountRoot)
  const root = await users.find(ownerIdOf(requester) ?? '')
  return root ? [root] : []
}

const isOfOperator = async (caller: Caller): Promise<boolean> =>
  caller.requester.admin || (await rootUsersOf(caller)).some(({ admin }) => admin)

export const mayOperate = async (caller: Caller, action: string): Promise<boolean> =>
  isPermitted(caller, { action }) && isOfOperator(caller)

/** The cluster and its quotas are the operator's concern. A root user must not be able to lift a quota that an admin has set. */
export async function permitOperator(caller: Caller, action: string): Promise<void> {
  permit(caller, { action })
  if (await isOfOperator(caller)) return
  throw new AdminRefusal(caller, action, because('the root user of the account is not an admin of the gateway'))
}

/** The IAM actions that have the same effect as MinIO's actions on service accounts. */
export const iamKeyActions = {
  CreateServiceAccount: 'CreateAccessKey',
  ListServiceAccounts: 'ListAccessKeys',
  RemoveServiceAccount: 'DeleteAccessKey',
  UpdateServiceAccount: 'UpdateAccessKey',
}
export type KeyAction = keyof typeof iamKeyActions

/** The permission that a user needs to create or remove its own service accounts. */
export function ownKeysNeed({ requester: who }: Caller, action: Exclude<KeyAction, 'UpdateServiceAccount'>): Need {
  const iam = { action: `iam:${iamKeyActions[action]}`, resource: arnOf(who) ?? '*', alias: userArn(who.name ?? '', who.path, '') }
  return { action, isOwn: true, iam: [iam] }
}
