// Authenticates requests: Signature Version 4 in the Authorization header or in the query (presigned).

import {
  blankRuns,
  canonicalRequest,
  formatAmzDate,
  parseAmzDate,
  type Scope,
  type SignedHead,
  sign,
  signingKey,
  stringToSign,
} from '../../../s3/signature.ts'
import { S3Error } from '../../common/errors.ts'
import { acceptedForms, proxyCause } from './proxied.ts'

/** The maximum clock skew between a client and the gateway. */
export const MAX_SKEW_MS = 15 * 60_000
const MAX_EXPIRES_S = 604_800

/** The unverified signature of a request. */
export interface Claim {
  readonly accessKey: string
  readonly scope: Scope
  readonly signedHeaders: readonly string[]
  readonly signature: string
  /** YYYYMMDDTHHMMSSZ. */
  readonly amzDate: string
  /** As the client declared it: a hash, UNSIGNED-PAYLOAD or STREAMING-... */
  readonly payloadHash: string
  readonly presigned: boolean
}

/** A verified signature and its signing key, which chunk signatures are chained to. */
export interface VerifiedSignature {
  readonly claim: Claim
  readonly key: Uint8Array
  /** The gateway accepts any credentials, and has no key with which to check the signatures of chunks. */
  readonly isUnchecked?: true
}

/** `KEY/DATE/REGION/s3/aws4_request`. */
export function parseCredential(
  text: string,
  complain: (message: string) => S3Error,
  services: readonly string[] = ['s3'],
): { accessKey: string; scope: Scope } {
  const fields = text.split('/')
  const [date, region, service, terminal] = fields.slice(-4)
  const accessKey = fields.slice(0, -4).join('/')
  if (fields.length < 5 || accessKey === '' || !date || region === undefined || service === undefined) {
    throw complain('The Credential is malformed; expecting "<YOUR-AKID>/YYYYMMDD/REGION/SERVICE/aws4_request".')
  }
  if (!/^\d{8}$/.test(date)) throw complain(`Invalid credential date "${date}". Expected YYYYMMDD.`)
  if (!services.includes(service)) throw complain(`Incorrect service "${service}". This endpoint belongs to "${services.join('", "')}".`)
  if (terminal !== 'aws4_request') throw complain(`Incorrect terminal "${terminal}". Expected "aws4_request".`)
  return { accessKey, scope: { date, region, service } }
}

/** A date in either form as YYYYMMDDTHHMMSSZ. */
function dateOf(text: string): string | undefined {
  if (parseAmzDate(text) !== undefined) return text
  const at = Date.parse(text)
  return Number.isNaN(at) ? undefined : formatAmzDate(at)
}

/** The services for which a call of IAM, STS or SNS can be signed. Some clients of Ceph's gateway sign every call for S3. */
const formServices = ['iam', 'sts', 'sns', 's3']

const malformed = (message: string): S3Error =>
  new S3Error('AuthorizationHeaderMalformed', `The authorization header is malformed; ${message}`)

type HeaderFields = Pick<Claim, 'accessKey' | 'scope' | 'signedHeaders' | 'signature'>
const SIGNATURE_LENGTH = 64
/** The last parsed S3 Authorization header, without its signature. A client's next header usually differs only in the signature. */
let last: { readonly before: string; readonly fields: HeaderFields } | undefined

function readS3Fields(authorization: string): HeaderFields {
  const before = authorization.slice(0, -SIGNATURE_LENGTH)
  const signature = authorization.slice(-SIGNATURE_LENGTH)
  if (last?.before === before && /^[0-9a-f]+$/.test(signature)) {
    const { accessKey, scope, signedHeaders } = last.fields
    return { accessKey, scope, signedHeaders, signature }
  }
  const fields = readFields(authorization)
  if (/, ?Signature=$/.test(before) && fields.signature === signature) last = { before, fields }
  return fields
}

