// Encrypts one key with another, using AES-256-GCM. A sealed key consists of the nonce, the ciphertext and the tag.
import { createCipheriv, createDecipheriv } from 'node:crypto'
import type { Random } from '../../../env/mod.ts'

const NONCE = 12
const TAG = 16

export function sealKey(random: Random, masterKey: Uint8Array, key: Uint8Array, context: string): Buffer {
  const nonce = random.bytes(NONCE)
  const cipher = createCipheriv('aes-256-gcm', masterKey, nonce).setAAD(Buffer.from(context, 'utf8'))
  return Buffer.concat([nonce, cipher.update(key), cipher.final(), cipher.getAuthTag()])
}

/** @throws if the sealed key fails authentication. */
export function unsealKey(masterKey: Uint8Array, sealed: Uint8Array, context: string): Uint8Array {
  const decipher = createDecipheriv('aes-256-gcm', masterKey, sealed.subarray(0, NONCE))
  decipher.setAAD(Buffer.from(context, 'utf8')).setAuthTag(sealed.subarray(-TAG))
  return Buffer.concat([decipher.update(sealed.subarray(NONCE, -TAG)), decipher.final()])
}
