// SSH keys: the server's host key and the authorised client keys.
import { createHash, timingSafeEqual } from 'node:crypto'
import ssh2 from 'ssh2'
import { isError, SepiolaError } from '../../base/mod.ts'

const { utils } = ssh2

/** Generates an ed25519 key in OpenSSH's private key format. */
export function generateHostKey(): string {
  // One public key in 256 starts with a zero byte. ssh2 1.17 drops that byte and writes a key that cannot be parsed.
  for (;;) {
    const key = utils.generateKeyPairSync('ed25519', { comment: 'sepiola' }).private
    if (!isError(utils.parseKey(key))) return key
  }
}

const sha256 = (data: Uint8Array | string): Buffer => createHash('sha256').update(data).digest()

/** Returns the fingerprint as `ssh-keygen -l` prints it ("SHA256:..."). @throws SepiolaError EINVAL if `hostKey` is not a private key. */
export function fingerprintOf(hostKey: string): string {
  const key = utils.parseKey(hostKey)
  if (isError(key) || Array.isArray(key) || !key.isPrivateKey())
    throw new SepiolaError(
      'EINVAL',
      `the SFTP host key is not a valid private key${isError(key) ? ` (${key.message})` : ''}; generate a key without a passphrase with 'ssh-keygen -t ed25519'`,
    )
  return `SHA256:${sha256(key.getPublicSSH()).toString('base64').replaceAll('=', '')}`
}

export interface AuthorizedKey {
  readonly type: string
  readonly blob: Buffer
  verify(data: Buffer, signature: Buffer, hash: string | undefined): boolean
}

const keyTypes = /^(?:ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(?:256|384|521))$/

/**
 * Parses an authorized_keys file. Key options are not supported. Because they restrict a key, a line with options is an error, like any
 * other invalid line.
 * @throws SepiolaError EINVAL.
 */
export function parseAuthorizedKeys(text: string, file: string): AuthorizedKey[] {
  const keys: AuthorizedKey[] = []
  for (const [n, raw] of text.split('\n').entries()) {
    const line = raw.trim()
    if (line === '' || line.startsWith('#')) continue
    const bad = (why: string): SepiolaError => new SepiolaError('EINVAL', `${file}, line ${n + 1}: ${why}`)
    const [type = ''] = line.split(/\s+/, 1)
    if (!keyTypes.test(type))
      throw bad(`unsupported key type '${type.slice(0, 40)}': expected an Ed25519, RSA or ECDSA key, without options before it`)
    const key = utils.parseKey(line)
    if (isError(key) || Array.isArray(key)) throw bad(`invalid public key${isError(key) ? `: ${key.message}` : ''}`)
    keys.push({
      type: key.type,
      blob: key.getPublicSSH(),
      verify: (data, signature, hash) => key.verify(data, signature, hash) === true,
    })
  }
  return keys
}

/** Compares two secrets in constant time. */
export const sameSecret = (a: string, b: string): boolean => timingSafeEqual(sha256(a), sha256(b))
