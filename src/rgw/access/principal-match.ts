// Decides whether the Principal element of a policy includes a requester, with one function for each type of principal.
//
// An ARN without an account ID refers to the shared namespace of standalone users (accounts.ts). If a principal is ambiguous (it has another
// path, or another account ID than an entity of the shared namespace), a Deny interprets it broadly and an Allow narrowly.
import { arnAccount, isIdOf, tenantOf } from './accounts.ts'
import type { Budget } from './policies/budget.ts'
import { hasWildcard, isRoot, ownerIdOf, type Principal, type Principals, type RequesterIdentity } from './principals.ts'

/**
 * How an ambiguous principal is matched. `broad` includes every requester that it may refer to. `narrow` includes only requesters that it
 * certainly refers to. `direct` is like `narrow`, but an account includes only its root, because naming an account only delegates to the
 * policies of its users and roles. `exact` includes only a user or a session that is named without a wildcard.
 */
export type MatchMode = 'broad' | 'narrow' | 'direct' | 'exact'

type Signer = RequesterIdentity & { readonly uid: string }
type Entity = Extract<Principal, { path: string }>
type Session = Extract<Principal, { type: 'session' }>

/** Whether the element includes the requester. An exemption by NotPrincipal is always matched narrowly. @throws EvaluationError. */
export const includes = ({ not, anybody, named }: Principals, who: RequesterIdentity, mode: MatchMode, budget: Budget): boolean =>
  ((anybody && mode !== 'exact') || named.some((one) => isNamed(one, who, not ? 'narrow' : mode, budget))) !== not

const isSigned = (who: RequesterIdentity): who is Signer => who.uid !== undefined

function isNamed(principal: Principal, who: RequesterIdentity, mode: MatchMode, budget: Budget): boolean {
  if (!isSigned(who)) return principal.type === 'service' && principal.name === who.service
  // A role trusts only the providers of its own namespace, so the account in the provider's ARN does not matter.
  if (who.provider !== undefined) return principal.type === 'provider' && who.provider.endsWith(`:oidc-provider/${principal.name}`)
  switch (principal.type) {
    case 'account':
      return namesAccount(principal.account, who, mode) || namesFormerAccount(principal.account, who, mode)
    case 'user':
      return namesUser(principal, who, mode) || namesFormerUser(principal, who, mode)
    case 'canonical':
      return namesCanonicalId(principal.name, who, mode)
    case 'role':
      return namesRole(principal, who, mode)
    case 'session':
      return namesSession(principal, who, mode, budget)
    default:
      return false
  }
}

function namesAccount(account: string, who: Signer, mode: MatchMode): boolean {
  const { role, accountId, rootUid } = who
  if (mode === 'exact') return false
  // IAM's callers choose the names of their users, so such a name must not stand for an account or a tenant in an Allow.
  if (accountId === undefined && (rootUid === undefined || mode === 'broad') && hasUserName(who, account)) return true
  if (role && mode === 'broad' && (account === role.id || account === `${role.id}:${role.session}`)) return true
  return isAmongUsersOf(account, who, mode) && (mode !== 'direct' || isRoot(who))
}

function namesUser({ account, path, name }: Entity, who: Signer, mode: MatchMode): boolean {
  if (who.role) return false
  if (name === '*') return mode !== 'exact' && isAmongUsersOf(account, who, mode)
  if (!fitsPath(path, who.path, mode)) return false
  const tenant = who.accountId === undefined ? tenantOf(who.uid) : ''
  if (hasUserName(who, name)) return mayHold(account, who, mode) || (tenant !== '' && account === '')
  return tenant !== '' && account === tenant && hasUserName(who, `${tenant}$${name}`)
}

function namesCanonicalId(id: string, who: Signer, mode: MatchMode): boolean {
  if (mode === 'exact') return false
  if (!who.role && id === who.uid) return true
  const isDelegated = mode === 'broad' || (mode === 'narrow' && arnAccount(who) !== '')
  return id === ownerIdOf(who) && (isRoot(who) || isDelegated)
}

function namesRole({ account, path, name }: Entity, who: Signer, mode: MatchMode): boolean {
  const { role } = who
  return role?.name === name && mode !== 'exact' && fitsPath(path, role.path, mode) && mayHold(account, who, mode)
}

function namesSession({ account, pattern }: Session, who: Signer, mode: MatchMode, budget: Budget): boolean {
  const { role } = who
  if (!role || !mayHold(account, who, mode) || (mode === 'exact' && hasWildcard(pattern.source))) return false
  return pattern.matches(`${role.name}/${role.session}`, undefined, budget)
}

/** As in Ceph, a user of an account also keeps the names that it has, or had before it joined the account, as a standalone user. */
const asStandalone = ({ uid, subuser, path, accountId, role }: Signer): Signer | undefined =>
  accountId === undefined || role ? undefined : { uid, subuser, path, admin: false }

function namesFormerAccount(account: string, who: Signer, mode: MatchMode): boolean {
  const former = asStandalone(who)
  return former !== undefined && isIdOf(account, who.uid) && namesAccount(account, former, mode)
}

function namesFormerUser(principal: Entity, who: Signer, mode: MatchMode): boolean {
  const { account, name } = principal
  const former = asStandalone(who)
  // Other account fields stand for another namespace or another account, which may have a namesake.
  const isOwn = account === '' || account === tenantOf(who.uid) || isIdOf(account, who.uid)
  return former !== undefined && name !== '*' && isOwn && namesUser(principal, former, mode)
}

function hasUserName({ uid, name = uid, role, subuser }: Signer, given: string): boolean {
  return !role && (given === name || (subuser !== undefined && given === `${name}:${subuser}`))
}

/** Names are unique across all paths, so the path may be omitted. */
const fitsPath = (given: string, actual: string | undefined, mode: MatchMode): boolean =>
  mode === 'broad' || given === '/' || given === actual

/** Whether an ARN's account field is the requester's account or namespace. Only a Deny applies the shared namespace to accounts and tenants. */
function isOwnAccount(account: string, who: Signer, mode: MatchMode): boolean {
  if (isIdOf(account, ownerIdOf(who) as string)) return true
  return (who.accountId === undefined && account === tenantOf(who.uid)) || (account === '' && mode === 'broad')
}

/**
 * Whether a principal for a whole account or tenant includes the requester. The IAM users and roles of a standalone user are in that user's
 * tenant, although their IDs name none.
 */
function isAmongUsersOf(account: string, who: Signer, mode: MatchMode): boolean {
  const tenant = who.rootUid === undefined ? '' : tenantOf(who.rootUid)
  if (tenant === '') return isOwnAccount(account, who, mode)
  return account === tenant || ((account !== '' || mode === 'broad') && isOwnAccount(account, who, mode))
}

/**
 * Whether the account field in the ARN of a user or a role can refer to the requester. It distinguishes namesakes only if the requester is
 * in an account with its own namespace.
 */
function mayHold(account: string, who: Signer, mode: MatchMode): boolean {
  if (isOwnAccount(account, who, mode)) return true
  return who.accountId === undefined && (mode === 'broad' || (who.role !== undefined && account === ''))
}
