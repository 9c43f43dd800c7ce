// The owner, ACL, lock and storage class of a new object, as determined by the request and the bucket's settings.

import type { pb } from '../../../../proto/mod.ts'
import { type Grant, ofOwner } from '../../access/acl.ts'
import { AS_RETAINED_UPLOAD, AS_UPLOAD } from '../../access/policies/minio-meaning.ts'
import { ownerIdOf } from '../../access/principals.ts'
import { accessOf, aclRecord } from '../../storage/buckets/access.ts'
import type { Bucket, Metadata } from '../../storage/buckets/layout.ts'
import type { Lock } from '../../storage/buckets/locks.ts'
import { defaultClassOf, type Placement, STANDARD } from '../../storage/buckets/storage-classes.ts'
import { type AccessScope, checkNotDenied, permit, permitInitialAcl } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import type { Tag } from '../calls/tagging-header.ts'
import { checkAcl, grantsOfHeaders } from './grantees.ts'
import { hasRetentionHeaders, newLock } from './locks.ts'

export interface NewObject {
  readonly owner: string
  /** Undefined if the object owner and the bucket owner have access. */
  readonly acl: pb.RgwAcl.$Properties | undefined
  readonly lock: Lock | undefined
  readonly placement: Placement | undefined
}

const hasAclHeaders = (headers: S3Call['headers']): boolean => {
  if (headers.has('x-amz-acl')) return true
  for (const name of headers.keys()) if (name.startsWith('x-amz-grant-')) return true
  return false
}

export const tagsOfMetadata = ({ tags }: Metadata): Tag[] =>
  (tags ?? []).map(({ name, value }) => ({ name: name ?? '', value: value ?? '' }))

/**
 * Tags, a lock and an ACL each require their own action in addition to s3:PutObject (S3 user guide, "Required permissions for Amazon S3 API
 * operations").
 * @throws S3Error.
 */
export async function newObject(call: S3Call, bucket: Bucket, metadata: Metadata): Promise<NewObject> {
  const { headers } = call
  const asked = { requestTags: tagsOfMetadata(metadata), relation: 'creator' } as const
  if (asked.requestTags.length > 0) permit(call, bucket, { ...asked, action: 's3:PutObjectTagging', inMinio: AS_UPLOAD })
  if (hasRetentionHeaders(headers)) permit(call, bucket, { ...asked, action: 's3:PutObjectRetention', inMinio: AS_RETAINED_UPLOAD })
  if (headers.has('x-amz-object-lock-legal-hold')) permit(call, bucket, { ...asked, action: 's3:PutObjectLegalHold' })
  const { owner, acl } = await ownerAndAcl(call, bucket, asked)
  const lock = newLock(call, bucket)
  const storageClass = call.headers.get('x-amz-storage-class') || defaultClassOf(bucket) || STANDARD
  return { owner, acl, lock, placement: storageClass === STANDARD ? undefined : await call.store.classes.placementOf(storageClass) }
}

/**
 * An ACL that names only the writer and the bucket's owner needs no Allow: AWS's own policies for log delivery and cross-account uploads allow s3:PutObject
 * alone and require bucket-owner-full-control, and some clients send `private` with every upload.
 */
const sharesObject = (grants: readonly Grant[], writer: string, bucket: Bucket): boolean =>
  grants.some(({ id }) => id !== writer && id !== bucket.owner)

/** Returns the grants in the headers, unless they are ignored. @throws S3Error. */
async function permittedGrants(call: S3Call, bucket: Bucket, writer: string, asked: AccessScope): Promise<Grant[] | undefined> {
  const grants = await grantsOfHeaders(call, writer, bucket.owner)
  if (!grants) return undefined
  const sharing = { ...asked, action: 's3:PutObjectAcl' }
  if (!sharesObject(grants, writer, bucket)) checkNotDenied(call, bucket, { ...sharing, inMinio: AS_UPLOAD })
  else if (!permitInitialAcl(call, bucket, sharing, AS_UPLOAD)) return undefined
  checkAcl(call, bucket, grants)
  return grants
}

async function ownerAndAcl(call: S3Call, bucket: Bucket, asked: AccessScope): Promise<Pick<NewObject, 'owner' | 'acl'>> {
  const { requester } = call.access
  const { ownership } = accessOf(bucket)
  // An anonymous upload belongs to the bucket owner, so that at least one user can read it.
  const writer = ownership === 'BucketOwnerEnforced' ? bucket.owner : (ownerIdOf(requester) ?? bucket.owner)
  const given = hasAclHeaders(call.headers) ? await permittedGrants(call, bucket, writer, asked) : undefined
  if (ownership === 'BucketOwnerEnforced') return { owner: bucket.owner, acl: undefined }
  if (ownership === 'BucketOwnerPreferred' && call.headers.get('x-amz-acl') === 'bucket-owner-full-control')
    return { owner: bucket.owner, acl: undefined }
  if (given) return { owner: writer, acl: aclRecord(given) }
  // An admin writes to another user's bucket on behalf of its owner, who keeps access.
  return { owner: writer, acl: writer === bucket.owner || requester.admin ? undefined : aclRecord([ofOwner(writer)]) }
}
