// Access log records: formats a request as the 26 fields in S3's user guide ("Amazon S3 server access log format").
import { isBytes } from '../../base/mod.ts'
import { S3Error } from '../common/errors.ts'
import { targetOf } from '../logs/target.ts'
import { subResourceOf } from './mod.ts'
import { encodeKey, type S3Call, type S3Response } from './operation.ts'

/** The sub-resources whose name in the log differs from their name in the query. */
const resources: Readonly<Record<string, string>> = {
  delete: 'MULTI_OBJECT_DELETE',
  logging: 'LOGGING_STATUS',
  policy: 'BUCKETPOLICY',
  uploadId: 'UPLOAD',
  versions: 'BUCKETVERSIONS',
}

function operationOf({ method, key, query, headers }: S3Call): string {
  const sub = subResourceOf(method, query)
  const verb = method === 'PUT' && headers.has('x-amz-copy-source') ? 'COPY' : method
  if (sub === '') return `${verb}.${key === '' ? 'BUCKET' : 'OBJECT'}`
  if (sub === 'uploadId' && method === 'PUT') return `${verb}.PART`
  if (sub === 'tagging' && key !== '') return `${verb}.OBJECT_TAGGING`
  return `${verb}.${resources[sub] ?? sub.replaceAll('-', '_').toUpperCase()}`
}

// Client input is escaped, so that it cannot end a field or a line.
const word = (value: string | number | undefined): string =>
  value
    ? String(value)
        .toWellFormed()
        .replace(/[^!#-~]+/gu, encodeURIComponent)
    : '-'
const phrase = (text: string | undefined): string => `"${text ? text.toWellFormed().replace(/[^ !#-~]+/gu, encodeURIComponent) : '-'}"`

function timeOf(ms: number): string {
  const [, day, month, year, time] = new Date(ms).toUTCString().split(' ')
  return `[${day}/${month}/${year}:${time} +0000]`
}

/** Signatures and tokens are masked, so that the log contains no usable presigned URLs. */
function uriOf({ rawPath, query }: S3Call): string {
  const pairs = [...query.names()].map((name): [string, string] => [
    name,
    /signature|temp_url_sig|security-token/i.test(name) ? 'XXXX' : (query.get(name) ?? ''),
  ])
  return pairs.length === 0 ? rawPath : `${rawPath}?${new URLSearchParams(pairs)}`
}

/** Returns the size of the response body and the size of the whole object. */
function sizesOf(call: S3Call, { body, length, headers }: S3Response): [sent: number, object: string | number | undefined] {
  const bytes = length ?? (typeof body === 'string' || isBytes(body) ? Buffer.byteLength(body) : 0)
  const read = headers?.['accept-ranges'] && (String(headers['content-range'] ?? '').split('/')[1] ?? bytes)
  const written = headers?.['etag'] && (call.headers.get('x-amz-decoded-content-length') ?? call.headers.get('content-length'))
  return [call.method === 'HEAD' ? 0 : bytes, read ?? written]
}

/** Records a call in its bucket's access log, if logging is enabled. @param protocol REST, WEBSITE or SWIFT. */
export function logCall(call: S3Call, protocol: string, startedMs: number, outcome: S3Response | S3Error): void {
  const { bucket, requester, peer } = call.access
  const target = bucket && targetOf(bucket)
  if (!target) return
  const { id, method, key, query, headers, verified, store, options } = call
  const failed = outcome instanceof S3Error
  const tookMs = Math.round(store.context.env.clock.now() - startedMs)
  const isSigned = verified.claim.accessKey !== ''
  const fields = [
    word(bucket.owner),
    word(bucket.name),
    timeOf(startedMs),
    word(peer.address),
    word(requester.uid),
    id,
    `${protocol}.${operationOf(call)}`,
    word(encodeKey(key, 'url')),
    phrase(`${method} ${uriOf(call)} HTTP/1.1`),
    outcome.status,
    word(failed ? outcome.code : outcome.headers?.['x-amz-error-code']),
    ...(failed ? [0, 0] : sizesOf(call, outcome)).map(word),
    tookMs,
    tookMs,
    phrase(headers.get('referer')),
    phrase(headers.get('user-agent')),
    word(query.get('versionId')),
    id,
    isSigned ? (verified.claim.amzDate === '' ? 'SigV2' : 'SigV4') : '-',
    '-', // cipher suite
    isSigned ? (headers.has('authorization') ? 'AuthHeader' : 'QueryString') : '-',
    word(headers.get('host')),
    '- - -', // TLS version, access point, whether an ACL was needed
  ]
  call.logs.add(bucket, `${fields.join(' ')}\n`, 1000 * (target.rollSeconds ?? options.get('rgw_bucket_logging_obj_roll_time')))
}
