// Principals: ARNs of users, roles and their sessions, and the Principal element of a policy, which names some of them.
//
// ARNs have no account here, and every user is an account of its own. Where a principal is ambiguous (another account number, another path),
// a Deny reads it broadly and an Allow narrowly.
import { trimTrailing } from '../../base/mod.ts'
import type { Budget } from './budget.ts'
import { arnParts, Pattern } from './pattern.ts'
import type { Policy } from './policy.ts'
import { PolicyError, quote } from './policy-error.ts'

export interface Tag {
  readonly name: string
  readonly value: string
}

/** What temporary credentials tell about their origin. */
export interface TokenInfo {
  readonly issuedMs: number
  /** The ARN of the identity provider, for the session of a web identity. */
  readonly provider?: string | undefined
  /** That identity's claims, by PROVIDER:CLAIM in lower case. */
  readonly claims?: ReadonlyMap<string, readonly string[]> | undefined
}

/** Who sends a request. */
export interface Requester {
  /** Whose are the buckets and objects that it makes; undefined: it has not signed. */
  readonly uid: string | undefined
  /** The user's IAM path; undefined: '/'. */
  readonly path?: string | undefined
  /** May do everything in buckets of others that no policy denies. */
  readonly admin: boolean
  /** Set: it acts in a role, and may do what the role may; what its user owns gives it nothing. */
  readonly role?: { readonly name: string; readonly path?: string; readonly id: string; readonly session: string } | undefined
  /** Set: a provider of web identities vouches for it; the provider's ARN. */
  readonly provider?: string | undefined
  /** Set: the gateway itself asks, under this name of a service of AWS's. */
  readonly service?: string | undefined
  /** One of the user's names under its own. */
  readonly subuser?: string | undefined
  /** The access key of the subuser, if it signs with one. */
  readonly subuserKey?: string | undefined
  /** The tags of its role, or else of its user. */
  readonly tags?: readonly Tag[] | undefined
  /** Set: it signs with temporary credentials. */
  readonly token?: TokenInfo | undefined
  /** What it is allowed and denied wherever it goes. */
  readonly policies: readonly Policy[]
  /** Each must allow a thing, too, where a session was opened with them. */
  readonly sessionPolicies?: readonly Policy[] | undefined
}

/** The only service that makes requests here: the gateway itself, when it delivers access logs. */
export const LOG_SERVICE = 'logging.s3.amazonaws.com'
export const PROVIDER_ARN = 'arn:aws:iam:::oidc-provider/'
export const userArn = (uid: string, path = '/'): string => `arn:aws:iam:::user${path}${uid}`
export const roleArn = (name: string, path = '/'): string => `arn:aws:iam:::role${path}${name}`
export const sessionArn = (role: string, session: string): string => `arn:aws:sts:::assumed-role/${role}/${session}`
/** Undefined for one who has not signed. */
export const arnOf = ({ uid, path, role }: Requester): string | undefined =>
  role ? sessionArn(role.name, role.session) : uid === undefined ? undefined : userArn(uid, path)

/** An empty `account` stands for every account. */
export type Principal =
  | { readonly type: 'account'; readonly account: string }
  | { readonly type: 'user' | 'role'; readonly account: string; readonly path: string; readonly name: string }
  | { readonly type: 'session'; readonly account: string; readonly pattern: Pattern }
  | { readonly type: 'canonical' | 'provider' | 'service'; readonly name: string }

export interface Principals {
  /** NotPrincipal. */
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
  // An account's number, or a user's id, which stands for an account here.
  return kind === 'AWS' && !/[/\s]/.test(value) ? { type: 'account', account: value } : undefined
}

const invalid = (why: string): PolicyError => new PolicyError(`Invalid principal in policy: ${why}`)

/** @param federated whether identity providers may be named: they sign in only through a role's trust policy. @throws PolicyError. */
export function parsePrincipals(value: unknown, not: boolean, federated: boolean): Principals {
  if (value === '*') return { not, anybody: true, named: [] }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalid('it must be "*" or an object')
  const named: Principal[] = []
  let anybody = false
  for (const [kind, given] of Object.entries(value)) {
    const list: unknown[] = Array.isArray(given) ? given : [given]
    if (list.length === 0) throw invalid(`${quote(kind)} is empty`)
    for (const one of list) {
      if (typeof one !== 'string' || one === '') throw invalid(`${quote(kind)} must hold strings that are not empty`)
      if (kind === 'AWS' && one === '*') {
        anybody = true
        continue
      }
      const principal = principalOf(kind, one)
      if (!principal) throw invalid(`${quote(kind)} with ${quote(one)} is not supported`)
      if (principal.type === 'provider' && !federated) throw invalid("Federated belongs in a role's trust policy; name the role here")
      named.push(principal)
    }
  }
  if (named.length === 0 && !anybody) throw invalid('it is empty')
  return { not, anybody, named }
}

/**
 * `broad`: whoever may be meant. `narrow`: only who is certainly meant.
 * `direct`: as narrow, but an account does not stand for sessions of roles. Naming an account only delegates to their own policies.
 */
export type MatchMode = 'broad' | 'narrow' | 'direct'

function isNamed(principal: Principal, who: Requester, reading: MatchMode, budget: Budget): boolean {
  const { uid, role, subuser } = who
  if (uid === undefined) return principal.type === 'service' && principal.name === who.service
  if (who.provider !== undefined) return principal.type === 'provider' && `${PROVIDER_ARN}${principal.name}` === who.provider
  const isBroad = reading === 'broad'
  const isOwnName = (name: string): boolean => !role && (name === uid || (subuser !== undefined && name === `${uid}:${subuser}`))
  const isOwnAccount = (account: string): boolean => account === '' || account === uid
  switch (principal.type) {
    case 'account': {
      const { account } = principal
      if (!role) return account === '' || isOwnName(account)
      return (
        (reading !== 'direct' && isOwnAccount(account)) || (isBroad && (account === role.id || account === `${role.id}:${role.session}`))
      )
    }
    case 'canonical':
      return principal.name === uid && (!role || isBroad)
    case 'session':
      if (!role || !(isBroad || isOwnAccount(principal.account))) return false
      return principal.pattern.matches(`${role.name}/${role.session}`, undefined, budget)
    case 'user':
    case 'role': {
      const { type, account, path, name } = principal
      if (name === '*') return !role && isOwnAccount(account)
      if (type === 'role' ? name !== role?.name : !isOwnName(name)) return false
      // Names are unique whatever the path, so the path may be left out.
      return isBroad || (isOwnAccount(account) && (path === '/' || path === (role ?? who).path))
    }
    default:
      return false
  }
}

/** Whether a statement speaks of this requester. An exemption by NotPrincipal is always read narrowly. @throws EvaluationError. */
export const includes = ({ not, anybody, named }: Principals, who: Requester, reading: MatchMode, budget: Budget): boolean =>
  (anybody || named.some((one) => isNamed(one, who, not ? 'narrow' : reading, budget))) !== not

/** Whether it names a fixed set of users and roles, and not everyone who can sign. */
export const isFixed = ({ not, anybody, named }: Principals): boolean =>
  !not &&
  !anybody &&
  named.every((one) => {
    if (!('account' in one) || one.account !== '') return true
    if (one.type === 'session') return !hasWildcard(one.pattern.source.split('/')[0] as string)
    return one.type !== 'account' && one.name !== '*'
  })
