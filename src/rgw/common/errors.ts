// The gateway's errors: converts the failures of the cluster and of the gateway's own checks into S3's errors.

import { hasCause } from '../../base/causes.ts'
import { describeOutage } from '../../base/describe-outage.ts'
import { UNREACHABLE } from '../../base/log-lines.ts'
import { FormatTooOld, SepiolaError } from '../../base/mod.ts'
import { S3Error } from '../../s3/errors.ts'

export { messageOf, type S3Code, S3Error } from '../../s3/errors.ts'

const LACKS_CAPABILITY = "The gateway's key for the storage cluster lacks a capability. The gateway's log has the details."
const FULL =
  "The cluster is full. 'sepiola health detail' names the OSD that has no usable space. If its disk is full, delete data or add capacity."
const AT_QUOTA = 'The cluster is full. A pool has reached its quota. Raise the quota or delete data, then try again.'
const LOST =
  "Stored data of this object no longer exists. Unless the object was just replaced or deleted, 'sepiola bucket check --check-objects --fix' lists the loss."
const UNREADABLE = "Stored data that this request needs cannot be read. 'sepiola damage ls' lists the damaged objects."

/** Refuses a listing, a size, or the creation or deletion of a bucket, which lost records could make wrong (lost-records.ts). */
export class UnrepairedLoss extends SepiolaError {
  constructor() {
    super(
      'EIO',
      "an OSD has lost records, so the lists of buckets and objects may be incomplete; run 'sepiola bucket check --check-objects --fix' to rebuild them",
    )
  }
}

/** The cause of a failed read whose head, stripe or master key does not exist. */
export class MissingData extends SepiolaError {
  constructor(message: string) {
    super('EIO', message)
  }
}
export const isMissingData = (error: unknown): boolean => (error instanceof S3Error ? error.cause : error) instanceof MissingData
/** Returns the error for an object whose head or stripe does not exist. */
export const lostData = (oid: string): S3Error =>
  new S3Error('InternalError', LOST, {}, { cause: new MissingData(`RADOS object '${oid}' does not exist`) })
/** Returns the error for a request whose data cannot be reached. */
export const unreachable = (why: string, cause?: unknown): S3Error =>
  new S3Error('ServiceUnavailable', `${UNREACHABLE}: ${why}.`, {}, { cause, headers: { 'retry-after': '5' } })
/** Whether an operation failed because it made no progress (`Rados.limitWaits`). */
export const isStalled = (error: unknown): error is SepiolaError & { readonly why: string } =>
  error instanceof SepiolaError && error.name === 'StalledError'

/** Whether the cluster has refused the gateway. The gateway's own checks use the same codes for a caller's rights and limits. */
export const isRefusedByCluster = (error: unknown): boolean =>
  isCode(error, 'EACCES', 'EPERM', 'EDQUOT', 'EROFS') && (error as Error).name === 'RadosError'

/** The code and the status with which an API reports each error of the gateway's own checks. */
export type ErrorTable = Partial<Record<SepiolaError['code'], readonly [code: string, status: number]>>

/** Returns undefined for an error that is not in the table, and for a refusal by the cluster, which is never the caller's fault. */
export function translateError(error: unknown, codes: ErrorTable): { code: string; status: number; message: string } | undefined {
  if (!(error instanceof SepiolaError) || isRefusedByCluster(error)) return undefined
  const known = codes[error.code]
  return known && { code: known[0], status: known[1], message: error.message }
}

/** Converts any error to an S3 error. A slow or unavailable cluster yields a retryable error, and an unknown error yields InternalError. */
export function s3ErrorOf(error: unknown): S3Error {
  if (error instanceof S3Error) return error
  if (error instanceof FormatTooOld) return new S3Error('NotImplemented', error.message)
  if (error instanceof UnrepairedLoss)
    return new S3Error('ServiceUnavailable', `The request is refused: ${error.message}.`, {}, { cause: error })
  if (isStalled(error)) return unreachable(error.why, error)
  if (error instanceof SepiolaError) {
    if (error.code === 'ETIMEDOUT' && hasCause(error, 'no-monitor')) return unreachable(describeOutage({ kind: 'no-monitor' }), error)
    if (error.code === 'ENOSPC') return new S3Error('ServiceUnavailable', FULL, {}, { cause: error })
    if (error.code === 'EDQUOT') return new S3Error('ServiceUnavailable', AT_QUOTA, {}, { cause: error })
    if (error.code === 'EROFS')
      return new S3Error('ServiceUnavailable', "Writes are refused. 'sepiola health detail' gives the cause.", {}, { cause: error })
    if (error.code === 'EPERM' || error.code === 'EACCES') return new S3Error('InternalError', LACKS_CAPABILITY, {}, { cause: error })
    if (error.code === 'EIO') return new S3Error('InternalError', UNREADABLE, {}, { cause: error })
    if (error.code === 'ESHUTDOWN') return unreachable('the gateway is on the blocklist, or its connection is closed', error)
    if (error.retriable && error.code === 'EAGAIN')
      return new S3Error('SlowDown', 'The request to the storage cluster was interrupted. Send it again.', {}, { cause: error })
    if (error.retriable) return new S3Error('SlowDown', 'The request to the storage cluster timed out. Try again.', {}, { cause: error })
  }
  return new S3Error('InternalError', undefined, {}, { cause: error })
}

/** Whether the request is at fault, as with a wrong credential or a malformed document. An outage must not pass for that. */
export const isClientError = (error: unknown): boolean => error instanceof S3Error && error.status < 500

export const isCode = (error: unknown, ...codes: readonly SepiolaError['code'][]): boolean =>
  error instanceof SepiolaError && codes.includes(error.code)
