// Signature Version 2 (S3 developer guide, "Signing and authenticating REST requests"). `aws s3 presign` and `s3cmd signurl` still use its
// query form for endpoints other than AWS, and older programs use its header form. It does not cover the body.
import { createHmac } from 'node:crypto'
import type { SignedHead } from '../../../s3/signature.ts'
import { S3Error } from '../../common/errors.ts'
import { subResources } from '../../common/sub-resources.ts'
import { equalSignatures, MAX_SKEW_MS } from './version-4.ts'

/** A request head with the bucket and key that it addresses. */
type SignedRequest = SignedHead & { readonly bucket: string; readonly key: string }

/**
 * The query parameters that a signature must cover. AWS's list lacks the newer sub-resources, such as `retention`. They are required here: otherwise the
 * holder of a signed request could add one and run another operation.
 */
const signedParameters: ReadonlySet<string> = new Set([
  ...subResources,
  'defaultObjectAcl',
  'part',
  'partNumber',
  'response-cache-control',
  'response-content-disposition',
  'response-content-encoding',
  'response-content-language',
  'response-content-type',
  'response-expires',
  'select-type',
  'storageClass',
  'versionId',
])

/** Values are signed unescaped, so `partNumber=1%26uploadId%3D2` would have the signature of `partNumber=1&uploadId=2`. @throws S3Error InvalidArgument. */
function checkUnambiguous({ query }: SignedRequest): void {
  for (const [name, value] of query) {
    if (!signedParameters.has(name)) continue
    const [, ...others] = value.split('&')
    if (others.some((other) => signedParameters.has(other.split('=', 1)[0] ?? ''))) {
      const message = `The value of ${name} contains another query parameter, which Signature Version 2 cannot sign. Use Signature Version 4.`
      throw new S3Error('InvalidArgument', message, { ArgumentName: name, ArgumentValue: value })
    }
  }
}

export interface ClaimV2 {
  readonly accessKey: string
  readonly signature: string
  /** The date line of the string to sign. */
  readonly date: string
  readonly presigned: boolean
}

/** `AWS KEY:SIGNATURE`. */
function parseHeader({ headers }: SignedRequest, authorization: string, nowMs: number, skewMaxMs: number): ClaimV2 {
  const colon = authorization.lastIndexOf(':')
  const accessKey = authorization.slice('AWS '.length, colon).trim()
  const signature = authorization.slice(colon + 1).trim()
  if (colon < 0 || accessKey === '' || signature === '') {
    throw new S3Error('InvalidArgument', 'AWS authorization header is invalid.  Expected AwsAccessKeyId:signature', {
      ArgumentName: 'Authorization',
    })
  }
  const own = headers.get('x-amz-date')
  const at = Date.parse(own ?? headers.get('date') ?? '')
  if (!(at >= 0)) throw new S3Error('AccessDenied', 'AWS authentication requires a valid Date or x-amz-date header')
  if (Math.abs(at - nowMs) > skewMaxMs) {
    throw new S3Error('RequestTimeTooSkewed', undefined, {
      RequestTime: own ?? headers.get('date') ?? '',
      ServerTime: new Date(nowMs).toISOString(),
      MaxAllowedSkewMilliseconds: String(MAX_SKEW_MS),
    })
  }
  return { accessKey, signature, date: own === undefined ? (headers.get('date') ?? '') : '', presigned: false }
}

/** Parses a Version 2 signature, or returns undefined if the request has none. @throws S3Error if it has expired or is incomplete. */
export function parseClaimV2(request: SignedRequest, nowMs: number, skewMaxMs = MAX_SKEW_MS): ClaimV2 | undefined {
  const authorization = request.headers.get('authorization')
  if (authorization?.startsWith('AWS ')) return parseHeader(request, authorization, nowMs, skewMaxMs)
  const get = (name: string): string | undefined => request.query.find(([given]) => given === name)?.[1]
  const accessKey = get('AWSAccessKeyId')
  if (accessKey === undefined || authorization !== undefined) return undefined
  const signature = get('Signature')
  const expires = get('Expires')
  if (!signature || !expires) {
    throw new S3Error('AccessDenied', 'Query-string authentication requires the Signature, Expires and AWSAccessKeyId parameters')
  }
  if (!/^\d{1,12}$/.test(expires)) throw new S3Error('AccessDenied', `Invalid date (should be seconds since epoch): ${expires}`)
  if (nowMs > Number(expires) * 1000) {
    throw new S3Error('AccessDenied', 'Request has expired', {
      Expires: new Date(Number(expires) * 1000).toISOString(),
      ServerTime: new Date(nowMs).toISOString(),
    })
  }
  return { accessKey, signature, date: expires, presigned: true }
}

function stringToSignV2(request: SignedRequest, date: string, hosted: boolean): string {
  const { method, headers, query, rawPath, bucket } = request
  const amz = [...headers]
    .filter(([name]) => name.startsWith('x-amz-'))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}:${value.trim()}\n`)
    .join('')
  const signed = query
    .filter(([name]) => signedParameters.has(name))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => (value === '' ? name : `${name}=${value}`))
    .join('&')
  const resource = `${hosted ? `/${bucket}` : ''}${rawPath}${signed === '' ? '' : `?${signed}`}`
  return `${method}\n${headers.get('content-md5') ?? ''}\n${headers.get('content-type') ?? ''}\n${date}\n${amz}${resource}`
}

/** @throws S3Error SignatureDoesNotMatch. */
export function verifySignatureV2(request: SignedRequest, claim: ClaimV2, secret: string, hosted: boolean): void {
  checkUnambiguous(request)
  const text = stringToSignV2(request, claim.date, hosted)
  // Some clients request /bucket but sign /bucket/.
  const texts =
    hosted || request.key !== '' || request.rawPath.endsWith('/')
      ? [text]
      : [text, stringToSignV2({ ...request, rawPath: `${request.rawPath}/` }, claim.date, hosted)]
  const sign = (one: string): string => createHmac('sha1', secret).update(one, 'utf8').digest('base64')
  if (!texts.some((one) => equalSignatures(sign(one), claim.signature))) {
    const sub = request.query.find(([name]) => subResources.has(name))?.[0]
    const hint =
      sub && `The request signature does not match. It must cover ?${sub}; if the client does not sign that, use Signature Version 4.`
    throw new S3Error('SignatureDoesNotMatch', hint, {
      AWSAccessKeyId: claim.accessKey,
      StringToSign: text,
      SignatureProvided: claim.signature,
    })
  }
}
