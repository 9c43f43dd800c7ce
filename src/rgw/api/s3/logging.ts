// Bucket access logging: GET and PUT of `?logging`, Ceph's POST that flushes a log, and the delivery of log objects.

import { assert } from '../../../base/mod.ts'
import { LOG_SERVICE } from '../../access/principals.ts'
import { httpTime } from '../../http/response.ts'
import { readDocument, uploadOfBytes } from '../../http/verified-body.ts'
import { contentOf, parseTrustedXml, parseXml, type RequestDocument, type XmlNode, xmlDocument } from '../../http/xml/mod.ts'
import { choice, empty, integer, many, structure, text, texts, unsupported } from '../../http/xml/schema.ts'
import { filterRules } from '../../http/xml/shared-elements.ts'
import { permitLogTarget } from '../../service/buckets/log-target.ts'
import { updateBucket } from '../../service/buckets/update.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { checkBucketOpen } from '../../service/calls/suspension.ts'
import { newCrypt } from '../../service/objects/encryption.ts'
import { newTag } from '../../storage/buckets/context.ts'
import { regionOf } from '../../storage/buckets/layout.ts'
import { settingOf, withSetting } from '../../storage/buckets/settings.ts'
import { serviceCause } from '../../workers/events/record.ts'
import type { Batch } from '../../workers/logs/batch.ts'
import { checkTarget, findTarget, LOGGING, logKey, parseTarget, targetOf } from '../../workers/logs/target.ts'
import type { Operation } from './operation.ts'

const DOCUMENT_MAX_BYTES = 64 << 10
/** The setting that holds the time of the configuration's last change. */
const MODIFIED = 'logging-modified'

/** Like Ceph, reports the time of the last change, and the key format even if the client has set none. */
export const getBucketLogging: Operation = {
  name: 'GetBucketLogging',
  request: 'GET /bucket?logging',
  action: 's3:GetBucketLogging',
  async run(call) {
    const bucket = await ownBucket(call)
    const [document, modified] = [LOGGING.name, MODIFIED].map((name) => settingOf(bucket, name))
    const enabled = document && parseTrustedXml(document, LOGGING.root).one('LoggingEnabled')
    const TargetObjectKeyFormat = enabled?.one('TargetObjectKeyFormat') ? undefined : { SimplePrefix: '' }
    const LoggingEnabled = enabled && { ...(contentOf(enabled) as XmlNode), TargetObjectKeyFormat }
    return {
      status: 200,
      headers: { 'last-modified': modified && Buffer.from(modified).toString() },
      body: xmlDocument(LOGGING.root, { LoggingEnabled }),
    }
  },
}

const LOGGING_DOCUMENT: RequestDocument = {
  root: LOGGING.root,
  schema: structure({
    LoggingEnabled: structure({
      ...texts('TargetBucket', 'TargetPrefix'),
      TargetGrants: structure({ Grant: many(unsupported) }),
      TargetObjectKeyFormat: choice({ SimplePrefix: empty, PartitionedPrefix: structure({ PartitionDateSource: text }) }),
      // Ceph's extensions.
      LoggingType: text,
      ObjectRollTime: integer,
      RecordsBatchSize: integer,
      Filter: structure({ S3Key: filterRules, S3Metadata: unsupported, S3Tags: unsupported }),
    }),
  }),
}

export const putBucketLogging: Operation = {
  name: 'PutBucketLogging',
  request: 'PUT /bucket?logging',
  action: 's3:PutBucketLogging',
  async run(call) {
    const { store } = call
    const source = await ownBucket(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const target = parseTarget(parseXml(body, LOGGING_DOCUMENT))
    const nowMs = store.context.env.clock.now()
    if (target) await permitLogTarget(call, source, target)
    // This request is logged under the new configuration.
    call.access.bucket = await updateBucket(call, (bucket) => {
      if (Buffer.from(settingOf(bucket, LOGGING.name) ?? '').equals(body)) return bucket
      return withSetting(withSetting(bucket, LOGGING.name, target && body), MODIFIED, target && Buffer.from(httpTime(nowMs)))
    })
    await call.logs.roll(source.id)
    if (targetOf(source)?.journal) await call.logs.journal.roll(source)
    // Records that the previous target refused go to the new one.
    if (target?.journal) await call.logs.journal.roll(call.access.bucket)
    return { status: 200 }
  },
}

export const flushBucketLogging: Operation = {
  name: 'PostBucketLogging',
  request: 'POST /bucket?logging',
  action: 's3:PutBucketLogging',
  async run(call) {
    const bucket = await ownBucket(call)
    const key = await (targetOf(bucket)?.journal ? call.logs.journal.flush(bucket) : call.logs.flush(bucket.id))
    return { status: 200, body: xmlDocument('PostBucketLoggingOutput', { FlushedLoggingObject: key }) }
  },
}

/**
 * Writes a log object. It belongs to the target's owner, and is encrypted and published like any object. @returns its key. @throws S3Error.
 */
export async function deliverLog(
  { store, keys, region }: Pick<S3Call, 'store' | 'keys' | 'region'>,
  { source, firstMs, lines }: Batch,
): Promise<string> {
  const target = targetOf(source)
  assert(target !== undefined, 'only buckets with a target have records')
  const id = newTag(store.context).slice(0, 16).toUpperCase()
  const key = logKey(source, target, regionOf(source, region), { eventMs: firstMs, nowMs: store.context.env.clock.now() }) + id
  const bucket = await findTarget(store.buckets, source, target)
  checkTarget(source, bucket, target, { region, key, nowMs: store.context.env.clock.now(), options: store.context.options })
  // The journal of a closed bucket holds only changes that were accepted. Its backlog would block an admin's writes.
  if (!target.journal || source.owner !== bucket.owner) await checkBucketOpen(store.users, bucket)
  const crypt = await newCrypt({ headers: new Map(), keys }, bucket)
  const head = await store.objects.put(bucket, key, uploadOfBytes(Buffer.from(lines.join(''))), {
    metadata: { contentType: 'text/plain' },
    owner: bucket.owner,
    crypt,
  })
  await store.events.announce(serviceCause(id, region, LOG_SERVICE), bucket, 'ObjectCreated:Put', { ...head, key })
  return key
}
