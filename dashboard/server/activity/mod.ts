// The route of the activity history. An administrator sees all of it, and so does an S3 user who may trace requests. Any other user sees the
// history of one bucket, if the gateway lets that user list the whole bucket and read its logging configuration.
import { ownerFor } from '../../../src/rgw/for-dashboard.ts'
import { activityState, readActivity } from '../../../src/rgw/for-request-log.ts'
import { mayOperate } from '../../../src/rgw/service/identities/permissions/minio.ts'
import type { ActivityEvent, ActivityGap } from '../../../src/rgw/workers/activity/events.ts'
import { type ActivityPage, type ActivityTopic, activityTopics } from '../../contract/activity.ts'
import type { ClusterHost } from '../host.ts'
import { type Call, HttpError, type Routes } from '../http/route.ts'
import { withCaller } from '../identities/caller.ts'
import { bucketOf, count, optional } from '../parameters.ts'
import { Gateways } from '../s3/gateways.ts'
import { withStore } from '../s3/store.ts'
import { pageOf } from './rows.ts'

const NOT_ALLOWED =
  "this user may not see the history: a bucket's history needs s3:ListBucket and s3:GetBucketLogging on the whole bucket, and the whole history needs admin:ServerTrace"

/** The reason for a refusal can quote the policies of another user. */
async function* withoutReasons(items: AsyncIterable<ActivityEvent | ActivityGap>): AsyncGenerator<ActivityEvent | ActivityGap> {
  for await (const item of items) yield item.kind === 'gap' ? item : { ...item, reason: undefined }
}

function kindsOf(call: Call): readonly ActivityEvent['kind'][] | undefined {
  const topic = optional(call, 'topic')
  if (topic === '' || Object.hasOwn(activityTopics, topic)) return activityTopics[topic as ActivityTopic]
  throw new HttpError(400, `invalid topic '${topic}': expected ${Object.keys(activityTopics).join(', ')}`)
}

export function routes(host: ClusterHost): Routes {
  const gateways = new Gateways(host)

  /** Returns the ID of the bucket whose history an S3 user may see, or undefined if the caller may see everything. @throws HttpError 403. */
  async function permittedBucket(call: Call): Promise<string | undefined> {
    if (!call.userKey || (await withCaller(host, call, (caller) => mayOperate(caller, 'ServerTrace')))) return undefined
    if (optional(call, 'bucket') === '') throw new HttpError(403, NOT_ALLOWED)
    const bucket = bucketOf(call)
    const findId = () =>
      withCaller(host, call, async ({ store: { buckets }, user, requester }) => {
        return (await buckets.find(await buckets.resolve(bucket, ownerFor(user, requester).tenant)))?.id
      })
    const id = await findId()
    for (const query of [{ logging: '' }, { 'list-type': '2', 'max-keys': '0' }])
      await gateways
        .until(
          call.signal,
          call,
        )({ method: 'GET', bucket, query })
        .catch((error: HttpError) => Promise.reject(error.status === 403 ? new HttpError(403, NOT_ALLOWED) : error))
    // The gateway's decision must have been about the same bucket.
    if (id === undefined || id !== (await findId()))
      throw new HttpError(409, `bucket '${bucket}' has just been created or deleted; try again`)
    return id
  }

  return {
    'GET list': async (call): Promise<ActivityPage> => {
      const kinds = kindsOf(call)
      const bucketId = await permittedBucket(call)
      const place = bucketId === undefined ? { bucket: optional(call, 'bucket').replace(':', '/') || undefined } : { bucketId }
      const beforeSecond = count(call, 'cursor') || undefined
      const filter = { ...place, kinds, prefix: optional(call, 'prefix'), text: optional(call, 'search').trim(), beforeSecond }
      return withStore(
        host,
        async ({ context }) => {
          const items = readActivity(context, filter)
          return { ...(await activityState(context)), ...(await pageOf(bucketId === undefined ? items : withoutReasons(items))) }
        },
        call.party,
      )
    },
  }
}
