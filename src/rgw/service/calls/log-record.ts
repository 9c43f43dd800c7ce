// The access log record of a request: the name of its operation, its masked URL, and its outcome.

import { isBytes, isInterruption, logUnless } from '../../../base/mod.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { isContainerName } from '../../common/bucket-names.ts'
import { isClientError, S3Error, s3ErrorOf } from '../../common/errors.ts'
import { addReader } from '../../http/notes.ts'
import { encodeKey, type S3Response } from '../../http/response.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { targetOf } from '../../workers/logs/target.ts'
import { maskedValue } from '../../workers/requests/secrets.ts'
import type { S3Call } from './call.ts'
import { type LoggedCall, sharedFields } from './log-touch.ts'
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
  const pairs = [...query.names()].map((name): [string, string] => [name, maskedValue(name, query.get(name) ?? '')])
  return pairs.length === 0 ? rawPath : `${rawPath}?${new URLSearchParams(pairs)}`
}

function objectSizeOf(call: LoggedRequest, { length, body, headers, objectBytes }: S3Response): string | number | undefined {
  const bytes = length ?? (typeof body === 'string' || isBytes(body) ? Buffer.byteLength(body) : 0)
  const read = headers?.['accept-ranges'] && (String(headers['content-range'] ?? '').split('/')[1] ?? bytes)
  const written = headers?.['etag'] && (call.headers.get('x-amz-decoded-content-length') ?? call.headers.get('content-length'))
  return objectBytes ?? read ?? written
}

/** As in AWS, a request that sets an ACL depends on ACLs, unless it only gives the object to the bucket's owner. */
function setsAcl({ method, query, headers }: LoggedRequest): boolean {
  const grants = ([name, value]: [string, string]): boolean =>
    name.startsWith('x-amz-grant-') || (name === 'x-amz-acl' && value !== 'bucket-owner-full-control')
  return (method === 'PUT' || method === 'POST') && (query.has('acl') || [...headers].some(grants))
}

/** Notes the outcome of a call. If its bucket has an access log, that receives the request's record. @param protocol REST, WEBSITE or SWIFT. */
export function logCall(call: LoggedRequest, protocol: string, outcome: S3Response | S3Error): void {
  const { method, key, query, headers, notes, access } = call
  const { bucket } = access
  if (!notes) return
  notes.versionId ??= (outcome.headers?.['x-amz-version-id'] as string | undefined) ?? query.get('versionId')
  if (!bucket) return
  notes.bucket = bucket.name
  notes.bucketId = bucket.id
  if (!targetOf(bucket)) return
  const failed = outcome instanceof S3Error
  const objectBytes = failed ? undefined : objectSizeOf(call, outcome)
  addReader(notes, (record) => {
    const shared = sharedFields(record, call, bucket)
    call.logs.add(bucket, {
      ...shared,
      operation: `${protocol}.${operationOf(call)}`,
      key: encodeKey(key, 'url'),
      requestLine: `${method} ${uriOf(call)} HTTP/1.1`,
      status: outcome.status,
      errorCode: failed ? outcome.code : outcome.headers?.['x-amz-error-code'],
      sentBytes: record.sentBytes,
      objectBytes,
      tookMs: Math.round(record.durationMs),
      referer: headers.get('referer'),
      userAgent: headers.get('user-agent'),
      versionId: query.get('versionId'),
      aclRequired: shared.aclRequired || (!failed && setsAcl(call)),
    })
  })
}

/** Records a failed request, which may have failed before its bucket was looked up. */
export async function logFailure(
  call: LoggedRequest & Pick<S3Call, 'bucket'>,
  protocol: string,
  error: unknown,
  findBucket: () => Promise<Bucket | undefined>,
): Promise<void> {
  const { store } = call
  const known = s3ErrorOf(error)
  // A cluster that has just failed to respond must not delay the response further.
  if (!call.access.bucket && known.status < 500 && known.code !== 'NoSuchBucket' && isContainerName(plainBucketName(call.bucket)))
    call.access.bucket = await findBucket().catch((cause: unknown) =>
      logUnless(cause, store.context.log, 'cannot find the bucket for an access log record', isClientError, isInterruption),
    )
  logCall(call, protocol, known)
}
