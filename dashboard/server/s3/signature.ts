// Signs gateway requests with Signature Version 4, in a header or as a presigned URL.
import { isUtf8 } from 'node:buffer'
import {
  canonicalQuery,
  canonicalRequest,
  formatAmzDate,
  scopeText,
  sign,
  signingKey,
  stringToSign,
  uriEncode,
} from '../../../src/s3/signature.ts'
import { HttpError, type UserKey } from '../http/route.ts'

const ALGORITHM = 'AWS4-HMAC-SHA256'
const UNSIGNED = 'UNSIGNED-PAYLOAD'

/** A gateway, and the access key that signs the requests to it. */
export interface Signer extends UserKey {
  readonly endpoint: string
  readonly region: string
}
export interface S3Target {
  readonly bucket: string
  readonly key?: string
  readonly version?: string | undefined
}
export interface S3Head extends S3Target {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE'
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly headers?: Readonly<Record<string, string>>
}

export const pathOf = ({ bucket, key }: S3Target): string => `/${uriEncode(bucket)}${key === undefined ? '' : `/${uriEncode(key, true)}`}`
const textOf = (bytes: Buffer): string => bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')

function signer({ endpoint, region, accessKeyId, secretAccessKey }: Signer) {
  const stamp = formatAmzDate(Date.now())
  const scope = { date: stamp.slice(0, 8), region, service: 's3' }
  const { host, pathname } = new URL(endpoint)
  const prefix = pathname.replace(/\/$/, '')
  const signHead = (head: S3Head) => {
    const query = Object.entries({ ...head.query, versionId: head.version }).filter(
      (pair): pair is [string, string] => pair[1] !== undefined,
    )
    const headers = { ...head.headers, host }
    const names = Object.keys(headers).sort()
    const rawPath = pathOf(head)
    // Node sends each character of a header as one byte, and the gateway reads those bytes as UTF-8 if it can.
    const texts = Object.entries(headers).map(([name, value]) => [name, textOf(Buffer.from(value, 'latin1'))] as const)
    const canonical = canonicalRequest({ method: head.method, rawPath: prefix + rawPath, query, headers: new Map(texts) }, names, UNSIGNED)
    const signature = sign(signingKey(secretAccessKey, scope), stringToSign(stamp, scope, canonical))
    return { path: query.length > 0 ? `${rawPath}?${canonicalQuery(query)}` : rawPath, headers, names, signature }
  }
  return { stamp, credential: `${accessKeyId}/${scopeText(scope)}`, signHead }
}

export function signed(access: Signer, head: S3Head): { path: string; headers: Record<string, string> } {
  const { stamp, credential, signHead } = signer(access)
  const { path, headers, names, signature } = signHead({
    ...head,
    headers: {
      ...head.headers,
      'x-amz-date': stamp,
      'x-amz-content-sha256': UNSIGNED,
      ...(access.session && { 'x-amz-security-token': access.session.token }),
    },
  })
  const authorization = `${ALGORITHM} Credential=${credential}, SignedHeaders=${names.join(';')}, Signature=${signature}`
  return { path, headers: { ...headers, authorization } }
}

export function presigned(access: Signer, head: S3Head, seconds: number): string {
  const minutesLeft = ((access.session?.expiresMs ?? Number.POSITIVE_INFINITY) - Date.now()) / 60_000
  if (seconds > 60 * minutesLeft)
    throw new HttpError(
      400,
      `a link ends with this session, in ${Math.floor(minutesLeft)} minutes; choose a shorter time, or sign in with an access key`,
    )
  const { stamp, credential, signHead } = signer(access)
  const query = {
    'X-Amz-Algorithm': ALGORITHM,
    'X-Amz-Credential': credential,
    'X-Amz-Date': stamp,
    'X-Amz-Expires': String(seconds),
    'X-Amz-Security-Token': access.session?.token,
    'X-Amz-SignedHeaders': 'host',
  }
  const { path, signature } = signHead({ ...head, query })
  // Clients would normalise . and .. segments and request another key. An escaped slash has the same signature as a plain one.
  return `${access.endpoint}${path.replace(/\/(\.\.?)\//g, '/$1%2F').replace(/\/(\.\.?)\?/, '%2F$1?')}&X-Amz-Signature=${signature}`
}
