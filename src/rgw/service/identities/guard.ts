// The guard behind every administration API: a caller cannot obtain, change or see credentials that have more rights, a wider scope or a
// longer life than its own. A permission says which calls a caller can make, and the guard says on whom.
// docs/reference/s3-administration.md lists the grants that hand out rights on purpose.
// Each function returns the reason for a refusal, or undefined.
import { accountOf, ownerOf } from '../../access/accounts.ts'
import { isRoot, ownerIdOf } from '../../access/principals.ts'
import type { User } from '../../storage/identities/users.ts'
import type { Caller } from './caller.ts'
import { lackOf } from './capabilities.ts'
import type { Dependents } from './dependents.ts'

/** The admin flag and the capabilities apply to the whole gateway. Every other grant ends at the caller's account. */
const reachesAllAccounts = ({ requester, grant }: Caller): boolean => requester.admin || grant?.by === 'capability'

/** @param owner the account or standalone user that an entity belongs to. Undefined for an entity that the shared namespace has in common. */
export function refusalToReach(caller: Caller, owner: string | undefined): string | undefined {
  const isReached = owner === undefined || owner === ownerIdOf(caller.requester) || reachesAllAccounts(caller)
  return isReached ? undefined : 'it belongs to another account'
}

/** The capability users=write is as powerful as the admin flag, because it can give any capability. */
const outranksAll = (caller: Caller): boolean => lackOf(caller, 'users=write') === undefined

/** Whether the guard lets the caller change every identity. */
export const managesAll = (caller: Caller): boolean => reachesAllAccounts(caller) && outranksAll(caller)

function isOutranked(caller: Caller, { uid, admin, caps }: User): boolean {
  const isSelf = uid === caller.requester.uid && !caller.requester.role
  if (isSelf || outranksAll(caller)) return false
  const lacks = (type: string, value: string): boolean =>
    (value === '*' ? ['read', 'write'] : [value]).some((permission) => lackOf(caller, `${type}=${permission}`) !== undefined)
  return admin || caps.some(({ name, value }) => lacks(name, value))
}

/** Decides whether the caller can change a user, or see its secret keys. */
export function refusalToManage(caller: Caller, target: User): string | undefined {
  if (isOutranked(caller, target)) return 'the user has the admin flag or capabilities that the caller lacks'
  if (reachesAllAccounts(caller)) return undefined
  const owner = ownerOf(target)
  const isTargetRoot = target.accountRoot || owner === target.uid
  return refusalToReach(caller, owner) ?? (isTargetRoot && !isRoot(caller.requester) ? "the user is the account's root user" : undefined)
}

/** Decides whether the caller can change a group, a policy or a provider. The reason names nobody, because the caller may not know them. */
export function refusalToAffect(caller: Caller, { users, roles }: Dependents): string | undefined {
  const ofUser = users.map((user) => refusalToManage(caller, user)).find(Boolean)
  if (ofUser) return `the change would affect a user that the caller cannot change (${ofUser})`
  const isForeign = roles.some((role) => refusalToReach(caller, accountOf(role)))
  return isForeign ? 'the change would affect a role of another account' : undefined
}

/** Returns the limits of the service account that signed the call or began its chain of sessions, if it has an expiry or a policy. */
export function limitedOrigin({ user, requester }: Caller): { readonly expiresMs?: number | undefined } | undefined {
  const { expiresMs, policy } = user.keys.find(({ accessKey }) => accessKey === requester.serviceAccount)?.service ?? {}
  return expiresMs !== undefined || policy !== undefined ? { expiresMs } : requester.token?.limitedOrigin
}

/** Decides whether the caller can create, change or see long-term keys, and give rights that no policy can give. */
export function refusalToIssue(caller: Caller): string | undefined {
  const { token, role, subuser, isSignedOn } = caller.requester
  const advice = "use the user's own access key"
  if (limitedOrigin(caller)) return `a service account with an expiry or a policy cannot create, change or read access keys; ${advice}`
  // On AWS a role can have iam:CreateAccessKey, and in Ceph a subuser with full access has its user's capabilities.
  const isMinio = caller.grant?.by === 'minio'
  if (token && !isSignedOn && (!role || isMinio)) return `temporary credentials cannot create or change access keys; ${advice}`
  return subuser !== undefined && isMinio ? `a subuser cannot create or change access keys; ${advice}` : undefined
}
