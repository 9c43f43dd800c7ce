// S3 errors: the code, the HTTP status and the default message of each, as AWS documents them.
import { FormatTooOld, SepiolaError } from '../../base/mod.ts'
import { selectErrors } from './select-errors.ts'

const table = {
  ...selectErrors,
  AccessControlListNotSupported: [400, 'The bucket does not allow ACLs'],
  AccessDenied: [403, 'Access Denied'],
  AccessForbidden: [403, 'Access Forbidden'],
  AmbiguousGrantByEmailAddress: [400, 'The email address that you provided is associated with more than one account.'],
  AuthorizationHeaderMalformed: [400, 'The authorization header that you provided is not valid.'],
  AuthorizationQueryParametersError: [400, 'Query-string authentication parameters are not valid.'],
  BadDigest: [400, 'The Content-MD5 or checksum value that you specified did not match what the server received.'],
  BadRequest: [400, 'Bad Request'],
  BucketAlreadyExists: [409, 'The requested bucket name is not available. Select a different name and try again.'],
  BucketAlreadyOwnedByYou: [409, 'The bucket that you tried to create already exists, and you own it.'],
  BucketNotEmpty: [409, 'The bucket that you tried to delete is not empty.'],
  ConditionalRequestConflict: [409, 'A conflicting operation occurred during the request. Try again.'],
  EntityTooLarge: [400, 'Your proposed upload exceeds the maximum allowed object size.'],
  EntityTooSmall: [400, 'Your proposed upload is smaller than the minimum allowed object size.'],
  ExpiredToken: [400, 'The provided token has expired.'],
  IllegalLocationConstraintException: [400, 'The specified location constraint is not valid.'],
  IllegalVersioningConfigurationException: [400, 'The versioning configuration specified in the request is invalid.'],
  IncompleteBody: [400, 'You did not provide the number of bytes specified by the Content-Length HTTP header.'],
  InternalError: [500, 'An internal error occurred. Try again.'],
  InvalidAccessKeyId: [403, 'The AWS access key ID that you provided does not exist in our records.'],
  InvalidArgument: [400, 'Invalid Argument'],
  InvalidBucketAclWithObjectOwnership: [400, "Bucket cannot have ACLs set with ObjectOwnership's BucketOwnerEnforced setting"],
  InvalidBucketName: [400, 'The specified bucket is not valid.'],
  InvalidBucketState: [409, 'The request is not valid for the current state of the bucket.'],
  InvalidDigest: [400, 'The Content-MD5 or checksum value that you specified is not valid.'],
  InvalidEncryptionAlgorithmError: [400, 'The encryption request you specified is not valid. The valid value is AES256.'],
  InvalidObjectState: [403, "The operation is not valid for the object's storage class"],
  InvalidPart: [
    400,
    'One or more of the specified parts could not be found. The part might not have been uploaded, or the specified entity tag might not have matched the part’s entity tag.',
  ],
  InvalidPartNumber: [416, 'The requested partnumber is not satisfiable'],
  InvalidPartOrder: [400, 'The list of parts was not in ascending order. The parts list must be specified in order by part number.'],
  InvalidRange: [416, 'The requested range is not satisfiable'],
  InvalidRedirectLocation: [400, "The website redirect location must have a prefix of 'http://' or 'https://' or '/', and at most 2 KB."],
  InvalidRequest: [400, 'Invalid Request'],
  InvalidRetentionPeriod: [400, 'The retention period must be a positive number of days or years, and at most 100 years.'],
  InvalidStorageClass: [400, 'The storage class that you specified is not valid.'],
  InvalidTag: [400, 'The tag provided was not a valid tag.'],
  InvalidTargetBucketForLogging: [400, 'The target bucket for logging does not exist'],
  InvalidToken: [400, 'The provided token is malformed or otherwise not valid.'],
  InvalidURI: [400, 'The specified URI couldn’t be parsed.'],
  InvalidPolicyDocument: [400, 'The content of the form does not meet the conditions specified in the policy document.'],
  KeyTooLongError: [400, 'Your key is too long.'],
  'KMS.NotFoundException': [400, 'The key does not exist.'],
  MalformedACLError: [400, 'The ACL that you provided was not well formed or did not validate against our published schema.'],
  MalformedPolicy: [400, 'Your policy contains a principal that is not valid.'],
  MalformedPOSTRequest: [400, 'The body of your POST request is not well-formed multipart/form-data.'],
  MalformedXML: [400, 'The XML you provided was not well-formed or did not validate against our published schema.'],
  MaxPostPreDataLengthExceeded: [400, 'Your POST request fields preceding the upload file were too large.'],
  MaxMessageLengthExceeded: [400, 'Your request was too large.'],
  MetadataTooLarge: [400, 'Your metadata headers exceed the maximum allowed metadata size.'],
  MethodNotAllowed: [405, 'The specified method is not allowed against this resource.'],
  MissingContentLength: [411, 'You must provide the Content-Length HTTP header.'],
  MissingSecurityHeader: [400, 'Your request is missing a required header.'],
  NoSuchBucket: [404, 'The specified bucket does not exist'],
  NoSuchBucketPolicy: [404, 'The bucket policy does not exist'],
  NoSuchConfiguration: [404, 'The specified configuration does not exist.'],
  NoSuchCORSConfiguration: [404, 'The CORS configuration does not exist'],
  NoSuchKey: [404, 'The specified key does not exist.'],
  NoSuchLifecycleConfiguration: [404, 'The lifecycle configuration does not exist'],
  NoSuchObjectLockConfiguration: [404, 'The specified object does not have a ObjectLock configuration'],
  NoSuchPublicAccessBlockConfiguration: [404, 'The public access block configuration was not found'],
  NoSuchTagSet: [404, 'The TagSet does not exist'],
  NoSuchUpload: [
    404,
    'The specified multipart upload does not exist. The upload ID might be invalid, or the multipart upload might have been aborted or completed.',
  ],
  NoSuchVersion: [404, 'The specified version does not exist.'],
  NoSuchWebsiteConfiguration: [404, 'The specified bucket does not have a website configuration'],
  NotImplemented: [501, 'A header or query you provided requested a function that is not implemented.'],
  NotModified: [304, 'Not Modified'],
  ObjectLockConfigurationNotFoundError: [404, 'Object Lock configuration does not exist for this bucket'],
  OperationAborted: [409, 'A conflicting conditional operation is currently in progress against this resource. Try again.'],
  OwnershipControlsNotFoundError: [404, 'The bucket ownership controls were not found'],
  PreconditionFailed: [412, 'At least one of the pre-conditions you specified did not hold'],
  ReplicationConfigurationNotFoundError: [404, 'The replication configuration was not found'],
  QuotaExceeded: [403, 'The request would exceed a quota.'],
  RequestHeaderSectionTooLarge: [400, 'Your request header section exceeds the maximum allowed size.'],
  RequestTimeTooSkewed: [403, 'The difference between the request time and the server’s time is too large.'],
  RequestTimeout: [400, 'Your socket connection to the server was not read from or written to within the timeout period.'],
  ServerSideEncryptionConfigurationNotFoundError: [404, 'The server side encryption configuration was not found'],
  ServiceUnavailable: [503, 'Service is unable to handle request.'],
  SignatureDoesNotMatch: [
    403,
    'The request signature that the server calculated does not match the signature that you provided. Check your secret access key and signing method.',
  ],
  SlowDown: [503, 'Please reduce your request rate.'],
  TooManyBuckets: [400, 'You have attempted to create more buckets than are allowed.'],
  UnexpectedContent: [400, 'This request contains unsupported content.'],
  UnresolvableGrantByEmailAddress: [400, 'The email address that you provided does not match any account on record.'],
  UserSuspended: [403, 'The user is suspended.'],
  TooManyConfigurations: [400, 'You are attempting to create a new configuration but have already reached the 1,000-configuration limit.'],
  XAmzContentSHA256Mismatch: [400, 'The provided "x-amz-content-sha256" header does not match what was computed.'],
} as const satisfies Record<string, readonly [number, string]>

