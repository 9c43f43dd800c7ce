// Finds the identities whose rights a group, a managed policy or an identity provider decides. A change to it is a change to each of them.

import { scopeOf } from '../../access/accounts.ts'
import { type PolicyLists, usesPolicy } from '../../storage/identities/attachments.ts'
import type { Group } from '../../storage/identities/groups.ts'
import { type ManagedPolicy, policyArn } from '../../storage/identities/managed-policies.ts'
import { providerName } from '../../storage/identities/providers.ts'
import type { Role } from '../../storage/identities/roles.ts'
import type { User } from '../../storage/identities/users.ts'
import type { Store } from '../store.ts'

export interface Dependents {
  readonly users: readonly User[]
  readonly roles: readonly Role[]
}

export async function dependentsOfGroup(store: Store, group: Group): Promise<Dependents> {
  return { users: (await store.users.inScope(scopeOf(group))).filter(({ groups }) => groups?.includes(group.id)), roles: [] }
}

/** In the shared namespace, a member can belong to another account than the group. */
export const hasMembers = async (store: Store, group: Group): Promise<boolean> => (await dependentsOfGroup(store, group)).users.length > 0

/** Returns the users and roles that have the policy attached, inherit it from a group, or have it as their boundary. */
export async function dependentsOfPolicy(store: Store, policy: ManagedPolicy): Promise<Dependents> {
  const [scope, arn] = [scopeOf(policy), policyArn(policy)]
  const [users, groups, roles] = await Promise.all([store.users.inScope(scope), store.groups.list(scope), store.roles.list('/', scope)])
  const uses = (holder: PolicyLists): boolean => usesPolicy(holder, arn)
  const groupIds = groups.filter(uses).map(({ id }) => id)
  return { users: users.filter((user) => uses(user) || user.groups?.some((id) => groupIds.includes(id))), roles: roles.filter(uses) }
}

/** Returns the roles whose trust policies name the provider, which need not exist. */
export async function dependentsOfProvider({ roles }: Store, scope: string, url: string): Promise<Dependents> {
  const name = providerName(url)
  const namesProvider = (role: Role): boolean =>
    roles.trustOf(role).statements.some(({ principals }) => principals?.named.some((one) => one.type === 'provider' && one.name === name))
  return { users: [], roles: (await roles.list('/', scope)).filter(namesProvider) }
}
