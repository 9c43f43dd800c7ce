// The guard behind every administration API: a caller cannot obtain, change or see credentials that have more rights, a wider scope or a
// longer life than its own.

import { ownerOf } from '../../access/accounts.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { isRoot, ownerIdOf } from '../../access/principals.ts'
import type { User } from '../../storage/identities/users.ts'

/** The authenticated sender of an administrative call. For a role session, `user` is the user that opened the session. */
export interface Caller {
  readonly user: User
  readonly requester: Requester
}

/** Whether the caller has a capability with a permission: `read`, `write` or `*`. A role session has none. */
export function hasCapability({ user, requester }: Caller, type: string, permission: string): boolean {
  const granted = requester.role ? [] : (user.caps.find(({ name }) => name === type)?.value.split(/[,\s]+/) ?? [])
  return granted.includes('*') || granted.includes(permission)
}

/** Returns the reason why the caller cannot change a user. @param isByCapability whether a capability grants the call, and not a policy. */
export function refusalToManage(caller: Caller, target: User, isByCapability: boolean): string | undefined {
  const { requester } = caller
  if (requester.admin || hasCapability(caller, 'users', 'write')) return undefined
  if (target.admin || target.caps.some(({ name, value }) => !hasCapability(caller, name, value)))
    return 'the user has the admin flag or capabilities, which apply to the whole gateway'
  if (isByCapability) return undefined
  if (ownerOf(target) !== ownerIdOf(requester)) return 'the user belongs to another account'
  const isTargetRoot = target.accountRoot || ownerOf(target) === target.uid
  return isTargetRoot && !isRoot(requester) ? "the user is the account's root user" : undefined
}

/** Returns the reason why the caller's key is weaker than its user. Such a key can neither create keys nor see secret keys. */
export function limitOfKey({ user, requester }: Caller): string | undefined {
  const service = user.keys.find(({ accessKey }) => accessKey === requester.serviceAccount)?.service
  const isLimited = service?.expiresMs !== undefined || service?.policy !== undefined
  return isLimited ? 'a service account with an expiry or a policy cannot create, change or read access keys' : undefined
}
