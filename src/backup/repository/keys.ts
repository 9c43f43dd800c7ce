// The keys of a repository. A random master key is stored encrypted under the passphrase. Everything else is compressed, and then
// encrypted and authenticated together with its name, so a file or chunk cannot be changed or swapped unnoticed.
import { createCipheriv, createDecipheriv, createHmac, createSecretKey, hash, type KeyObject, scryptSync } from 'node:crypto'
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { fromUtf8, jsonOrUndefined, SepiolaError, unlessMalformed, utf8 } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import { damaged } from '../errors.ts'
import type { ChunkId } from '../section.ts'

export const REPOSITORY_FORMAT = 1
const NONCE_BYTES = 12
const TAG_BYTES = 16
const Encoding = { raw: 0, zstd: 1 } as const
const SAMPLE_BYTES = 16 << 10
/** The base-2 logarithm of scrypt's N. The default takes 64 MiB. */
const COST = { default: 16, max: 20 }

interface KeyFile {
  readonly format: number
  readonly id: string
  readonly cost: number
  readonly salt: string
  readonly key: string
}

export const hex = (bytes: Uint8Array): string => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex')

function encrypt(key: KeyObject | Uint8Array, random: Random, name: string, parts: readonly Uint8Array[]): Buffer {
  const nonce = random.bytes(NONCE_BYTES)
  const cipher = createCipheriv('aes-256-gcm', key, nonce).setAAD(utf8(name))
  return Buffer.concat([nonce, ...parts.map((part) => cipher.update(part)), cipher.final(), cipher.getAuthTag()])
}

function decrypt(key: KeyObject | Uint8Array, name: string, sealed: Uint8Array): Buffer | undefined {
  if (sealed.byteLength <= NONCE_BYTES + TAG_BYTES) return undefined
  const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
  decipher.setAAD(utf8(name)).setAuthTag(sealed.subarray(-TAG_BYTES))
  const plain = decipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES))
  return unlessMalformed(() => decipher.final()) && plain
}

/** Returns the compressed bytes if they are at least 5 % shorter. A sample avoids the work for long data that does not compress. */
function compressed(bytes: Uint8Array): Uint8Array | undefined {
  const middle = bytes.byteLength >> 1
  if (middle > 4 * SAMPLE_BYTES && !compressed(bytes.subarray(middle, middle + SAMPLE_BYTES))) return undefined
  const result = zstdCompressSync(bytes, {
    chunkSize: Math.min(bytes.byteLength + 64, 1 << 20),
    params: { [constants.ZSTD_c_compressionLevel]: 1 },
  })
  return result.byteLength < bytes.byteLength * 0.95 ? result : undefined
}

const passphraseKey = (passphrase: string, { salt, cost }: Pick<KeyFile, 'salt' | 'cost'>): Buffer =>
  scryptSync(passphrase.normalize('NFC'), Buffer.from(salt, 'hex'), 32, { N: 2 ** cost, r: 8, p: 1, maxmem: 2 ** (COST.max + 11) })
const checksumOf = ({ format, id, cost, salt, key }: KeyFile): string => hash('sha256', [format, id, cost, salt, key].join(' '), 'hex')

/** Creates the content of a key file. */
export function newKeyFile(random: Random, passphrase: string, cost = COST.default): Uint8Array {
  const [id, salt] = [hex(random.bytes(8)), hex(random.bytes(32))]
  const key = hex(encrypt(passphraseKey(passphrase, { salt, cost }), random, id, [random.bytes(64)]))
  const file: KeyFile = { format: REPOSITORY_FORMAT, id, cost, salt, key }
  return utf8(`${JSON.stringify({ ...file, checksum: checksumOf(file) }, undefined, 2)}\n`)
}

/** @throws SepiolaError EBADMSG, or EOPNOTSUPP for a later format. */
export function parseKeyFile(name: string, bytes: Uint8Array): KeyFile {
  const parsed = jsonOrUndefined(fromUtf8(bytes))
  if (parsed === undefined) throw damaged(name, 'it is not valid JSON')
  const file = { ...parsed } as KeyFile & { checksum: string }
  if (Number.isInteger(file.format) && file.format > REPOSITORY_FORMAT)
    throw new SepiolaError('EOPNOTSUPP', `${name} has backup format ${file.format}, which needs a newer version of Sepiola`)
  const isTyped = [file.id, file.salt, file.key].every((field) => typeof field === 'string') && Number.isInteger(file.cost)
  if (!isTyped || file.format !== REPOSITORY_FORMAT || file.checksum !== checksumOf(file) || !(file.cost >= 1 && file.cost <= COST.max))
    throw damaged(name, 'its checksum does not match')
  return file
}

export class Keys {
  readonly repositoryId: string
  readonly #random: Random
  /** With keys in plain buffers, Node takes twice as long for a small chunk. */
  readonly #encryption: KeyObject
  readonly #hashing: KeyObject

  /** @throws SepiolaError EACCES. */
  constructor(random: Random, file: KeyFile, passphrase: string, location: string) {
    const master = decrypt(passphraseKey(passphrase, file), file.id, Buffer.from(file.key, 'hex'))
    if (!master) throw new SepiolaError('EACCES', `wrong passphrase for the backups in ${location}`)
    this.repositoryId = file.id
    this.#random = random
    this.#encryption = createSecretKey(master.subarray(0, 32))
    this.#hashing = createSecretKey(master.subarray(32))
  }

  idOf(content: Uint8Array): ChunkId {
    return createHmac('sha256', this.#hashing).update(content).digest().toString('hex', 0, 16)
  }

  seal(name: string, content: Uint8Array): Buffer {
    const short = compressed(content)
    return encrypt(this.#encryption, this.#random, name, [Uint8Array.of(short ? Encoding.zstd : Encoding.raw), short ?? content])
  }

  /** @returns undefined if the bytes are not what `seal` returned for this name. */
  open(name: string, sealed: Uint8Array): Buffer | undefined {
    const plain = decrypt(this.#encryption, name, sealed)
    return plain?.[0] === Encoding.zstd ? zstdDecompressSync(plain.subarray(1)) : plain?.subarray(1)
  }
}
