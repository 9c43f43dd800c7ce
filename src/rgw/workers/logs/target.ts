// The target of a bucket's access log: the target bucket, the names of the log objects, and the permission to write them.

import type { Options } from '../../../base/mod.ts'
import { addressedBucket, bucketArn, plainBucketName, resourceNames, splitBucketName } from '../../access/accounts.ts'
import { decide } from '../../access/decide.ts'
import { accountNames, globalKey } from '../../access/policies/global-keys.ts'
import { type Keys, type KeyValues, spellings } from '../../access/policies/pattern.ts'
import { LOG_SERVICE } from '../../access/principals.ts'
import { isBucketName } from '../../common/bucket-names.ts'
import { S3Error } from '../../common/errors.ts'
import { parseTrustedXml, type XmlElement } from '../../http/xml/mod.ts'
import { accessUnder } from '../../storage/buckets/access.ts'
import type { Buckets } from '../../storage/buckets/buckets.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { hasObjectLock } from '../../storage/buckets/locks.ts'
import { parsedSetting } from '../../storage/buckets/settings.ts'

export const LOGGING = { name: 'logging', root: 'BucketLoggingStatus' } as const
/** The limit leaves space for the rest of the key. */
const PREFIX_MAX_BYTES = 512
const ROLL_SECONDS_MAX = 86_400

export interface LogTarget {
  readonly bucket: string
  readonly prefix: string
  /** The date that partitions the keys: EventTime or DeliveryTime. Undefined if the keys are not partitioned. */
  readonly partition: string | undefined
  /** Ceph's ObjectRollTime. */
  readonly rollSeconds: number | undefined
  /** Ceph's RecordsBatchSize: the maximum number of records that a gateway holds in memory. */
  readonly batchSize: number | undefined
  /** Set for Ceph's LoggingType Journal: the keys whose changes are recorded. */
  readonly journal: { readonly prefix: string; readonly suffix: string } | undefined
}

function journalOf(enabled: XmlElement): LogTarget['journal'] {
  const type = enabled.one('LoggingType')?.text.trim() ?? 'Standard'
  const rules = enabled.one('Filter')?.one('S3Key')?.all('FilterRule') ?? []
  if (type !== 'Standard' && type !== 'Journal') throw new S3Error('MalformedXML')
  if (type === 'Standard' && rules.length > 0) throw new S3Error('InvalidArgument', 'A Filter requires the LoggingType Journal.')
  const values = new Map(rules.map((rule) => [rule.must('Name').text.trim().toLowerCase(), rule.one('Value')?.text ?? '']))
  if (values.has('regex')) throw new S3Error('NotImplemented', 'The filter rule regex is not implemented. Use prefix or suffix.')
  if (values.size < rules.length || [...values.keys()].some((name) => name !== 'prefix' && name !== 'suffix'))
    throw new S3Error('InvalidArgument', 'A Filter can have one rule named prefix and one rule named suffix.')
  return type === 'Journal' ? { prefix: values.get('prefix') ?? '', suffix: values.get('suffix') ?? '' } : undefined
}

/** Returns undefined if logging is disabled. @throws S3Error. */
export function parseTarget(document: XmlElement): LogTarget | undefined {
  const enabled = document.one('LoggingEnabled')
  if (!enabled) return undefined
  const partitioned = enabled.one('TargetObjectKeyFormat')?.one('PartitionedPrefix')
  const partition = partitioned && (partitioned.one('PartitionDateSource')?.text.trim() ?? 'DeliveryTime')
  if (partitioned && partition !== 'DeliveryTime' && partition !== 'EventTime') throw new S3Error('MalformedXML')
  const prefix = enabled.one('TargetPrefix')?.text ?? ''
  if (Buffer.byteLength(prefix) > PREFIX_MAX_BYTES)
    throw new S3Error('InvalidArgument', `TargetPrefix is longer than the limit of ${PREFIX_MAX_BYTES} bytes.`)
  const roll = enabled.one('ObjectRollTime')
  const rollSeconds = roll && Number(roll.text)
  if (rollSeconds !== undefined && !(rollSeconds >= 1 && rollSeconds <= ROLL_SECONDS_MAX))
    throw new S3Error('InvalidArgument', `ObjectRollTime must be from 1 to ${ROLL_SECONDS_MAX} seconds.`)
  const batch = enabled.one('RecordsBatchSize')
  const batchSize = batch && Number(batch.text)
  if (batchSize !== undefined && batchSize < 0) throw new S3Error('InvalidArgument', 'RecordsBatchSize must not be negative.')
  // Ceph reports 0 if no size was set.
  return {
    bucket: enabled.must('TargetBucket').text.trim(),
    prefix,
    partition,
    rollSeconds,
    batchSize: batchSize || undefined,
    journal: journalOf(enabled),
  }
}

