// The policy action of each S3 operation, keyed like the routing tables in mod.ts. The types in mod.ts ensure that every operation has an action.

/** Deleting a setting requires the same action as setting it. */
const setting = <Name extends string>(name: Name, action: string) =>
  ({ [`GET ${name}`]: `s3:Get${action}`, [`PUT ${name}`]: `s3:Put${action}`, [`DELETE ${name}`]: `s3:Put${action}` }) as Record<
    `${'GET' | 'PUT' | 'DELETE'} ${Name}`,
    string
  >

export const bucketActions = {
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
  // A browser-based POST upload.
  'POST ': 's3:PutObject',
  'DELETE ': 's3:DeleteBucket',
  'GET location': 's3:GetBucketLocation',
  'GET versions': 's3:ListBucketVersions',
  'GET uploads': 's3:ListBucketMultipartUploads',
  'GET policyStatus': 's3:GetBucketPolicyStatus',
  'DELETE policy': 's3:DeleteBucketPolicy',
  'POST logging': 's3:PutBucketLogging',
  'DELETE website': 's3:DeleteBucketWebsite',
  // This action is checked for each key.
  'POST delete': 's3:DeleteObject',
}

export const objectActions = {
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
  // A delete marker needs s3:ReplicateDelete instead.
  'PUT replication': 's3:ReplicateObject',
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
/** Returns the action for a request. Requests that name a version have their own actions. */
export const actionFor = (action: string, versionId: string | undefined): string =>
  versionId === undefined ? action : (ofVersions[action] ?? action)
