// The S3 router: selects an operation by level (service, bucket or object), method and sub-resource.

import { S3Error } from '../../common/errors.ts'
import type { Query } from '../../http/request.ts'
import { actionFor, bucketActions, objectActions } from '../../service/calls/actions.ts'
import type { Operation, Route } from '../../service/calls/call.ts'
import { corsSetting } from '../../service/calls/cors.ts'
import { requestPayment } from '../../service/calls/request-payment.ts'
import { subResourceOf } from '../../service/calls/sub-resource.ts'
import { encryptionSetting } from '../../service/objects/encryption.ts'
import { abortMultipartUpload } from './abort-multipart-upload.ts'
import { acceleration } from './acceleration.ts'
import {
  deleteBucketPolicy,
  getBucketPolicy,
  getBucketPolicyStatus,
  getPublicAccessBlock,
  ownershipControls,
  publicAccessBlock,
  putBucketPolicy,
} from './access-settings.ts'
import { getBucketAcl, getObjectAcl, putBucketAcl, putObjectAcl } from './acl.ts'
import { getBucketLocation } from './bucket-config.ts'
import { completeMultipartUpload } from './complete-multipart-upload.ts'
import { createBucket } from './create-bucket.ts'
import { createMultipartUpload } from './create-multipart-upload.ts'
import { deleteBucket } from './delete-bucket.ts'
import { deleteObjects } from './delete-objects.ts'
import { getObject, getObjectTorrent, headObject } from './get-object.ts'
import { getObjectAttributes } from './get-object-attributes.ts'
import { getUsage } from './get-usage.ts'
import { headBucket } from './head-bucket.ts'
import { getLifecycle, lifecycle, putLifecycle } from './lifecycle.ts'
import { listBuckets } from './list-buckets.ts'
import { listMultipartUploads } from './list-multipart-uploads.ts'
import { listObjectVersions } from './list-object-versions.ts'
import { listObjectsV1, listObjectsV2 } from './list-objects.ts'
import { listParts } from './list-parts.ts'
import { flushBucketLogging, getBucketLogging, putBucketLogging } from './logging.ts'
import { deleteNamed, getNamed, namedSettings, putNamed } from './named-settings.ts'
import { deleteBucketNotification, getBucketNotification, putBucketNotification } from './notifications.ts'
import { getObjectLegalHold, getObjectRetention, objectLock, putObjectLegalHold, putObjectRetention } from './object-lock.ts'
import { checkParameters } from './parameters.ts'
import { deleteBucketReplication, getBucketReplication, getReplicaProtocol, putBucketReplication, putReplica } from './replication.ts'
import { restoreObject } from './restore-object.ts'
import { selectObjectContent } from './select-object-content.ts'
import { deleteSetting, getSetting, putSetting } from './settings.ts'
import { bucketTagging, deleteObjectTagging, getObjectTagging, putObjectTagging } from './tagging.ts'
import { uploadPart, uploadPartCopy } from './upload-part.ts'
import { getBucketVersioning, putBucketVersioning } from './versioning.ts'
import { website } from './website.ts'
import { copyObject, deleteObject, putObject } from './write-object.ts'

export const bucketOperations = {
  'GET ': listObjectsV1,
  'HEAD ': headBucket,
  'PUT ': createBucket,
  'DELETE ': deleteBucket,
  'GET location': getBucketLocation,
  'GET versioning': getBucketVersioning,
  'PUT versioning': putBucketVersioning,
  'GET versions': listObjectVersions,
  'GET uploads': listMultipartUploads,
  'GET acl': getBucketAcl,
  'PUT acl': putBucketAcl,
  'POST delete': deleteObjects,
  'GET policy': getBucketPolicy,
  'PUT policy': putBucketPolicy,
  'DELETE policy': deleteBucketPolicy,
  'GET policyStatus': getBucketPolicyStatus,
  'GET lifecycle': getLifecycle,
  'PUT lifecycle': putLifecycle,
  'DELETE lifecycle': deleteSetting(lifecycle),
  'GET cors': getSetting(corsSetting),
  'PUT cors': putSetting(corsSetting),
  'DELETE cors': deleteSetting(corsSetting),
  'GET encryption': getSetting(encryptionSetting),
  'PUT encryption': putSetting(encryptionSetting),
  'DELETE encryption': deleteSetting(encryptionSetting),
  'GET tagging': getSetting(bucketTagging),
  'PUT tagging': putSetting(bucketTagging),
  'DELETE tagging': deleteSetting(bucketTagging),
  'GET website': getSetting(website),
  'PUT website': putSetting(website),
  'DELETE website': deleteSetting(website),
  'GET replication': getBucketReplication,
  'PUT replication': putBucketReplication,
  'DELETE replication': deleteBucketReplication,
  'GET ownershipControls': getSetting(ownershipControls),
  'PUT ownershipControls': putSetting(ownershipControls),
  'DELETE ownershipControls': deleteSetting(ownershipControls),
  'GET publicAccessBlock': getPublicAccessBlock,
  'PUT publicAccessBlock': putSetting(publicAccessBlock),
  'DELETE publicAccessBlock': deleteSetting(publicAccessBlock),
  'GET object-lock': getSetting(objectLock),
  'PUT object-lock': putSetting(objectLock),
  'GET logging': getBucketLogging,
  'PUT logging': putBucketLogging,
  'POST logging': flushBucketLogging,
  'GET notification': getBucketNotification,
  'PUT notification': putBucketNotification,
  'DELETE notification': deleteBucketNotification,
  'GET accelerate': getSetting(acceleration),
  'PUT accelerate': putSetting(acceleration),
  'GET requestPayment': getSetting(requestPayment),
  'PUT requestPayment': putSetting(requestPayment),
  'GET analytics': getNamed(namedSettings.analytics),
  'PUT analytics': putNamed(namedSettings.analytics),
  'DELETE analytics': deleteNamed(namedSettings.analytics),
  'GET inventory': getNamed(namedSettings.inventory),
  'PUT inventory': putNamed(namedSettings.inventory),
  'DELETE inventory': deleteNamed(namedSettings.inventory),
  'GET metrics': getNamed(namedSettings.metrics),
  'PUT metrics': putNamed(namedSettings.metrics),
  'DELETE metrics': deleteNamed(namedSettings.metrics),
  'GET intelligent-tiering': getNamed(namedSettings.tiering),
  'PUT intelligent-tiering': putNamed(namedSettings.tiering),
  'DELETE intelligent-tiering': deleteNamed(namedSettings.tiering),
} as const satisfies Readonly<Record<string, Operation>>

