// The encrypted bodies of MinIO's admin API. The key is derived from the caller's secret key.
//
//   salt (32 bytes) | suite (1) | nonce prefix (8) | fragments
//
// A fragment is up to 16 KiB of ciphertext and a 16-byte tag. Its nonce is the prefix and its number, starting at 1, as a little-endian
// 32-bit integer. Its associated data is a flag (0x80 for the last fragment, otherwise 0) and the tag of an empty message with number 0.
import { createCipheriv, createDecipheriv } from 'node:crypto'
import { unlessMalformed } from '../../../base/mod.ts'
import type { Random } from '../../../env/mod.ts'
import { ServiceError } from '../../common/service-error.ts'
import { type Derivation, deriveKey, type KeyOwner } from './derived-keys.ts'

const SALT_BYTES = 32
const HEADER_BYTES = SALT_BYTES + 1 + 8
const FRAGMENT_BYTES = 16 << 10
const TAG_BYTES = 16

export const ARGON2_AES = 0
export const ARGON2_CHACHA = 1
export const PBKDF2_AES = 2
export type Suite = typeof ARGON2_AES | typeof ARGON2_CHACHA | typeof PBKDF2_AES
const derivationOf = (suite: number | undefined): Derivation => (suite === PBKDF2_AES ? 'pbkdf2' : 'argon2id')

/** Encrypts and decrypts the fragments of one body. */
class Fragments {
  /** Both ciphers have the same interface, so the type names only one. */
  readonly #cipher: 'aes-256-gcm'
  readonly #key: Uint8Array
  readonly #prefix: Uint8Array
  readonly #streamTag: Uint8Array
  #number = 0

  static async of(header: Uint8Array, owner: KeyOwner): Promise<Fragments> {
    return new Fragments(header, await deriveKey(derivationOf(header[SALT_BYTES]), owner, header.subarray(0, SALT_BYTES)))
  }
  constructor(header: Uint8Array, key: Uint8Array) {
    this.#cipher = (header[SALT_BYTES] === ARGON2_CHACHA ? 'chacha20-poly1305' : 'aes-256-gcm') as 'aes-256-gcm'
    this.#key = key
    this.#prefix = header.subarray(SALT_BYTES + 1, HEADER_BYTES)
    const cipher = createCipheriv(this.#cipher, key, this.#nextNonce(), { authTagLength: TAG_BYTES })
    cipher.final()
    this.#streamTag = cipher.getAuthTag()
  }

  #nextNonce(): Uint8Array {
    const nonce = Buffer.concat([this.#prefix, new Uint8Array(4)])
    nonce.writeUInt32LE(this.#number++, this.#prefix.byteLength)
    return nonce
  }
  #associated(isLast: boolean): Uint8Array {
    return Uint8Array.of(isLast ? 0x80 : 0, ...this.#streamTag)
  }

  seal(plain: Uint8Array, isLast: boolean): Uint8Array {
    const cipher = createCipheriv(this.#cipher, this.#key, this.#nextNonce(), { authTagLength: TAG_BYTES })
    cipher.setAAD(this.#associated(isLast))
    return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()])
  }
  /** @throws Error if the fragment is not authentic. */
  open(sealed: Uint8Array, isLast: boolean): Uint8Array {
    const cipher = createDecipheriv(this.#cipher, this.#key, this.#nextNonce(), { authTagLength: TAG_BYTES })
    cipher.setAAD(this.#associated(isLast)).setAuthTag(sealed.subarray(-TAG_BYTES))
    return Buffer.concat([cipher.update(sealed.subarray(0, -TAG_BYTES)), cipher.final()])
  }
}

/** Converts each piece of `size` bytes. Empty input is one empty piece. */
function mapPieces(bytes: Uint8Array, size: number, convert: (piece: Uint8Array, isLast: boolean) => Uint8Array): Uint8Array[] {
  const count = Math.max(1, Math.ceil(bytes.byteLength / size))
  return Array.from({ length: count }, (_, n) => convert(bytes.subarray(n * size, (n + 1) * size), n === count - 1))
}

export async function encryptBody(plain: Uint8Array, owner: KeyOwner, suite: Suite, random: Pick<Random, 'bytes'>): Promise<Uint8Array> {
  const header = Uint8Array.from(random.bytes(HEADER_BYTES))
  header[SALT_BYTES] = suite
  const fragments = await Fragments.of(header, owner)
  return Buffer.concat([header, ...mapPieces(plain, FRAGMENT_BYTES, (piece, isLast) => fragments.seal(piece, isLast))])
}

const undecryptable = (reason: string): ServiceError =>
  new ServiceError('XMinioAdminConfigBadJSON', `The request body cannot be decrypted: ${reason}.`)

/** @throws ServiceError, S3Error SlowDown. */
export async function decryptBody(body: Uint8Array, owner: KeyOwner): Promise<Uint8Array> {
  if (body.byteLength < HEADER_BYTES + TAG_BYTES) throw undecryptable(`it has only ${body.byteLength} bytes`)
  if ((body[SALT_BYTES] ?? 0) > PBKDF2_AES) throw undecryptable(`the cipher suite ${body[SALT_BYTES]} is unknown`)
  const fragments = await Fragments.of(body, owner)
  const sealed = body.subarray(HEADER_BYTES)
  const pieces = unlessMalformed(() => mapPieces(sealed, FRAGMENT_BYTES + TAG_BYTES, (piece, isLast) => fragments.open(piece, isLast)))
  if (!pieces) throw undecryptable('it is damaged, or it was not encrypted with the secret key that signed the request')
  return Buffer.concat(pieces)
}
