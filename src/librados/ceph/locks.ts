// Ceph's encoding of the object class `lock`. Ceph names a locker by its global id, as client.ID.
import { decode, EntityKind, encode, lockMethods } from '../../ceph/encoding/mod.ts'
import { instanceString } from '../../maps/mod.ts'
import { type LockEncoding, RadosError } from '../types.ts'
import { entityName } from './names.ts'

/** Ceph counts the seconds of an expiry in 32 bits, so a lock that lasts beyond the year 2106 could expire immediately. */
const DURATION_MS_MAX = 50 * 365.25 * 86_400_000

export const cephLockEncoding: LockEncoding = {
  lock(request) {
    if (request.durationMs > DURATION_MS_MAX)
      throw new RadosError(
        'EOPNOTSUPP',
        `Ceph cannot hold a lock for ${request.durationMs} ms: the maximum is 50 years; use 0 for a lock that never expires`,
      )
    return encode(lockMethods.lock, request)
  },
  unlock: (name, cookie) => encode(lockMethods.unlock, { name, cookie }),
  breakLock(name, { client, cookie }) {
    const [, type, id] = /^(client|mds|mgr|osd|mon)\.(\d{1,16})$/.exec(client) ?? []
    if (id === undefined)
      throw new RadosError('EINVAL', `invalid locker '${client}': Ceph names a locker by its instance ID, as lockInfo() returns it`)
    return encode(lockMethods.breakLock, {
      name,
      cookie,
      entity: { kind: EntityKind[type as keyof typeof EntityKind], number: Number(id) },
    })
  },
  getInfo: (name) => encode(lockMethods.getInfo, { name }),
  readNames: (output) => decode(lockMethods.names, output).names,
  readInfo(output) {
    const { type, tag, lockers } = decode(lockMethods.info, output)
    return {
      type,
      tag,
      lockers: lockers.map(([{ entity, cookie }, { addr, description, expiresMs }]) => ({
        client: entityName(entity.kind, entity.number),
        addr: instanceString(addr),
        cookie,
        description,
        expiresMs,
      })),
    }
  },
}
