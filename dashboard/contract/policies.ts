// The policies that the dashboard writes or offers as samples. test/unit/dashboard/printed-policies.test.ts checks what each allows.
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
/** Without DeleteObjectVersion, a key cannot destroy the history of a versioned bucket, unless its policy has MinIO's dialect. */
const WRITE_ACTIONS = [
  'PutObject',
  'DeleteObject',
  'PutObjectTagging',
  'DeleteObjectTagging',
  'AbortMultipartUpload',
  'ListMultipartUploadParts',
  'ListBucketMultipartUploads',
]
/** With these, the dashboard shows a bucket's activity, and a restore knows whether versions expire. */
const HISTORY_ACTIONS = ['GetBucketLogging', 'GetLifecycleConfiguration']

/**
 * Returns a policy for the objects of one or more buckets, which can change none of their settings.
 * @param buckets must be valid S3 bucket names, which cannot contain a wildcard or a variable.
 */
export function policyForBucket(buckets: string | readonly string[], access: KeyAccess, { seesHistory = false } = {}) {
  const Action = [...READ_ACTIONS, ...(access === 'read-only' ? [] : WRITE_ACTIONS), ...(seesHistory ? HISTORY_ACTIONS : [])].map(
    (name) => `s3:${name}`,
  )
  const Resource = [buckets].flat().flatMap((bucket) => [`arn:aws:s3:::${bucket}`, `arn:aws:s3:::${bucket}/*`])
  return { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action, Resource }] }
}

/** Returns the sample of a named policy. Such a policy has MinIO's dialect, in which DeleteObject covers versions unless they are denied. */
export function samplePolicy(bucket: string): object {
  const policy = policyForBucket(bucket, 'read-write')
  const keepVersions = { Effect: 'Deny', Action: 's3:DeleteObjectVersion', Resource: `arn:aws:s3:::${bucket}/*` }
  return { ...policy, Statement: [...policy.Statement, keepVersions] }
}

const PUBLIC_ACTIONS = {
  read: ['GetObject'],
  list: ['GetObject', 'ListBucket', 'GetBucketLocation'],
  write: ['GetObject', 'ListBucket', 'GetBucketLocation', 'PutObject', 'DeleteObject', 'AbortMultipartUpload', 'ListMultipartUploadParts'],
}

/** Returns the statement that the "Public access" switch adds. */
export function publicStatement(bucket: string, level: keyof typeof PUBLIC_ACTIONS): object {
  const arn = `arn:aws:s3:::${bucket}`
  const Action = PUBLIC_ACTIONS[level].map((name) => `s3:${name}`)
  return { Effect: 'Allow', Principal: '*', Action, Resource: level === 'read' ? [`${arn}/*`] : [arn, `${arn}/*`] }
}

/** Returns the statements that the editor of a bucket's policy can add. */
export function sampleStatements(bucket: string): Record<'publicRead' | 'userRead', object> {
  const arn = `arn:aws:s3:::${bucket}`
  const Principal = { AWS: 'arn:aws:iam:::user/NAME' }
  return {
    publicRead: publicStatement(bucket, 'read'),
    userRead: { Effect: 'Allow', Principal, Action: ['s3:ListBucket', 's3:GetObject'], Resource: [arn, `${arn}/*`] },
  }
}

/** Returns the placeholder of a sample that a policy still contains. The gateway would accept it as a name that matches nothing. */
export const placeholderIn = (document: string): string | undefined => /(?<=:::)BUCKET(?=["/])|(?<=:::user\/)NAME(?=")/.exec(document)?.[0]
