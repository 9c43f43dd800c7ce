// Principals: the ARNs of users, roles and role sessions, and the Principal element of a policy.
//
// An ARN without an account ID refers to the shared namespace of standalone users (accounts.ts). If a principal is ambiguous (it has another
// path, or another account ID than an entity of the shared namespace), a Deny interprets it broadly and an Allow narrowly.
import { trimTrailing } from '../../base/mod.ts'
import { accountIdOf, arnAccount, type Membership, type Owner, ownerOf, tenantOf } from './accounts.ts'
import type { Budget } from './policies/budget.ts'
import { arnParts, Pattern } from './policies/pattern.ts'
import { PolicyError, quote } from './policies/policy-error.ts'

export interface Tag {
  readonly name: string
  readonly value: string
}

/** The origin of temporary credentials. */
export interface TokenInfo {
  readonly issuedMs: number
  /** The session tags that a chained session inherits. */
  readonly transitiveTags?: readonly Tag[] | undefined
  /** Set if a service account with an expiry or a policy began the chain of sessions. */
  readonly limitedOrigin?: { readonly expiresMs?: number | undefined } | undefined
  /** The ARN of the identity provider, for the session of a web identity. */
  readonly provider?: string | undefined
  /** That identity's claims, by PROVIDER:CLAIM in lower case. */
  readonly claims?: ReadonlyMap<string, readonly string[]> | undefined
}

/** The identity that sends a request. `Requester` (policy.ts) adds its policies. */
export interface RequesterIdentity extends Membership {
  /** The user that sends the request, or that created its role session. Undefined for an anonymous request. */
  readonly uid: string | undefined
  /** The user's IAM name. Default: `uid`. */
  readonly name?: string | undefined
  /** The owner of the buckets and objects that the requester creates. */
  readonly owner?: Owner | undefined
  /** Whether the user is a root user of the account `accountId`. */
  readonly accountRoot?: boolean | undefined
  /** The access key of the service account that signed the request or created its session. */
  readonly serviceAccount?: string | undefined
  /** The user's IAM path. Default: '/'. */
  readonly path?: string | undefined
  /** An admin can perform any action in other users' buckets, unless a policy denies it. */
  readonly admin: boolean
  /** Set for a role session. The session has only the role's permissions, and gains none from what its user owns. */
  readonly role?: { readonly name: string; readonly path?: string; readonly id: string; readonly session: string } | undefined
  /** For a web identity, the ARN of its identity provider. */
  readonly provider?: string | undefined
  /** For a request of the gateway itself, the name of the AWS service that it acts as. */
  readonly service?: string | undefined
  /** The name of the subuser, if a subuser sends the request. */
  readonly subuser?: string | undefined
  /** The subuser's access key, if the request is signed with one. */
  readonly subuserKey?: string | undefined
  /** The tags of the role and of the session for a role session, and of the user otherwise. */
  readonly tags?: readonly Tag[] | undefined
  /** Set if the request is signed with temporary credentials. */
  readonly token?: TokenInfo | undefined
}

/** The service principal that sends a bucket's events to a topic. */
export const EVENT_SERVICE = 's3.amazonaws.com'
/** The service principal that delivers access logs. */
export const LOG_SERVICE = 'logging.s3.amazonaws.com'
export const providerArnOf = (name: string, account = ''): string => `arn:aws:iam::${account}:oidc-provider/${name}`
export const PROVIDER_ARN = providerArnOf('')
export const userArn = (name: string, path = '/', account = ''): string => `arn:aws:iam::${account}:user${path}${name}`
export const roleArn = (name: string, path = '/', account = ''): string => `arn:aws:iam::${account}:role${path}${name}`
export const sessionArn = (role: string, session: string, account = ''): string => `arn:aws:sts::${account}:assumed-role/${role}/${session}`

/** Returns the ID of the account or standalone user that owns what the requester creates. Undefined for an anonymous request. */
export const ownerIdOf = (who: RequesterIdentity): string | undefined => who.owner?.id ?? ownerOf(who)
/** Whether the requester has its account's permissions without a policy: it is a standalone user or a root user. */
export const isRoot = ({ uid, role, accountId, accountRoot, rootUid }: RequesterIdentity): boolean =>
  uid !== undefined && !role && (accountId === undefined ? rootUid === undefined : accountRoot === true)

/** Returns the requester's ARN, or undefined for an anonymous request. */
export function arnOf(who: RequesterIdentity): string | undefined {
  const { uid, name, path, role, accountRoot } = who
  const account = arnAccount(who)
  if (role) return sessionArn(role.name, role.session, account)
  if (uid === undefined) return undefined
  if (accountRoot) return `arn:aws:iam::${account}:root`
  const tenant = account === '' ? tenantOf(uid) : ''
  return tenant === '' ? userArn(name ?? uid, path, account) : userArn(uid.slice(tenant.length + 1), path, tenant)
}

