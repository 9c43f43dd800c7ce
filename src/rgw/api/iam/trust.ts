// The decision whether a caller can assume a role. The role's trust policy must allow the caller, and the caller's own policies must not
// forbid it. Across accounts, a user or a role also needs an Allow of its own.
import { arnAccount, scopeOf } from '../../access/accounts.ts'
import { tagValues } from '../../access/policies/global-keys.ts'
import type { Keys } from '../../access/policies/pattern.ts'
import { type AccessQuery, explain, findStatement } from '../../access/policies/policy.ts'
import { isRoot, roleArn, type Tag } from '../../access/principals.ts'
import type { Refusal } from '../../access/refusals.ts'
import type { Role } from '../../storage/identities/roles.ts'
import { accessDenied, prohibition, questionOf } from './authorize.ts'
import type { ServiceCall } from './call.ts'

/** Returns the namespace of the role in the parameter RoleArn. An ARN that names no account refers to the shared namespace. */
export async function roleScopeIn({ input, store }: ServiceCall): Promise<string> {
  return (await store.accounts.brief(input.required('RoleArn').split(':')[4] ?? ''))?.id ?? ''
}

/** The same cause for a missing role and for a role that does not trust the caller, so that strangers cannot list roles. */
const untrusted = (action: string, reason: string): Refusal => ({
  reason,
  cause: `because no role trust policy allows the ${action} action`,
})

/**
 * Returns the requested role if the caller can assume it with these session tags. @param claims of a web identity, as condition keys.
 * @throws ServiceError AccessDenied.
 */
export async function trustingRole(
  call: ServiceCall,
  action: string,
  tags: readonly Tag[],
  claims?: ReadonlyMap<string, readonly string[]>,
): Promise<Role> {
  const arn = call.input.required('RoleArn')
  const name = arn.slice(arn.lastIndexOf('/') + 1)
  const role = /^[\w+=,.@-]{1,64}$/.test(name) ? await call.store.roles.brief(name, await roleScopeIn(call)) : undefined
  if (!role || roleArn(role.name, role.path) !== arn.replace(/^arn:aws[a-z-]*:iam::[^:]*:/, 'arn:aws:iam:::'))
    throw accessDenied(call, action, arn, untrusted(action, 'the role does not exist'))
  const [account, scope] = [arnAccount(role), scopeOf(role)]
  const synonym = scope === '' ? roleArn(role.name, role.path) : undefined
  const target = { arn: roleArn(role.name, role.path, account), alias: roleArn(role.name, '/', scope), synonym, tags: role.tags }
  const asked = questionOf(call, [action, { ...target, owner: role.accountId ?? role.rootUid }])
  const keys: Keys = (key) => {
    if (key === 'aws:tagkeys') return tags.map((tag) => tag.name)
    return key.startsWith('aws:requesttag/') ? tagValues(tags, key) : (asked.keys(key) ?? claims?.get(key))
  }
  for (const one of tags.length > 0 ? [action, 'sts:TagSession'] : [action]) {
    const refusal = refusalOf(call, role, { ...asked, action: one, keys })
    if (refusal) throw accessDenied(call, one, arn, refusal)
  }
  return role
}

function refusalOf(call: ServiceCall, role: Role, own: AccessQuery): Refusal | undefined {
  const { who, action } = own
  const question = { ...own, hasOwnAllow: findStatement(who.policies, 'Allow', own) !== undefined }
  const trust = [call.store.roles.trustOf(role)]
  const denial = findStatement(trust, 'Deny', question)
  if (denial) return untrusted(action, explain(denial))
  if (!findStatement(trust, 'Allow', question))
    return untrusted(action, "the role's trust policy does not allow the caller to assume the role")
  const isAcross = who.provider === undefined && scopeOf(who) !== scopeOf(role)
  const lacksAllow = isAcross && !question.hasOwnAllow && !isRoot(who)
  return prohibition(call, own) ?? (lacksAllow ? { reason: 'across accounts, a policy of the caller must allow it too' } : undefined)
}
