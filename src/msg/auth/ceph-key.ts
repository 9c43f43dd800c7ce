// Keys in Ceph's form: u16 1 (AES), a time, u16 16, 16 bytes. Ceph's clients read no other, so every secret has one, which counts as it does.
import { createHmac } from 'node:crypto'
import { equalBytes } from '../../base/mod.ts'

const HEAD = Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 16, 0)
const KEY_BYTES = 28

/** The secret itself where it has that form; else a key that follows from it and does not give it away. */
export function cephKeyOf(secret: Uint8Array): Uint8Array {
  if (secret.length === KEY_BYTES && [0, 1, 10, 11].every((at) => secret[at] === HEAD[at])) return secret
  return new Uint8Array(Buffer.concat([HEAD, createHmac('sha256', secret).update('sepiola cephx').digest()], KEY_BYTES))
}

/** The keys by which an entity may prove that it has a secret. */
export const formsOf = (secret: Uint8Array | undefined): Uint8Array[] => (secret ? [secret, cephKeyOf(secret)] : [])
export const isFormOf = (secret: Uint8Array | undefined, shown: Uint8Array): boolean =>
  secret !== undefined && (equalBytes(secret, shown) || equalBytes(cephKeyOf(secret), shown))
