// The creation of a bucket, and the default duration of its object locks.
import { unless } from '../../../../src/base/mod.ts'
import { textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml, xmlDocument } from '../../../../src/s3/xml/mod.ts'
import type { BucketLock } from '../../../contract/browse.ts'
import { type Call, HttpError } from '../../http/route.ts'
import { bucketOf, count, nonEmpty, optional } from '../../parameters.ts'
import type { SendS3 } from '../../s3/gateways.ts'
import { stored } from './documents.ts'

/** A caller may be allowed to create a bucket but not to look for it. The gateway then decides about the creation alone. */
const isNotVisible = (error: unknown): boolean => error instanceof HttpError && [403, 404].includes(error.status)

/** S3 reports success for a bucket that the caller already has. `isNew` prevents that, so that later steps do not change that bucket. */
export async function createBucket(ask: SendS3, call: Call): Promise<void> {
  const bucket = bucketOf(call)
  if (optional(call, 'isNew') === 'true' && (await unless(ask({ method: 'HEAD', bucket }), isNotVisible)))
    throw new HttpError(409, `the bucket '${bucket}' already exists; choose another name`)
  await ask({ method: 'PUT', bucket, headers: optional(call, 'lock') === 'true' ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {} })
}

export async function setRetention(ask: SendS3, call: Call): Promise<void> {
  const DefaultRetention = { Mode: nonEmpty(call, 'mode'), Days: count(call, 'days') }
  const body = xmlDocument('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled', Rule: { DefaultRetention } })
  await ask({ method: 'PUT', bucket: bucketOf(call), query: { 'object-lock': '' }, body })
}

export async function lockOf(ask: SendS3, call: Call): Promise<BucketLock> {
  const found = await stored(ask, bucketOf(call), 'object-lock')
  const rule = found && parseTrustedXml(found.body, 'ObjectLockConfiguration').one('Rule')?.one('DefaultRetention')
  if (!rule) return { isEnabled: found !== undefined }
  return { isEnabled: true, mode: textIn(rule, 'Mode'), days: Number(textIn(rule, 'Days')), years: Number(textIn(rule, 'Years')) }
}
