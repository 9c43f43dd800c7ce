// Encoding of the requests and replies of the object class `lock`, which implements advisory locks.
import { ObjectLock, ObjectLockFlag, pb } from '../../../proto/mod.ts'
import { type LockEncoding, type LockInfo, type LockOptions, type RadosClient, RadosError } from '../types.ts'
import { checkBytes } from './checks.ts'

/** The last type is Ceph's ephemeral lock. */
const typeNames: readonly LockInfo['type'][] = ['none', 'exclusive', 'shared', 'exclusive']

const nativeEncoding: LockEncoding = {
  lock: (request) => pb.LockLockOp.encode(request),
  unlock: (name, cookie) => pb.LockUnlockOp.encode({ name, cookie }),
  breakLock: (name, { client, addr, cookie }) => pb.LockBreakOp.encode({ name, client, addr, cookie }),
  getInfo: (name) => pb.LockGetInfoOp.encode({ name }),
  readNames: (output) => pb.LockNames.decode(output).names,
  readInfo(output) {
    const { type, tag, lockers } = pb.LockState.decode(output)
    return {
      type,
      tag,
      lockers: lockers.map(({ client, addr, cookie, description, expiresMs }) => ({
        client: client ?? '',
        addr: addr ?? '',
        cookie: cookie ?? '',
        description: description ?? '',
        expiresMs: expiresMs ?? 0,
      })),
    }
  },
}
export const lockEncodingOf = (client: RadosClient): LockEncoding => client.lockEncoding ?? nativeEncoding

export function lockInput(
  client: RadosClient,
  type: Exclude<keyof typeof ObjectLock, 'none'>,
  name: string,
  options: LockOptions,
): Uint8Array {
  const { cookie = '', tag = '', description = '', durationMs = 0, renew = false } = options
  if (!Number.isSafeInteger(durationMs) || durationMs < 0)
    throw new RangeError(`invalid lock duration ${durationMs}: expected a non-negative integer number of milliseconds`)
  for (const text of [name, cookie, tag, description]) checkBytes("a lock's name, cookie, tag or description", text)
  if (typeof renew === 'string' && renew !== 'must')
    throw new RadosError('EINVAL', `invalid value '${renew}' for option 'renew': expected true, false or 'must'`)
  const flags = renew === 'must' ? ObjectLockFlag.mustRenew : renew ? ObjectLockFlag.mayRenew : 0
  return lockEncodingOf(client).lock({ name, type: ObjectLock[type], cookie, tag, description, durationMs, flags })
}

export const lockInfoOf = ({ type, tag, lockers }: ReturnType<LockEncoding['readInfo']>): LockInfo => ({
  type: lockers.length === 0 ? 'none' : (typeNames[type] ?? 'none'),
  tag,
  lockers,
})
