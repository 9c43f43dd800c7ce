// The target of a bucket's access log: where its objects go, what they are called, and whether they may be written there.
import { decide } from '../access/decide.ts'
import { globalKey } from '../access/global-keys.ts'
import type { Keys } from '../access/pattern.ts'
import { LOG_SERVICE } from '../access/principals.ts'
import { accessOf } from '../bucket/access.ts'
import type { Bucket } from '../bucket/layout.ts'
import { hasObjectLock } from '../bucket/locks.ts'
import { parsedSetting } from '../bucket/settings.ts'
import { S3Error } from '../common/errors.ts'
import { parseTrustedXml, type XmlElement } from '../xml/mod.ts'

export const LOGGING = { name: 'logging', root: 'BucketLoggingStatus' } as const
/** Leaves room in a key for what follows. */
const PREFIX_MAX_BYTES = 512
const ROLL_SECONDS_MAX = 86_400

export interface LogTarget {
  readonly bucket: string
  readonly prefix: string
  /** Names have folders by the day of the requests, or of their delivery; undefined: none. */
  readonly partition: string | undefined
  /** Ceph's ObjectRollTime. */
  readonly rollSeconds: number | undefined
}

/** Undefined: nothing is logged. @throws S3Error. */
export function parseTarget(document: XmlElement): LogTarget | undefined {
  const enabled = document.one('LoggingEnabled')
  if (!enabled) return undefined
  if ((enabled.one('LoggingType')?.text.trim() ?? 'Standard') !== 'Standard') enabled.refuse('LoggingType')
  const partitioned = enabled.one('TargetObjectKeyFormat')?.one('PartitionedPrefix')
  const partition = partitioned && (partitioned.one('PartitionDateSource')?.text.trim() ?? 'DeliveryTime')
  if (partitioned && partition !== 'DeliveryTime' && partition !== 'EventTime') throw new S3Error('MalformedXML')
  const prefix = enabled.one('TargetPrefix')?.text ?? ''
  if (Buffer.byteLength(prefix) > PREFIX_MAX_BYTES)
    throw new S3Error('InvalidArgument', `TargetPrefix has at most ${PREFIX_MAX_BYTES} bytes.`)
  const roll = enabled.one('ObjectRollTime')
  const rollSeconds = roll && Number(roll.text)
  if (rollSeconds !== undefined && !(rollSeconds >= 1 && rollSeconds <= ROLL_SECONDS_MAX))
    throw new S3Error('InvalidArgument', `ObjectRollTime must be from 1 to ${ROLL_SECONDS_MAX} seconds.`)
  return { bucket: enabled.must('TargetBucket').text.trim(), prefix, partition, rollSeconds }
}

export const targetOf = parsedSetting(LOGGING.name, (document) => parseTarget(parseTrustedXml(document, LOGGING.root)))

/** A log's key, but for the unique end. @param times.eventMs of its first record. */
export function logKey(
  source: Bucket,
  { prefix, partition }: LogTarget,
  region: string,
  times: { eventMs: number; nowMs: number },
): string {
  const at = new Date(partition === 'EventTime' ? new Date(times.eventMs).setUTCHours(0, 0, 0, 0) : times.nowMs).toISOString()
  const folders = partition ? `${source.owner}/${region}/${source.name}/${at.slice(0, 10).replaceAll('-', '/')}/` : ''
  return `${prefix}${folders}${at.slice(0, 19).replace(/[T:]/g, '-')}-`
}

/** A bucket takes the logs of its owner's buckets unless its policy denies that, and those of others where its policy allows it. @throws S3Error. */
export function checkTarget(source: Bucket, target: Bucket | undefined, key: string, nowMs: number): asserts target is Bucket {
  if (!target) throw new S3Error('InvalidTargetBucketForLogging')
  const known = new Map([
    ['aws:sourcearn', [`arn:aws:s3:::${source.name}`]],
    ['aws:sourceaccount', [source.owner]],
    ['aws:securetransport', ['true']],
    ['s3:resourceaccount', [target.owner]],
    ['s3:objectcreationoperation', ['true']],
  ])
  const who = { uid: undefined, admin: false, service: LOG_SERVICE, policies: [] }
  const keys: Keys = (name) => known.get(name) ?? globalKey({ who, nowMs, resourceOwner: target.owner }, name)
  const { allowed, by } = decide({ who, action: 's3:PutObject', resource: `arn:aws:s3:::${target.name}/${key}`, keys }, accessOf(target))
  if (!allowed && (by || source.owner !== target.owner))
    throw new S3Error('AccessDenied', `The policy of the target bucket does not let ${LOG_SERVICE} write there.`)
  if (hasObjectLock(target)) throw new S3Error('InvalidTargetBucketForLogging', 'A bucket with Object Lock takes no logs.')
}
