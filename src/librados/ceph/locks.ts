// Ceph's encoding of the object class `lock`. Ceph names a locker by its global id, as client.ID.
import { decode, EntityKind, encode, lockMethods } from '../../ceph/encoding/mod.ts'
import { instanceString } from '../../maps/mod.ts'
import { type LockEncoding, RadosError } from '../types.ts'
import { entityName } from './names.ts'

export const cephLockEncoding: LockEncoding = {
  lock: (request) => encode(lockMethods.lock, request),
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
