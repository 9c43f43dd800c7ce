// Object Lock: a bucket's configuration, and retention and legal hold of versions.

import type { Bucket } from '../bucket/layout.ts'
import { checkRetention, hasObjectLock, LOCK_SETTING, type Lock } from '../bucket/locks.ts'
import type { OpenedObject } from '../bucket/objects.ts'
import { settingOf } from '../bucket/settings.ts'
import { S3Error } from '../common/errors.ts'
import { afterChange } from '../replication/states.ts'
import { readDocument } from '../request/verified-body.ts'
import { parseTrustedXml, parseXml, type XmlElement, xmlDocument } from '../xml/mod.ts'
import { parseIsoTime } from '../xml/schema.ts'
import { type AccessScope, isAllowed, openObject, ownBucket } from './authorize.ts'
import { journalOf } from './journal.ts'
import type { Operation, S3Call, Setting } from './operation.ts'
import { versionHeaders } from './version-ids.ts'

const DOCUMENT_MAX_BYTES = 64 << 10
const DAY_MS = 86_400_000
const LOCK_HEADERS = ['x-amz-object-lock-mode', 'x-amz-object-lock-retain-until-date', 'x-amz-object-lock-legal-hold']
const YEARS_MAX = 100
const DAYS_MAX = YEARS_MAX * 365

const modeOf = (text: string | undefined): 'GOVERNANCE' | 'COMPLIANCE' | undefined =>
  text === 'GOVERNANCE' || text === 'COMPLIANCE' ? text : undefined

/** The retention that new versions get. @throws S3Error MalformedXML, InvalidRetentionPeriod. */
function defaultOf(document: XmlElement): { mode: string; days: number } | undefined {
  if (document.one('ObjectLockEnabled')?.text.trim() !== 'Enabled') throw new S3Error('MalformedXML')
  const retention = document.one('Rule')?.must('DefaultRetention')
  if (!retention) return undefined
  const mode = modeOf(retention.one('Mode')?.text.trim())
  const [days, years] = ['Days', 'Years'].map((name) => retention.one(name)?.text.trim())
  const period = days ?? years
  if (!mode || period === undefined || (days !== undefined && years !== undefined)) throw new S3Error('MalformedXML')
  const count = Number(period) * (years === undefined ? 1 : 365)
  if (!/^\d{1,6}$/.test(period) || count < 1 || count > DAYS_MAX) throw new S3Error('InvalidRetentionPeriod')
  return { mode, days: count }
}

export const objectLock: Setting = {
  name: LOCK_SETTING,
  root: 'ObjectLockConfiguration',
  absent: 'ObjectLockConfigurationNotFoundError',
  check: (document, bucket) => {
    if (bucket.versioning !== 'Enabled') {
      throw new S3Error('InvalidBucketState', "Versioning must be 'Enabled' on the bucket to apply a Object Lock configuration")
    }
    defaultOf(document)
  },
}
/** Returns the setting for a bucket that is created with Object Lock enabled. */
export const newLockSetting = (): { name: string; document: Uint8Array } => ({
  name: LOCK_SETTING,
  document: Buffer.from(xmlDocument('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled' })),
})

const noLocks = (): S3Error => new S3Error('InvalidRequest', 'Bucket is missing Object Lock Configuration')

/** @throws S3Error InvalidArgument unless the time is in the next 100 years. */
function untilOf(text: string, nowMs: number): number {
  const at = text.includes('T') ? parseIsoTime(text) : undefined
  if (at === undefined) throw new S3Error('InvalidArgument', 'The retain until date must be provided in ISO 8601 format')
  if (at <= nowMs) throw new S3Error('InvalidArgument', 'The retain until date must be in the future!')
  const latest = new Date(nowMs)
  latest.setUTCFullYear(latest.getUTCFullYear() + YEARS_MAX)
  if (at > latest.getTime())
    throw new S3Error('InvalidArgument', `The retain until date must be at most ${YEARS_MAX} years from now, not ${text}.`)
  return at
}

function holdOf(text: string | undefined): boolean {
  if (text !== 'ON' && text !== 'OFF') throw new S3Error('MalformedXML')
  return text === 'ON'
}

