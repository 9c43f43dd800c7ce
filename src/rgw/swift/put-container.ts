// PUT and POST of a container: creates the bucket, and updates its metadata and ACL.
import { pb } from '../../../proto/mod.ts'
import type { Bucket } from '../bucket/layout.ts'
import { S3Error } from '../common/errors.ts'
import { permit } from '../s3/authorize.ts'
import { permitInAccount } from './account.ts'
import { changedAcl, permitNewAcl } from './acl.ts'
import { asS3, containerOf, enter, type SwiftCall, type SwiftOperation } from './call.ts'
import { hasCode } from './errors.ts'
import { changedItems, itemChanges } from './metadata-items.ts'
import { ownsAccount } from './tokens.ts'

/** Changing a container's metadata requires the same permission as changing a bucket's tags. */
const SET_METADATA = 's3:PutBucketTagging'

const hasHeader = ({ headers }: SwiftCall, pattern: RegExp): boolean => [...headers.keys()].some((name) => pattern.test(name))

/** @throws SwiftError, S3Error unless every requested change is allowed. */
async function settingsOf(call: SwiftCall, bucket: Bucket): Promise<Pick<Bucket, 'acl' | 'swiftMetadata'>> {
  const changes = itemChanges(call, 'container')
  if (changes.length > 0) permit(asS3(call, SET_METADATA), bucket)
  if (changes.some(({ setter }) => setter) && !ownsAccount(call, bucket.owner)) throw new S3Error('AccessDenied')
  return { acl: await changedAcl(call, bucket), swiftMetadata: changedItems(bucket.swiftMetadata, changes) }
}

async function update(call: SwiftCall): Promise<void> {
  if (!hasHeader(call, /^x-(remove-)?container-/)) return
  await call.store.buckets.update(call.container, async (bucket) => ({ ...bucket, ...(await settingsOf(call, bucket)) }))
}

export const putContainer: SwiftOperation = async (call) => {
  const { store, user, container } = call
  permitInAccount(call, 's3:CreateBucket')
  permitNewAcl(call)
  const blank = pb.RgwBucket.decode(pb.RgwBucket.encode({ name: container, owner: user.uid }))
  try {
    await store.buckets.create(container, user.uid, user.maxBuckets, '', await settingsOf(call, blank))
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
