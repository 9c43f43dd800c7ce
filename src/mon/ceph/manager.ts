// A Ceph client's session with the manager. Each monitor advertises itself as the manager to its own clients, so a change of leader does not
// interrupt them. It dispatches their commands like monitor commands, and adds the services that they register to the ServiceMap.
import type { pb } from '../../../proto/mod.ts'
import { decode } from '../../ceph/encoding/mod.ts'
import { type CephMessage, COMMAND, COMMAND_REPLY, MGR_CLOSE, MGR_CONFIGURE, MGR_OPEN, MGR_REPORT } from '../../ceph/mod.ts'
import type { Clock } from '../../env/mod.ts'
import { instanceString } from '../../maps/mod.ts'
import { MANAGER_REQUEST } from '../core/manager/access.ts'
import type { CephCommands } from './commands/run.ts'
import type { Link } from './link.ts'

const REPORT_SECONDS = 5
/** A priority threshold above that of every counter, because the monitor does not use client counters. */
const NO_COUNTERS = 11

export class ManagerSession {
  readonly #link: Link
  readonly #commands: CephCommands
  readonly #clock: Clock
  #beacon: pb.ServiceBeacon.$Properties | undefined

  constructor(link: Link, commands: CephCommands, clock: Clock) {
    this.#link = link
    this.#commands = commands
    this.#clock = clock
  }

  onMessage(message: CephMessage): void {
    const { type, front } = message
    if (type === COMMAND.type) this.#command(message)
    else if (type === MGR_OPEN.type) this.#open(front)
    else if (type === MGR_REPORT.type) {
      const { status } = decode(MGR_REPORT.front, front)
      this.#report(status ? { status: Object.fromEntries(status) } : {})
    } else if (type === MGR_CLOSE.type) {
      this.#report({ stopping: true })
      this.#link.encodedToClient(MGR_CLOSE, 0, new Uint8Array(front))
    }
  }

  #command({ tid, front, data }: CephMessage): void {
    const { fsid, parts } = decode(COMMAND.front, front)
    // A client names the cluster only in a `tell` command.
    const route = /[1-9a-f]/.test(fsid) ? 'tell manager' : 'manager'
    this.#commands.run(this.#link, parts, { id: `${MANAGER_REQUEST}${tid}`, data, route }, ({ rc, outs, out }) =>
      this.#link.toClient(COMMAND_REPLY, tid, { result: rc, text: outs }, out),
    )
  }

  #open(front: Uint8Array): void {
    const { daemon, service, registered } = decode(MGR_OPEN.front, front)
    const { globalId, peerAddr, peerNonce } = this.#link
    if (!registered) return
    const addr = instanceString({ host: peerAddr.host, port: 0, nonce: peerNonce })
    this.#beacon = { service, daemon, gid: globalId, addr, startMs: this.#clock.now() }
    this.#report({ metadata: Object.fromEntries(registered.metadata), status: Object.fromEntries(registered.status) })
    this.#link.toClient(MGR_CONFIGURE, 0, { seconds: REPORT_SECONDS, leastPriority: NO_COUNTERS })
  }

  #report(changes: pb.ServiceBeacon.$Properties): void {
    // A denied beacon would close the session, and the client would reconnect every second.
    if (this.#beacon && this.#link.mayRead('mgr')) this.#link.toMonitor('ServiceBeacon', Object.assign(this.#beacon, changes))
  }
}
