// Reports what the gateway does to objects without a request: in the bucket's access log, in the activity history, and as an event.

import { uriEncode } from '../../../s3/signature.ts'
import type { TouchedObject } from '../../common/request-record.ts'
import { newTag, type StoreContext } from '../../storage/buckets/context.ts'
import { type Bucket, regionOf } from '../../storage/buckets/layout.ts'
import type { ActivityHistory } from '../activity/history.ts'
import type { Events } from '../events/mod.ts'
import { type KeyChange, serviceCause } from '../events/record.ts'
import type { LogRecord } from '../logs/record.ts'
import { targetOf } from '../logs/target.ts'

export interface ReportServices {
  readonly events: Events
  readonly activity: Pick<ActivityHistory, 'addObjects'>
  /** The region in the events of a bucket that has no region. */
  readonly region: string
  /** Undefined outside a gateway. */
  readonly addLogRecord?: ((bucket: Bucket, record: LogRecord) => void) | undefined
}

export interface LifecycleAction {
  /** AWS's name in access logs. */
  readonly operation: string
  readonly event?: string
}

/** What the history needs to know about a removal. It lists the time before the removal, to which a restore can return. */
export interface Removal extends Pick<TouchedObject, 'effect'> {
  readonly startedMs?: number
}

export const EXPIRED: LifecycleAction = { operation: 'S3.EXPIRE.OBJECT', event: 'LifecycleExpiration:Delete' }
export const MARKED: LifecycleAction = { operation: 'S3.CREATE.DELETEMARKER', event: 'LifecycleExpiration:DeleteMarkerCreated' }
export const ABORTED: LifecycleAction = { operation: 'S3.DELETE.UPLOAD' }

const suffixes = new Map(
  Object.entries({ STANDARD_IA: '_SIA', ONEZONE_IA: '_ZIA', INTELLIGENT_TIERING: '_INT', GLACIER_IR: '_GIR', DEEP_ARCHIVE: '_GDA' }),
)
export const movedTo = (storageClass: string): LifecycleAction => ({
  operation: `S3.TRANSITION${suffixes.get(storageClass) ?? ''}.OBJECT`,
  event: 'LifecycleTransition',
})

export async function report(
  context: StoreContext,
  { events, activity, region, addLogRecord }: ReportServices,
  bucket: Bucket,
  { operation, event }: LifecycleAction,
  change: KeyChange & Removal,
): Promise<void> {
  const { key, versionId, effect } = change
  if (effect) {
    const actor = { timeMs: Math.floor(change.startedMs ?? context.env.clock.now()), api: 'lifecycle', operation: 'Expiration' } as const
    activity.addObjects(actor, [{ bucket: bucket.name, bucketId: bucket.id, key, versionId, effect }])
  }
  if (targetOf(bucket)) {
    const [id, atMs] = [newTag(context).slice(0, 16).toUpperCase(), context.env.clock.now()]
    addLogRecord?.(bucket, { id, atMs, operation, requester: 'AmazonS3', key: uriEncode(change.key, true), versionId: change.versionId })
  }
  if (event && events.isHeard(bucket)) await events.announce(serviceCause(newTag(context), regionOf(bucket, region)), bucket, event, change)
}
