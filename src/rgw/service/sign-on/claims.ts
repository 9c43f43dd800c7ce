// Reads the claims of a verified token: the names of the user's policies, and the values that policies can test.
import { claimNameOf, type OpenIdProvider } from '../../access/openid.ts'
import { jwtClaims } from '../../access/policies/condition-keys.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { isObject } from '../../common/json.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { SignOn } from '../../storage/identities/users.ts'

/** The claims of a token whose signature, issuer, audience and expiry have been verified. */
export type VerifiedClaims = Readonly<Record<string, unknown>>

/** The scopes that the server has requested for a token, and the others that the provider offers. */
export interface Scopes {
  readonly requested: readonly string[]
  readonly others: readonly string[]
}

/** The user's record holds the claims. */
const CLAIMS_MAX_BYTES = 128 << 10
const LISTED_MAX = 40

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
 * because the administrator of one subtree could then name any policy.
 */
export function policiesInClaim(provider: OpenIdProvider, claims: VerifiedClaims, exists: (name: string) => boolean): string[] {
  const claim = policyClaimOf(provider, claims)
  const partsOf = (text: string): string[] => (Array.isArray(claim) && text.startsWith('/') ? [] : text.split(','))
  const names = claimTexts(claim).flatMap((text) => [text, ...partsOf(text)].map((name) => name.trim()))
  return [...new Set(names)].flatMap((name) => [name, name.replace(/^\//, '')].find(exists) ?? [])
}

/** Entra ID omits the groups of a user who has more than 200, and says so in another claim. */
export function isClaimWithheld(provider: OpenIdProvider, claims: VerifiedClaims): boolean {
  const name = claimNameOf(provider)
  const isElsewhere = Object.hasOwn(Object(claims['_claim_names']), name) || (name === 'groups' && Boolean(claims['hasgroups']))
  return isElsewhere && policyClaimOf(provider, claims) === undefined
}

const listed = (names: readonly string[]): string => names.slice(0, LISTED_MAX).join(', ')

function whyUnnamed(claim: string, value: unknown): string {
  const texts = claimTexts(value).filter(Boolean)
  if (texts.length === 0)
    return [value].flat().some(isObject)
      ? `The claim ${claim} holds objects instead of names. Make the identity provider send a list of texts, or set CLAIM_NAME to the path of one.`
      : `The claim ${claim} is empty. Give the user a group or role at the identity provider.`
  const ofPaths = texts.some((text) => text.includes('/'))
    ? ' A full group path must match as a whole, with or without its first slash.'
    : ''
  return `The claim ${claim} names ${quote(texts.join(', '))}, but no such policy exists. Create a policy with one of these names, in the same case.${ofPaths}`
}

function whyMissing(claim: string, { usesUserInfo }: OpenIdProvider, claims: VerifiedClaims, scopes: Scopes | undefined): string {
  const ofScopes = !scopes
    ? 'request the token with the scope that carries the claim'
    : `add the claim's scope to SCOPES (requested: ${listed(scopes.requested)}${scopes.others.length > 0 ? `; also offered: ${listed(scopes.others)}` : ''})`
  const remedies = [
    'give the user a group or role at the provider',
    ofScopes,
    ...(usesUserInfo ? [] : ['set CLAIM_USERINFO=on if the claim is only in UserInfo']),
    'or set CLAIM_NAME to another claim',
  ]
  return `The identity provider sent no policy in the claim ${claim}. It sent the claims ${listed(Object.keys(claims))}. To correct this, ${remedies.join(', ')}.`
}

/** @param scopes undefined if a client has requested the token. */
export function noPolicy(provider: OpenIdProvider, claims: VerifiedClaims, scopes: Scopes | undefined): ServiceError {
  const [claim, value] = [quote(claimNameOf(provider)), policyClaimOf(provider, claims)]
  const cause = isClaimWithheld(provider, claims)
    ? `The identity provider has omitted the claim ${claim}, because the user has too many groups. Make it send only the groups that are assigned to the application, or use app roles and CLAIM_NAME=roles.`
    : value === undefined
      ? whyMissing(claim, provider, claims, scopes)
      : whyUnnamed(claim, value)
  return refused(`This user has no policy. ${cause} Ask an administrator for access.`)
}
