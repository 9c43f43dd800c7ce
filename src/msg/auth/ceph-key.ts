// The forms of an entity's secret. Ceph's clients accept only keys in Ceph's form, so every secret has an equivalent key in that form.

import { cephKey, cephKeyType, equalBytes } from '../../base/mod.ts'
import { hmacUnder } from './hmac.ts'

/** Any secret other than an `aes` key is converted by a one-way derivation. */
const aesFormOf = (secret: Uint8Array): Uint8Array =>
  cephKeyType(secret) === 'aes' ? secret : cephKey('aes', hmacUnder(secret).update('sepiola cephx').digest())

/** Returns a secret in Ceph's form. A secret in another form is converted by a one-way derivation. */
export const cephKeyOf = (secret: Uint8Array): Uint8Array => (cephKeyType(secret) ? secret : aesFormOf(secret))

/**
 * Returns the keys that authenticate the holder of a secret: the secret itself and its `aes` form. That form of an `aes256k` key is never
 * shown, but stays valid because earlier releases gave it to Ceph's clients.
 */
export const formsOf = (secret: Uint8Array | undefined): Uint8Array[] => (secret ? [secret, aesFormOf(secret)] : [])
/** Returns true if `shown` is one of the secret's forms. */
export const isFormOf = (secret: Uint8Array | undefined, shown: Uint8Array): boolean =>
  secret !== undefined && (equalBytes(secret, shown) || equalBytes(aesFormOf(secret), shown))