/** Returns the lock of a new version, from the request headers or from the bucket's default retention. @throws S3Error. */
export function newLock({ headers, store }: Pick<S3Call, 'headers' | 'store'>, bucket: Bucket): Lock | undefined {
  const given = LOCK_HEADERS.map((name) => headers.get(name))
  const [mode, until, hold] = given
  const document = settingOf(bucket, LOCK_SETTING)
  if (!document) {
    if (given.some((one) => one !== undefined)) throw noLocks()
    return undefined
  }
  const nowMs = store.context.env.clock.now()
  if ((mode === undefined) !== (until === undefined)) {
    throw new S3Error('InvalidArgument', 'x-amz-object-lock-retain-until-date and x-amz-object-lock-mode must both be supplied')
  }
  if (mode !== undefined && !modeOf(mode)) throw new S3Error('InvalidArgument', 'Unknown wormMode directive.')
  if (hold !== undefined && hold !== 'ON' && hold !== 'OFF') throw new S3Error('InvalidArgument', 'Legal Hold must be either of ON or OFF')
  const held = { legalHold: hold === 'ON', holdOff: hold === 'OFF' }
  if (mode !== undefined && until !== undefined) return { mode, retainUntilMs: untilOf(until, nowMs), ...held }
  const usual = defaultOf(parseTrustedXml(document, 'ObjectLockConfiguration'))
  if (usual) return { mode: usual.mode, retainUntilMs: nowMs + usual.days * DAY_MS, ...held }
  return hold === undefined ? undefined : held
}

/** The headers of GET and HEAD. Each needs the action that reads the same setting. */
export function lockHeaders(call: S3Call, bucket: Bucket, { head, lock }: OpenedObject): Record<string, string> {
  const headers: Record<string, string> = {}
  if (lock?.mode && isAllowed(call, bucket, { action: 's3:GetObjectRetention' }, head)) {
    headers['x-amz-object-lock-mode'] = lock.mode
    if (lock.retainUntilMs) headers['x-amz-object-lock-retain-until-date'] = new Date(lock.retainUntilMs).toISOString()
  }
  if ((lock?.legalHold || lock?.holdOff) && isAllowed(call, bucket, { action: 's3:GetObjectLegalHold' }, head))
    headers['x-amz-object-lock-legal-hold'] = lock.legalHold ? 'ON' : 'OFF'
  return headers
}

/** Whether the client requests to bypass governance mode, and is allowed to. */
export function bypassOf(call: S3Call, bucket: Bucket, asked: AccessScope = {}): boolean {
  if (call.headers.get('x-amz-bypass-governance-retention')?.toLowerCase() !== 'true') return false
  return isAllowed(call, bucket, { ...asked, action: 's3:BypassGovernanceRetention' })
}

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

export const getObjectRetention: Operation = async (call) => {
  const { lock } = (await openLocked(call)).opened
  if (!lock?.mode) throw new S3Error('NoSuchObjectLockConfiguration')
  const RetainUntilDate = new Date(lock.retainUntilMs ?? 0).toISOString()
  return { status: 200, body: xmlDocument('Retention', { Mode: lock.mode, RetainUntilDate }) }
}

/** A document without a mode and a date removes the retention. */
export const putObjectRetention: Operation = async (call) => {
  await ownBucket(call)
  const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
  const document = parseXml(body, 'Retention')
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
}

export const getObjectLegalHold: Operation = async (call) => {
  const { lock } = (await openLocked(call)).opened
  if (!lock) throw new S3Error('NoSuchObjectLockConfiguration')
  return { status: 200, body: xmlDocument('LegalHold', { Status: lock.legalHold ? 'ON' : 'OFF' }) }
}

export const putObjectLegalHold: Operation = async (call) => {
  await ownBucket(call)
  const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
  const legalHold = holdOf(parseXml(body, 'LegalHold').one('Status')?.text.trim())
  const headers = new Map(call.headers).set('x-amz-object-lock-legal-hold', legalHold ? 'ON' : 'OFF')
  return {
    status: 200,
    headers: await amendLock({ ...call, headers }, (lock) => ({ ...lock, legalHold, holdOff: !legalHold })),
    body: new Uint8Array(0),
  }
}
