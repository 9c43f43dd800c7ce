// The operations of Object Lock: a bucket's configuration, and the retention and the legal hold of versions.

import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { parseXml, type RequestDocument, xmlDocument } from '../../http/xml/mod.ts'
import { integer, structure, text, texts, unsupported } from '../../http/xml/schema.ts'
import { openObject, ownBucket } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { journalOf } from '../../service/calls/journal.ts'
import { versionHeaders } from '../../service/calls/version-ids.ts'
import { bypassOf, defaultOf, holdOf, modeOf, noLocks, untilOf } from '../../service/objects/locks.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { checkRetention, hasObjectLock, LOCK_SETTING, type Lock } from '../../storage/buckets/locks.ts'
import type { OpenedObject } from '../../storage/buckets/objects/objects.ts'
import { afterChange } from '../../workers/replication/states.ts'
import type { Operation } from './operation.ts'
import { settingOperations } from './settings.ts'

const DOCUMENT_MAX_BYTES = 64 << 10
export const objectLock = settingOperations({
  name: LOCK_SETTING,
  root: 'ObjectLockConfiguration',
  schema: structure({
    ObjectLockEnabled: text,
    Rule: structure({ DefaultRetention: structure({ Mode: text, Days: integer, Years: integer, DefaultEventHold: unsupported }) }),
  }),
  absent: 'ObjectLockConfigurationNotFoundError',
  check: (document, bucket) => {
    if (bucket.versioning !== 'Enabled') {
      throw new S3Error('InvalidBucketState', "Versioning must be 'Enabled' on the bucket to apply a Object Lock configuration")
    }
    defaultOf(document)
  },
  get: { name: 'GetObjectLockConfiguration', action: 's3:GetBucketObjectLockConfiguration' },
  put: { name: 'PutObjectLockConfiguration', action: 's3:PutBucketObjectLockConfiguration' },
})
/** Opens the version that a request refers to. @throws S3Error. */
async function openLocked(call: S3Call): Promise<{ bucket: Bucket; opened: OpenedObject }> {
  const bucket = await ownBucket(call)
  const opened = await openObject(call, bucket, undefined)
  if (!hasObjectLock(bucket)) throw noLocks()
  return { bucket, opened }
}

async function amendLock(call: S3Call, change: (lock: Lock, bypass: boolean) => Lock): Promise<Record<string, string>> {
  const { bucket, opened } = await openLocked(call)
  const bypass = bypassOf(call, bucket)
  const { versionId = 'null' } = opened
  await journalOf(call, bucket, call.query.has('retention') ? 'REST.PUT.RETENTION' : 'REST.PUT.LEGAL_HOLD')?.({ ...opened.head, versionId })
  const isThere = await call.store.versions.amend(bucket, call.key, versionId, (version) =>
    afterChange(Object.assign(version, { lock: change(version.lock ?? {}, bypass) })),
  )
  if (!isThere) throw new S3Error('NoSuchVersion', undefined, { Key: call.key, VersionId: versionId })
  return versionHeaders(versionId)
}

export const getObjectRetention: Operation = {
  name: 'GetObjectRetention',
  request: 'GET /bucket/key?retention',
  action: 's3:GetObjectRetention',
  async run(call) {
    const { lock } = (await openLocked(call)).opened
    if (!lock?.mode) throw new S3Error('NoSuchObjectLockConfiguration')
    const RetainUntilDate = new Date(lock.retainUntilMs ?? 0).toISOString()
    return { status: 200, body: xmlDocument('Retention', { Mode: lock.mode, RetainUntilDate }) }
  },
}

const RETENTION: RequestDocument = {
  root: 'Retention',
  schema: structure({ ...texts('Mode', 'RetainUntilDate'), EventHold: unsupported, EventHoldDuration: unsupported }),
}

/** A document without a mode and a date removes the retention. */
export const putObjectRetention: Operation = {
  name: 'PutObjectRetention',
  request: 'PUT /bucket/key?retention',
  action: 's3:PutObjectRetention',
  async run(call) {
    await ownBucket(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const document = parseXml(body, RETENTION)
    const [text, until] = ['Mode', 'RetainUntilDate'].map((name) => document.one(name)?.text.trim())
    const mode = modeOf(text)
    if ((text !== undefined && !mode) || (text === undefined) !== (until === undefined)) throw new S3Error('MalformedXML')
    const nowMs = call.store.context.env.clock.now()
    const next = { mode: mode ?? '', retainUntilMs: until === undefined ? 0 : untilOf(until, nowMs) }
    // Policy conditions on retention read these headers, so the document's values are copied into them.
    const asked = new Map(call.headers)
    for (const [name, value] of [
      ['mode', mode],
      ['retain-until-date', until],
    ])
      asked.set(`x-amz-object-lock-${name}`, value ?? '')
    const headers = await amendLock({ ...call, headers: asked }, (lock, bypass) => {
      checkRetention(lock, next, nowMs, bypass)
      return { ...lock, ...next }
    })
    return { status: 200, headers, body: new Uint8Array(0) }
  },
}

export const getObjectLegalHold: Operation = {
  name: 'GetObjectLegalHold',
  request: 'GET /bucket/key?legal-hold',
  action: 's3:GetObjectLegalHold',
  async run(call) {
    const { lock } = (await openLocked(call)).opened
    if (!lock) throw new S3Error('NoSuchObjectLockConfiguration')
    return { status: 200, body: xmlDocument('LegalHold', { Status: lock.legalHold ? 'ON' : 'OFF' }) }
  },
}

const LEGAL_HOLD: RequestDocument = { root: 'LegalHold', schema: structure({ Status: text }) }

export const putObjectLegalHold: Operation = {
  name: 'PutObjectLegalHold',
  request: 'PUT /bucket/key?legal-hold',
  action: 's3:PutObjectLegalHold',
  async run(call) {
    await ownBucket(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const legalHold = holdOf(parseXml(body, LEGAL_HOLD).one('Status')?.text.trim())
    const headers = new Map(call.headers).set('x-amz-object-lock-legal-hold', legalHold ? 'ON' : 'OFF')
    return {
      status: 200,
      headers: await amendLock({ ...call, headers }, (lock) => ({ ...lock, legalHold, holdOff: !legalHold })),
      body: new Uint8Array(0),
    }
  },
}
