// The data of a new object or part, as a request's body or a copy passes it to the storage layer.

import type { ChecksumAlgorithm } from './checksum/mod.ts'

/** A stream that can spare its reader a buffer for each chunk. */
export interface DirectReads {
  /** Whether `readInto` is likely to return bytes now. */
  readonly hasArrived?: boolean
  /** Reads the next bytes without waiting, and keeps no reference to the buffer. @returns their number. After 0, call `next`. */
  readInto?(buffer: Uint8Array): number
  /** Declares that the reader no longer needs any chunk that `next` has returned, so the last one's buffer can be reused. */
  releaseChunk?(): void
}

/** The bytes of an upload, as a pull stream. The hashes have been verified when `next` reports the end. */
export interface Upload extends DirectReads {
  /** The exact size, declared in advance. */
  readonly size: number
  /** If true, `size` is only an upper limit. */
  readonly mayBeShorter?: boolean
  /** Returns undefined at the end. @throws S3Error if the body does not match its declared size or hashes. */
  next(): Promise<Uint8Array | undefined>
  /** Available after the end has been reached. */
  digest(): Digest
}
export interface Digest {
  /** In hexadecimal. */
  readonly md5: string
  readonly checksum: StoredChecksum | undefined
}
export interface StoredChecksum {
  readonly algorithm: ChecksumAlgorithm
  readonly type: 'FULL_OBJECT' | 'COMPOSITE'
  readonly value: string
}
