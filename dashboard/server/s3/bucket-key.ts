// The policy of a key for one bucket. It covers the bucket's objects, and none of its settings.
import type { KeyAccess } from '../../contract/access-keys.ts'

const READ = [
  'GetBucketLocation',
  'ListBucket',
  'ListBucketVersions',
  'GetObject',
  'GetObjectVersion',
  'GetObjectAttributes',
  'GetObjectVersionAttributes',
  'GetObjectTagging',
  'GetObjectVersionTagging',
  'GetBucketVersioning',
]
/** Without DeleteObjectVersion, the key cannot destroy the history of a versioned bucket. */
const WRITE = [
  'PutObject',
  'DeleteObject',
  'PutObjectTagging',
  'DeleteObjectTagging',
  'AbortMultipartUpload',
  'ListMultipartUploadParts',
  'ListBucketMultipartUploads',
]

/** @param bucket must be a valid S3 bucket name, which cannot contain a wildcard or a variable. */
export function policyFor(bucket: string, access: KeyAccess): string {
  const Action = (access === 'read-only' ? READ : [...READ, ...WRITE]).map((name) => `s3:${name}`)
  const arn = `arn:aws:s3:::${bucket}`
  return JSON.stringify({ Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action, Resource: [arn, `${arn}/*`] }] })
}
