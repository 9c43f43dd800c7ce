// The ciphers of `node:crypto` for a worker: Node's incremental AES interface on top of a library that processes whole messages.
// They are only for simulated clusters, whose keys derive from a seed.
import { cbc, ctr, gcm } from '@noble/ciphers/aes.js'
import { asBuffer, Buffer } from './buffer.ts'
import { unsupportedError } from './unsupported.ts'

const BLOCK = 16
/** GCM encrypts in counter mode, starting from the nonce followed by this counter. */
const GCM_FIRST_COUNT = Uint8Array.of(0, 0, 0, 2)

type Direction = 'encrypt' | 'decrypt'

class Aes {
  readonly #mode: string
  readonly #direction: Direction
  readonly #key: Uint8Array
  readonly #iv: Uint8Array
  readonly #taken: Uint8Array[] = []
  #offset = 0
  #associated: Uint8Array | undefined
  #tag: Uint8Array = new Uint8Array()

  constructor(direction: Direction, name: string, key: Uint8Array, iv: Uint8Array | string) {
    const mode = /^aes-\d+-(cbc|ctr|gcm)$/.exec(name)?.[1]
    if (!mode) throw unsupportedError(`the cipher ${name}`)
    this.#mode = mode
    this.#direction = direction
    // Copy the arguments, because callers increment their nonces in place.
    this.#key = new Uint8Array(key)
    this.#iv = Buffer.from(iv)
  }

  setAAD(bytes: Uint8Array): this {
    this.#associated = bytes
    return this
  }
  setAuthTag(tag: Uint8Array): this {
    this.#tag = tag
    return this
  }
  getAuthTag(): Buffer {
    return Buffer.from(this.#tag)
  }

  /** The counter modes return output immediately. CBC buffers all input until `final`. */
  update(piece: Uint8Array): Buffer {
    if (this.#mode !== 'ctr') this.#taken.push(new Uint8Array(piece))
    return this.#mode === 'cbc' ? Buffer.alloc(0) : this.#underKeyStream(piece)
  }

  /** @throws Error when the padding or the tag is wrong. */
  final(): Buffer {
    const whole = Buffer.concat([...this.#taken, this.#tag])
    if (this.#mode === 'cbc') return asBuffer(cbc(this.#key, this.#iv)[this.#direction](whole))
    if (this.#mode === 'gcm') this.#tag = gcm(this.#key, this.#iv, this.#associated)[this.#direction](whole).subarray(-BLOCK)
    return Buffer.alloc(0)
  }

  #underKeyStream(piece: Uint8Array): Buffer {
    const counter = Buffer.concat([this.#iv, GCM_FIRST_COUNT], BLOCK)
    for (let at = BLOCK - 1, carry = Math.floor(this.#offset / BLOCK); at >= 0 && carry > 0; at--) {
      carry += counter.readUInt8(at)
      counter[at] = carry % 256
      carry = Math.floor(carry / 256)
    }
    const skipped = this.#offset % BLOCK
    const aligned = new Uint8Array(skipped + piece.length)
    aligned.set(piece, skipped)
    this.#offset += piece.length
    return Buffer.from(ctr(this.#key, counter).encrypt(aligned).subarray(skipped))
  }
}

export const createCipheriv = (name: string, key: Uint8Array, iv: Uint8Array | string): Aes => new Aes('encrypt', name, key, iv)
export const createDecipheriv = (name: string, key: Uint8Array, iv: Uint8Array | string): Aes => new Aes('decrypt', name, key, iv)