/** `account` is an account ID, the uid of a standalone user, a tenant, or '' for the shared namespace. */
export type Principal =
  | { readonly type: 'account'; readonly account: string }
  | { readonly type: 'user' | 'role'; readonly account: string; readonly path: string; readonly name: string }
  | { readonly type: 'session'; readonly account: string; readonly pattern: Pattern }
  | { readonly type: 'canonical' | 'provider' | 'service'; readonly name: string }

export interface Principals {
  /** Whether the element is NotPrincipal. */
  readonly not: boolean
  readonly anybody: boolean
  readonly named: readonly Principal[]
}

const hasWildcard = (text: string): boolean => /[*?]|\$\{/.test(text)

function principalOfArn(arn: string): Principal | undefined {
  const [, partition = '', service, region, account = '', resource = ''] = arnParts(arn)
  if (!partition.startsWith('aws') || (service !== 'iam' && service !== 'sts') || region !== '' || hasWildcard(account)) return undefined
  if (resource === 'root' || resource === '*') return { type: 'account', account }
  const [first, last] = [resource.indexOf('/'), resource.lastIndexOf('/')]
  const [type, rest] = [resource.slice(0, Math.max(first, 0)), resource.slice(first + 1)]
  if (resource.endsWith('/') || resource.includes('${')) return undefined
  // AWS names a session under sts, Ceph under iam.
  if (type === 'assumed-role') {
    const isWhole = last > first ? rest.indexOf('/') === rest.lastIndexOf('/') : rest.includes('*')
    return isWhole ? { type: 'session', account, pattern: new Pattern(rest) } : undefined
  }
  if (service !== 'iam' || (hasWildcard(rest) && resource !== 'user/*')) return undefined
  if (type === 'oidc-provider') return { type: 'provider', name: rest }
  return type === 'user' || type === 'role'
    ? { type, account, path: resource.slice(first, last + 1), name: resource.slice(last + 1) }
    : undefined
}

/** Undefined for a form that the gateway cannot evaluate. */
function principalOf(kind: string, given: string): Principal | undefined {
  // A provider is registered without the slash that ends some issuers' URLs.
  const value = kind === 'Federated' ? trimTrailing(given, '/') : given
  if (value.startsWith('arn:')) {
    const principal = principalOfArn(value)
    return kind === (principal?.type === 'provider' ? 'Federated' : 'AWS') ? principal : undefined
  }
  if (hasWildcard(value)) return undefined
  if (kind === 'CanonicalUser') return { type: 'canonical', name: value }
  if (kind === 'Service') return /^[a-z0-9.-]+$/.test(value) ? { type: 'service', name: value } : undefined
  if (kind === 'Federated') return /\s|:\/\//.test(value) ? undefined : { type: 'provider', name: value }
  // An account ID, or the uid of a standalone user.
  return kind === 'AWS' && !/[/\s]/.test(value) ? { type: 'account', account: value } : undefined
}

const invalid = (why: string): PolicyError => new PolicyError(`Invalid principal in policy: ${why}`)

/** @param federated whether identity providers are allowed, which is the case only in a trust policy. @throws PolicyError. */
export function parsePrincipals(value: unknown, not: boolean, federated: boolean): Principals {
  if (value === '*') return { not, anybody: true, named: [] }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalid('the principal must be "*" or an object')
  const named: Principal[] = []
  let anybody = false
  for (const [kind, given] of Object.entries(value)) {
    const list: unknown[] = Array.isArray(given) ? given : [given]
    if (list.length === 0) throw invalid(`the list for ${quote(kind)} is empty`)
    for (const one of list) {
      if (typeof one !== 'string' || one === '') throw invalid(`a value for ${quote(kind)} is empty or is not a string`)
      if (kind === 'AWS' && one === '*') {
        anybody = true
        continue
      }
      const principal = principalOf(kind, one)
      if (!principal) throw invalid(`the value ${quote(one)} is not supported for ${quote(kind)}`)
      if (principal.type === 'provider' && !federated)
        throw invalid("Federated can be used only in a role's trust policy; specify the role instead")
      named.push(principal)
    }
  }
  if (named.length === 0 && !anybody) throw invalid('the principal is empty')
  return { not, anybody, named }
}

/**
 * How an ambiguous principal is matched. `broad` includes every requester that it may refer to. `narrow` includes only requesters that it
 * certainly refers to. `direct` is like `narrow`, but an account includes only its root, because naming an account only delegates to the
 * policies of its users and roles. `exact` includes only a user or a session that is named without a wildcard.
 */
export type MatchMode = 'broad' | 'narrow' | 'direct' | 'exact'

/** As in Ceph, a user of an account also keeps the names that it has, or had before it joined the account, as a standalone user. */
function isNamedByUid(principal: Principal, { uid = '', subuser, path }: RequesterIdentity, reading: MatchMode, budget: Budget): boolean {
  if (principal.type !== 'account' && (principal.type !== 'user' || principal.name === '*')) return false
  const { account } = principal
  // Other account fields stand for a namespace or for another account, which may have a namesake.
  const isOwn = account === uid || account === accountIdOf(uid)
  if (!isOwn && (principal.type === 'account' || (account !== '' && account !== tenantOf(uid)))) return false
  return isNamed(principal, { uid, subuser, path, admin: false }, reading, budget)
}

function isNamed(principal: Principal, who: RequesterIdentity, reading: MatchMode, budget: Budget): boolean {
  const { uid, role, subuser, accountId } = who
  if (uid === undefined) return principal.type === 'service' && principal.name === who.service
  // A role trusts only the providers of its own namespace, so the account in the provider's ARN does not matter.
  if (who.provider !== undefined) return principal.type === 'provider' && who.provider.endsWith(`:oidc-provider/${principal.name}`)
  if (accountId !== undefined && !role && isNamedByUid(principal, who, reading, budget)) return true
  const isBroad = reading === 'broad'
  const [owner, tenant] = [ownerIdOf(who) as string, tenantOf(uid)]
  const isOwner = (account: string): boolean => account === owner || account === accountIdOf(owner)
  /** Whether an ARN's account field is the namespace of the requester. Only a Deny applies the shared namespace to accounts and tenants. */
  const isNamespace = (account: string): boolean => (accountId === undefined && account === tenant) || (account === '' && isBroad)
  const isUser = (name: string, of = who.name ?? uid): boolean =>
    !role && (name === of || (subuser !== undefined && name === `${of}:${subuser}`))
  /** An account ID in the ARN of a user or a role distinguishes namesakes only if the requester is in an account with its own namespace. */
  const isInAccount = (account: string): boolean =>
    isOwner(account) || isNamespace(account) || (accountId === undefined && (isBroad || (role !== undefined && account === '')))
  switch (principal.type) {
    case 'account': {
      const { account } = principal
      if (reading === 'exact') return false
      // IAM's callers choose the names of their users, so such a name must not stand for an account or a tenant in an Allow.
      if (accountId === undefined && (who.rootUid === undefined || isBroad) && isUser(account)) return true
      if (role && isBroad && (account === role.id || account === `${role.id}:${role.session}`)) return true
      return (isOwner(account) || isNamespace(account)) && (reading !== 'direct' || isRoot(who))
    }
    case 'canonical': {
      if (reading === 'exact') return false
      const isDelegated = isBroad || (reading === 'narrow' && arnAccount(who) !== '')
      return (!role && principal.name === uid) || (principal.name === owner && (isRoot(who) || isDelegated))
    }
    case 'session': {
      const { account, pattern } = principal
      if (!role || !isInAccount(account) || (reading === 'exact' && hasWildcard(pattern.source))) return false
      return pattern.matches(`${role.name}/${role.session}`, undefined, budget)
    }
    case 'user':
    case 'role': {
      const { type, account, path, name } = principal
      if (name === '*') return !role && reading !== 'exact' && (isOwner(account) || isNamespace(account))
      // Names are unique across all paths, so the path may be omitted.
      if (!isBroad && path !== '/' && path !== (role ?? who).path) return false
      if (type === 'role') return reading !== 'exact' && name === role?.name && isInAccount(account)
      if (tenant !== '' && accountId === undefined)
        return isUser(name) ? account === '' || isInAccount(account) : isUser(`${tenant}$${name}`) && account === tenant
      return isUser(name) && isInAccount(account)
    }
    default:
      return false
  }
}

/** Whether the element includes the requester. An exemption by NotPrincipal is always matched narrowly. @throws EvaluationError. */
export const includes = ({ not, anybody, named }: Principals, who: RequesterIdentity, reading: MatchMode, budget: Budget): boolean =>
  ((anybody && reading !== 'exact') || named.some((one) => isNamed(one, who, not ? 'narrow' : reading, budget))) !== not

/** Whether the element names a fixed set of users and roles, as opposed to every authenticated user. */
export const isFixed = ({ not, anybody, named }: Principals): boolean =>
  !not &&
  !anybody &&
  named.every((one) => {
    if (!('account' in one) || one.account !== '') return true
    if (one.type === 'session') return !hasWildcard(one.pattern.source.split('/')[0] as string)
    return one.type !== 'account' && one.name !== '*'
  })
