// Conditional requests (RFC 9110, section 13, as S3 implements it): preconditions on the existing object.

import { IF_LATEST_HEADER } from '../../../s3/extensions.ts'
import { S3Error } from '../../common/errors.ts'
import { httpTime, quoted, unquoted } from '../../http/response.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import type { HeadCondition } from '../../storage/buckets/objects/head-changes.ts'
import { permit, readAction } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'

const matches = (list: string, etag: string): boolean =>
  list.split(',').some((one) => one.trim() === '*' || unquoted(one.trim().replace(/^W\//, '')) === etag)

function dateOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const at = Date.parse(text)
  return Number.isNaN(at) ? undefined : at
}

const failed = (condition: string): S3Error => new S3Error('PreconditionFailed', undefined, { Condition: condition })

const conditionHeaders = (prefix: string) => ({
  match: `${prefix}if-match`,
  noneMatch: `${prefix}if-none-match`,
  modifiedSince: `${prefix}if-modified-since`,
  unmodifiedSince: `${prefix}if-unmodified-since`,
})
const OF_READ = conditionHeaders('')
const OF_COPY_SOURCE = conditionHeaders('x-amz-copy-source-')

/** Evaluates the preconditions of a GET or HEAD. @returns 'not modified' for a 304 response. @throws S3Error PreconditionFailed. */
export function checkRead(headers: ReadonlyMap<string, string>, head: Head, names = OF_READ): 'proceed' | 'not modified' {
  const seconds = Math.floor(head.mtimeMs / 1000) * 1000
  const ifMatch = headers.get(names.match)
  const ifNoneMatch = headers.get(names.noneMatch)
  const modifiedSince = dateOf(headers.get(names.modifiedSince))
  const unmodifiedSince = dateOf(headers.get(names.unmodifiedSince))
  if (ifMatch !== undefined) {
    if (!matches(ifMatch, head.etag)) throw failed('If-Match')
  } else if (unmodifiedSince !== undefined && seconds > unmodifiedSince) throw failed('If-Unmodified-Since')
  if (ifNoneMatch !== undefined) {
    if (matches(ifNoneMatch, head.etag)) return 'not modified'
  } else if (modifiedSince !== undefined && seconds <= modifiedSince) return 'not modified'
  return 'proceed'
}

/** Whether the Range header applies under If-Range (RFC 9110, 13.1.5). A strong ETag or the exact Last-Modified date must match. */
export function rangeHolds(headers: ReadonlyMap<string, string>, head: Head): boolean {
  const validator = headers.get('if-range')
  if (validator === undefined) return true
  return validator.includes('"') ? validator === quoted(head.etag) : dateOf(validator) === Math.floor(head.mtimeMs / 1000) * 1000
}

/** Evaluates the x-amz-copy-source-if-* headers, which never result in 304. @throws S3Error PreconditionFailed. */
export function checkCopySource(headers: ReadonlyMap<string, string>, head: Head): void {
  if (checkRead(headers, head, OF_COPY_SOURCE) === 'not modified') throw failed('x-amz-copy-source-If-None-Match')
}

/** Comparing an ETag reveals something about the object's content, so it needs the right to read the object. */
function permitComparison(call: S3Call, bucket: Bucket, ifMatch: string, current: Head, { key, versionId }: Target): void {
  if (ifMatch !== '*') permit(call, bucket, { key, versionId, action: readAction(versionId) }, current)
}
interface Target {
  readonly key: string
  readonly versionId?: string | undefined
}

/** Adds the condition on the key's latest version. A check that only precedes the commit does not know that version. @throws S3Error. */
export function withLatestVersion({ headers }: S3Call, bucket: Bucket, condition: HeadCondition | undefined): HeadCondition | undefined {
  const wanted = headers.get(IF_LATEST_HEADER)
  if (wanted === undefined) return condition
  if (bucket.versioning === '') throw new S3Error('InvalidRequest', `${IF_LATEST_HEADER} requires a bucket with versioning.`)
  return (current, latestId = wanted) => {
    condition?.(current)
    if (latestId !== wanted) throw failed(IF_LATEST_HEADER)
  }
}

/** Returns a check of the object that a write replaces, or undefined if the request has no preconditions. @throws S3Error. */
export const writeCondition = (call: S3Call, bucket: Bucket): HeadCondition | undefined =>
  withLatestVersion(call, bucket, etagCondition(call, bucket))

function etagCondition(call: S3Call, bucket: Bucket): HeadCondition | undefined {
  const { headers, key } = call
  const ifMatch = headers.get('if-match')
  const ifNoneMatch = headers.get('if-none-match')
  if (ifMatch === undefined && ifNoneMatch === undefined) return undefined
  return (current) => {
    if (ifNoneMatch !== undefined && current && matches(ifNoneMatch, current.etag)) throw failed('If-None-Match')
    if (ifMatch !== undefined) {
      if (!current) throw new S3Error('NoSuchKey')
      permitComparison(call, bucket, ifMatch, current, { key })
      if (!matches(ifMatch, current.etag)) throw failed('If-Match')
    }
  }
}

/** The preconditions of a deletion. */
export interface RemovalPreconditions {
  readonly etag?: string | undefined
  readonly modified?: string | undefined
  readonly size?: string | undefined
}
export const removalPreconditions = (headers: ReadonlyMap<string, string>): RemovalPreconditions => ({
  etag: headers.get('if-match'),
  modified: headers.get('x-amz-if-match-last-modified-time'),
  size: headers.get('x-amz-if-match-size'),
})

/** Returns undefined if there are no preconditions. A missing object fails only an ETag precondition. @throws S3Error InvalidArgument. */
export function removalCondition(
  call: S3Call,
  bucket: Bucket,
  target: Target,
  { etag, modified, size }: RemovalPreconditions,
): ((current: Head | undefined) => void) | undefined {
  if (etag === undefined && modified === undefined && size === undefined) return undefined
  const at = dateOf(modified)
  if (modified !== undefined && at === undefined)
    throw new S3Error('InvalidArgument', 'The last modified time in the precondition is not a valid date.')
  if (size !== undefined && !/^\d{1,15}$/.test(size))
    throw new S3Error('InvalidArgument', 'The size in the precondition must be a non-negative integer.')
  return (current) => {
    if (!current) {
      if (etag !== undefined) throw new S3Error('NoSuchKey')
      return
    }
    if (etag !== undefined) permitComparison(call, bucket, etag, current, target)
    if (etag !== undefined && !matches(etag, current.etag)) throw failed('If-Match')
    if (at !== undefined && Math.floor(at / 1000) !== Math.floor(current.mtimeMs / 1000)) throw failed('x-amz-if-match-last-modified-time')
    if (size !== undefined && Number(size) !== current.size) throw failed('x-amz-if-match-size')
  }
}

export const notModifiedHeaders = (head: Head): Record<string, string> => ({
  etag: quoted(head.etag),
  'last-modified': httpTime(head.mtimeMs),
})
