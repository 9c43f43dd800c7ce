// Access log records for the objects that a request touches besides the one in its path, such as the source of a copy.

import { s3ErrorOf } from '../../common/errors.ts'
import type { RequestSummary } from '../../common/request-record.ts'
import { addReader } from '../../http/notes.ts'
import { encodeKey } from '../../http/response.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { LogRecord } from '../../workers/logs/record.ts'
import { targetOf } from '../../workers/logs/target.ts'
import type { S3Call } from './call.ts'

export type LoggedCall = Pick<S3Call, 'headers' | 'store' | 'logs' | 'notes'> & {
  readonly access: Pick<S3Call['access'], 'peer' | 'aclBuckets'> & { readonly requester?: S3Call['access']['requester'] }
  /** Undefined if the request could not be authenticated. */
  readonly verified?: S3Call['verified']
}

/** Returns the fields that all records of a request share. */
export function sharedFields(
  { id, timeMs, address }: RequestSummary,
  { headers, verified, access }: LoggedCall,
  bucket: Bucket,
): Omit<LogRecord, 'operation' | 'key'> {
  const { cipher, tlsVersion } = access.peer
  const claim = verified?.claim.accessKey ? verified.claim : undefined
  return {
    id,
    atMs: timeMs,
    address,
    cipher,
    tlsVersion,
    requester: access.requester?.uid,
    signatureVersion: claim && (claim.amzDate === '' ? 'SigV2' : 'SigV4'),
    authentication: claim && (headers.has('authorization') ? 'AuthHeader' : 'QueryString'),
    host: headers.get('host'),
    aclRequired: access.aclBuckets?.has(bucket.id),
  }
}

export type Touch = Pick<LogRecord, 'operation' | 'key' | 'versionId' | 'status' | 'errorCode' | 'objectBytes'>

export function logTouch(call: LoggedCall, bucket: Bucket, touch: Touch): void {
  if (!targetOf(bucket)) return
  addReader(call.notes, (record) =>
    call.logs.add(bucket, { ...sharedFields(record, call, bucket), ...touch, key: encodeKey(touch.key, 'url') }),
  )
}

export function outcomeOf(error: unknown): Pick<Touch, 'status' | 'errorCode'> {
  const { status, code } = s3ErrorOf(error)
  return { status, errorCode: code }
}
