// Applies a bucket of a setup file. Settings are changed with S3 requests, so that they pass the usual checks, and only if they differ.
import { fromUtf8 } from '../../../base/mod.ts'
import type { S3Client } from '../../../s3/client/mod.ts'
import { type Owner, storedBucketName } from '../../access/accounts.ts'
import { contentOf, parseTrustedXml, type XmlNode, xmlDocument } from '../../http/xml/mod.ts'
import { changeBucketQuota } from '../../service/admin/quotas.ts'
import type { Store } from '../../service/store.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { hasObjectLock } from '../../storage/buckets/locks.ts'
import { settingOf } from '../../storage/buckets/settings.ts'
import { activeRules, LIFECYCLE_SETTING, MINIMUM_SETTING } from '../../workers/lifecycle/rules.ts'
import { publicPolicy } from '../initial-records.ts'
import { fail } from './fields.ts'
import type { Setup } from './file.ts'
import { seedBucket } from './seed.ts'

type Declared = Setup['buckets'][number]
type Change = readonly [subResource: string, body: string, headers?: Record<string, string>]

const LIFECYCLE = 'LifecycleConfiguration'

function textOfSetting(bucket: Bucket, name: string): string | undefined {
  const document = settingOf(bucket, name)
  return document && fromUtf8(document)
}

const ruleNode = ({ id, prefix, expireDays, noncurrentDays, abortUploadDays }: Declared['lifecycle'][number]): XmlNode => ({
  ID: id,
  Status: 'Enabled',
  Filter: { Prefix: prefix },
  Expiration: expireDays && { Days: expireDays },
  NoncurrentVersionExpiration: noncurrentDays && { NoncurrentDays: noncurrentDays },
  AbortIncompleteMultipartUpload: abortUploadDays && { DaysAfterInitiation: abortUploadDays },
})

/** A declared rule replaces the rule with its ID. The other rules stay. */
function* lifecycleChange(bucket: Bucket, { lifecycle }: Declared): Generator<Change> {
  if (lifecycle.length === 0) return
  const stored = settingOf(bucket, LIFECYCLE_SETTING)
  const present = stored ? parseTrustedXml(stored, LIFECYCLE).all('Rule') : []
  const rules = new Map(present.map((rule, i) => [rule.one('ID')?.text || i, contentOf(rule)]))
  for (const rule of lifecycle) rules.set(rule.id, ruleNode(rule))
  const document = xmlDocument(LIFECYCLE, { Rule: [...rules.values()] })
  const minimum = textOfSetting(bucket, MINIMUM_SETTING)
  if (document !== textOfSetting(bucket, LIFECYCLE_SETTING))
    yield ['lifecycle', document, minimum ? { 'x-amz-transition-default-minimum-object-size': minimum } : {}]
}

function* changesOf(bucket: Bucket, declared: Declared): Generator<Change> {
  const { name, objectLock, versioning = objectLock || undefined, anonymous } = declared
  if (objectLock === false && hasObjectLock(bucket)) fail('Object Lock is enabled, and cannot be disabled')
  if (versioning !== undefined && versioning !== (bucket.versioning === 'Enabled'))
    yield ['versioning', xmlDocument('VersioningConfiguration', { Status: versioning ? 'Enabled' : 'Suspended' })]
  if (objectLock && !hasObjectLock(bucket)) yield ['object-lock', xmlDocument('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled' })]
  const policy = anonymous ? fromUtf8(publicPolicy(name, anonymous)) : declared.policy && JSON.stringify(declared.policy)
  if (policy && policy !== textOfSetting(bucket, 'policy')) yield ['policy', policy]
  yield* lifecycleChange(bucket, declared)
}

export async function applyBucket(store: Store, client: S3Client, owner: Owner, declared: Declared): Promise<void> {
  const name = storedBucketName(owner.tenant, declared.name)
  if (!(await store.buckets.find(name))) await store.buckets.create(name, owner.id, 0, '', {})
  const bucket = await store.buckets.get(name)
  if (bucket.owner !== owner.id) fail(`it belongs to '${bucket.owner}', not to the root user`)
  for (const [subResource, body, headers] of changesOf(bucket, declared))
    await client.sendOnce({ method: 'PUT', bucket: name, query: { [subResource]: '' }, body, headers })
  const { quota, seed } = declared
  if (quota && !(bucket.quota?.enabled && bucket.quota.maxSize === quota))
    await changeBucketQuota(store, name, { enabled: true, maxSize: quota })
  if (seed) await seedBucket(client, name, seed, store.context)
  // After the correction of a prefix, the rule for the wrong prefix would keep deleting objects unnoticed.
  const former = activeRules(bucket).find(({ id }) => id.startsWith('setup:') && !declared.lifecycle.some((rule) => rule.id === id))
  if (former)
    fail(`its lifecycle rule '${former.id}' is no longer in the file, but still runs; remove it in the console or with 'mc ilm rule rm'`)
}
