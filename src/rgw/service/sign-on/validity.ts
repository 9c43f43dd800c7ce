// The end of the rights that an identity provider has granted. A provider does not report that it has removed a user, so the rights last
// only for a limited time after each sign-in.
import { hash } from 'node:crypto'
import { fingerprintOf, keyLifetimeMs } from '../../access/openid.ts'
import { S3Error } from '../../common/errors.ts'
import type { SignOn } from '../../storage/identities/users.ts'
import type { Store } from '../store.ts'

/** The session token carries claims in every request, and proxies limit the size of headers. */
const IN_TOKEN_MAX_BYTES = 8 << 10
/** The 22 claims that policies can test fit into a token if none is longer than this. */
const SHORT_CLAIM_BYTES = 320

interface SplitClaims {
  readonly inToken: SignOn['claims']
  /** The claims that are too long for the token. A session reads them from its user's record. */
  readonly inRecord: SignOn['claims']
  readonly grant: string
}
const splits = new WeakMap<SignOn, SplitClaims>()
const sizeOf = (value: object): number => Buffer.byteLength(JSON.stringify(value))

export function splitClaims(signOn: SignOn): SplitClaims {
  const known = splits.get(signOn)
  if (known) return known
  const { settings, policies, claims } = signOn
  const all = Object.entries(claims)
  const long = sizeOf(claims) > IN_TOKEN_MAX_BYTES ? all.filter(([, values]) => sizeOf(values) > SHORT_CLAIM_BYTES) : []
  const longTexts = long.map(([name, values]) => JSON.stringify([name, values.toSorted()]))
  const split = {
    inToken: Object.fromEntries(all.filter((claim) => !long.includes(claim))),
    inRecord: Object.fromEntries(long),
    grant: hash('sha256', [settings, ...policies, ...longTexts].join(), 'base64url'),
  }
  splits.set(signOn, split)
  return split
}

/** Identifies the granted policies, and the claims that a session does not carry. A session ends when a later sign-in changes them. */
export const grantOf = (signOn: SignOn): string => splitClaims(signOn).grant

/** Returns when the user's keys stop working, unless the user signs in again. */
export function rightsEndMs(store: Store, { settings, policies, confirmedMs }: SignOn): number {
  const provider = store.signOn?.providers.find((one) => fingerprintOf(one) === settings)
  return provider && policies.length > 0 ? confirmedMs + keyLifetimeMs(provider) : 0
}

/** @throws S3Error AccessDenied. */
export function checkSignOn(store: Store, signOn: SignOn): void {
  if (store.context.env.clock.now() < rightsEndMs(store, signOn)) return
  throw new S3Error('AccessDenied', 'The rights that the identity provider gave this user have ended. Sign in again to renew them.')
}
