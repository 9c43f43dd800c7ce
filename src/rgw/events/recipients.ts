// Notification recipients: the owner of each topic at the time when a bucket's notification configuration was set. A topic's name can pass
// to another user, who must not receive the bucket's events.
import type { Bucket } from '../bucket/layout.ts'
import { parsedSetting, withSetting } from '../bucket/settings.ts'

/** A JSON list of pairs: the topic's name, and its recipient (topics.ts). */
const SETTING = 'notification-recipients'

/** Undefined for a configuration that an earlier release stored. */
export const recipientsOf = parsedSetting(
  SETTING,
  (document) => new Map(JSON.parse(new TextDecoder().decode(document)) as [string, string][]),
)

export const withRecipients = (bucket: Bucket, recipients: ReadonlyMap<string, string>): Bucket =>
  withSetting(bucket, SETTING, recipients.size > 0 ? Buffer.from(JSON.stringify([...recipients])) : undefined)
