// MinIO's rule for ListBuckets: a user without s3:ListAllMyBuckets sees the buckets that it can list or locate. The rule applies only to the
// users that `mc admin user add` creates, whose name is their access key. AWS refuses such a request.
import { userName } from '../../access/accounts.ts'
import { isRoot } from '../../access/principals.ts'
import { Query } from '../../http/request.ts'
import { checkNotDenied, isAllowed, permit } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'

const ACTIONS = ['s3:ListBucket', 's3:GetBucketLocation']
/** Conditions see a listing of the bucket's top level. */
const TOP_LEVEL = new Query([
  ['prefix', ''],
  ['delimiter', '/'],
])

/** Authorizes ListBuckets. Returns the names that the requester may see, or undefined for all. @throws S3Error AccessDenied. */
export async function permitListBuckets(call: S3Call): Promise<ReadonlySet<string> | undefined> {
  const { user, access, store, owner } = call
  const isMinioUser = !access.requester.role && user.keys.some(({ accessKey }) => accessKey === userName(user))
  const names = new Set<string>()
  if (isMinioUser && !isRoot(access.requester) && !isAllowed(call, undefined, {})) {
    checkNotDenied(call, undefined, {})
    // Only the user's own policies count, so the buckets' records are not read.
    for (const { name } of await store.buckets.list(owner.id))
      if (ACTIONS.some((action) => isAllowed({ ...call, bucket: name, query: TOP_LEVEL }, undefined, { action }))) names.add(name)
  }
  if (names.size === 0) return void permit(call, undefined)
  access.decided = true
  return names
}