export const targetOf = parsedSetting(LOGGING.name, (document) => parseTarget(parseTrustedXml(document, LOGGING.root)))

/** Returns the target bucket, if it exists. Its name is relative to the source's tenant. */
export async function findTarget(buckets: Buckets, source: Bucket, { bucket }: LogTarget): Promise<Bucket | undefined> {
  const name = addressedBucket(bucket, splitBucketName(source.name).tenant)
  return !bucket.includes('/') && isBucketName(plainBucketName(name)) ? buckets.find(name) : undefined
}

/** Returns the key of a log object without its unique suffix. @param times.eventMs the time of its first record. */
export function logKey(
  source: Bucket,
  { prefix, partition }: LogTarget,
  region: string,
  times: { eventMs: number; nowMs: number },
): string {
  const at = new Date(partition === 'EventTime' ? new Date(times.eventMs).setUTCHours(0, 0, 0, 0) : times.nowMs).toISOString()
  const folders = partition ? `${source.owner}/${region}/${plainBucketName(source.name)}/${at.slice(0, 10).replaceAll('-', '/')}/` : ''
  return `${prefix}${folders}${at.slice(0, 19).replace(/[T:]/g, '-')}-`
}

/** Returns what the target's policy says about the log service, for the key or, as in Ceph, for the prefix itself. */
export function verdictOf(
  source: Bucket,
  target: Bucket,
  prefix: string,
  key: string,
  nowMs: number,
  options: Options,
): 'Allow' | 'Deny' | undefined {
  // Any tenant can create a namesake of a bucket, so the ARN without a tenant stands only for a bucket in the target's tenant.
  const isNeighbour = splitBucketName(source.name).tenant === splitBucketName(target.name).tenant
  const arn = bucketArn(source.name)
  const known = new Map<string, KeyValues | undefined>([
    ['aws:sourcearn', isNeighbour ? spellings(resourceNames(source.name).resource, arn) : [arn]],
    ['aws:sourceaccount', accountNames(source.owner)],
    ['aws:securetransport', ['true']],
    ['s3:resourceaccount', accountNames(target.owner)],
    ['s3:objectcreationoperation', ['true']],
  ])
  const who = { uid: undefined, admin: false, service: LOG_SERVICE, policies: [] }
  const keys: Keys = (name) => known.get(name) ?? globalKey({ who, nowMs, resourceOwner: target.owner }, name)
  const decisionOn = (name: string) =>
    decide({ who, action: 's3:PutObject', ...resourceNames(target.name, name), keys }, accessUnder(options, target))
  const [ofKey, ofPrefix] = [decisionOn(key), decisionOn(prefix)]
  // The empty prefix names the bucket itself, and a Deny on the bucket does not cover its objects.
  if ((prefix === '' ? [ofKey] : [ofKey, ofPrefix]).some(({ allowed, by }) => !allowed && by)) return 'Deny'
  return ofKey.allowed || ofPrefix.allowed ? 'Allow' : undefined
}

/** A bucket accepts logs from buckets of the same owner unless its policy denies that. Other buckets need an explicit Allow. @throws S3Error. */
export function checkTarget(
  source: Bucket,
  target: Bucket | undefined,
  to: LogTarget,
  {
    region,
    nowMs,
    options,
    key = logKey(source, to, region, { eventMs: nowMs, nowMs }),
  }: { region: string; nowMs: number; options: Options; key?: string },
): asserts target is Bucket {
  if (!target) throw new S3Error('InvalidTargetBucketForLogging')
  const verdict = verdictOf(source, target, to.prefix, key, nowMs, options)
  if (verdict === 'Deny' || (source.owner !== target.owner && verdict !== 'Allow'))
    throw new S3Error('AccessDenied', `The policy of the target bucket does not allow ${LOG_SERVICE} to write to it.`)
  if (hasObjectLock(target))
    throw new S3Error('InvalidTargetBucketForLogging', 'A bucket with Object Lock enabled cannot be the target of access logs.')
}
