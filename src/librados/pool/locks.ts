// Encoding of the requests and replies of the object class `lock`, which implements advisory locks.
import { ObjectLock, ObjectLockFlag, pb } from '../../../proto/mod.ts'
import { type LockInfo, type LockOptions, RadosError } from '../types.ts'
import { checkBytes } from './checks.ts'

const typeNames: readonly LockInfo['type'][] = ['none', 'exclusive', 'shared']

export function lockInput(type: Exclude<keyof typeof ObjectLock, 'none'>, name: string, options: LockOptions): Uint8Array {
  const { cookie = '', tag = '', description = '', durationMs = 0, renew = false } = options
  if (!Number.isSafeInteger(durationMs) || durationMs < 0)
    throw new RangeError(`invalid lock duration ${durationMs}: expected a non-negative integer number of milliseconds`)
  for (const text of [name, cookie, tag, description]) checkBytes("a lock's name, cookie, tag or description", text)
  if (typeof renew === 'string' && renew !== 'must')
    throw new RadosError('EINVAL', `invalid value '${renew}' for option 'renew': expected true, false or 'must'`)
  const flags = renew === 'must' ? ObjectLockFlag.mustRenew : renew ? ObjectLockFlag.mayRenew : 0
  return pb.LockLockOp.encode({ name, type: ObjectLock[type], cookie, tag, description, durationMs, flags })
}
export const unlockInput = (name: string, cookie: string): Uint8Array => pb.LockUnlockOp.encode({ name, cookie })
export const breakInput = (name: string, locker: { client: string; addr: string; cookie: string }): Uint8Array =>
  pb.LockBreakOp.encode({ name, client: locker.client, addr: locker.addr, cookie: locker.cookie })
export const infoInput = (name: string): Uint8Array => pb.LockGetInfoOp.encode({ name })

export function decodeLockInfo(bytes: Uint8Array): LockInfo {
  const { type, tag, lockers } = pb.LockState.decode(bytes)
  return {
    type: lockers.length === 0 ? 'none' : (typeNames[type] ?? 'none'),
    tag,
    lockers: lockers.map(({ client, addr, cookie, description, expiresMs }) => ({
      client: client ?? '',
      addr: addr ?? '',
      cookie: cookie ?? '',
      description: description ?? '',
      expiresMs: expiresMs ?? 0,
    })),
  }
}
