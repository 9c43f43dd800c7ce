// Applies a bucket of a setup file. Settings are changed with S3 requests, so that they pass the usual checks, and only if they differ.

import { pb } from '../../../../proto/mod.ts'
import { forEachLimit } from '../../../base/mod.ts'
import type { S3Client } from '../../../s3/client/mod.ts'
import { type Owner, plainBucketName, storedBucketName } from '../../access/accounts.ts'
import { contentOf, parseTrustedXml, type XmlNode, xmlDocument } from '../../http/xml/mod.ts'
import { changeBucketQuota } from '../../service/admin/quotas.ts'
import type { Store } from '../../service/store.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { hasObjectLock } from '../../storage/buckets/locks.ts'
import { settingOf, withSetting } from '../../storage/buckets/settings.ts'
import { NOTIFICATION, type Notification, notificationDocument, notificationsOf } from '../../workers/events/configuration.ts'
import { rulesOf } from '../../workers/events/filter.ts'
import { webhookOfArn } from '../../workers/events/webhooks.ts'
import { activeRules, LIFECYCLE_SETTING, MINIMUM_SETTING } from '../../workers/lifecycle/rules.ts'
import { createDeclaredBucket } from '../declared-bucket.ts'
import { accessChanges, type Change, type DeclaredBucket, openingsOf, textOfSetting, warnAboutAccess } from './bucket-access.ts'
import { ID_START, notificationsFor } from './bucket-fields.ts'
import { fail } from './fields.ts'
import { type Run, the, warnOpen } from './run.ts'
import { seedBucket } from './seed.ts'

const LIFECYCLE = 'LifecycleConfiguration'
const CONCURRENT_READS = 16

const ruleNode = ({
  id,
  prefix,
  expireDays,
  noncurrentDays,
  abortUploadDays,
}: NonNullable<DeclaredBucket['lifecycle']>[number]): XmlNode => ({
  ID: id,
  Status: 'Enabled',
  Filter: { Prefix: prefix },
  Expiration: expireDays && { Days: expireDays },
  NoncurrentVersionExpiration: noncurrentDays && { NoncurrentDays: noncurrentDays },
  AbortIncompleteMultipartUpload: abortUploadDays && { DaysAfterInitiation: abortUploadDays },
})

/** A declared rule replaces the rule with its ID. The rules that do not come from the file stay. */
function* lifecycleChange(bucket: Bucket, { lifecycle }: DeclaredBucket, isOfFile: (id: string) => boolean): Generator<Change> {
  if (!lifecycle) return
  const stored = settingOf(bucket, LIFECYCLE_SETTING)
  const present = stored ? parseTrustedXml(stored, LIFECYCLE).all('Rule') : []
  const rules = new Map(present.map((rule, i) => [rule.one('ID')?.text || i, contentOf(rule)]))
  const ids = lifecycle.map(({ id }) => id)
  const former = [...rules.keys()].map(String).filter((id) => isOfFile(id) && !ids.includes(id))
  if (ids.length + former.length === 0) return
  for (const id of former) rules.delete(id)
  for (const rule of lifecycle) rules.set(rule.id, ruleNode(rule))
  const body = rules.size > 0 ? xmlDocument(LIFECYCLE, { Rule: [...rules.values()] }) : undefined
  if (body === textOfSetting(bucket, LIFECYCLE_SETTING)) return
  const minimum = body && textOfSetting(bucket, MINIMUM_SETTING)
  const steps = Object.entries({ set: ids, remove: former }).flatMap(([verb, some]) =>
    some.length > 0 ? `${verb} ${the('lifecycle rule', some)}` : [],
  )
  const headers: Record<string, string> = minimum ? { 'x-amz-transition-default-minimum-object-size': minimum } : {}
  yield { what: steps.join(', and '), subResource: 'lifecycle', body, headers }
}

function* versioningChanges(bucket: Bucket, { objectLock, versioning = objectLock || undefined }: DeclaredBucket): Generator<Change> {
  if ((objectLock === false || versioning === false) && hasObjectLock(bucket))
    fail('Object Lock is enabled, so neither it nor versioning can be disabled; declare objectLock: true')
  if (versioning !== undefined && versioning !== (bucket.versioning === 'Enabled')) {
    const body = xmlDocument('VersioningConfiguration', { Status: versioning ? 'Enabled' : 'Suspended' })
    yield { what: `${versioning ? 'enable' : 'suspend'} versioning`, subResource: 'versioning', body }
  }
  if (objectLock && !hasObjectLock(bucket)) {
    const body = xmlDocument('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled' })
    yield { what: 'enable Object Lock, which cannot be undone', subResource: 'object-lock', body }
  }
}

const webhooksOf = (notifications: readonly Notification[]): string[] => [
  ...new Set(notifications.flatMap(({ topicArn }) => webhookOfArn(topicArn) ?? [])),
]
const meaningOf = (one: Notification): string => JSON.stringify([webhookOfArn(one.topicArn), one.events.toSorted(), rulesOf(one)])