export const objectOperations = {
  'GET ': getObject,
  'HEAD ': headObject,
  'PUT ': putObject,
  'DELETE ': deleteObject,
  'GET acl': getObjectAcl,
  'PUT acl': putObjectAcl,
  'GET tagging': getObjectTagging,
  'PUT tagging': putObjectTagging,
  'DELETE tagging': deleteObjectTagging,
  'POST restore': restoreObject,
  'GET attributes': getObjectAttributes,
  'GET torrent': getObjectTorrent,
  'POST select': selectObjectContent,
  'GET retention': getObjectRetention,
  'PUT retention': putObjectRetention,
  'GET legal-hold': getObjectLegalHold,
  'PUT legal-hold': putObjectLegalHold,
  'PUT replication': putReplica,
  'POST uploads': createMultipartUpload,
  'PUT uploadId': uploadPart,
  'GET uploadId': listParts,
  'POST uploadId': completeMultipartUpload,
  'DELETE uploadId': abortMultipartUpload,
} as const satisfies Readonly<Record<string, Operation>>

/** Fails to compile if an operation has no action. */
type Actions<Operations> = Readonly<Record<keyof Operations, string>> & Readonly<Record<string, string>>
const bucketActionOf: Actions<typeof bucketOperations> = bucketActions
const objectActionOf: Actions<typeof objectOperations> = objectActions

const serviceOperations = { 'GET ': listBuckets, 'GET replication': getReplicaProtocol }

/** What a path can address. An operation's name is its method and its sub-resource. */
interface Level {
  readonly operations: ReadonlyMap<string, Operation>
  readonly actionOf: (name: string, query: Query) => string
}
const level = (operations: Readonly<Record<string, Operation>>, actionOf: Level['actionOf']): Level => ({
  operations: new Map(Object.entries(operations)),
  actionOf,
})
const serviceLevel = level(serviceOperations, () => 's3:ListAllMyBuckets')
const bucketLevel = level(bucketOperations, (name) => bucketActionOf[name] ?? '')
const objectLevel = level(objectOperations, (name, query) => actionFor(objectActionOf[name] ?? '', query.get('versionId')))

type Selector = (query: Query, headers: ReadonlyMap<string, string>) => boolean
const hasCopySource: Selector = (_query, headers) => headers.has('x-amz-copy-source')

/** The operations that share their name with another, and that a parameter or a header selects instead. */
const variants = new Map<Operation, { readonly when: Selector; readonly operation: Operation }>([
  [listBuckets, { when: (query) => query.has('usage'), operation: getUsage }],
  [listObjectsV1, { when: (query) => query.get('list-type') === '2', operation: listObjectsV2 }],
  [putObject, { when: hasCopySource, operation: copyObject }],
  [uploadPart, { when: hasCopySource, operation: uploadPartCopy }],
])

const slowOperations: ReadonlySet<Operation> = new Set([copyObject, uploadPartCopy, completeMultipartUpload])

const methods = new Set(['GET', 'HEAD', 'PUT', 'POST', 'DELETE'])

/** @throws S3Error NotImplemented, MethodNotAllowed, InvalidArgument. */
export function route(method: string, bucket: string, key: string, query: Query, headers: ReadonlyMap<string, string>): Route {
  if (bucket === '' ? method !== 'GET' : !methods.has(method)) throw new S3Error('MethodNotAllowed', undefined, { Method: method })
  const { operations, actionOf } = bucket === '' ? serviceLevel : key === '' ? bucketLevel : objectLevel
  const sub = subResourceOf(method, query)
  const name = `${method} ${sub}`
  const named = operations.get(name)
  if (!named) throw new S3Error('NotImplemented', sub === '' ? undefined : `${method} ?${sub} is not implemented.`)
  checkParameters(method, key === '' ? undefined : sub, query, headers)
  const variant = variants.get(named)
  const operation = variant?.when(query, headers) ? variant.operation : named
  return { operation, action: actionOf(name, query), slow: slowOperations.has(operation) }
}
