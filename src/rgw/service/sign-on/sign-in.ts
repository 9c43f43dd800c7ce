// A sign-in through an identity provider, for the dashboard and for STS. Each subject has an ordinary user in the root user's account, which
// holds the policies and claims of its latest sign-in. Its access keys are service accounts of that user, so they follow its rights.
import { hash } from 'node:crypto'
import { unless } from '../../../base/mod.ts'
import { type Membership, tenantOf } from '../../access/accounts.ts'
import { claimNameOf, fingerprintOf, type OpenIdProvider } from '../../access/openid.ts'
import { jwtClaims } from '../../access/policies/condition-keys.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { ServiceError } from '../../common/service-error.ts'
import type { Session } from '../../storage/identities/sessions.ts'
import { type SignOn, type User, uniqueIdOf } from '../../storage/identities/users.ts'
import { checkCallerActive } from '../calls/suspension.ts'
import { asOperator } from '../identities/administration.ts'
import { policyArnsOf, rootAccountOf } from '../identities/root-account.ts'
import type { Store } from '../store.ts'
import { grantOf } from './validity.ts'

/** The claims of a token whose signature, issuer, audience and expiry have been verified. */
export type VerifiedClaims = Readonly<Record<string, unknown>>

/** The session token carries the claims in every request. */
const CLAIMS_MAX_BYTES = 8 << 10
const NAME_MAX = 256

const refused = (message: string): ServiceError => new ServiceError('AccessDenied', message, 403)
export const claimTexts = (value: unknown): string[] =>
  (Array.isArray(value) ? value : [value]).filter((one) => ['string', 'number', 'boolean'].includes(typeof one)).map(String)

/** An empty claim counts as missing. As a variable it would turn `home-${jwt:name}*` into every user's folder. */
function keptClaims(claims: VerifiedClaims): SignOn['claims'] {
  const all = jwtClaims.map((name) => [name, claimTexts(claims[name]).filter(Boolean)] as const)
  const kept = Object.fromEntries(all.filter(([, values]) => values.length > 0))
  if (Buffer.byteLength(JSON.stringify(kept)) <= CLAIMS_MAX_BYTES) return kept
  throw refused(`The user's claims exceed the limit of ${CLAIMS_MAX_BYTES} bytes. Make the identity provider send fewer groups.`)
}

function policyNamesOf(provider: OpenIdProvider, claims: VerifiedClaims): readonly string[] {
  return (
    provider.rolePolicies ??
    claimTexts(claims[claimNameOf(provider)]).flatMap((text) => text.split(',').flatMap((name) => name.trim() || []))
  )
}

function noPolicy(provider: OpenIdProvider, claims: VerifiedClaims): ServiceError {
  const [claim, names] = [quote(claimNameOf(provider)), policyNamesOf(provider, claims)]
  const cause =
    names.length > 0
      ? `The claim ${claim} names ${quote(names.join(', '))}, but no such policy exists.`
      : `The identity provider sent no policy in the claim ${claim}. It sent the claims ${Object.keys(claims).slice(0, 40).join(', ')}. A claim that is only in UserInfo needs the setting CLAIM_USERINFO.`
  return refused(`This user has no policy. ${cause} Ask an administrator for access.`)
}

/** A claim often lists groups, most of which are not policies. A role's missing policy is a mistake, and could have held a Deny. */
async function grantedPolicies(store: Store, account: Membership, provider: OpenIdProvider, claims: VerifiedClaims): Promise<string[]> {
  const arns = await policyArnsOf(store, account)
  const missing = provider.rolePolicies?.find((name) => !arns.has(name))
  if (missing !== undefined) throw refused(`The provider's role names the policy ${quote(missing)}, which does not exist. Create it first.`)
  return [...new Set(policyNamesOf(provider, claims).flatMap((name) => arns.get(name) ?? []))].sort()
}

/** Returns the name by which people know a user. */
function signOnName({ claims }: SignOn): string {
  const [name = '?'] = ['preferred_username', 'email', 'name', 'sub'].flatMap((claim) => claims[claim] ?? [])
  return name
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, NAME_MAX)
    .toWellFormed()
}

/** @throws ServiceError AccessDenied. */
export async function signIn(store: Store, provider: OpenIdProvider, claims: VerifiedClaims) {
  const { root, membership } = await rootAccountOf(store, store.signOn?.rootKey ?? '')
  const nowMs = store.context.env.clock.now()
  const signOn: SignOn = {
    settings: fingerprintOf(provider),
    policies: await grantedPolicies(store, membership, provider, claims),
    claims: keptClaims(claims),
    issuedMs: typeof claims['iat'] === 'number' ? Math.max(0, Math.floor(Math.min(claims['iat'], nowMs / 1000))) * 1000 : 0,
    confirmedMs: nowMs,
  }
  // Only the subject is stable, and only the provider controls it.
  const name = `sso-${hash('sha256', JSON.stringify([claims['iss'], provider.clientId, claims['sub']])).slice(0, 32)}`
  const tenant = tenantOf(root.uid)
  const uid = tenant ? `${tenant}$${name}` : name
  const admin = asOperator(store)
  const isKnown = (await store.users.find(uid)) !== undefined
  // A token for another audience, such as an access token, often lacks the claim although the user still has the policies.
  const mayWithdraw = isKnown && claimTexts(claims['aud']).includes(provider.clientId)
  if (signOn.policies.length === 0 && !mayWithdraw) throw noPolicy(provider, claims)
  if (!isKnown) await unless(admin.createUser({ uid, displayName: name, keyless: true, signOn, ...membership }), 'EEXIST')
  const user = await admin.updateUser(uid, async (before) => afterSignIn(before, signOn))
  if (signOn.policies.length === 0) throw noPolicy(provider, claims)
  await checkCallerActive(store.users, user, await store.requesters.ofUser(user))
  const session: Omit<Session, 'expiresMs'> = { uid, userId: uniqueIdOf(user), signOn: { grant: grantOf(signOn), claims: signOn.claims } }
  return { user, session }
}

/** Replaces the policies and claims of the previous sign-in. */
function afterSignIn(user: User, signOn: SignOn): User {
  const before = user.signOn
  if (!before) throw refused(`The user ${user.uid} was not created by single sign-on. An administrator must remove it first.`)
  if (signOn.issuedMs < before.issuedMs) {
    if (grantOf(signOn) === grantOf(before)) return user
    throw refused("A newer token has changed this user's policies. Get a new token from the identity provider.")
  }
  // In an account, the display name is the IAM name, which a user must not be able to choose.
  return { ...user, signOn, displayName: user.accountId === undefined ? signOnName(signOn) : user.displayName }
}
