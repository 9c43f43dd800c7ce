// Object Lock in calls: the lock of a new object, the headers that report a lock, and the bypass of a retention.

import type { pb } from '../../../../proto/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { parseTrustedXml, type XmlElement, xmlDocument } from '../../http/xml/mod.ts'
import { parseIsoTime } from '../../http/xml/schema.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { LOCK_SETTING, type Lock, RETAIN_UNTIL_MS_MAX } from '../../storage/buckets/locks.ts'
import type { OpenedObject } from '../../storage/buckets/objects/objects.ts'
import { settingOf } from '../../storage/buckets/settings.ts'
import { type AccessScope, isAllowed } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'

const DAY_MS = 86_400_000
const LOCK_HEADERS = ['x-amz-object-lock-mode', 'x-amz-object-lock-retain-until-date', 'x-amz-object-lock-legal-hold']
/** The limit of a bucket's default retention. */
const DAYS_MAX = 100 * 365

export const modeOf = (text: string | undefined): 'GOVERNANCE' | 'COMPLIANCE' | undefined =>
  text === 'GOVERNANCE' || text === 'COMPLIANCE' ? text : undefined

/** The retention that new versions get. @throws S3Error MalformedXML, InvalidRetentionPeriod. */
export function defaultOf(document: XmlElement): { mode: string; days: number } | undefined {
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

/** Returns the setting for a bucket that is created with Object Lock enabled. */
export const newLockSetting = (): { name: string; document: Uint8Array } => ({
  name: LOCK_SETTING,
  document: Buffer.from(xmlDocument('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled' })),
})

export const noLocks = (): S3Error => new S3Error('InvalidRequest', 'Bucket is missing Object Lock Configuration')

/** @throws S3Error InvalidArgument unless the time is between now and the end of the year 9999. */
export function untilOf(text: string, nowMs: number): number {
  const at = text.includes('T') ? parseIsoTime(text) : undefined
  if (at === undefined) throw new S3Error('InvalidArgument', 'The retain until date must be provided in ISO 8601 format')
  if (at <= nowMs) throw new S3Error('InvalidArgument', 'The retain until date must be in the future!')
  if (at > RETAIN_UNTIL_MS_MAX)
    throw new S3Error('InvalidArgument', `The retain until date must be in the year 9999 or earlier, not ${text}.`)
  return at
}

export function holdOf(text: string | undefined): boolean {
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

export const hasRetentionHeaders = (headers: S3Call['headers']): boolean =>
  headers.has('x-amz-object-lock-mode') || headers.has('x-amz-object-lock-retain-until-date')

/**
 * Returns the lock of the version that completes an upload. Unless the upload named a retention, the bucket's default counts from now. The
 * retention is never weakened, because an upload of an earlier release does not record whether it named one.
 */
export function completedLock({ store }: S3Call, bucket: Bucket, { lock, policyHeaders }: pb.RgwUpload): Lock | undefined {
  const isNamed = hasRetentionHeaders(new Map(policyHeaders.map(({ name }) => [name ?? '', ''])))
  const usual = isNamed ? undefined : newLock({ store, headers: new Map() }, bucket)
  if (!usual || (lock?.mode === 'COMPLIANCE' && usual.mode !== lock.mode)) return lock ?? undefined
  return { ...lock, mode: usual.mode, retainUntilMs: Math.max(lock?.retainUntilMs ?? 0, usual.retainUntilMs ?? 0) }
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
