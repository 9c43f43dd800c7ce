// A sign-in through an identity provider, for the dashboard and for STS. Each subject has an ordinary user in the root user's account, which
// holds the policies and claims of its latest sign-in. Its access keys are service accounts of that user, so they follow its rights.
//
// Every check comes before the write, so a refused sign-in changes nothing. The one exception is the provider's own statement that it has
// shut a known user out: it names no policy, or it has taken rights away and a Deny bars the sign-in. That ends the user's rights.
import { hash } from 'node:crypto'
import { unless } from '../../../base/mod.ts'
import { type Membership, tenantOf } from '../../access/accounts.ts'
import { fingerprintOf, type OpenIdProvider, wordsInRole } from '../../access/openid.ts'
import { builtInPolicies } from '../../access/policies/built-in.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { quote } from '../../access/policies/policy-error.ts'
import { policyName } from '../../storage/identities/policy-names.ts'
import type { Session } from '../../storage/identities/sessions.ts'
import { anonymous, type SignOn, type User, uniqueIdOf } from '../../storage/identities/users.ts'
import { checkCallerActive } from '../calls/suspension.ts'
import { asOperator } from '../identities/administration.ts'
import type { Caller } from '../identities/caller.ts'
import { policyArnsOf, rootAccountOf } from '../identities/root-account.ts'
import type { Store } from '../store.ts'
import {
  claimTexts,
  isClaimWithheld,
  keptClaims,
  noPolicy,
  policiesInClaim,
  policyClaimOf,
  refused,
  type Scopes,
  type VerifiedClaims,
} from './claims.ts'
import { permitSignIn, type SessionWish, SignInBarred } from './denial.ts'
import { grantOf, splitClaims } from './validity.ts'

const NAME_MAX = 256

export interface SignInRequest extends Pick<Caller, 'id' | 'peer' | 'headers' | 'region'> {
  readonly provider: OpenIdProvider
  readonly claims: VerifiedClaims
  /** Set if the server has requested the token, so that a missing claim is not a client's omission. */
  readonly scopes?: Scopes
  readonly wish: SessionWish
  /** Returns the session policies. It throws to refuse the sign-in. */
  limitsFor?(user: User): Promise<Pick<Session, 'policies' | 'policyArns'>>
}

export interface SignedIn {
  readonly user: User
  readonly requester: Requester
  readonly session: Omit<Session, 'expiresMs'>
  readonly seconds: number
}

/**
 * A claim often lists groups, most of which are not policies. A role's missing policy is a mistake, and could have held a Deny. A granted
 * policy cannot be deleted, so if one is missing, it has been lost. It stays granted while the claim names it, and denies everything.
 */
async function grantedPolicies(store: Store, account: Membership, { provider, claims }: SignInRequest, known?: User): Promise<string[]> {
  const existing = await policyArnsOf(store, account)
  const isList = (entry: string): boolean => !existing.has(entry) && wordsInRole(entry).every((word) => existing.has(word))
  const ofRole = provider.rolePolicies?.flatMap((entry) => (isList(entry) ? wordsInRole(entry) : entry))
  const missing = ofRole?.find((name) => !existing.has(name))
  if (missing !== undefined) throw refused(`The provider's role names the policy ${quote(missing)}, which does not exist. Create it first.`)
  const arns = new Map(existing)
  for (const arn of known?.signOn?.policies ?? []) {
    const current = existing.get(policyName(arn))
    // A built-in policy does not stand in for the lost policy that had replaced it.
    if (current === undefined || builtInPolicies.has(current)) arns.set(policyName(arn), arn)
  }
  const names = ofRole ?? policiesInClaim(provider, claims, (name) => arns.has(name))
  return [...new Set(names.flatMap((name) => arns.get(name) ?? []))].sort()
}

/** Returns the name by which people know a user. */
function signOnName({ claims }: SignOn): string {
  const [name = '?'] = ['preferred_username', 'email', 'name', 'sub'].flatMap((claim) => claims[claim] ?? [])
  return name
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, NAME_MAX)
    .toWellFormed()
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

/** A provider omits a claim whose scope was not requested, and a token for another audience often lacks it too. */
function provesPolicies({ provider, claims, scopes }: SignInRequest): boolean {
  if (!claimTexts(claims['aud']).includes(provider.clientId) || isClaimWithheld(provider, claims)) return false
  return scopes !== undefined || policyClaimOf(provider, claims) !== undefined
}

/** Whether a refused token shows that the provider has suspended its user. The rights of the previous sign-in must not outlast that. */
function isSuspension(error: unknown, { policies: before }: SignOn, { policies: now }: SignOn): boolean {
  if (!(error instanceof SignInBarred)) return false
  return before.some((arn) => !now.includes(arn)) || (error.isGeneral && now.length > before.length)
}

/** Decides a sign-in for the user as it would be afterwards. @throws ServiceError, S3Error UserSuspended. */
async function admit(store: Store, request: SignInRequest, user: User, signOn: SignOn): Promise<SignedIn> {
  const requester = { ...(await store.requesters.ofUser(user)), jwt: signOn.claims }
  await checkCallerActive(store.users, user, requester)
  const seconds = permitSignIn({ ...request, store, user, requester, grant: undefined }, request.wish)
  const identity = { uid: user.uid, userId: uniqueIdOf(user), signOn: { grant: grantOf(signOn), claims: splitClaims(signOn).inToken } }
  return { user, requester, seconds, session: { ...identity, ...(await request.limitsFor?.(user)) } }
}

/** @throws ServiceError, S3Error UserSuspended. */
export async function signIn(store: Store, request: SignInRequest): Promise<SignedIn> {
  const { provider, claims } = request
  const { root, membership } = await rootAccountOf(store, store.signOn?.rootKey ?? '')
  // Only the subject is stable, and only the provider controls it.
  const name = `sso-${hash('sha256', JSON.stringify([claims['iss'], provider.clientId, claims['sub']])).slice(0, 32)}`
  const tenant = tenantOf(root.uid)
  const uid = tenant ? `${tenant}$${name}` : name
  const known = await store.users.find(uid)
  const nowMs = store.context.env.clock.now()
  const signOn: SignOn = {
    settings: fingerprintOf(provider),
    policies: await grantedPolicies(store, membership, request, known),
    claims: keptClaims(claims),
    issuedMs: typeof claims['iat'] === 'number' ? Math.max(0, Math.floor(Math.min(claims['iat'], nowMs / 1000))) * 1000 : 0,
    confirmedMs: nowMs,
  }
  const admin = asOperator(store)
  async function endRights(): Promise<void> {
    if (provesPolicies(request)) await admin.updateUser(uid, (before) => afterSignIn(before, { ...signOn, policies: [] }))
  }
  if (signOn.policies.length === 0) {
    if (known) await endRights()
    throw noPolicy(provider, claims, request.scopes)
  }
  if (!known) {
    const fresh = { uid, displayName: name, signOn, ...membership }
    await admit(store, request, { ...anonymous, ...fresh }, signOn)
    await unless(admin.createUser({ ...fresh, keyless: true }), 'EEXIST')
  }
  let signedIn: SignedIn | undefined
  try {
    await admin.updateUser(uid, async (before) => {
      signedIn = await admit(store, request, afterSignIn(before, signOn), signOn)
      return signedIn.user
    })
  } catch (error) {
    if (known?.signOn && isSuspension(error, known.signOn, signOn)) await endRights()
    throw error
  }
  return signedIn as SignedIn
}
