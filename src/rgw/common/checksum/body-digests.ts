// The MD5 and SHA-256 of a request body.
import { createHash, type Hash, hash } from 'node:crypto'

/** In hexadecimal. */
export interface Digested {
  readonly md5: string
  readonly sha256: string | undefined
}

export class BodyDigests {
  readonly #length: number
  readonly #withSha256: boolean
  #hashes: { readonly md5: Hash; readonly sha256: Hash | undefined } | undefined
  /** A body that arrives in one chunk needs no Hash objects. */
  #digested: Digested | undefined

  /** @param length the maximum length of the body. */
  constructor(length: number, withSha256: boolean) {
    this.#length = length
    this.#withSha256 = withSha256
  }

  update(bytes: Uint8Array): void {
    if (bytes.byteLength === 0) return
    if (bytes.byteLength === this.#length) this.#digested = this.#inOneCall(bytes)
    else {
      this.#hashes ??= { md5: createHash('md5'), sha256: this.#withSha256 ? createHash('sha256') : undefined }
      this.#hashes.md5.update(bytes)
      this.#hashes.sha256?.update(bytes)
    }
  }

  #inOneCall(bytes: Uint8Array | string): Digested {
    return { md5: hash('md5', bytes, 'hex'), sha256: this.#withSha256 ? hash('sha256', bytes, 'hex') : undefined }
  }

  end(): Digested {
    if (this.#hashes) return { md5: this.#hashes.md5.digest('hex'), sha256: this.#hashes.sha256?.digest('hex') }
    return this.#digested ?? this.#inOneCall('')
  }
}
