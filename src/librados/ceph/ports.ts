// The two ports on Ceph's protocol. This folder is loaded only for a connection that uses that protocol.
import type { PgId } from '../../base/mod.ts'
import { Mode } from '../../ceph/client.ts'
import { EntityKind } from '../../ceph/encoding/mod.ts'
import { instanceString, type MapAddr, type OSDMap, type Pool } from '../../maps/mod.ts'
import type { OsdEvents, OsdPort, OsdSession } from '../ports/osds.ts'
import type { ClientInstance, OpenPorts } from '../ports/ports.ts'
import type { CephAccess } from './access.ts'
import { isFull } from './full-pools.ts'
import { cephLockEncoding } from './locks.ts'
import { CephMonitors } from './monitors.ts'
import { Notifications } from './notifications.ts'
import { OsdRefusals } from './osd-refusals.ts'
import { CephOsdSession, type SessionHost } from './osd-session.ts'

class CephOsds implements OsdPort {
  readonly #host: SessionHost
  readonly #sessions = new Set<OsdSession>()

  constructor({ env, log, nonce }: ClientInstance, { osdModes }: CephAccess, monitors: CephMonitors) {
    const { session, maps } = monitors
    const refusals = new OsdRefusals(env.clock, session)
    this.#host = {
      env,
      maps,
      notifications: new Notifications({
        get globalId() {
          return monitors.globalId
        },
        get addr() {
          return instanceString({ host: monitors.host, port: 0, nonce })
        },
      }),
      terms: () => ({
        self: session.address,
        peerKind: EntityKind.osd,
        methods: [session.credentials.method],
        modes: osdModes.map((name) => Mode[name]),
        authenticate: () => session.credentials.withOsd(),
      }),
      onDialFailure(osd, error) {
        log.debug({ osd, error: error.message }, 'cannot connect to an OSD')
        if (error.code === 'EACCES') session.credentials.doubtOsdTicket()
        session.renewTickets()
        return refusals.judge(osd, error)
      },
      onOpen: () => refusals.accepted(),
    }
  }

  connect(osd: number, addr: MapAddr, events: OsdEvents): OsdSession {
    for (const known of this.#sessions) if (known.closed) this.#sessions.delete(known)
    const session = new CephOsdSession(this.#host, osd, addr, events)
    this.#sessions.add(session)
    return session
  }

  /**
   * An OSD silently drops the requests that were sent before a split, a merge or the epoch in which the pool became full. At the start of
   * any new interval, it also drops its notifications and disconnects its watchers.
   */
  resendKey(map: OSDMap, pg: PgId): string {
    const pool = map.pools.get(pg.pool) as Pool
    const { up, upPrimary } = map.pgToUpActing(pg)
    return [up.join(), upPrimary, pool.size, pool.minSize, pool.pgNum, pool.pgNumPending, pool.pgNumEpoch, isFull(map, pool)].join(' ')
  }

  async close(): Promise<void> {
    for (const session of this.#sessions) session.close()
  }
}

export const cephPorts =
  (access: CephAccess): OpenPorts =>
  (instance, events) => {
    const monitors = new CephMonitors(instance, access, events)
    return { protocol: 'ceph', monitors, osds: new CephOsds(instance, access, monitors), lockEncoding: cephLockEncoding }
  }
