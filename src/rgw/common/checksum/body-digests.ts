// The MD5 and SHA-256 of a request body. If worker threads are available, one of them hashes a long body while the gateway keeps
// transferring it.
import { createHash, type Hash, hash } from 'node:crypto'
import type { MaybePromise } from '../../../base/mod.ts'
import type { Digests, MessageDigests, RunningDigests } from '../../../env/mod.ts'

export class BodyDigests {
  readonly #length: number
  readonly #withSha256: boolean
  readonly #threads: Digests | undefined
  #isBegun = false
  #isDropped = false
  /**
   * A body is hashed in one of three ways: by a worker thread, incrementally on this thread, or in one call, which needs no Hash objects.
   */
  #running: RunningDigests | undefined
  #hashes: { readonly md5: Hash; readonly sha256: Hash | undefined } | undefined
  #digested: MessageDigests | undefined

  /** @param length the maximum length of the body. */
  constructor(length: number, withSha256: boolean, threads: Digests | undefined) {
    this.#length = length
    this.#withSha256 = withSha256
    this.#threads = threads
  }

  /** The caller must await the result before the next call. */
  update(bytes: Uint8Array): MaybePromise<void> {
    if (this.#running) return this.#running.update(bytes)
    if (bytes.byteLength === 0) return
    if (!this.#isBegun) {
      this.#isBegun = true
      const begun = this.#threads?.begin(this.#length, this.#withSha256)
      if (begun) return this.#handOver(begun, bytes)
    }
    if (bytes.byteLength === this.#length) this.#digested = this.#inOneCall(bytes)
    else {
      this.#hashes ??= { md5: createHash('md5'), sha256: this.#withSha256 ? createHash('sha256') : undefined }
      this.#hashes.md5.update(bytes)
      this.#hashes.sha256?.update(bytes)
    }
  }

  async #handOver(begun: Promise<RunningDigests | undefined>, bytes: Uint8Array): Promise<void> {
    this.#running = await begun
    if (this.#isDropped) this.drop()
    else await this.update(bytes)
  }

  #inOneCall(bytes: Uint8Array | string): MessageDigests {
    return { md5: hash('md5', bytes, 'hex'), sha256: this.#withSha256 ? hash('sha256', bytes, 'hex') : undefined }
  }

  end(): MaybePromise<MessageDigests> {
    if (this.#running) return this.#running.end()
    if (this.#hashes) return { md5: this.#hashes.md5.digest('hex'), sha256: this.#hashes.sha256?.digest('hex') }
    return this.#digested ?? this.#inOneCall('')
  }

  /** Releases the worker thread's state for an incomplete body. */
  drop(): void {
    this.#isDropped = true
    this.#running?.drop()
  }
}