export type S3Code = keyof typeof table

/** Returns AWS's message for an error code, or undefined if the code is unknown. */
export const messageOf = (code: string): string | undefined => (Object.hasOwn(table, code) ? table[code as S3Code][1] : undefined)
/** Returns the status of an error code, or undefined if the code is unknown. */
export const statusOf = (code: string): number | undefined => (Object.hasOwn(table, code) ? table[code as S3Code][0] : undefined)

interface S3ErrorOptions {
  readonly cause?: unknown
  readonly headers?: Readonly<Record<string, string>>
  readonly reason?: string
}

export class S3Error extends Error {
  override readonly name = 'S3Error'
  readonly code: S3Code
  readonly status: number
  /** Additional elements of the error document, in order. */
  readonly fields: Readonly<Record<string, string>>
  /** The headers of the response. */
  readonly headers: Readonly<Record<string, string>>
  /** For a refusal, the explanation for the log if that differs from the message. */
  readonly reason: string | undefined
  /** AccessDenied has many causes, so it needs a message. service/calls/refuse.ts writes the message for a call on a bucket. */
  constructor(code: S3Code, message: string, fields?: S3Error['fields'], options?: S3ErrorOptions)
  constructor(code: Exclude<S3Code, 'AccessDenied'>, message?: string, fields?: S3Error['fields'], options?: S3ErrorOptions)
  constructor(code: S3Code, message?: string, fields: S3Error['fields'] = {}, options: S3ErrorOptions = {}) {
    super(message ?? table[code][1], options)
    this.headers = options.headers ?? {}
    this.reason = options.reason
    this.code = code
    this.status = table[code][0]
    this.fields = fields
  }
}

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
  new S3Error('ServiceUnavailable', `The data cannot be reached: ${why}.`, {}, { cause, headers: { 'retry-after': '5' } })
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
    if (error.code === 'ETIMEDOUT' && error.message.includes('the monitors')) return unreachable('no monitor responds', error)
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
