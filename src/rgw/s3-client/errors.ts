// The errors that a remote S3 server returns.
import { type ErrorCode, SepiolaError } from '../../base/mod.ts'
import { parseTrustedXml, type XmlElement } from '../xml/mod.ts'
import type { S3Response } from './types.ts'

const CODES: Readonly<Record<number, ErrorCode>> = { 400: 'EINVAL', 403: 'EACCES', 404: 'ENOENT', 501: 'EOPNOTSUPP', 507: 'ENOSPC' }
const RETRIABLE_STATUSES = [408, 429, 500, 502, 503, 504]
const RETRIABLE_CODES = ['InternalError', 'RequestTimeout', 'SlowDown']

export const textIn = (element: XmlElement, name: string): string => element.one(name)?.text ?? ''

function errorDocument(body: Uint8Array): XmlElement | undefined {
  try {
    return parseTrustedXml(body, 'Error')
  } catch {
    // The response to HEAD has no body, and a proxy sends HTML.
    return undefined
  }
}

/** An error response. */
export class RemoteS3Error extends SepiolaError {
  readonly status: number
  /** S3's error code, or the HTTP status if the response has no error document. */
  readonly s3Code: string
  readonly headers: S3Response<unknown>['headers']
  /** The region that the server expects in signatures, if it named one. */
  readonly region: string | undefined

  constructor(request: string, { status, headers, body }: S3Response<Uint8Array>) {
    const document = errorDocument(body)
    const field = (name: string): string => document?.all(name)[0]?.text.slice(0, 500) ?? ''
    const s3Code = field('Code') || String(status)
    const retriable = RETRIABLE_STATUSES.includes(status) || RETRIABLE_CODES.includes(s3Code)
    super(CODES[status] ?? 'EIO', `${request} failed with ${s3Code}${field('Message') && `: ${field('Message')}`}`, { retriable })
    this.status = status
    this.s3Code = s3Code
    this.headers = headers
    this.region = field('Region') || headers['x-amz-bucket-region']
  }
}

/** Returns a rejection handler that ignores the errors with these S3 codes or HTTP statuses. */
export const ignoring =
  (...codes: (string | number)[]) =>
  (error: unknown): undefined => {
    if (!(error instanceof RemoteS3Error && (codes.includes(error.s3Code) || codes.includes(error.status)))) throw error
  }
