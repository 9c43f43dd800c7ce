// The access log record of a request: the name of its operation, its masked URL, and its outcome.

import { isBytes, isInterruption, logUnless } from '../../../base/mod.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { isContainerName } from '../../common/bucket-names.ts'
import { isClientError, S3Error, s3ErrorOf } from '../../common/errors.ts'
import { logRefusal } from '../../common/refusal-log.ts'
import { encodeKey, type S3Response } from '../../http/response.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { targetOf } from '../../workers/logs/target.ts'
import type { S3Call } from './call.ts'
import { type LoggedCall, senderFields } from './log-touch.ts'
import { subResourceOf } from './sub-resource.ts'

type LoggedRequest = LoggedCall &
  Pick<S3Call, 'method' | 'rawPath' | 'key' | 'query'> & { readonly access: Pick<S3Call['access'], 'bucket'> }

/** The sub-resources whose name in the log differs from their name in the query. */
const resources: Readonly<Record<string, string>> = {
  delete: 'MULTI_OBJECT_DELETE',
  logging: 'LOGGING_STATUS',
  policy: 'BUCKETPOLICY',
  uploadId: 'UPLOAD',
  versions: 'BUCKETVERSIONS',
}

function operationOf({ method, key, query, headers }: LoggedRequest): string {
  const sub = subResourceOf(method, query)
  const verb = method === 'PUT' && headers.has('x-amz-copy-source') ? 'COPY' : method
  if (sub === '') return `${verb}.${key === '' ? 'BUCKET' : 'OBJECT'}`
  if (sub === 'uploadId' && method === 'PUT') return `${verb}.PART`
  if (sub === 'tagging' && key !== '') return `${verb}.OBJECT_TAGGING`
  return `${verb}.${resources[sub] ?? sub.replaceAll('-', '_').toUpperCase()}`
}

/** Signatures and tokens are masked, so that the log contains no usable presigned URLs. */
function uriOf({ rawPath, query }: LoggedRequest): string {
  const pairs = [...query.names()].map((name): [string, string] => [
    name,
    /signature|temp_url_sig|security-token|customer-key$/i.test(name) ? 'XXXX' : (query.get(name) ?? ''),
  ])
  return pairs.length === 0 ? rawPath : `${rawPath}?${new URLSearchParams(pairs)}`
}

/** Returns the size of the response body and the size of the whole object. */
function sizesOf(
  call: LoggedRequest,
  { body, length, headers, objectBytes }: S3Response,
): [sent: number, object: string | number | undefined] {
  const bytes = length ?? (typeof body === 'string' || isBytes(body) ? Buffer.byteLength(body) : 0)
  const read = headers?.['accept-ranges'] && (String(headers['content-range'] ?? '').split('/')[1] ?? bytes)
  const written = headers?.['etag'] && (call.headers.get('x-amz-decoded-content-length') ?? call.headers.get('content-length'))
  return [call.method === 'HEAD' ? 0 : bytes, objectBytes ?? read ?? written]
}

/** As in AWS, a request that sets an ACL depends on ACLs, unless it only gives the object to the bucket's owner. */
function setsAcl({ method, query, headers }: LoggedRequest): boolean {
  const grants = ([name, value]: [string, string]): boolean =>
    name.startsWith('x-amz-grant-') || (name === 'x-amz-acl' && value !== 'bucket-owner-full-control')
  return (method === 'PUT' || method === 'POST') && (query.has('acl') || [...headers].some(grants))
}

/** Records a call in its bucket's access log, if logging is enabled. @param protocol REST, WEBSITE or SWIFT. */
export function logCall(call: LoggedRequest, protocol: string, startedMs: number, outcome: S3Response | S3Error): void {
  const { bucket } = call.access
  if (!bucket || !targetOf(bucket)) return
  const { method, key, query, headers, store } = call
  const failed = outcome instanceof S3Error
  const [sentBytes, objectBytes] = failed ? [] : sizesOf(call, outcome)
  const sender = senderFields(call, bucket)
  call.logs.add(bucket, {
    ...sender,
    atMs: startedMs,
    operation: `${protocol}.${operationOf(call)}`,
    key: encodeKey(key, 'url'),
    requestLine: `${method} ${uriOf(call)} HTTP/1.1`,
    status: outcome.status,
    errorCode: failed ? outcome.code : outcome.headers?.['x-amz-error-code'],
    sentBytes,
    objectBytes,
    tookMs: Math.round(store.context.env.clock.now() - startedMs),
    referer: headers.get('referer'),
    userAgent: headers.get('user-agent'),
    versionId: query.get('versionId'),
    aclRequired: sender.aclRequired || (!failed && setsAcl(call)),
  })
}

/** Records a failed request, which may have failed before its bucket was looked up. */
export async function logFailure(
  call: LoggedRequest & Pick<S3Call, 'bucket'>,
  protocol: string,
  startedMs: number,
  error: unknown,
  findBucket: () => Promise<Bucket | undefined>,
): Promise<void> {
  const { id, method, rawPath, access, store } = call
  const known = logRefusal(store.context.log, s3ErrorOf(error), { id, user: access.requester?.uid, action: method, resource: rawPath })
  // A cluster that has just failed to respond must not delay the response further.
  if (!call.access.bucket && known.status < 500 && known.code !== 'NoSuchBucket' && isContainerName(plainBucketName(call.bucket)))
    call.access.bucket = await findBucket().catch((cause: unknown) =>
      logUnless(cause, store.context.log, 'cannot find the bucket for an access log record', isClientError, isInterruption),
    )
  logCall(call, protocol, startedMs, known)
}
