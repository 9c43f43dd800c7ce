// Reads the claims of a verified token: the names of the user's policies, and the values that policies can test.
import { claimNameOf, type OpenIdProvider } from '../../access/openid.ts'
import { jwtClaims } from '../../access/policies/condition-keys.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { isObject } from '../../common/json.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { SignOn } from '../../storage/identities/users.ts'

/** The claims of a token whose signature, issuer, audience and expiry have been verified. */
export type VerifiedClaims = Readonly<Record<string, unknown>>

/** The session token carries the claims in every request. */
const CLAIMS_MAX_BYTES = 8 << 10

export const refused = (message: string): ServiceError => new ServiceError('AccessDenied', message, 403)
export const claimTexts = (value: unknown): string[] =>
  (Array.isArray(value) ? value : [value]).filter((one) => ['string', 'number', 'boolean'].includes(typeof one)).map(String)

/** An empty claim counts as missing. As a variable it would turn `home-${jwt:name}*` into every user's folder. */
export function keptClaims(claims: VerifiedClaims): SignOn['claims'] {
  const all = jwtClaims.map((name) => [name, claimTexts(claims[name]).filter(Boolean)] as const)
  const kept = Object.fromEntries(all.filter(([, values]) => values.length > 0))
  if (Buffer.byteLength(JSON.stringify(kept)) <= CLAIMS_MAX_BYTES) return kept
  throw refused(`The user's claims exceed the limit of ${CLAIMS_MAX_BYTES} bytes. Make the identity provider send fewer groups.`)
}

/** Returns the value of the claim that names the policies, or undefined. A name such as realm_access.roles can also be a path. */
export function policyClaimOf(provider: OpenIdProvider, claims: VerifiedClaims): unknown {
  const member = (parent: unknown, name: string): unknown => (isObject(parent) && Object.hasOwn(parent, name) ? parent[name] : undefined)
  const name = claimNameOf(provider)
  return member(claims, name) ?? name.split('.').reduce<unknown>(member, claims) ?? undefined
}

/**
 * Returns the existing policies that the claim names. As in MinIO, a text is a list of names with commas, but it can also be one name, as
 * LDAP's are. Keycloak begins a group's path with a slash, which the policy's name can omit. A part of a path never matches,
 * because whoever manages one subtree could then name any policy.
 */
export function policiesInClaim(provider: OpenIdProvider, claims: VerifiedClaims, exists: (name: string) => boolean): string[] {
  const claim = policyClaimOf(provider, claims)
  const partsOf = (text: string): string[] => (Array.isArray(claim) && text.startsWith('/') ? [] : text.split(','))
  const names = claimTexts(claim).flatMap((text) => [text, ...partsOf(text)].map((name) => name.trim()))
  return [...new Set(names)].flatMap((name) => [name, name.replace(/^\//, '')].find(exists) ?? [])
}

export function noPolicy(provider: OpenIdProvider, claims: VerifiedClaims): ServiceError {
  const [claim, names] = [quote(claimNameOf(provider)), claimTexts(policyClaimOf(provider, claims))]
  const cause =
    names.length > 0
      ? `The claim ${claim} names ${quote(names.join(', '))}, but no such policy exists.`
      : `The identity provider sent no policy in the claim ${claim}. It sent the claims ${Object.keys(claims).slice(0, 40).join(', ')}. A claim that is only in UserInfo needs the setting CLAIM_USERINFO.`
  return refused(`This user has no policy. ${cause} Ask an administrator for access.`)
}
