// The ?lifecycle operations, and the response headers that report when an object expires or an upload is aborted.

import { newTag } from '../bucket/context.ts'
import type { Bucket, Head } from '../bucket/layout.ts'
import { settingOf, withSetting } from '../bucket/settings.ts'
import { S3Error } from '../common/errors.ts'
import { activeRules, appliesTo, dueMs, expiryOf, hasTags, LIFECYCLE_SETTING, MINIMUM_SETTING, rulesOf } from '../lifecycle/rules.ts'
import { readDocument } from '../request/verified-body.ts'
import { contentOf, parseXml, xmlDocument } from '../xml/mod.ts'
import { ownBucket, updateBucket } from './authorize.ts'
import { httpTime, type Operation, type Setting } from './operation.ts'
import { getSetting } from './settings.ts'

const DOCUMENT_MAX_BYTES = 1 << 20
const MINIMUM = 'x-amz-transition-default-minimum-object-size'

export const lifecycle: Setting = {
  name: LIFECYCLE_SETTING,
  root: 'LifecycleConfiguration',
  absent: 'NoSuchLifecycleConfiguration',
}

export const getLifecycle: Operation = async (call) => {
  const minimum = settingOf(await ownBucket(call), MINIMUM_SETTING)
  return { ...(await getSetting(lifecycle)(call)), headers: { [MINIMUM]: minimum && new TextDecoder().decode(minimum) } }
}

/** As in AWS, a rule without an ID receives a generated one. */
export const putLifecycle: Operation = async (call) => {
  await ownBucket(call)
  const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
  const minimum = call.headers.get(MINIMUM)
  if (minimum !== undefined && minimum !== 'all_storage_classes_128K' && minimum !== 'varies_by_storage_class')
    throw new S3Error('InvalidRequest', `Invalid TransitionDefaultMinimumObjectSize found: ${minimum}`)
  const document = parseXml(body, lifecycle.root)
  const classes = await call.store.classes.all()
  for (const { storageClass } of rulesOf(document).flatMap((rule) => [...rule.transitions, ...rule.oldTransitions])) {
    if (!classes.has(storageClass)) throw new S3Error('InvalidStorageClass', undefined, { StorageClassRequested: storageClass })
  }
  const named = xmlDocument(lifecycle.root, {
    Rule: document.children.map(({ children }) => ({
      ID: children.find(({ name }) => name === 'ID')?.text || newTag(call.store.context),
      '': children.filter(({ name }) => name !== 'ID').map((child) => ({ [child.name]: contentOf(child) })),
    })),
  })
  await updateBucket(call, (bucket) =>
    withSetting(withSetting(bucket, LIFECYCLE_SETTING, Buffer.from(named)), MINIMUM_SETTING, minimum && Buffer.from(minimum)),
  )
  return { status: 200, headers: { [MINIMUM]: minimum } }
}

/** Returns x-amz-expiration if a rule will expire the current version. The date uses real days, regardless of `rgw_lc_debug_interval`. */
export function expirationHeader(bucket: Bucket, key: string, head: Head): Record<string, string> {
  const rules = activeRules(bucket)
  if (rules.length === 0) return {}
  const about = rules.filter((rule) => appliesTo(rule, key, head.size) && hasTags(rule, head.metadata?.tags))
  const expiry = expiryOf(about, head.mtimeMs, 0)
  return expiry ? { 'x-amz-expiration': `expiry-date="${httpTime(expiry.atMs)}", rule-id="${encodeURIComponent(expiry.rule.id)}"` } : {}
}

/** Returns the x-amz-abort-* headers if a rule will abort the upload. */
export function abortHeaders(bucket: Bucket, key: string, startedMs: number): Record<string, string> {
  const [first] = activeRules(bucket)
    .flatMap(({ id, prefix, uploadDays }) => (uploadDays && key.startsWith(prefix) ? [{ id, atMs: dueMs(startedMs, uploadDays, 0) }] : []))
    .sort((a, b) => a.atMs - b.atMs)
  return first ? { 'x-amz-abort-date': httpTime(first.atMs), 'x-amz-abort-rule-id': encodeURIComponent(first.id) } : {}
}
