// `node:crypto` for a worker: Node's hash and HMAC interface. WebCrypto is unsuitable: it is asynchronous and unavailable over plain HTTP.
import { hmac } from '@noble/hashes/hmac.js'
import { md5, sha1 } from '@noble/hashes/legacy.js'
import { sha256, sha512 } from '@noble/hashes/sha2.js'
import type { CHash } from '@noble/hashes/utils.js'
import { asBuffer, Buffer } from './buffer.ts'
import { unsupportedError } from './unsupported.ts'

export { equalBytes as timingSafeEqual } from '@noble/ciphers/utils.js'
export { createCipheriv, createDecipheriv } from './ciphers.ts'

type Data = Uint8Array | string
interface HashState {
  update(bytes: Uint8Array): unknown
  digest(): Uint8Array
}

const algorithms: Readonly<Record<string, CHash>> = { md5, sha1, sha256, sha512 }
const bytesOf = (data: Data, encoding?: BufferEncoding): Uint8Array => (typeof data === 'string' ? Buffer.from(data, encoding) : data)

function algorithm(name: string): CHash {
  const found = algorithms[name]
  if (!found) throw unsupportedError(`the hash ${name}`)
  return found
}

class Hash {
  readonly #running: HashState

  constructor(running: HashState) {
    this.#running = running
  }
  update(data: Data, encoding?: BufferEncoding): this {
    this.#running.update(bytesOf(data, encoding))
    return this
  }
  digest(encoding: BufferEncoding | 'buffer' = 'buffer'): Data {
    const sum = asBuffer(this.#running.digest())
    return encoding === 'buffer' ? sum : sum.toString(encoding)
  }
}

export const createHash = (name: string): Hash => new Hash(algorithm(name).create())
export const createHmac = (name: string, key: Data): Hash => new Hash(hmac.create(algorithm(name), bytesOf(key)))
export const hash = (name: string, data: Data, encoding: BufferEncoding | 'buffer' = 'hex'): Data =>
  createHash(name).update(data).digest(encoding)
/** Keys are plain bytes here. */
export const createSecretKey = (key: Uint8Array): Uint8Array => new Uint8Array(key)
