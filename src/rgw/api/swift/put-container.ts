// PUT and POST of a container: creates the bucket, and updates its metadata, ACL and versioning.

import { S3Error } from '../../common/errors.ts'
import { createBucket } from '../../service/buckets/create.ts'
import { type BucketEdit, editBucket } from '../../service/buckets/update.ts'
import { maySetTempUrlKey } from '../../service/identities/permissions/swift.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { isSwiftLimit, SWIFT_QUOTA_ITEMS } from '../../workers/usage/limits.ts'
import { checkOwnAccount } from './account.ts'
import { aclEdits, permitNewAcl } from './acl.ts'
import { asS3, containerOf, enter, type SwiftCall, type SwiftOperation } from './call.ts'
import { SwiftError } from './errors.ts'
import { changedItems, itemChanges } from './metadata-items.ts'
import { versioningEdits, versioningHeader } from './versioning.ts'

/** Changing a container's metadata requires the same permission as changing a bucket's tags. */
const SET_METADATA = 's3:PutBucketTagging'

const hasHeader = ({ headers }: SwiftCall, pattern: RegExp): boolean => [...headers.keys()].some((name) => pattern.test(name))

/** @throws SwiftError 400, S3Error AccessDenied. */
function withMetadata(call: SwiftCall, bucket: Bucket, changes: ReturnType<typeof itemChanges>): Bucket {
  for (const { name, value } of changes) {
    if (value && SWIFT_QUOTA_ITEMS.includes(name ?? '') && !isSwiftLimit(value))
      throw new SwiftError(400, `x-container-meta-${name} must be a whole number of at most 15 digits.`)
  }
  if (changes.some(({ setter }) => setter) && !maySetTempUrlKey(call, bucket.owner))
    throw new S3Error('AccessDenied', "Only a subuser with full access in the container's account can set its TempURL keys.")
  return { ...bucket, swiftMetadata: changedItems(bucket.swiftMetadata, changes) } as Bucket
}

function* editsOf(call: SwiftCall, current: Bucket): Iterable<BucketEdit> {
  const changes = itemChanges(call, 'container')
  if (changes.length > 0) yield { needs: [asS3(call, SET_METADATA)], apply: (bucket) => withMetadata(call, bucket, changes) }
  yield* aclEdits(call, current)
  yield* versioningEdits(call, current)
}

async function update(call: SwiftCall, seen: Pick<Bucket, 'name' | 'owner'>): Promise<void> {
  if (!hasHeader(call, /^x-(remove-)?container-/) && !hasHeader(call, versioningHeader)) return
  await editBucket(call.store, seen, (current) => editsOf(call, current))
}

export const putContainer: SwiftOperation = async (call) => {
  checkOwnAccount(call)
  permitNewAcl(call)
  const creation = asS3(call, 's3:CreateBucket')
  if (await createBucket(creation, { edits: (blank) => editsOf(call, blank) })) return { status: 201 }
  await update(call, { name: creation.bucket, owner: creation.owner.id })
  return { status: 202 }
}

export const postContainer: SwiftOperation = async (call) => {
  // A change of the ACL is decided in `aclEdits`, where the grants are known.
  const bucket = await (hasHeader(call, /^x-(remove-)?container-(read|write)$/) ? containerOf(call) : enter(call, SET_METADATA))
  await update(call, bucket)
  return { status: 204 }
}
