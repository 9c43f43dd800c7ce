// The rule that decides which buckets a caller sees, in ListBuckets and in the dashboard.
//
// With s3:ListAllMyBuckets, a caller sees all buckets of its account. Without it, as in MinIO, the caller sees the buckets that it can list or
// locate, except through a grant to everybody. AWS refuses that request, and tests of IAM policies rely on the refusal. It therefore remains
// for the kinds of caller that AWS has.
//
// The dashboard is the only way in for its users, so it also shows the buckets in which the caller can upload, or can use a folder.
import { forEachLimit } from '../../../base/mod.ts'
import { userName } from '../../access/accounts.ts'
import { Query } from '../../http/request.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { anonymousRequester } from '../../storage/identities/requesters.ts'
import { checkNotDenied, isAllowed, permit } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import { Reach } from './reach.ts'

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

type Test = (call: S3Call, bucket: Bucket) => boolean

const apiTests = REVEALING_ACTIONS.map(
  (action): Test =>
    (call, bucket) =>
      isAllowed({ ...call, bucket: bucket.name, query: TOP_LEVEL }, bucket, { action }),
)
const consoleTests: readonly Test[] = [
  ...apiTests,
  (call, bucket) => new Reach(call, bucket).onObjects('s3:PutObject', ''),
  (call, bucket) => new Reach(call, bucket).folders().length > 0,
]

function reveals(call: S3Call, bucket: Bucket, passes: Test): boolean {
  if (!passes(call, bucket)) return false
  const isPublic = passes({ ...call, access: { ...call.access, requester: anonymousRequester } }, bucket)
  return !isPublic || passes(call, { ...bucket, settings: [], acl: null })
}

/** Authorizes ListBuckets. @returns the stored names that the caller may see, or undefined for all. @throws S3Error AccessDenied. */
export async function visibleBuckets(call: S3Call): Promise<ReadonlySet<string> | undefined> {
  const { access, store, owner } = call
  const names = new Set<string>()
  const tests = access.peer.isConsole ? consoleTests : apiTests
  if (!isAsInAws(call) && !isAllowed(call, undefined, {})) {
    checkNotDenied(call, undefined, {})
    await forEachLimit(await store.buckets.list(owner.id), AT_A_TIME, async ({ name }) => {
      const bucket = await store.buckets.find(name)
      if (bucket && tests.some((test) => reveals(call, bucket, test))) names.add(name)
    })
  }
  if (names.size === 0) return void permit(call, undefined)
  access.decided = true
  return names
}
