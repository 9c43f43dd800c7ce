// The message router for authenticated Ceph clients. Passes each message type to the module that translates it.

import { fromUtf8 } from '../../base/mod.ts'
import { decode, encode, str } from '../../ceph/encoding/mod.ts'
import {
  type CephMessage,
  type CephSession,
  type CephSessionHandler,
  COMMAND,
  COMMAND_REPLY,
  cephMgrMap,
  GET_POOL_STATS,
  GET_POOL_STATS_REPLY,
  LOG,
  MGR_MAP,
  MON_COMMAND,
  MON_COMMAND_ACK,
  MON_GET_MAP,
  MON_GET_VERSION,
  MON_GET_VERSION_REPLY,
  MON_SUBSCRIBE,
  PING,
  POOL_OP,
  STATFS,
  STATFS_REPLY,
} from '../../ceph/mod.ts'
import type { Clock } from '../../env/mod.ts'
import { MonMap } from '../../maps/mod.ts'
import { MANAGER_NONCE } from '../core/manager/mgrmap.ts'
import type { Services } from '../core/services.ts'
import type { Reply } from '../requests/local-requests.ts'
import { logOfClient } from './cluster-log.ts'
import { CephCommands } from './commands/run.ts'
import { Link, type LinkHost } from './link.ts'
import { ManagerSession } from './manager.ts'
import { runPoolOp } from './pool-ops.ts'
import { RecentMaps } from './recent-maps.ts'
import { poolStats, statfs } from './statistics.ts'
import { CephSubscriptions } from './subscriptions.ts'

export interface CephClientsHost extends LinkHost {
  rank(): number
  readonly clock: Clock
  readonly services: Services
  isReadable(): boolean
}

export class CephClients {
  readonly #host: CephClientsHost
  readonly #services: Services
  readonly #commands: CephCommands
  readonly #maps: RecentMaps
  /** The clients whose MgrMap names this monitor as the manager, by global id. */
  readonly #managed = new Map<number, Link>()

  constructor(host: CephClientsHost) {
    this.#host = host
    this.#services = host.services
    this.#commands = new CephCommands(host.services)
    this.#maps = new RecentMaps(host.services.osdmap)
  }

  serve(session: CephSession): CephSessionHandler {
    const link = new Link(session, this.#host)
    const subscriptions = new CephSubscriptions(link, this.#services, this.#maps)
    this.#host.sessions.opened(link)
    return { onMessage: (message) => this.#onMessage(link, subscriptions, message), onEnd: () => link.close() }
  }

  /**
   * A ticket outlives the key that obtained it. A manager session therefore requires a monitor session that authenticated with a key, and
   * closes when that key is revoked.
   */
  serveAsManager(session: CephSession): CephSessionHandler {
    const proved = this.#managed.get(session.peer.globalId)
    const link = new Link(session, this.#host, proved?.peerSecret)
    const manager = new ManagerSession(link, this.#commands, this.#host.clock)
    if (proved?.peer === link.peer && this.#host.sessions.isKeyValid(proved)) this.#host.sessions.opened(link)
    else link.close()
    return { onMessage: (message) => manager.onMessage(message), onEnd: () => link.close() }
  }

  /** Other message types are ignored, as in Ceph. */
  #onMessage(link: Link, subscriptions: CephSubscriptions, message: CephMessage): void {
    const { type, tid, front } = message
    if (type === MON_GET_MAP.type) subscriptions.sendMonMap()
    else if (type === MON_SUBSCRIBE.type) this.#subscribe(link, subscriptions, message)
    else if (type === MON_GET_VERSION.type) this.#getVersion(link, message)
    else if (type === MON_COMMAND.type) this.#command(link, message)
    else if (type === COMMAND.type) this.#tell(link, message)
    else if (type === POOL_OP.type) runPoolOp(link, this.#services, tid, decode(POOL_OP.front, front))
    else if (type === STATFS.type) this.#statfs(link, message)
    else if (type === GET_POOL_STATS.type) this.#poolStats(link, message)
    else if (type === LOG.type) link.toMonitor('ClusterLog', logOfClient(decode(LOG.front, front)))
    else if (type === PING.type) this.#ping(link)
  }

  #subscribe(link: Link, subscriptions: CephSubscriptions, { front }: CephMessage): void {
    const wanted = decode(MON_SUBSCRIBE.front, front)
    subscriptions.subscribe(wanted)
    if (wanted.topics.some(([topic]) => topic === 'mgrmap')) this.#manage(link)
  }
  #manage(link: Link): void {
    const self = MonMap.fromPb(this.#services.monmap.map).byRank(this.#host.rank())
    if (!self || link.closed) return
    this.#managed.set(link.globalId, link)
    link.onEnd = () => {
      if (this.#managed.get(link.globalId) === link) this.#managed.delete(link.globalId)
    }
    link.encodedToClient(MGR_MAP, 0, cephMgrMap(self.name, { ...self.addr, nonce: MANAGER_NONCE }))
  }
  #getVersion(link: Link, { tid, front }: CephMessage): void {
    const { handle, topic } = decode(MON_GET_VERSION.front, front)
    link.versions(topic, ({ version, oldest }) => link.toClient(MON_GET_VERSION_REPLY, tid, { handle, newest: version, oldest }))
  }
  #command(link: Link, { tid, front, data }: CephMessage): void {
    const { parts } = decode(MON_COMMAND.front, front)
    this.#commands.run(link, parts, { id: `mon.${tid}`, data }, ({ rc, outs, out }) =>
      link.toClient(MON_COMMAND_ACK, tid, { result: rc, text: outs, parts }, out),
    )
  }
  #tell(link: Link, { tid, front, data }: CephMessage): void {
    const { parts } = decode(COMMAND.front, front)
    this.#commands.run(link, parts, { tell: true, data }, ({ rc, outs, out }) =>
      link.toClient(COMMAND_REPLY, tid, { result: rc, text: outs }, out),
    )
  }

  #statfs(link: Link, { tid, front }: CephMessage): void {
    const { pool } = decode(STATFS.front, front)
    link.whenReadable(() =>
      link.toClient(
        STATFS_REPLY,
        tid,
        this.#statsReply(link, () => statfs(this.#services, pool)),
      ),
    )
  }
  #poolStats(link: Link, { tid, front }: CephMessage): void {
    const { pools } = decode(GET_POOL_STATS.front, front)
    link.whenReadable(() =>
      link.toClient(
        GET_POOL_STATS_REPLY,
        tid,
        this.#statsReply(link, () => poolStats(this.#services, pools)),
      ),
    )
  }
  /** These replies have no error field, so a client without permission to read statistics gets an empty reply. */
  #statsReply<T>(link: Link, count: () => T): { fsid: string } & Partial<T> {
    const figures: Partial<T> = link.mayRead('pg') ? count() : {}
    return { fsid: this.#services.monmap.map.fsid, ...figures }
  }

  /** Health requires a quorum. A ping does not wait for one, and omits health instead. */
  #ping(link: Link): void {
    const json = (reply: Reply | undefined): unknown => (reply?.rc === 0 ? JSON.parse(fromUtf8(reply.out)) : undefined)
    const pong = (health?: Reply): void =>
      link.command({ args: { prefix: 'mon_status' }, tell: true }, (status) =>
        link.encodedToClient(PING, 0, encode(str, JSON.stringify({ health: json(health), mon_status: json(status) }, undefined, 4))),
      )
    if (this.#host.isReadable()) link.command({ args: { prefix: 'health', format: 'json' } }, pong)
    else pong()
  }
}