function readFields(authorization: string, services?: readonly string[]): HeaderFields {
  const fields = new Map<string, string>()
  for (const field of authorization.slice('AWS4-HMAC-SHA256'.length).split(',')) {
    const at = field.indexOf('=')
    if (at > 0) fields.set(field.slice(0, at).trim(), field.slice(at + 1).trim())
  }
  const [credential, signed, signature] = ['Credential', 'SignedHeaders', 'Signature'].map((name) => fields.get(name))
  if (!credential) throw malformed('the Credential is missing.')
  if (!signed) throw malformed('SignedHeaders is missing.')
  if (!signature) throw malformed('the Signature is missing.')
  return { ...parseCredential(credential, malformed, services), signedHeaders: signed.toLowerCase().split(';'), signature }
}

/** Ceph's admin clients also manage bucket notifications, and sign those requests without declaring a hash. */
const impliedHashOf = ({ impliedPayloadHash, query }: SignedHead): string | undefined =>
  impliedPayloadHash ?? (query.length === 1 && query[0]?.[0] === 'notification' ? 'UNSIGNED-PAYLOAD' : undefined)

function parseHeader(head: SignedHead, authorization: string, formHash: string | undefined): Claim {
  const { accessKey, scope, signedHeaders, signature } =
    formHash === undefined ? readS3Fields(authorization) : readFields(authorization, formServices)
  const amzDate = dateOf(head.headers.get('x-amz-date') ?? head.headers.get('date') ?? '')
  if (amzDate === undefined) throw new S3Error('AccessDenied', 'AWS authentication requires a valid Date or x-amz-date header')
  if (!amzDate.startsWith(scope.date)) throw malformed('the Credential date does not match the date of the request.')
  const payloadHash = head.headers.get('x-amz-content-sha256') ?? formHash ?? impliedHashOf(head)
  if (payloadHash === undefined) {
    throw new S3Error('InvalidRequest', 'Missing required header for this request: x-amz-content-sha256')
  }
  return { accessKey, scope, signedHeaders, signature, amzDate, payloadHash, presigned: false }
}

function parsePresigned(head: SignedHead, nowMs: number, formHash: string | undefined): Claim {
  const complain = (message: string): S3Error => new S3Error('AuthorizationQueryParametersError', message)
  const found = new Map<string, string>()
  for (const [name, value] of head.query) {
    const lower = name.toLowerCase()
    if (!lower.startsWith('x-amz-')) continue
    if (found.has(lower)) throw complain(`The query parameter ${name} is specified more than once.`)
    found.set(lower, value)
  }
  const need = (name: string): string => {
    const value = found.get(name.toLowerCase())
    if (!value) {
      throw complain(
        'Query-string authentication version 4 requires the X-Amz-Algorithm, X-Amz-Credential, X-Amz-Signature, X-Amz-Date, X-Amz-SignedHeaders, and X-Amz-Expires parameters.',
      )
    }
    return value
  }
  if (need('X-Amz-Algorithm') !== 'AWS4-HMAC-SHA256') throw complain('X-Amz-Algorithm only supports "AWS4-HMAC-SHA256".')
  const { accessKey, scope } = parseCredential(
    need('X-Amz-Credential'),
    (message) => complain(`Error parsing the X-Amz-Credential parameter; ${message}`),
    formHash === undefined ? undefined : formServices,
  )
  const signature = need('X-Amz-Signature')
  const amzDate = need('X-Amz-Date')
  const at = parseAmzDate(amzDate)
  if (at === undefined) throw complain("X-Amz-Date must be in the ISO8601 Long Format \"yyyyMMdd'T'HHmmss'Z'\".")
  if (!amzDate.startsWith(scope.date)) throw complain('Invalid credential date: it does not match X-Amz-Date.')
  const expires = need('X-Amz-Expires')
  if (!/^-?\d{1,15}$/.test(expires)) throw complain('X-Amz-Expires should be a number.')
  const expiresS = Number(expires)
  if (expiresS < 0) throw complain('X-Amz-Expires must be non-negative.')
  if (expiresS > MAX_EXPIRES_S)
    throw complain(
      'X-Amz-Expires must be less than a week (in seconds); that is, the given X-Amz-Expires must be less than 604800 seconds.',
    )
  if (at - nowMs > MAX_SKEW_MS) {
    throw new S3Error('AccessDenied', 'Request is not valid yet', { ServerTime: new Date(nowMs).toISOString() })
  }
  if (nowMs > at + expiresS * 1000) {
    throw new S3Error('AccessDenied', 'Request has expired', {
      'X-Amz-Expires': expires,
      Expires: new Date(at + expiresS * 1000).toISOString(),
      ServerTime: new Date(nowMs).toISOString(),
    })
  }
  const payloadHash = found.get('x-amz-content-sha256') ?? head.headers.get('x-amz-content-sha256') ?? formHash ?? 'UNSIGNED-PAYLOAD'
  const signedHeaders = need('X-Amz-SignedHeaders').toLowerCase().split(';')
  return { accessKey, scope, signedHeaders, signature, amzDate, payloadHash, presigned: true }
}

