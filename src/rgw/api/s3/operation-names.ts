// AWS's operation names, such as PutObject and GetBucketCors, by level, method and sub-resource.
import type { Query } from '../../http/request.ts'

type Names = Readonly<Record<string, string>>

/** GET, PUT and DELETE of one setting. */
const setting = (sub: string, name: string, deleted = name): Names => ({
  [`GET ${sub}`]: `Get${name}`,
  [`PUT ${sub}`]: `Put${name}`,
  [`DELETE ${sub}`]: `Delete${deleted}`,
})

const ofBuckets: Names = {
  'GET ': 'ListObjects',
  'HEAD ': 'HeadBucket',
  'PUT ': 'CreateBucket',
  'DELETE ': 'DeleteBucket',
  // A browser-based POST upload.
  'POST ': 'PutObject',
  'POST delete': 'DeleteObjects',
  'GET versions': 'ListObjectVersions',
  'GET uploads': 'ListMultipartUploads',
  'GET location': 'GetBucketLocation',
  'GET policyStatus': 'GetBucketPolicyStatus',
  ...setting('abac', 'BucketAbac'),
  ...setting('accelerate', 'BucketAccelerateConfiguration'),
  ...setting('acl', 'BucketAcl'),
  ...setting('analytics', 'BucketAnalyticsConfiguration'),
  ...setting('cors', 'BucketCors'),
  ...setting('encryption', 'BucketEncryption'),
  ...setting('intelligent-tiering', 'BucketIntelligentTieringConfiguration'),
  ...setting('inventory', 'BucketInventoryConfiguration'),
  ...setting('lifecycle', 'BucketLifecycleConfiguration', 'BucketLifecycle'),
  ...setting('logging', 'BucketLogging'),
  ...setting('metrics', 'BucketMetricsConfiguration'),
  ...setting('notification', 'BucketNotificationConfiguration'),
  ...setting('object-lock', 'ObjectLockConfiguration'),
  ...setting('ownershipControls', 'BucketOwnershipControls'),
  ...setting('policy', 'BucketPolicy'),
  ...setting('publicAccessBlock', 'PublicAccessBlock'),
  ...setting('replication', 'BucketReplication'),
  ...setting('requestPayment', 'BucketRequestPayment'),
  ...setting('tagging', 'BucketTagging'),
  ...setting('versioning', 'BucketVersioning'),
  ...setting('website', 'BucketWebsite'),
}

const ofObjects: Names = {
  'GET ': 'GetObject',
  'HEAD ': 'HeadObject',
  'PUT ': 'PutObject',
  'DELETE ': 'DeleteObject',
  'GET attributes': 'GetObjectAttributes',
  'GET torrent': 'GetObjectTorrent',
  'PUT replication': 'ReplicateObject',
  'POST restore': 'RestoreObject',
  'POST select': 'SelectObjectContent',
  'POST uploads': 'CreateMultipartUpload',
  'PUT uploadId': 'UploadPart',
  'GET uploadId': 'ListParts',
  'POST uploadId': 'CompleteMultipartUpload',
  'DELETE uploadId': 'AbortMultipartUpload',
  ...setting('acl', 'ObjectAcl'),
  ...setting('legal-hold', 'ObjectLegalHold'),
  ...setting('retention', 'ObjectRetention'),
  ...setting('tagging', 'ObjectTagging'),
}

const copies: Names = { PutObject: 'CopyObject', UploadPart: 'UploadPartCopy' }
const lists = new Set(['analytics', 'inventory', 'metrics', 'intelligent-tiering'])

export interface OperationRequest {
  readonly method: string
  readonly bucket: string
  readonly key: string
  readonly query: Query
  readonly headers: ReadonlyMap<string, string>
}

/** Returns the name of a request's operation, or '' if it is not an S3 operation. */
export function operationName({ method, bucket, key, query, headers }: OperationRequest): string {
  if (bucket === '') return method === 'GET' ? (query.has('usage') ? 'GetUsage' : 'ListBuckets') : ''
  // The most frequent requests need no lookup.
  if (key !== '' && query.isEmpty && method === 'GET') return 'GetObject'
  if (key !== '' && query.isEmpty && method === 'PUT') return headers.has('x-amz-copy-source') ? 'CopyObject' : 'PutObject'
  const names = key === '' ? ofBuckets : ofObjects
  const sub = method === 'HEAD' ? '' : ([...query.names()].find((name) => `${method} ${name}` in names) ?? '')
  const name = names[`${method} ${sub}`] ?? ''
  if (name === 'ListObjects' && query.get('list-type') === '2') return 'ListObjectsV2'
  if (method === 'GET' && lists.has(sub) && !query.has('id')) return `${name.replace('Get', 'List')}s`
  return (headers.has('x-amz-copy-source') && copies[name]) || name
}

export const operationNames: ReadonlySet<string> = new Set([
  ...Object.values(ofBuckets),
  ...Object.values(ofObjects),
  ...Object.values(copies),
  ...[...lists].map((sub) => `${ofBuckets[`GET ${sub}`]?.replace('Get', 'List')}s`),
  'GetUsage',
  'ListBuckets',
  'ListObjectsV2',
])
