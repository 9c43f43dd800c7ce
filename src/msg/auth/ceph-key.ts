// Keys in Ceph's form: u16 1 (AES), a timestamp, u16 16, and 16 bytes. Ceph clients accept no other form, so every secret has an equivalent
// key in this form.
import { createHmac } from 'node:crypto'
import { equalBytes } from '../../base/mod.ts'

const HEAD = Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 16, 0)
const KEY_BYTES = 28

/** Returns a secret in Ceph's form. A secret in another form is converted by a one-way derivation. */
export function cephKeyOf(secret: Uint8Array): Uint8Array {
  if (secret.length === KEY_BYTES && [0, 1, 10, 11].every((at) => secret[at] === HEAD[at])) return secret
  return new Uint8Array(Buffer.concat([HEAD, createHmac('sha256', secret).update('sepiola cephx').digest()], KEY_BYTES))
}

/** Returns the keys that authenticate the holder of a secret: the secret itself and its Ceph form. */
export const formsOf = (secret: Uint8Array | undefined): Uint8Array[] => (secret ? [secret, cephKeyOf(secret)] : [])
/** Returns true if `shown` is the secret or its Ceph form. */
export const isFormOf = (secret: Uint8Array | undefined, shown: Uint8Array): boolean =>
  secret !== undefined && (equalBytes(secret, shown) || equalBytes(cephKeyOf(secret), shown))
