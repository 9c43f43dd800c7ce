// The list of S3 operations. Everything that this file exports is routed (mod.ts): an operation, or a list of operations.
import { hasCopySource, type UnroutedOperation } from './operation.ts'

export { abortMultipartUpload } from './abort-multipart-upload.ts'
export { acceleration } from './acceleration.ts'
export {
  deleteBucketPolicy,
  getBucketPolicy,
  getBucketPolicyStatus,
  ownershipControls,
  publicAccessBlock,
  putBucketPolicy,
} from './access-settings.ts'
export { getBucketAcl, getObjectAcl, putBucketAcl, putObjectAcl } from './acl.ts'
export { completeMultipartUpload } from './complete-multipart-upload.ts'
export { cors } from './cors.ts'
export { createBucket } from './create-bucket.ts'
export { createMultipartUpload } from './create-multipart-upload.ts'
export { deleteBucket } from './delete-bucket.ts'
export { deleteObjects } from './delete-objects.ts'
export { encryption } from './encryption.ts'
export { getBucketLocation } from './get-bucket-location.ts'
export { getObject, getObjectTorrent, headObject } from './get-object.ts'
export { getObjectAttributes } from './get-object-attributes.ts'
export { getUsage } from './get-usage.ts'
export { headBucket } from './head-bucket.ts'
export { lifecycle } from './lifecycle.ts'
export { listBuckets } from './list-buckets.ts'
export { listMultipartUploads } from './list-multipart-uploads.ts'
export { listObjectVersions } from './list-object-versions.ts'
export { listObjects, listObjectsV2 } from './list-objects.ts'
export { listParts } from './list-parts.ts'
export { flushBucketLogging, getBucketLogging, putBucketLogging } from './logging.ts'
export { analytics, intelligentTiering, inventory, metrics } from './named-settings.ts'
export { deleteBucketNotification, getBucketNotification, putBucketNotification } from './notifications.ts'
export { getObjectLegalHold, getObjectRetention, objectLock, putObjectLegalHold, putObjectRetention } from './object-lock.ts'
export { deleteBucketReplication, getBucketReplication, getReplicaProtocol, putBucketReplication, putReplica } from './replication.ts'
export { requestPayment } from './request-payment.ts'
export { restoreObject } from './restore-object.ts'
export { selectObjectContent } from './select-object-content.ts'
export { bucketTagging, deleteObjectTagging, getObjectTagging, putObjectTagging } from './tagging.ts'
export { uploadPart, uploadPartCopy } from './upload-part.ts'
export { getBucketVersioning, putBucketVersioning } from './versioning.ts'
export { website } from './website.ts'
export { copyObject, deleteObject, putObject } from './write-object.ts'

/** The router answers these with NotImplemented. They are listed for their names, which metrics and injected faults use. */
export const unrouted: readonly UnroutedOperation[] = [
  { name: 'GetBucketAbac', request: 'GET /bucket?abac' },
  { name: 'PutBucketAbac', request: 'PUT /bucket?abac' },
  { name: 'DeleteBucketAbac', request: 'DELETE /bucket?abac' },
  { name: 'DeleteBucketAccelerateConfiguration', request: 'DELETE /bucket?accelerate' },
  { name: 'DeleteBucketAcl', request: 'DELETE /bucket?acl' },
  { name: 'DeleteBucketLogging', request: 'DELETE /bucket?logging' },
  { name: 'DeleteBucketRequestPayment', request: 'DELETE /bucket?requestPayment' },
  { name: 'DeleteBucketVersioning', request: 'DELETE /bucket?versioning' },
  { name: 'DeleteObjectAcl', request: 'DELETE /bucket/key?acl' },
  { name: 'DeleteObjectLegalHold', request: 'DELETE /bucket/key?legal-hold' },
  { name: 'DeleteObjectLockConfiguration', request: 'DELETE /bucket?object-lock' },
  { name: 'DeleteObjectRetention', request: 'DELETE /bucket/key?retention' },
  // A browser-based upload. The gateway converts it to a PUT before it is routed (api/post).
  { name: 'PutObject', request: 'POST /bucket' },
  { name: 'CopyObject', request: 'POST /bucket', when: hasCopySource },
]
