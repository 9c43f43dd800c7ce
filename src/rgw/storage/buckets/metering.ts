// The interface through which the bucket layer submits its changes to quotas. src/rgw/workers/usage implements it.
import type { Bucket } from './layout.ts'

/** Performs a change. If it throws S3Error, nothing has changed. After any other error, the outcome is unknown. */
export type Commit<T> = () => Promise<T>

/**
 * The quotas of one bucket, for one operation. A method that takes a commit serialises the changes of a key or an upload. A commit
 * therefore writes its pending entry itself: another change of the key could otherwise wait for that entry while it holds the key's lock.
 */
export interface Gauge {
  /** False if no quota applies. The commits then run immediately. */
  readonly isMetered: boolean
  /**
   * Checks an object or a part before its data is stored, without reserving anything. @returns a size up to which no further check is
   * needed. @throws S3Error QuotaExceeded.
   */
  expect(key: string, size: number, part?: PartName): Promise<number>
  /** @throws S3Error QuotaExceeded, instead of calling `commit`. */
  put<T>(key: string, size: number, commit: Commit<T>): Promise<T>
  /** @throws S3Error QuotaExceeded, instead of calling `commit`. */
  putPart<T>(key: string, size: number, part: PartName, commit: Commit<T>): Promise<T>
  /** The commit creates the object and removes the upload. @throws S3Error QuotaExceeded, instead of calling `commit`. */
  complete<T>(key: string, size: number, uploadId: string, commit: Commit<T>): Promise<T>
  remove<T>(key: string, versionId: string | undefined, commit: Commit<T>): Promise<T>
  abort<T>(key: string, uploadId: string, commit: Commit<T>): Promise<T>
}
export interface PartName {
  readonly uploadId: string
  readonly number: number
}

export type GaugeOf = (bucket: Bucket) => Promise<Gauge>
