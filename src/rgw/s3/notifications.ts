// Bucket notifications: the ?notification operations, and the helpers with which other operations publish events.

import type { Bucket } from '../bucket/layout.ts'
import { withSetting } from '../bucket/settings.ts'
import { NOTIFICATION, notificationDocument, notificationsOf, parseNotifications, unreachable } from '../events/configuration.ts'
import { withRecipients } from '../events/recipients.ts'
import type { KeyChange } from '../events/record.ts'
import { isOwnedBy, recipientOf, type Topic, topicOfArn } from '../events/topics.ts'
import { webhookOfArn } from '../events/webhooks.ts'
import { uniqueIdOf } from '../identity/users.ts'
import { readDocument } from '../request/verified-body.ts'
import { ownBucket, updateBucket } from './authorize.ts'
import type { Operation, S3Call } from './operation.ts'

const DOCUMENT_MAX_BYTES = 256 << 10

/** Publishes an event to its subscribers. Durable once resolved. @param event an event name such as ObjectCreated:Put. */
export async function announce(
  call: S3Call,
  bucket: Bucket,
  event: string,
  change: Omit<KeyChange, 'key'> & { key?: string },
): Promise<void> {
  const { events } = call.store
  if (events.isHeard(bucket)) await events.announce(call, bucket, event, { ...change, key: change.key ?? call.key })
}

/** Publishes the event of a deletion. @param asked the version ID in the request. @param removed the result of the deletion. */
export const announceRemoval = (
  call: S3Call,
  bucket: Bucket,
  key: string,
  asked: string | undefined,
  removed: { readonly versionId?: string | undefined; readonly marker?: boolean | undefined },
): Promise<void> => {
  const isMarked = removed.marker === true && asked === undefined
  return announce(call, bucket, `ObjectRemoved:${isMarked ? 'DeleteMarkerCreated' : 'Delete'}`, { key, versionId: removed.versionId })
}

export const getBucketNotification: Operation = async (call) => ({
  status: 200,
  body: notificationDocument(notificationsOf(await ownBucket(call))),
})

export const putBucketNotification: Operation = async (call) => {
  const bucket = await ownBucket(call)
  const { store, headers } = call
  const { body } = await readDocument(call.body, headers, call.verified, DOCUMENT_MAX_BYTES)
  const { random } = store.context.env
  const notifications = parseNotifications(body, () => Buffer.from(random.bytes(12)).toString('hex'))
  const topics = new Map<string, Topic>()
  const recipients = new Map<string, string>()
  for (const { topicArn } of notifications) {
    const webhook = webhookOfArn(topicArn)
    if (webhook !== undefined) {
      if (store.events.webhooks.some(({ id }) => id === webhook)) continue
      throw unreachable(topicArn)
    }
    const name = topicOfArn(topicArn) ?? ''
    const topic = await store.events.topics.read(name)
    const isOwn = topic && (isOwnedBy(topic, call.user) || call.access.requester.admin)
    if (isOwn) topics.set(topic.name, topic)
    else if (topic || headers.get('x-amz-skip-destination-validation')?.toLowerCase() !== 'true') throw unreachable(topicArn)
    recipients.set(name, topic ? recipientOf(topic) : uniqueIdOf(call.user))
  }
  const document = notifications.length > 0 ? Buffer.from(notificationDocument(notifications)) : undefined
  await updateBucket(call, (current) => withRecipients(withSetting(current, NOTIFICATION, document), recipients))
  await store.events.announceTest(call, bucket, [...topics.values()])
  return { status: 200, body: new Uint8Array(0) }
}

export const deleteBucketNotification: Operation = async (call) => {
  await ownBucket(call)
  await updateBucket(call, (current) => withRecipients(withSetting(current, NOTIFICATION, undefined), new Map()))
  return { status: 204 }
}
