// Object Lock: what keeps a version from being removed. A lock is part of what the key's history says of the version, so that whoever removes the version
// and whoever locks it cannot both succeed.
import type { pb } from '../../../proto/mod.ts'
import { S3Error } from '../common/errors.ts'
import type { Bucket } from './layout.ts'
import { settingOf } from './settings.ts'

export type Lock = pb.RgwLock.$Properties

/** The bucket's setting, and the name of its sub-resource. */
export const LOCK_SETTING = 'object-lock'
export const hasObjectLock = (bucket: Bucket): boolean => settingOf(bucket, LOCK_SETTING) !== undefined

const isRetained = ({ retainUntilMs }: Lock, nowMs: number): boolean => (retainUntilMs ?? 0) > nowMs

/** @param bypass the client may remove what is held in governance mode, and asks for it. @throws S3Error AccessDenied. */
export function checkRemoval(lock: Lock | null | undefined, nowMs: number, bypass: boolean): void {
  if (!lock) return
  const isHeld = isRetained(lock, nowMs) && !(bypass && lock.mode === 'GOVERNANCE')
  if (lock.legalHold || isHeld) throw new S3Error('AccessDenied', 'Access Denied because object protected by object lock.')
}

/** Whether a version that is retained like this may come to be retained like that. @throws S3Error AccessDenied. */
export function checkRetention(now: Lock, next: Lock, nowMs: number, bypass: boolean): void {
  if (!isRetained(now, nowMs)) return
  const isLess = next.mode !== now.mode || (next.retainUntilMs ?? 0) < (now.retainUntilMs ?? 0)
  if (isLess && !(bypass && now.mode === 'GOVERNANCE'))
    throw new S3Error('AccessDenied', 'Access Denied because object protected by object lock.')
}