/** Writes the record itself. An S3 request would also renew the notifications to topics, with the rights of the root user. */
async function applyNotifications(run: Run, bucket: Bucket, { notifications }: DeclaredBucket, webhooks: readonly string[]): Promise<void> {
  const wanted = notificationsFor(notifications ?? [])
  const meanings = new Set(wanted.map(meaningOf))
  const othersIn = (current: Bucket): Notification[] =>
    notificationsOf(current).filter((one) => !notifications || !(one.id.startsWith(ID_START) || meanings.has(meaningOf(one))))
  const documentFor = (current: Bucket): string | undefined => {
    const all = [...othersIn(current), ...wanted]
    return all.length > 0 ? notificationDocument(all) : undefined
  }
  const present = notificationsOf(bucket)
  const isSame =
    present.length === othersIn(bucket).length + wanted.length &&
    wanted.every((one) => present.some((other) => other.id === one.id && meaningOf(other) === meaningOf(one)))
  if (!isSame)
    await run.change(wanted.length > 0 ? `send events to ${the('webhook', webhooksOf(wanted))}` : 'remove the notifications', () =>
      run.store.buckets.update(bucket.name, (current) => {
        const document = documentFor(current)
        return withSetting(current, NOTIFICATION, document === undefined ? undefined : Buffer.from(document))
      }),
    )
  const receivers = webhooksOf(othersIn(bucket)).filter((id) => webhooks.includes(id))
  if (receivers.length > 0)
    warnOpen(run, `it sends events to ${the('webhook', receivers)}`, "declare that, or remove the notification with 'mc event rm'")
  const missing = webhooksOf(wanted).filter((id) => !webhooks.includes(id))
  if (missing.length > 0) fail(`no events are sent until you add ${the('webhook', missing)} to the list webhooks`)
}

export interface BucketServices {
  readonly client: S3Client
  readonly owner: Owner
  /** The IDs of all webhooks. */
  readonly webhooks: readonly string[]
}

/** Access comes first, so that no other problem keeps a bucket public. */
export async function applyBucket(run: Run, { client, owner, webhooks }: BucketServices, declared: DeclaredBucket): Promise<void> {
  const { store } = run
  const grants = run.grants.of('bucket', declared.name)
  const name = storedBucketName(owner.tenant, declared.name)
  const found = (await store.buckets.find(name)) ?? (await run.change('create it', () => createDeclaredBucket(store, name, owner.id)))
  const bucket = found ?? (new pb.RgwBucket({ name, owner: owner.id }) as Bucket)
  if (bucket.owner !== owner.id) fail(`it belongs to '${bucket.owner}', not to the root user`)
  async function send(changes: Iterable<Change>): Promise<void> {
    for (const { what, subResource, body, headers } of changes) {
      const method = body === undefined ? 'DELETE' : 'PUT'
      await run.change(what, () => client.sendOnce({ method, bucket: name, query: { [subResource]: '' }, body, headers }))
    }
  }
  warnAboutAccess(run, bucket, declared)
  await send(accessChanges(bucket, declared))
  await send(versioningChanges(bucket, declared))

  const { lifecycle, quota, seed } = declared
  const isOfFile = (id: string): boolean => id.startsWith(ID_START) || grants.former('lifecycle').includes(id)
  await send(lifecycleChange(bucket, declared, isOfFile))
  grants.note(
    'lifecycle',
    lifecycle?.map(({ id }) => id),
  )
  const forgotten = lifecycle
    ? []
    : activeRules(bucket)
        .map(({ id }) => id)
        .filter(isOfFile)
  if (forgotten.length > 0)
    run.warn(`still deletes data by ${the('lifecycle rule', forgotten)}, which the setup file no longer has; add 'lifecycle: none'`)

  if (quota !== undefined && quota !== (bucket.quota?.enabled ? Math.max(0, bucket.quota.maxSize ?? 0) : 0))
    await run.change(quota > 0 ? `set the quota to ${quota} bytes` : 'remove the quota', () =>
      changeBucketQuota(
        store,
        name,
        quota > 0 ? { enabled: true, maxSize: quota } : { maxSize: -1, enabled: (bucket.quota?.maxObjects ?? -1) >= 0 },
      ),
    )
  if (seed && !(found && run.mode === 'check a copy')) await seedBucket(run, client, name, seed, found === undefined)
  await applyNotifications(run, bucket, declared, webhooks)
}

/** Returns the root user's public buckets, except those with the given names. */
export async function otherPublicBuckets(store: Store, owner: Owner, known: ReadonlySet<string>): Promise<string[]> {
  const others = (await store.buckets.list(owner.id)).filter(({ name }) => !known.has(plainBucketName(name)))
  const names: string[] = []
  await forEachLimit(others, CONCURRENT_READS, async ({ name }) => {
    const bucket = await store.buckets.find(name)
    const openings = bucket && openingsOf(store, bucket)
    if (openings?.byPolicy || openings?.byAcl) names.push(plainBucketName(name))
  })
  return names.sort()
}
