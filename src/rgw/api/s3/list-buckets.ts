// ListBuckets: GET /
import { forEachLimit } from '../../../base/mod.ts'
import { plainBucketName, storedBucketName, userName } from '../../access/accounts.ts'
import { isRoot } from '../../access/principals.ts'
import { Query, wholeNumber } from '../../http/request.ts'
import { isoTime } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { checkNotDenied, isAllowed, permit } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { regionOf } from '../../storage/buckets/layout.ts'
import { parseToken, tokenOf } from './list-objects.ts'
import { LISTING_BYTES, type Operation, ownerNode } from './operation.ts'

const MAX_BUCKETS = 10_000
const AT_A_TIME = 16

const REVEALING_ACTIONS = ['s3:ListBucket', 's3:GetBucketLocation']
/** Conditions see a listing of the bucket's top level. */
const TOP_LEVEL = new Query([
  ['prefix', ''],
  ['delimiter', '/'],
])

/**
 * Authorizes ListBuckets. Returns the names that the requester may see, or undefined for all.
 * As in MinIO, a user without s3:ListAllMyBuckets sees the buckets that it can list or locate. The rule applies only to the users that `mc
 * admin user add` creates, whose name is their access key. AWS refuses such a request.
 * @throws S3Error AccessDenied.
 */
async function permitListBuckets(call: S3Call): Promise<ReadonlySet<string> | undefined> {
  const { user, access, store, owner } = call
  const isMinioUser = !access.requester.role && user.keys.some(({ accessKey }) => accessKey === userName(user))
  const names = new Set<string>()
  if (isMinioUser && !isRoot(access.requester) && !isAllowed(call, undefined, {})) {
    checkNotDenied(call, undefined, {})
    // Only the user's own policies count, so the buckets' records are not read.
    for (const { name } of await store.buckets.list(owner.id))
      if (REVEALING_ACTIONS.some((action) => isAllowed({ ...call, bucket: name, query: TOP_LEVEL }, undefined, { action }))) names.add(name)
  }
  if (names.size === 0) return void permit(call, undefined)
  access.decided = true
  return names
}

/** Returns all buckets, unless the client requests pagination. */
export const listBuckets: Operation = {
  name: 'ListBuckets',
  request: 'GET /',
  action: 's3:ListAllMyBuckets',
  reservedBytes: LISTING_BYTES,
  async run(call) {
    const { store, owner, query } = call
    const isSigned = call.access.requester.uid !== undefined
    // As in Ceph's gateway, an anonymous request receives an empty list. Users rely on that to check that the gateway is running.
    const visible = isSigned ? await permitListBuckets(call) : undefined
    call.access.decided = true
    const prefix = query.get('prefix') ?? ''
    const max = wholeNumber('max-buckets', query.get('max-buckets'), Number.POSITIVE_INFINITY, 1, MAX_BUCKETS)
    const token = query.get('continuation-token')
    const range = { prefix: prefix && storedBucketName(owner.tenant, prefix), ...(token === undefined ? {} : { after: parseToken(token) }) }
    const wanted = query.get('bucket-region')
    const owned = isSigned ? await store.buckets.list(owner.id, range, wanted || visible ? undefined : max + 1) : []
    const listed = visible ? owned.filter(({ name }) => visible.has(name)) : owned
    // Regions require reading each bucket's record. As in AWS, they are returned only if the request has parameters.
    const regions = new Map<string, string>()
    if (wanted || prefix || token || query.has('max-buckets')) {
      await forEachLimit(
        listed,
        AT_A_TIME,
        async ({ name }) => void regions.set(name, regionOf(await store.buckets.find(name), call.region)),
      )
    }
    const found = wanted ? listed.filter(({ name }) => regions.get(name) === wanted) : listed
    const buckets = found.slice(0, max)
    const last = buckets.at(-1)
    return {
      status: 200,
      body: xmlDocument('ListAllMyBucketsResult', {
        Owner: ownerNode(owner.id, owner.displayName),
        Buckets: {
          Bucket: buckets.map(({ name, createdMs }) => ({
            Name: plainBucketName(name),
            CreationDate: isoTime(createdMs),
            BucketRegion: regions.get(name),
          })),
        },
        ContinuationToken: last && found.length > max ? tokenOf(last.name) : undefined,
        Prefix: prefix || undefined,
      }),
    }
  },
}
