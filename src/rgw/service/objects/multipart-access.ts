// Authorizes the calls that continue a multipart upload (S3 user guide, "Multipart upload API and permissions").
//
// - The initiator may list the parts of its upload and abort it, unless a policy denies that. MinIO gives an initiator no such right.
// - A WRITE grant covers only the grantee's own uploads: completing another user's upload would end it, and use its ACL and lock.
// - UploadPart and CompleteMultipartUpload cannot carry the headers that describe the object. Policy conditions see those of CreateMultipartUpload instead.
import type { pb } from '../../../../proto/mod.ts'
import { hasMinioPolicy } from '../../access/policies/minio-meaning.ts'
import type { Requester } from '../../access/policies/policy.ts'
import { arnOf, ownerIdOf } from '../../access/principals.ts'
import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { checkNotDenied, expectedBucket, isAllowed, permit, permitDespite } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'

const CUSTOMER_ALGORITHM = 'x-amz-server-side-encryption-customer-algorithm'
const objectHeaders = new Set([
  'x-amz-acl',
  'x-amz-server-side-encryption',
  'x-amz-server-side-encryption-aws-kms-key-id',
  'x-amz-storage-class',
  'x-amz-tagging',
  'x-amz-website-redirect-location',
])
const describesObject = (name: string): boolean =>
  objectHeaders.has(name) || name.startsWith('x-amz-grant-') || name.startsWith('x-amz-object-lock-')

/** Undefined for an anonymous requester, which cannot be recognized later. */
const initiatorId = (who: Requester): string | undefined => (who.role ? arnOf(who) : who.uid)
/** Recorded as the initiator of an unsigned upload. No user's ID starts with '$'. */
const UNSIGNED = '$anonymous'
export const initiatorOf = ({ initiator, owner }: pb.RgwUpload): string => (initiator === UNSIGNED ? owner : initiator || owner)
const isOwnUpload = (who: Requester, { initiator, owner }: pb.RgwUpload): boolean =>
  ownerIdOf(who) === owner || initiator === UNSIGNED || initiator === initiatorId(who)

/** Returns the fields that a new upload records for later access decisions. */
export const accessRecord = ({ access, headers }: S3Call): { initiator: string | undefined; policyHeaders: pb.RgwPair.$Properties[] } => ({
  initiator: initiatorId(access.requester) ?? UNSIGNED,
  policyHeaders: [...headers]
    .filter(([name]) => describesObject(name) || name === CUSTOMER_ALGORITHM)
    .map(([name, value]) => ({ name, value })),
})

export const uploadIdOf = ({ query }: S3Call): string => query.get('uploadId') ?? ''
const noSuchUpload = (call: S3Call): S3Error => new S3Error('NoSuchUpload', undefined, { UploadId: uploadIdOf(call) })

/** For ListParts and AbortMultipartUpload. The upload is undefined if it has no record. @throws S3Error NoSuchBucket, NoSuchUpload, AccessDenied. */
export async function uploadToManage(call: S3Call): Promise<{ bucket: Bucket; upload: pb.RgwUpload | undefined }> {
  const bucket = await expectedBucket(call)
  const upload = await call.store.multipart.find(bucket, call.key, uploadIdOf(call))
  // An initiator that repeats its abort must learn that the upload no longer exists.
  if (!upload && !isAllowed(call, bucket, {}) && isAllowed(call, bucket, { action: 's3:PutObject' })) {
    checkNotDenied(call, bucket, {})
    throw noSuchUpload(call)
  }
  const { requester } = call.access
  const isInitiator = upload !== undefined && initiatorOf(upload) === initiatorId(requester) && !hasMinioPolicy(requester)
  permit(call, bucket, { relation: isInitiator ? 'initiator' : undefined })
  return { bucket, upload }
}

/** For UploadPart, UploadPartCopy and CompleteMultipartUpload. The upload is undefined if it has no record. @throws S3Error NoSuchBucket, AccessDenied. */
export async function uploadToWrite(call: S3Call): Promise<{ bucket: Bucket; upload: pb.RgwUpload | undefined }> {
  const bucket = await expectedBucket(call)
  const upload = await call.store.multipart.find(bucket, call.key, uploadIdOf(call))
  const headers = new Map([...call.headers].filter(([name]) => !describesObject(name)))
  for (const { name, value } of upload?.policyHeaders ?? []) headers.set(name ?? '', value ?? '')
  // Without an upload nothing can be written. The response is NoSuchUpload, or the result of an earlier completion.
  if (upload) permit({ ...call, headers }, bucket, { relation: isOwnUpload(call.access.requester, upload) ? undefined : 'stranger' })
  else permitDespite(call, bucket, isRecordedKey)
  return { bucket, upload }
}

/** Whether a condition key takes its value from the record of an upload. */
const isRecordedKey = (name: string): boolean => {
  const header = name.slice('s3:'.length)
  return name.startsWith('s3:') && (describesObject(header) || header === CUSTOMER_ALGORITHM)
}

/** @throws S3Error NoSuchUpload. */
export function existing(call: S3Call, upload: pb.RgwUpload | undefined): pb.RgwUpload {
  if (!upload) throw noSuchUpload(call)
  return upload
}
