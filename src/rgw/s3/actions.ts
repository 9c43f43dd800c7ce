// The action of AWS that each operation is: what policies allow and deny. By the operation's place in the tables of mod.ts; types see to it that none is without.
import type { bucketOperations, objectOperations } from './mod.ts'

type Actions<Operations> = Readonly<Record<keyof Operations, string>> & Readonly<Record<string, string>>

/** Taking a setting away needs what setting it needs. */
const setting = <Name extends string>(name: Name, action: string) =>
  ({ [`GET ${name}`]: `s3:Get${action}`, [`PUT ${name}`]: `s3:Put${action}`, [`DELETE ${name}`]: `s3:Put${action}` }) as Record<
    `${'GET' | 'PUT' | 'DELETE'} ${Name}`,
    string
  >

export const bucketActions: Actions<typeof bucketOperations> = {
  ...setting('abac', 'BucketAbac'),
  ...setting('accelerate', 'AccelerateConfiguration'),
  ...setting('acl', 'BucketAcl'),
  ...setting('analytics', 'AnalyticsConfiguration'),
  ...setting('cors', 'BucketCORS'),
  ...setting('encryption', 'EncryptionConfiguration'),
  ...setting('intelligent-tiering', 'IntelligentTieringConfiguration'),
  ...setting('inventory', 'InventoryConfiguration'),
  ...setting('lifecycle', 'LifecycleConfiguration'),
  ...setting('logging', 'BucketLogging'),
  ...setting('metrics', 'MetricsConfiguration'),
  ...setting('notification', 'BucketNotification'),
  ...setting('object-lock', 'BucketObjectLockConfiguration'),
  ...setting('ownershipControls', 'BucketOwnershipControls'),
  ...setting('policy', 'BucketPolicy'),
  ...setting('publicAccessBlock', 'BucketPublicAccessBlock'),
  ...setting('replication', 'ReplicationConfiguration'),
  ...setting('requestPayment', 'BucketRequestPayment'),
  ...setting('tagging', 'BucketTagging'),
  ...setting('versioning', 'BucketVersioning'),
  ...setting('website', 'BucketWebsite'),
  'GET ': 's3:ListBucket',
  'HEAD ': 's3:ListBucket',
  'PUT ': 's3:CreateBucket',
  // A form that uploads.
  'POST ': 's3:PutObject',
  'DELETE ': 's3:DeleteBucket',
  'GET location': 's3:GetBucketLocation',
  'GET versions': 's3:ListBucketVersions',
  'GET uploads': 's3:ListBucketMultipartUploads',
  'GET policyStatus': 's3:GetBucketPolicyStatus',
  'DELETE policy': 's3:DeleteBucketPolicy',
  'POST logging': 's3:PutBucketLogging',
  'DELETE website': 's3:DeleteBucketWebsite',
  // Of each key.
  'POST delete': 's3:DeleteObject',
}

export const objectActions: Actions<typeof objectOperations> = {
  'GET ': 's3:GetObject',
  'HEAD ': 's3:GetObject',
  'PUT ': 's3:PutObject',
  'DELETE ': 's3:DeleteObject',
  'GET acl': 's3:GetObjectAcl',
  'PUT acl': 's3:PutObjectAcl',
  'GET tagging': 's3:GetObjectTagging',
  'PUT tagging': 's3:PutObjectTagging',
  'DELETE tagging': 's3:DeleteObjectTagging',
  'GET attributes': 's3:GetObjectAttributes',
  'GET torrent': 's3:GetObjectTorrent',
  'GET retention': 's3:GetObjectRetention',
  'PUT retention': 's3:PutObjectRetention',
  'GET legal-hold': 's3:GetObjectLegalHold',
  'PUT legal-hold': 's3:PutObjectLegalHold',
  'POST restore': 's3:RestoreObject',
  'POST select': 's3:GetObject',
  'POST uploads': 's3:PutObject',
  'PUT uploadId': 's3:PutObject',
  'POST uploadId': 's3:PutObject',
  'GET uploadId': 's3:ListMultipartUploadParts',
  'DELETE uploadId': 's3:AbortMultipartUpload',
}

const ofVersions: Readonly<Record<string, string>> = Object.fromEntries(
  [
    'GetObject',
    'GetObjectAcl',
    'GetObjectAttributes',
    'GetObjectTagging',
    'GetObjectTorrent',
    'PutObjectAcl',
    'PutObjectTagging',
    'DeleteObject',
    'DeleteObjectTagging',
  ].map((name) => [`s3:${name}`, `s3:${name.replace('Object', 'ObjectVersion')}`]),
)
/** Versions that a request names have actions of their own. */
export const actionFor = (action: string, versionId: string | undefined): string =>
  versionId === undefined ? action : (ofVersions[action] ?? action)
