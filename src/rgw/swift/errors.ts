// Swift's errors are a status and a sentence. S3's errors are turned into them here.
import { type S3Code, S3Error } from '../common/errors.ts'

export class SwiftError extends Error {
  override readonly name = 'SwiftError'
  readonly status: number
  /** Of the answer. */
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
  BucketAlreadyExists: [409, 'Another account has a container of this name.'],
  BucketNotEmpty: [409, 'The container is not empty.'],
  EntityTooLarge: [413, 'The object is too large for one request: upload it in segments.'],
  NoSuchBucket: [404, 'There is no such container.'],
  NoSuchKey: [404, 'There is no such object.'],
  RequestTimeout: [408, 'The body did not come in time.'],
}

/** @throws the error itself when it is the gateway's or the cluster's failure: the HTTP shell logs and answers those. */
export function refusalOf(error: unknown): SwiftError {
  if (error instanceof SwiftError) return error
  if (!(error instanceof S3Error) || (error.status >= 500 && error.code !== 'NotImplemented')) throw error
  const [status, message] = otherwise[error.code] ?? [error.status, error.message]
  return new SwiftError(status, message)
}
