// Finds the role that an STS call names, and asks the service whether the caller can assume it.

import { accountOf, arnAccount, scopeOf } from '../../access/accounts.ts'
import { tagValues } from '../../access/policies/global-keys.ts'
import type { Keys } from '../../access/policies/pattern.ts'
import { roleArn, type Tag } from '../../access/principals.ts'
import { noSuchRole, permitRole } from '../../service/identities/permissions/trust.ts'
import type { Role } from '../../storage/identities/roles.ts'
import { questionOf } from './authorize.ts'
import type { ServiceCall } from './call.ts'

/** Returns the namespace of the role in the parameter RoleArn. An ARN that names no account refers to the shared namespace. */
export async function roleScopeIn({ input, store }: ServiceCall): Promise<string> {
  return (await store.accounts.brief(input.required('RoleArn').split(':')[4] ?? ''))?.id ?? ''
}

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
    throw noSuchRole(call, action, arn)
  const [account, scope] = [arnAccount(role), scopeOf(role)]
  const synonym = scope === '' ? roleArn(role.name, role.path) : undefined
  const target = { arn: roleArn(role.name, role.path, account), alias: roleArn(role.name, '/', scope), synonym, tags: role.tags }
  const asked = questionOf(call, [action, { ...target, owner: accountOf(role) }])
  const keys: Keys = (key) => {
    if (key === 'aws:tagkeys') return tags.map((tag) => tag.name)
    return key.startsWith('aws:requesttag/') ? tagValues(tags, key) : (asked.keys(key) ?? claims?.get(key))
  }
  for (const one of tags.length > 0 ? [action, 'sts:TagSession'] : [action]) permitRole(call, role, arn, { ...asked, action: one, keys })
  return role
}
