// Swift errors, which consist of a status and a message, and the conversion of S3 errors to them.
import { FormatTooOld } from '../../../base/mod.ts'
import { type S3Code, S3Error } from '../../common/errors.ts'

export class SwiftError extends Error {
  override readonly name = 'SwiftError'
  readonly status: number
  /** The headers of the response. */
  readonly headers: Readonly<Record<string, string>>
  constructor(status: number, message: string, headers: Readonly<Record<string, string>> = {}) {
    super(message)
    this.status = status
    this.headers = headers
  }
}

export const unauthorized = (message: string): SwiftError => new SwiftError(401, message, { 'www-authenticate': 'Swift realm="Sepiola"' })
export const notImplemented = (what: string): SwiftError => new SwiftError(501, `${what} is not implemented.`)
export const hasCode = (error: unknown, code: S3Code): boolean => error instanceof S3Error && error.code === code

const otherwise: Partial<Record<S3Code, readonly [status: number, message: string]>> = {
  BadDigest: [422, 'The ETag does not match the content.'],
  BucketAlreadyExists: [409, 'A container with this name already exists in another account.'],
  BucketNotEmpty: [409, 'The container is not empty.'],
  EntityTooLarge: [413, 'The object is too large for one request. Upload it in segments.'],
  NoSuchBucket: [404, 'The container does not exist.'],
  NoSuchKey: [404, 'The object does not exist.'],
  QuotaExceeded: [413, 'Upload exceeds quota.'],
  NoSuchVersion: [404, 'The version does not exist.'],
  MethodNotAllowed: [404, 'The version is a delete marker.'],
  RequestTimeout: [408, 'The request timed out while waiting for the body.'],
}

/**
 * Converts a client error to a Swift error. @throws a gateway or cluster failure unchanged, so that the HTTP server logs and reports it.
 */
export function refusalOf(error: unknown): SwiftError {
  if (error instanceof SwiftError) return error
  if (error instanceof FormatTooOld) return new SwiftError(501, error.message)
  if (!(error instanceof S3Error) || (error.status >= 500 && error.code !== 'NotImplemented')) throw error
  const [status, message] = otherwise[error.code] ?? [error.status, error.message]
  return new SwiftError(status, message)
}
