// Whose a new object is, who else is granted something on it, what keeps it and where it goes: by the bucket's settings, and what the request says.

import type { pb } from '../../../proto/mod.ts'
import { ofOwner } from '../access/acl.ts'
import type { Bucket } from '../bucket/layout.ts'
import type { Lock } from '../bucket/locks.ts'
import { type Placement, STANDARD } from '../bucket/storage-classes.ts'
import { accessOf, aclRecord } from '../bucket-access.ts'
import { checkAcl, grantsOfHeaders } from './grantees.ts'
import { newLock } from './object-lock.ts'
import type { S3Call } from './operation.ts'

export interface NewObject {
  readonly owner: string
  /** Undefined: open to the object's owner and to the bucket's. */
  readonly acl: pb.RgwAcl.$Properties | undefined
  readonly lock: Lock | undefined
  readonly placement: Placement | undefined
}

const speaksOfAcl = (headers: S3Call['headers']): boolean => {
  if (headers.has('x-amz-acl')) return true
  for (const name of headers.keys()) if (name.startsWith('x-amz-grant-')) return true
  return false
}

/** @throws S3Error. */
export async function newObject(call: S3Call, bucket: Bucket): Promise<NewObject> {
  const { owner, acl } = await ownerAndAcl(call, bucket)
  const lock = newLock(call, bucket)
  const storageClass = call.headers.get('x-amz-storage-class') || STANDARD
  return { owner, acl, lock, placement: storageClass === STANDARD ? undefined : await call.store.classes.placementOf(storageClass) }
}

async function ownerAndAcl(call: S3Call, bucket: Bucket): Promise<Pick<NewObject, 'owner' | 'acl'>> {
  const { uid, admin } = call.access.requester
  const { ownership } = accessOf(bucket)
  // What nobody has signed is the bucket owner's: somebody must be able to read it.
  const writer = ownership === 'BucketOwnerEnforced' ? bucket.owner : (uid ?? bucket.owner)
  const given = speaksOfAcl(call.headers) ? await grantsOfHeaders(call, writer, bucket.owner) : undefined
  if (given) checkAcl(bucket, given)
  if (ownership === 'BucketOwnerEnforced') return { owner: bucket.owner, acl: undefined }
  if (ownership === 'BucketOwnerPreferred' && call.headers.get('x-amz-acl') === 'bucket-owner-full-control')
    return { owner: bucket.owner, acl: undefined }
  if (given) return { owner: writer, acl: aclRecord(given) }
  // An admin writes in others' buckets for them.
  return { owner: writer, acl: writer === bucket.owner || admin ? undefined : aclRecord([ofOwner(writer)]) }
}
