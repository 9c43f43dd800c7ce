// The end of the rights that an identity provider has granted. A provider does not report that it has removed a user, so the rights last
// only for a limited time after each sign-in.
import { hash } from 'node:crypto'
import { fingerprintOf, keyLifetimeMs } from '../../access/openid.ts'
import { S3Error } from '../../common/errors.ts'
import type { SignOn } from '../../storage/identities/users.ts'
import type { Store } from '../store.ts'

/** Identifies the granted policies. A session ends when a later sign-in changes them. */
export const grantOf = ({ settings, policies }: SignOn): string => hash('sha256', [settings, ...policies].join(), 'base64url')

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
