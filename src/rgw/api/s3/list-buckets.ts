// ListBuckets: GET /
import { forEachLimit } from '../../../base/mod.ts'
import { plainBucketName, storedBucketName } from '../../access/accounts.ts'
import { wholeNumber } from '../../http/request.ts'
import { isoTime } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { visibleBuckets } from '../../service/buckets/visible.ts'
import { regionOf } from '../../storage/buckets/layout.ts'
import { parseToken, tokenOf } from './list-objects.ts'
import { LISTING_BYTES, type Operation, ownerNode } from './operation.ts'

const MAX_BUCKETS = 10_000
const AT_A_TIME = 16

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
    const visible = isSigned ? await visibleBuckets(call) : undefined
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
