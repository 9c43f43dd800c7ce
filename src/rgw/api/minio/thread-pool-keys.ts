// Password-based key derivation on the runtime's thread pool, so that the event loop stays responsive.
import { logFailure, processLog } from '../../../base/mod.ts'

export interface Argon2Cost {
  readonly passes: number
  readonly memoryKiB: number
  readonly lanes: number
}

const KEY_BYTES = 32
type Callback = (error: Error | null, key: Uint8Array) => void
interface WithArgon2 {
  argon2?(algorithm: 'argon2id', parameters: object, callback: Callback): void
}

const crypto = (): typeof import('node:crypto') => process.getBuiltinModule('node:crypto')
const derived = (start: (callback: Callback) => void): Promise<Uint8Array> =>
  new Promise((resolve, reject) => start((error, key) => (error ? reject(error) : resolve(key))))

/** Derives a 256-bit key with PBKDF2-HMAC-SHA-256. */
export const pbkdf2Key = (password: string, salt: Uint8Array, iterations: number): Promise<Uint8Array> =>
  derived((callback) => crypto().pbkdf2(password, salt, iterations, KEY_BYTES, 'sha256', callback))

/** Derives a 256-bit key with Argon2id. Returns undefined if the runtime cannot, as before Node 24.7 or with an older OpenSSL. */
export async function argon2idKey(password: string, salt: Uint8Array, cost: Argon2Cost): Promise<Uint8Array | undefined> {
  const { argon2 } = crypto() as WithArgon2
  if (!argon2) return undefined
  const { passes, memoryKiB: memory, lanes: parallelism } = cost
  const parameters = { message: password, nonce: salt, tagLength: KEY_BYTES, passes, memory, parallelism }
  return derived((callback) => argon2('argon2id', parameters, callback)).catch(
    logFailure(processLog, 'cannot use the native Argon2; using the portable implementation', 'ERR_CRYPTO_ARGON2_NOT_SUPPORTED'),
  )
}
