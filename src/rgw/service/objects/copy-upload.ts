// Presents a range of a copy's source as an upload. It is hashed like an upload, unless the source has recorded the hashes of that range.

import { createHash } from 'node:crypto'
import { releaseBuffer } from '../../../base/mod.ts'
import { type ChecksumAlgorithm, DEFAULT_ALGORITHM, startChecksum } from '../../common/checksum/mod.ts'
import type { Digest, Upload } from '../../common/upload.ts'
import type { OpenedObject } from '../../storage/buckets/heads.ts'
import { exactPart } from '../../storage/buckets/stripes/offsets.ts'
import type { CopySource } from './copy-source.ts'

/** Returns the hashes of bytes [from, to), if these are the whole object or one of its parts and have a checksum of this algorithm. */
function recordedDigest({ head, parts }: OpenedObject, from: number, to: number, algorithm: ChecksumAlgorithm): Digest | undefined {
  // The ETag of an imported object need not be an MD5.
  if (head.checksum?.algorithm !== algorithm || head.origin !== '') return undefined
  const whole = from === 0 && to === head.size ? { etag: head.etag, checksum: head.checksum.value } : undefined
  const { etag, checksum } = (head.parts === 0 ? whole : exactPart(parts, from, to)) ?? {}
  return etag && checksum && !etag.includes('-') ? { md5: etag, checksum: { algorithm, type: 'FULL_OBJECT', value: checksum } } : undefined
}

function startDigest(algorithm: ChecksumAlgorithm): { update(bytes: Uint8Array): void; digest(): Digest } {
  const md5 = createHash('md5')
  const sum = startChecksum(algorithm)
  return {
    update(bytes) {
      md5.update(bytes)
      sum.update(bytes)
    },
    digest: () => ({ md5: md5.digest('hex'), checksum: { algorithm, type: 'FULL_OBJECT', value: sum.digest() } }),
  }
}

/** A chunk is valid only until the next is requested, so that one buffer serves the whole copy. */
export class CopyUpload implements Upload, AsyncDisposable {
  readonly size: number
  readonly #chunks: AsyncGenerator<Uint8Array>
  readonly #hashes: ReturnType<typeof startDigest> | undefined
  #digest: Digest | undefined
  #previous: Uint8Array | undefined

  constructor({ data, opened, cryptKey }: CopySource, from: number, to: number, algorithm: ChecksumAlgorithm = DEFAULT_ALGORITHM) {
    this.size = to - from
    this.#chunks = data.read(from, to, cryptKey, true)
    this.#digest = recordedDigest(opened, from, to, algorithm)
    this.#hashes = this.#digest ? undefined : startDigest(algorithm)
  }

  async next(): Promise<Uint8Array | undefined> {
    if (this.#previous) releaseBuffer(this.#previous)
    const { value } = await this.#chunks.next()
    this.#previous = value
    if (value) this.#hashes?.update(value)
    else this.#digest ??= this.#hashes?.digest()
    return value
  }

  digest(): Digest {
    return this.#digest as Digest
  }

  /** Returns the digest for a copy that does not need the data. It reads the data only if it must. */
  async digestAlone(): Promise<Digest> {
    while (!this.#digest) await this.next()
    return this.#digest
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#chunks.return(undefined)
  }
}
