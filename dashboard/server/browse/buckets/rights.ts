// Asks the gateway's own access decision what the caller may do in a folder, or outside all buckets.
import { mayCreateBucket, ownerFor, Reach, supposedCall } from '../../../../src/rgw/for-dashboard.ts'
import { type Right, type Rights, rightActions } from '../../../contract/rights.ts'
import type { ClusterHost } from '../../host.ts'
import type { Call } from '../../http/route.ts'
import { gatewaySettings } from '../../identities/access-check.ts'
import { withCaller } from '../../identities/caller.ts'
import { bucketOf } from '../../parameters.ts'
import { folderOf } from './selection.ts'

const allowedOf = (actions: Partial<Record<Right, string>>, isAllowed: (action: string) => boolean): Right[] =>
  Object.entries(actions).flatMap(([right, action]) => (isAllowed(action) ? [right as Right] : []))

/** @throws HttpError 400, 403, 404. */
export function rightsOf(host: ClusterHost, call: Call): Promise<Rights> {
  const prefix = folderOf(call, 'prefix')
  const name = call.query.has('bucket') ? bucketOf(call) : ''
  return withCaller(host, call, async ({ store, user, requester, peer }): Promise<Rights> => {
    const bucket = name && (await store.buckets.resolve(name, ownerFor(user, requester).tenant))
    const supposed = supposedCall(store, { ...(await gatewaySettings(host)), user, requester, peer, action: '', bucket, key: '' })
    if (name === '') return { allowed: mayCreateBucket(supposed) ? ['createBucket'] : [], folders: [] }
    const reach = new Reach(supposed, await store.buckets.get(bucket))
    const allowed = [
      ...allowedOf(rightActions.listing, (action) => reach.onListing(action, prefix)),
      ...allowedOf(rightActions.objects, (action) => reach.onObjects(action, prefix)),
      ...allowedOf(rightActions.bucket, (action) => reach.onBucket(action)),
    ]
    return { allowed, folders: reach.folders() }
  })
}
