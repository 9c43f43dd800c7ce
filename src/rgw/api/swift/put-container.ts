// PUT and POST of a container: creates the bucket, and updates its metadata, ACL and versioning.

import { pb } from '../../../../proto/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { permit } from '../../service/calls/authorize.ts'
import { ownsAccount } from '../../service/identities/permissions/swift.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { ownerFor } from '../../storage/identities/requesters.ts'
import { isSwiftLimit, SWIFT_QUOTA_ITEMS } from '../../workers/usage/limits.ts'
import { permitInAccount } from './account.ts'
import { changedAcl, permitNewAcl } from './acl.ts'
import { asS3, bucketNameOf, containerOf, enter, type SwiftCall, type SwiftOperation } from './call.ts'
import { hasCode, SwiftError } from './errors.ts'
import { changedItems, itemChanges } from './metadata-items.ts'
import { changedVersioning, versioningHeader } from './versioning.ts'

/** Changing a container's metadata requires the same permission as changing a bucket's tags. */
const SET_METADATA = 's3:PutBucketTagging'

const hasHeader = ({ headers }: SwiftCall, pattern: RegExp): boolean => [...headers.keys()].some((name) => pattern.test(name))

/** @throws SwiftError, S3Error unless every requested change is allowed. */
async function settingsOf(
  call: SwiftCall,
  bucket: Bucket,
): Promise<Pick<Bucket, 'acl' | 'swiftMetadata'> & ReturnType<typeof changedVersioning>> {
  const changes = itemChanges(call, 'container')
  if (changes.length > 0) permit(asS3(call, SET_METADATA), bucket)
  for (const { name, value } of changes) {
    if (value && SWIFT_QUOTA_ITEMS.includes(name ?? '') && !isSwiftLimit(value))
      throw new SwiftError(400, `x-container-meta-${name} must be a whole number of at most 15 digits.`)
  }
  if (changes.some(({ setter }) => setter) && !ownsAccount(call, bucket.owner)) throw new S3Error('AccessDenied')
  return {
    acl: await changedAcl(call, bucket),
    swiftMetadata: changedItems(bucket.swiftMetadata, changes),
    ...changedVersioning(call, bucket),
  }
}

async function update(call: SwiftCall): Promise<void> {
  if (!hasHeader(call, /^x-(remove-)?container-/) && !hasHeader(call, versioningHeader)) return
  await call.store.buckets.update(bucketNameOf(call), async (bucket) => ({ ...bucket, ...(await settingsOf(call, bucket)) }))
}

export const putContainer: SwiftOperation = async (call) => {
  const { store, user } = call
  const container = bucketNameOf(call)
  permitInAccount(call, 's3:CreateBucket')
  permitNewAcl(call)
  const owner = ownerFor(user, call.requester)
  const blank = pb.RgwBucket.decode(pb.RgwBucket.encode({ name: container, owner: owner.id }))
  try {
    await store.buckets.create(container, owner.id, owner.maxBuckets, '', await settingsOf(call, blank))
    return { status: 201 }
  } catch (error) {
    if (!hasCode(error, 'BucketAlreadyOwnedByYou')) throw error
  }
  // This gateway may have cached the bucket as missing.
  store.buckets.forget(container)
  await update(call)
  return { status: 202 }
}

export const postContainer: SwiftOperation = async (call) => {
  // A change of the ACL is decided in `changedAcl`, where the grants are known.
  await (hasHeader(call, /^x-(remove-)?container-(read|write)$/) ? containerOf(call) : enter(call, SET_METADATA))
  await update(call)
  return { status: 204 }
}