/**
 * Parses the signature of a request. Returns undefined for an anonymous request.
 * @param formHash the body hash of an IAM, STS or SNS call. @throws S3Error.
 */
export function parseClaim(head: SignedHead, nowMs: number, formHash?: string, skewMaxMs = MAX_SKEW_MS): Claim | undefined {
  const authorization = head.headers.get('authorization')
  const presigned = head.query.some(([name]) => /^x-amz-(algorithm|signature|credential)$/i.test(name))
  if (authorization !== undefined && presigned) {
    throw new S3Error(
      'InvalidArgument',
      'Only one auth mechanism allowed; only the X-Amz-Algorithm query parameter, Signature query string parameter or the Authorization header should be specified',
    )
  }
  let claim: Claim
  if (authorization !== undefined) {
    if (/^AWS4-HMAC-SHA256\s/.test(authorization)) claim = parseHeader(head, authorization, formHash)
    else if (/^(AWS |AWS4-)/.test(authorization)) {
      throw new S3Error('InvalidRequest', 'The authorization mechanism you have provided is not supported. Please use AWS4-HMAC-SHA256.')
    } else throw new S3Error('InvalidArgument', 'Unsupported Authorization Type', { ArgumentName: 'Authorization' })
  } else if (presigned) claim = parsePresigned(head, nowMs, formHash)
  else return undefined
  checkSignedHeaders(head, claim)
  if (!claim.presigned) {
    const at = parseAmzDate(claim.amzDate) as number
    if (Math.abs(at - nowMs) > skewMaxMs) {
      throw new S3Error('RequestTimeTooSkewed', undefined, {
        RequestTime: claim.amzDate,
        ServerTime: new Date(nowMs).toISOString(),
        MaxAllowedSkewMilliseconds: String(MAX_SKEW_MS),
      })
    }
  }
  return claim
}

let lastSigned = { list: [] as readonly string[], set: new Set<string>() }

function checkSignedHeaders(head: SignedHead, claim: Claim): void {
  if (lastSigned.list !== claim.signedHeaders) lastSigned = { list: claim.signedHeaders, set: new Set(claim.signedHeaders) }
  const signed = lastSigned.set
  const missing: string[] = signed.has('host') ? [] : ['host']
  for (const name of head.headers.keys()) {
    if (name.startsWith('x-amz-') && name !== 'x-amz-user-agent' && !signed.has(name)) {
      if (claim.presigned && name === 'x-amz-content-sha256') continue
      missing.push(name)
    }
  }
  if (missing.length > 0) {
    throw new S3Error('AccessDenied', 'There were headers present in the request which were not signed', {
      HeadersNotSigned: missing.join(', '),
    })
  }
}

/** A cache of derived signing keys. Each key is valid for a day and costs four HMACs to derive. */
export class SigningKeys {
  readonly #keys = new Map<string, { secret: string; key: Buffer }>()
  #last: { readonly secret: string; readonly scope: Scope; readonly key: Buffer } | undefined

