// A bucket's notification configuration, which routes events to topics by event type and key.

import { S3Error } from '../../common/errors.ts'
import { parseTrustedXml, parseXml, type RequestDocument, type XmlElement, xmlDocument } from '../../http/xml/mod.ts'
import { empty, many, structure, text, texts } from '../../http/xml/schema.ts'
import { filterRules } from '../../http/xml/shared-elements.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'
import { type Filter, filterNode, parseFilter, rulesOf } from './filter.ts'
import { webhookOfArn } from './webhooks.ts'

export const NOTIFICATION = 'notification'
const ROOT = 'NotificationConfiguration'

export interface Notification extends Filter {
  readonly id: string
  /** The ARN of a topic, or of a webhook target. */
  readonly topicArn: string
  /** Event types such as s3:ObjectCreated:Put or s3:ObjectCreated:*. An empty list matches all events. */
  readonly events: readonly string[]
}

const groups: Readonly<Record<string, readonly string[]>> = {
  ObjectCreated: ['Put', 'Post', 'Copy', 'CompleteMultipartUpload', 'PutTagging', 'DeleteTagging'],
  ObjectAccessed: ['Get', 'Head'],
  ObjectRemoved: ['Delete', 'DeleteMarkerCreated'],
  ObjectTagging: ['Put', 'Delete'],
  ObjectAcl: ['Put'],
  LifecycleExpiration: ['Delete', 'DeleteMarkerCreated'],
  ObjectRestore: ['Post', 'Completed', 'Delete'],
  Replication: ['OperationFailedReplication', 'OperationNotTracked', 'OperationMissedThreshold', 'OperationReplicatedAfterThreshold'],
}
const known: ReadonlySet<string> = new Set([
  's3:*',
  's3:ReducedRedundancyLostObject',
  's3:LifecycleTransition',
  's3:IntelligentTiering',
  ...Object.entries(groups).flatMap(([group, kinds]) => ['*', ...kinds].map((kind) => `s3:${group}:${kind}`)),
])
const CONFIGURATIONS_MAX = 100

const wrong = (message: string, name: string, value: string): S3Error =>
  new S3Error('InvalidArgument', message, { ArgumentName: name, ArgumentValue: value })

/** Returns the name of a supported event type. @throws S3Error InvalidArgument. */
export function checkEventName(name: string): string {
  if (!known.has(name)) throw wrong('The event is not supported for notifications', 'Event', name)
  return name
}

/** S3Metadata and S3Tags are Ceph's extensions. */
const eventFilter = structure({ S3Key: filterRules, S3Metadata: filterRules, S3Tags: filterRules })
const eventTarget = (arn: string) => many(structure({ ...texts('Id', arn), Event: many(text), Filter: eventFilter }))
const CONFIGURATION: RequestDocument = {
  root: ROOT,
  schema: structure({
    TopicConfiguration: eventTarget('Topic'),
    QueueConfiguration: eventTarget('Queue'),
    CloudFunctionConfiguration: eventTarget('CloudFunction'),
    EventBridgeConfiguration: empty,
  }),
}

/** @param newId generates an ID for each configuration that has none. @throws S3Error. */
export const parseNotifications = (body: Uint8Array, newId: () => string): Notification[] =>
  notificationsIn(parseXml(body, CONFIGURATION), newId)

function notificationsIn(document: XmlElement, newId: () => string): Notification[] {
  if (document.one('EventBridgeConfiguration'))
    throw new S3Error('NotImplemented', 'EventBridge is not supported. Use a TopicConfiguration instead.')
  const [lambda] = document.all('CloudFunctionConfiguration')
  if (lambda) throw unreachable(lambda.one('CloudFunction')?.text.trim() ?? 'CloudFunctionConfiguration')
  const found = (['Topic', 'Queue'] as const).flatMap((kind) =>
    document.all(`${kind}Configuration`).map((one): Notification => {
      const topicArn = one.must(kind).text.trim()
      // The only queues are webhook targets. As in MinIO, their configurations need no ID.
      if ((kind === 'Queue') !== (webhookOfArn(topicArn) !== undefined)) throw unreachable(topicArn)
      const events = one.all('Event').map(({ text }) => checkEventName(text.trim()))
      return { id: one.one('Id')?.text.trim() || (kind === 'Queue' ? '' : newId()), topicArn, events, ...parseFilter(one.one('Filter')) }
    }),
  )
  if (found.length > CONFIGURATIONS_MAX)
    throw new S3Error(
      'InvalidRequest',
      `The bucket would have more than ${CONFIGURATIONS_MAX} notification configurations, which is the limit.`,
    )
  const twice = found.find(({ id }, i) => id !== '' && found.findIndex((other) => other.id === id) !== i)
  if (twice) throw wrong('Same ID used for multiple configurations. IDs must be unique', 'Id', twice.id)
  return found
}

/** As MinIO does, refuses a webhook configuration that repeats an earlier one. `mc event add -p` relies on the message. */
export function checkOverlaps(notifications: readonly Notification[]): void {
  const queues = notifications.filter(({ topicArn }) => webhookOfArn(topicArn) !== undefined)
  const repeats = (a: Notification, b: Notification): boolean =>
    a.topicArn === b.topicArn && a.events.join() === b.events.join() && JSON.stringify(rulesOf(a)) === JSON.stringify(rulesOf(b))
  const repeated = queues.find((one, n) => queues.slice(0, n).some((earlier) => repeats(earlier, one)))
  if (repeated) throw wrong(OVERLAPPING, 'Queue', repeated.topicArn)
}
const OVERLAPPING =
  'An object key name filtering rule defined with overlapping prefixes, overlapping suffixes, or overlapping combinations of prefixes and suffixes for the same event types.'

export const unreachable = (arn: string): S3Error =>
  wrong('Unable to validate the following destination configurations', arn, 'The destination does not exist or belongs to another user.')

const configurationsOf = (notifications: readonly Notification[], kind: 'Topic' | 'Queue') =>
  notifications
    .filter(({ topicArn }) => (kind === 'Queue') === (webhookOfArn(topicArn) !== undefined))
    .map((one) => ({ Id: one.id, [kind]: one.topicArn, Event: one.events, Filter: filterNode(one) }))
export const notificationDocument = (notifications: readonly Notification[]): string =>
  xmlDocument(ROOT, {
    TopicConfiguration: configurationsOf(notifications, 'Topic'),
    QueueConfiguration: configurationsOf(notifications, 'Queue'),
  })

const parsed = parsedSetting(NOTIFICATION, (document) => notificationsIn(parseTrustedXml(document, ROOT), () => ''))
export const notificationsOf = (bucket: Bucket): readonly Notification[] => parsed(bucket) ?? []

/** Reads are MinIO's events. A notification receives them only if it names them. */
export const isRead = (event: string): boolean => event.includes('ObjectAccessed:')

/** Whether a notification matches an event. @param event the event name without the `s3:` prefix. */
export const isFor = (
  { events, prefix, suffix }: Pick<Notification, 'events' | 'prefix' | 'suffix'>,
  event: string,
  key: string,
): boolean =>
  (!isRead(event) || events.some(isRead)) &&
  key.startsWith(prefix) &&
  key.endsWith(suffix) &&
  (events.length === 0 || events.some((one) => one === `s3:${event}` || (one.endsWith(':*') && `s3:${event}`.startsWith(one.slice(0, -1)))))
