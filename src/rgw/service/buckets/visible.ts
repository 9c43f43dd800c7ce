// The rule that decides which buckets a caller sees, in ListBuckets and in the console.
//
// With s3:ListAllMyBuckets, a caller sees all buckets of its account. Without it, as in MinIO, the caller sees the buckets that it can list or
// locate, except through a grant to everybody. AWS refuses that request, and tests of IAM policies rely on the refusal. It therefore remains
// for the kinds of caller that AWS has.
import { forEachLimit } from '../../../base/mod.ts'
import { userName } from '../../access/accounts.ts'
import { Query } from '../../http/request.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { anonymousRequester } from '../../storage/identities/requesters.ts'
import { checkNotDenied, isAllowed, permit } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'

const AT_A_TIME = 16
const REVEALING_ACTIONS = ['s3:ListBucket', 's3:GetBucketLocation']
/** Conditions see a listing of the bucket's top level. */
const TOP_LEVEL = new Query([
  ['prefix', ''],
  ['delimiter', '/'],
])

/** The name of a user that `mc admin user add` has created is its access key. */
function isAsInAws({ user, access: { requester, peer } }: S3Call): boolean {
  if (peer.isConsole || requester.serviceAccount !== undefined) return false
  return requester.role !== undefined || !(user.signOn || user.keys.some(({ accessKey }) => accessKey === userName(user)))
}

function reveals(call: S3Call, bucket: Bucket, action: string): boolean {
  const listing = { ...call, bucket: bucket.name, query: TOP_LEVEL }
  if (!isAllowed(listing, bucket, { action })) return false
  const isPublic = isAllowed({ ...listing, access: { ...call.access, requester: anonymousRequester } }, bucket, { action })
  return !isPublic || isAllowed(listing, { ...bucket, settings: [], acl: null }, { action })
}

/** Authorizes ListBuckets. @returns the stored names that the caller may see, or undefined for all. @throws S3Error AccessDenied. */
export async function visibleBuckets(call: S3Call): Promise<ReadonlySet<string> | undefined> {
  const { access, store, owner } = call
  const names = new Set<string>()
  if (!isAsInAws(call) && !isAllowed(call, undefined, {})) {
    checkNotDenied(call, undefined, {})
    await forEachLimit(await store.buckets.list(owner.id), AT_A_TIME, async ({ name }) => {
      const bucket = await store.buckets.find(name)
      if (bucket && REVEALING_ACTIONS.some((action) => reveals(call, bucket, action))) names.add(name)
    })
  }
  if (names.size === 0) return void permit(call, undefined)
  access.decided = true
  return names
}
