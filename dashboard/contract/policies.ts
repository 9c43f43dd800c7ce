// The policies that the console writes or offers as samples. test/unit/dashboard/printed-policies.test.ts checks what each allows and refuses.
import type { KeyAccess } from './access-keys.ts'

const READ_ACTIONS = [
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
const WRITE_ACTIONS = [
  'PutObject',
  'DeleteObject',
  'PutObjectTagging',
  'DeleteObjectTagging',
  'AbortMultipartUpload',
  'ListMultipartUploadParts',
  'ListBucketMultipartUploads',
]

/**
 * Returns a policy for the objects of one bucket, and for none of its settings.
 * @param bucket must be a valid S3 bucket name, which cannot contain a wildcard or a variable.
 */
export function policyForBucket(bucket: string, access: KeyAccess): object {
  const Action = (access === 'read-only' ? READ_ACTIONS : [...READ_ACTIONS, ...WRITE_ACTIONS]).map((name) => `s3:${name}`)
  const arn = `arn:aws:s3:::${bucket}`
  return { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action, Resource: [arn, `${arn}/*`] }] }
}

/** Returns the statements that the editor of a bucket's policy can add. */
export function sampleStatements(bucket: string): Record<'publicRead' | 'userRead', object> {
  const arn = `arn:aws:s3:::${bucket}`
  const Principal = { AWS: 'arn:aws:iam:::user/NAME' }
  return {
    publicRead: { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `${arn}/*` },
    userRead: { Effect: 'Allow', Principal, Action: ['s3:ListBucket', 's3:GetObject'], Resource: [arn, `${arn}/*`] },
  }
}