  get(accessKey: string, secret: string, scope: Scope): Buffer {
    if (this.#last?.scope !== scope || this.#last.secret !== secret)
      this.#last = { secret, scope, key: this.#find(accessKey, secret, scope) }
    return this.#last.key
  }

  #find(accessKey: string, secret: string, scope: Scope): Buffer {
    const name = `${accessKey}/${scope.date}/${scope.region}/${scope.service}`
    const cached = this.#keys.get(name)
    if (cached && cached.secret === secret) return cached.key
    const key = signingKey(secret, scope)
    if (this.#keys.size >= 1000) this.#keys.clear()
    this.#keys.set(name, { secret, key })
    return key
  }
}

/** Compares two signatures in constant time. */
export function equalSignatures(a: string, b: string): boolean {
  if (a.length !== b.length) return false
  let difference = 0
  for (let i = 0; i < a.length; i++) difference |= a.charCodeAt(i) ^ b.charCodeAt(i)
  return difference === 0
}

const canonicalOf = (head: SignedHead, claim: Claim, blanks?: RegExp, sortsValues?: boolean): string =>
  canonicalRequest(head, claim.signedHeaders, claim.payloadHash, claim.presigned ? presignedName(head) : undefined, blanks, sortsValues)

function isSigned(head: SignedHead, claim: Claim, key: Uint8Array): boolean {
  const matches = (canonical: string): boolean =>
    equalSignatures(sign(key, stringToSign(claim.amzDate, claim.scope, canonical)), claim.signature)
  // MinIO's SDKs sign the values of a repeated parameter in the order in which they send them.
  return blankRuns.some((blanks) => matches(canonicalOf(head, claim, blanks))) || matches(canonicalOf(head, claim, undefined, false))
}

/** @throws S3Error SignatureDoesNotMatch. */
export function verifySignature(head: SignedHead, claim: Claim, key: Uint8Array): VerifiedSignature {
  if (!head.signedAs && isSigned(head, claim, key)) return { claim, key }
  const matches = (form: SignedHead): boolean => isSigned(form, claim, key)
  const forms = acceptedForms(head, claim.signedHeaders)
  if (forms.some(matches)) return { claim, key }
  const canonical = canonicalOf(forms[0] ?? head, claim)
  const fields = {
    AWSAccessKeyId: claim.accessKey,
    StringToSign: stringToSign(claim.amzDate, claim.scope, canonical),
    SignatureProvided: claim.signature,
    CanonicalRequest: canonical,
  }
  const cause = proxyCause(head, claim.signedHeaders, matches)
  if (cause === undefined) throw new S3Error('SignatureDoesNotMatch', undefined, fields)
  const message = `The request's signature does not match. ${cause}`
  // The response to a HEAD has no body. MinIO's clients show these headers instead.
  const headers = { 'x-minio-error-code': 'SignatureDoesNotMatch', 'x-minio-error-desc': message.slice(0, 1000) }
  throw new S3Error('SignatureDoesNotMatch', message, fields, { headers })
}

const presignedName = (head: SignedHead): string => head.query.find(([name]) => /^x-amz-signature$/i.test(name))?.[0] ?? ''

/** Returns a placeholder for a request without a Version 4 signature over its body, such as an anonymous request or a form. */
export const unsigned = (accessKey: string, payloadHash = 'UNSIGNED-PAYLOAD'): VerifiedSignature => ({
  claim: {
    accessKey,
    scope: { date: '', region: '', service: 's3' },
    signedHeaders: [],
    signature: '',
    amzDate: '',
    payloadHash,
    presigned: true,
  },
  key: new Uint8Array(0),
})

/** A verified signature that does not cover the body, with the fields that policy conditions can test. Version 2 has no date or scope. */
export function withoutPayload(
  signed: Pick<Claim, 'accessKey'> & Partial<Pick<Claim, 'amzDate' | 'scope' | 'presigned'>>,
): VerifiedSignature {
  const { claim, key } = unsigned(signed.accessKey)
  const { amzDate = claim.amzDate, scope = claim.scope, presigned = claim.presigned } = signed
  return { claim: { ...claim, amzDate, scope, presigned }, key }
}
