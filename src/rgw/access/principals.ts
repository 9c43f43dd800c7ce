// Principals: ARNs of users, roles and their sessions, and the Principal element of a policy, which names some of them.
import { Pattern } from './pattern.ts'
import type { Policy } from './policy.ts'
import { PolicyError } from './policy-error.ts'

/** Who sends a request. */
export interface Requester {
  /** Whose are the buckets and objects that it makes; undefined: it has not signed. */
  readonly uid: string | undefined
  /** May do everything in buckets of others that no policy denies. */
  readonly admin: boolean
  /** Set: it acts in a role, and may do what the role may; what its user owns gives it nothing. */
  readonly role?: { readonly name: string; readonly id: string; readonly session: string } | undefined
  /** Set: a provider of web identities vouches for it; the provider's ARN. */
  readonly provider?: string | undefined
  /** Set: the gateway itself asks, under this name of a service of AWS's. */
  readonly service?: string | undefined
  /** One of the user's names under its own. */
  readonly subuser?: string | undefined
  /** What it is allowed and denied wherever it goes. */
  readonly policies: readonly Policy[]
  /** Each must allow a thing, too, where a session was opened with them. */
  readonly sessionPolicies?: readonly Policy[] | undefined
}

export const userArn = (uid: string): string => `arn:aws:iam:::user/${uid}`
export const roleArn = (name: string, path = '/'): string => `arn:aws:iam:::role${path}${name}`
export const sessionArn = (role: string, session: string): string => `arn:aws:sts:::assumed-role/${role}/${session}`
/** Undefined for one who has not signed. */
export const arnOf = ({ uid, role }: Requester): string | undefined =>
  role ? sessionArn(role.name, role.session) : uid === undefined ? undefined : userArn(uid)

const kindOf = ({ uid, role }: Requester): string => (role ? 'AssumedRole' : uid === undefined ? 'Anonymous' : 'User')
/** What conditions may ask of whoever sends a request, by a key in lower case. */
export function principalKey(who: Requester, name: string): string | undefined {
  const { uid, role } = who
  if (name === 'aws:username') return role ? undefined : uid
  if (name === 'aws:userid') return role ? `${role.id}:${role.session}` : uid
  if (name === 'aws:principalarn') return role ? roleArn(role.name) : arnOf(who)
  if (name === 'aws:principaltype') return kindOf(who)
  if (name === 'aws:principalaccount') return uid
  return name === 'aws:principalisawsservice' || name === 'aws:viaawsservice' ? 'false' : undefined
}

export interface Principals {
  /** NotPrincipal. */
  readonly not: boolean
  readonly anybody: boolean
  /** Kind (AWS, CanonicalUser, Federated, Service) and value. */
  readonly named: readonly (readonly [kind: string, value: string])[]
}

const kinds = new Set(['AWS', 'CanonicalUser', 'Federated', 'Service'])
const PRINCIPAL_ARN =
  /^arn:aws[a-z-]*:(iam|sts)::([^:]*):(root|(?:user|role|assumed-role|federated-user|oidc-provider|saml-provider|group)\/.+|\*)$/

const invalid = (): PolicyError => new PolicyError('Invalid principal in policy')

/** @throws PolicyError. */
export function parsePrincipals(value: unknown, not: boolean): Principals {
  if (value === '*') return { not, anybody: true, named: [] }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw invalid()
  const named: [string, string][] = []
  for (const [kind, given] of Object.entries(value)) {
    const list: unknown[] = Array.isArray(given) ? given : [given]
    if (!kinds.has(kind) || list.length === 0) throw invalid()
    for (const one of list) {
      if (typeof one !== 'string' || one === '') throw invalid()
      // An ARN, an account's number, or a user's id, which stands for an account here.
      if (kind === 'AWS' && one.startsWith('arn:') && !PRINCIPAL_ARN.test(one)) throw invalid()
      if (kind === 'AWS' && one !== '*' && !one.startsWith('arn:') && /[*?/\s]/.test(one)) throw invalid()
      named.push([kind, one])
    }
  }
  if (named.length === 0) throw invalid()
  return { not, anybody: named.some(([kind, one]) => kind === 'AWS' && one === '*'), named }
}

/** A user has no account beside itself: ARNs name none, or the user. */
const isAccountOf = (account: string, uid: string): boolean => account === '' || account === uid

function isNamed([kind, value]: readonly [string, string], who: Requester): boolean {
  const { uid, role } = who
  if (uid === undefined) return kind === 'Service' && value === who.service
  if (who.provider !== undefined) return kind === 'Federated' && value.replace(/^arn:[^:]*:iam::[^:]*:/, 'arn:aws:iam:::') === who.provider
  if (kind === 'CanonicalUser') return !role && value === uid
  if (kind !== 'AWS') return false
  const found = PRINCIPAL_ARN.exec(value)
  if (!found) return value === uid
  const [, service, account = '', name = ''] = found
  if (name === 'root') return account === '' || account === uid
  if (!isAccountOf(account, uid)) return false
  if (name === '*') return true
  const slash = name.indexOf('/')
  const [type, rest] = [name.slice(0, slash), name.slice(slash + 1)]
  if (service === 'sts') return type === 'assumed-role' && role !== undefined && new Pattern(rest).matches(`${role.name}/${role.session}`)
  if (type === 'role') return role !== undefined && rest.split('/').at(-1) === role.name
  return type === 'user' && !role && (rest === uid || rest === '*' || (who.subuser !== undefined && rest === `${uid}:${who.subuser}`))
}

/** Whether a statement speaks of this requester. */
export const includes = ({ not, anybody, named }: Principals, who: Requester): boolean =>
  (anybody || named.some((one) => isNamed(one, who))) !== not
