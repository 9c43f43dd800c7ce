// The three ways in which a request to a remote S3 server fails. Only a RemoteS3Error says something about a bucket or an object.
import { type ErrorCode, SepiolaError, unlessMalformed } from '../../base/mod.ts'
import { parseTrustedXml, type XmlElement } from '../xml/mod.ts'
import type { HeaderValues, S3Response } from './types.ts'

const CODES: Readonly<Record<number, ErrorCode>> = { 400: 'EINVAL', 403: 'EACCES', 404: 'ENXIO', 501: 'EOPNOTSUPP', 507: 'ENOSPC' }
const ABSENT_OBJECT = ['NoSuchKey', 'NoSuchVersion']
const RETRIABLE_STATUSES = [408, 429, 500, 502, 503, 504]
const RETRIABLE_CODES = ['InternalError', 'RequestTimeout', 'SlowDown']
const ABOUT_CREDENTIALS = (
  'ExpiredToken TokenRefreshRequired InvalidToken InvalidTokenId InvalidAccessKeyId InvalidSecurity ' +
  'RequestTimeTooSkewed AuthorizationHeaderMalformed Unauthorized UserSuspended AccountProblem NotSignedUp'
).split(' ')
/** Garage reports a wrong key as AccessDenied, with these messages. */
const GARAGE = { wrongSignature: 'Forbidden: Invalid signature', unknownKey: 'Forbidden: No such key' }

export const textIn = (element: XmlElement, name: string): string => element.one(name)?.text ?? ''

export const isTemporaryStatus = (status: number): boolean => RETRIABLE_STATUSES.includes(status)

export const isRegion = (text: string): boolean => /^[\w-]{1,64}$/.test(text)

/** What an error response says. A field that it lacks is ''. */
export interface ErrorFields {
  readonly code: string
  readonly message: string
  /** The region in which the server expects this request. */
  readonly region: string
  /** The host to which a redirect points. */
  readonly endpoint: string
}

function fieldsIn(body: Buffer): Record<string, unknown> {
  if (body.toString('latin1', 0, 1) === '{') return JSON.parse(body.toString())
  return Object.fromEntries(parseTrustedXml(body, 'Error').children.map(({ name, text }) => [name, text]))
}

/** Reads S3's error document. MinIO's admin API sends it as JSON, and MinIO names the error of a HEAD in headers. */
export function errorFields({ headers, body }: S3Response<Buffer>): ErrorFields {
  // The response to HEAD has no body, and a proxy sends HTML.
  const fields = unlessMalformed(() => fieldsIn(body)) ?? { Code: headers['x-minio-error-code'], Message: headers['x-minio-error-desc'] }
  const field = (name: string): string => (typeof fields[name] === 'string' ? fields[name].slice(0, 500) : '')
  const [code, region] = [field('Code'), headers['x-amz-bucket-region'] ?? field('Region')]
  return {
    code: /^[A-Za-z][\w.]{0,99}$/.test(code) ? code : '',
    message: field('Message'),
    region: isRegion(region) ? region : '',
    endpoint: field('Endpoint'),
  }
}

const failedWith = (request: string, { code, message }: ErrorFields): string => `${request} failed with ${code}${message && `: ${message}`}`

/** The server has named an S3 error. The code is ENOENT only if the bucket exists and lacks the object. */
export class RemoteS3Error extends SepiolaError {
  readonly status: number
  readonly s3Code: string
  /** The server's message and code, without the request. */
  readonly reason: string
  readonly headers: HeaderValues

  constructor(request: string, { status, headers }: S3Response<unknown>, fields: ErrorFields) {
    const retriable = isTemporaryStatus(status) || RETRIABLE_CODES.includes(fields.code)
    const code = status === 404 && ABSENT_OBJECT.includes(fields.code) ? 'ENOENT' : (CODES[status] ?? 'EIO')
    super(code, failedWith(request, fields), { retriable })
    this.status = status
    this.s3Code = fields.code
    this.reason = `${fields.message} (${fields.code})`.trim()
    this.headers = headers
  }
}

/** The credentials are missing, wrong or expired. The server has not looked at the bucket or the object. */
export class S3CredentialsError extends SepiolaError {
  constructor(message: string, cause?: unknown) {
    super('EPERM', message, { cause })
  }
}

/** The secret key is wrong, or the server or a proxy has changed this one request, for example by merging the slashes in its key. */
export class S3SignatureError extends S3CredentialsError {}

/** No valid S3 response has arrived. A request that changes something may or may not have taken effect. */
export class S3Outage extends SepiolaError {
  /** The response, if it was a redirect, or an error without an S3 error document. */
  readonly response: S3Response<Buffer> | undefined

  constructor(message: string, more: { cause?: unknown; retriable?: boolean; response?: S3Response<Buffer> } = {}) {
    super('ECONNRESET', message, more)
    this.response = more.response
  }
}

/** @param what completes the sentence that begins with the request, such as "returned an empty body". */
export const wrongAnswer = (request: string, what: string, more?: ConstructorParameters<typeof S3Outage>[1]): S3Outage =>
  new S3Outage(`${request} ${what}; check that the server is running, and that this is an S3 endpoint`, more)

function destinationOf({ headers }: S3Response<unknown>, { endpoint, region }: ErrorFields): string {
  const place = (headers['location']?.split('?')[0]?.slice(0, 200) ?? endpoint) || 'another address'
  return region ? `${place} in the region ${region}` : place
}

/** Returns the error for a response whose status is not 2xx. */
export function errorOf(request: string, response: S3Response<Buffer>, fields = errorFields(response)): SepiolaError {
  const { status } = response
  if (status < 400 && status >= 300)
    return wrongAnswer(request, `was redirected with status ${status} to ${destinationOf(response, fields)}`, { response })
  if (fields.code === '') return wrongAnswer(request, `returned status ${status} without an S3 error document`, { response })
  if (fields.code === 'SignatureDoesNotMatch' || fields.message.startsWith(GARAGE.wrongSignature))
    return new S3SignatureError(failedWith(request, fields))
  if (ABOUT_CREDENTIALS.includes(fields.code) || fields.message.startsWith(GARAGE.unknownKey))
    return new S3CredentialsError(failedWith(request, fields))
  return new RemoteS3Error(request, response, fields)
}

/** Returns the HTTP status of the response that has caused an error, or undefined if the error has none. */
export function statusOfError(error: unknown): number | undefined {
  if (error instanceof S3Outage) return error.response?.status
  return error instanceof RemoteS3Error ? error.status : undefined
}

/** Whether the server has refused this request, and would refuse it again. */
export const isRefusal = (error: unknown): error is RemoteS3Error => error instanceof RemoteS3Error && !error.retriable

/** Whether the error is about the connection or the credentials. It would hit any other request too, so the command must stop. */
export const isUnanswered = (error: unknown): error is S3Outage | S3CredentialsError =>
  error instanceof S3Outage || error instanceof S3CredentialsError

/** Returns a rejection handler that ignores the errors with these S3 codes. */
export const ignoring =
  (...codes: string[]) =>
  (error: unknown): undefined => {
    if (!(isRefusal(error) && codes.includes(error.s3Code))) throw error
  }
