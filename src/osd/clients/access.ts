// Access control for clients' messages: each is held against the capabilities that the client's ticket names, before anything is looked up.
import { errno, type OsdAccess } from '../../base/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'
import type { ClientGate } from './gate.ts'

interface AccessHost {
  readonly map: OSDMap
  readonly gate: ClientGate
}

/** What a client wants of a pool may be refused; undefined: allowed. */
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
  // Another daemon, or a monitor-trusted session without OSD caps of its own, is not a client.
  if (isOsd) return -errno.EPERM
  if (mayAll) return undefined
  const access = { pool: found.name, applications: found.application, ...wanted, host: caller.instance.host }
  return caps.allows(access) ? undefined : -errno.EPERM
}

/** Whether a client may give a command to this OSD; the error if not. `rw` asks for everything, whatever the pool. */
export function checkCommandAccess(host: AccessHost, session: Session, permission: 'r' | 'rw'): 'ESHUTDOWN' | 'EACCES' | undefined {
  const { caps, caller } = host.gate.of(session)
  if (host.map.isBlocklisted(caller.instance)) return 'ESHUTDOWN'
  const from = caller.instance.host
  const isAllowed =
    permission === 'rw' ? caps.allowsAll(from) : caps.allows({ pool: '', namespace: '', read: true, write: false, host: from })
  return isAllowed ? undefined : 'EACCES'
}
