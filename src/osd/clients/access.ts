// Access control for client messages. Each message is checked against the capabilities in the client's ticket before any lookup.
import { errno, type OsdAccess } from '../../base/mod.ts'
import { type OSDMap, PoolFlag } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'
import type { ClientGate } from './gate.ts'

interface AccessHost {
  readonly map: OSDMap
  readonly gate: ClientGate
}

/** Checks a client's access to a pool. Returns a negative errno, or undefined if access is allowed. */
export function checkAccess(
  host: AccessHost,
  session: Session,
  pool: number,
  wanted: Omit<OsdAccess, 'pool' | 'applications' | 'host'>,
): number | undefined {
  const found = host.map.pools.get(pool)
  const { caps, caller, isOsd, mayAll } = host.gate.of(session)
  if (!found) return -errno.ENOENT
  if (host.map.isBlocklisted(caller.instance)) return -errno.ESHUTDOWN
  // Another OSD is not a client, even though the monitors trust its session.
  if (isOsd) return -errno.EPERM
  if (!mayAll && !caps.allows({ pool: found.name, applications: found.application, ...wanted, host: caller.instance.host }))
    return -errno.EPERM
  return (found.flags & PoolFlag.eio) === 0 ? undefined : -errno.EIO
}

/** Returns the error if the client may not send a command to this OSD. `rw` requires full access to all pools. */
export function checkCommandAccess(host: AccessHost, session: Session, permission: 'any' | 'r' | 'rw'): 'ESHUTDOWN' | 'EACCES' | undefined {
  const { caps, caller } = host.gate.of(session)
  if (host.map.isBlocklisted(caller.instance)) return 'ESHUTDOWN'
  if (permission === 'any') return undefined
  const from = caller.instance.host
  const isAllowed =
    permission === 'rw' ? caps.allowsAll(from) : caps.allows({ pool: '', namespace: '', read: true, write: false, host: from })
  return isAllowed ? undefined : 'EACCES'
}
