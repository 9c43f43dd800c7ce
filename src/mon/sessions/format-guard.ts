// Keeps older releases out of a finalized cluster. The monitor refuses their daemons and their `up` and `join`, and marks its own store so
// that they cannot open it. Other clients of older releases are still served.
import { type EntityName, NEWEST_FORMAT, negativeErrno } from '../../base/mod.ts'
import type { Message, Session } from '../../msg/mod.ts'
import type { Services } from '../core/services.ts'
import { markFormat } from '../store/mkfs.ts'
import type { MonStore } from '../store/store.ts'

const STARTS_MACHINE = /"prefix":"machine (?:announce|join|update)"/
/** Returns the name of the daemon that authenticates as an entity, or undefined for other clients. */
const daemonOf = (name: string): string | undefined =>
  name.startsWith('client.rgw.') ? name.slice('client.'.length) : name.startsWith('client.') ? undefined : name

export class FormatGuard {
  readonly #services: Pick<Services, 'osdmap'>
  readonly #store: MonStore
  /** The open sessions of daemons that do not support the newest format. */
  readonly #older = new Set<Session>()
  #format = 0

  constructor(services: Pick<Services, 'osdmap' | 'upgrades'>, store: MonStore) {
    this.#services = services
    this.#store = store
    services.upgrades.sessionFormat = (daemon) =>
      [...this.#older].find(({ peer, closed }) => !closed && daemonOf(peer) === daemon)?.peerFormat
  }

  /** Called after each commit. */
  refresh(): void {
    const format = this.#services.osdmap.map?.format ?? 0
    if (format === this.#format) return
    this.#format = format
    markFormat(this.#store, format)
    for (const session of this.#older) if (this.#isTooOld(session)) session.close()
  }

  readonly refusal = (name: EntityName, format: number): string | undefined => {
    const daemon = daemonOf(name)
    return daemon !== undefined && format < this.#format ? this.#reason(daemon, format) : undefined
  }

  opened(session: Session): void {
    for (const other of this.#older) if (other.closed) this.#older.delete(other)
    if (daemonOf(session.peer) !== undefined && (session.peerFormat ?? NEWEST_FORMAT) < NEWEST_FORMAT) this.#older.add(session)
  }

  /** Answers the commands with which an older release starts a machine. @returns true if the message has been refused. */
  refuses(session: Session, message: Message): boolean {
    if (!this.#isTooOld(session) || message.type !== 'MonCommand' || !STARTS_MACHINE.test(message.body.cmd)) return false
    const outs = this.#reason('this machine', session.peerFormat as number)
    session.send('MonCommandReply', { tid: message.body.tid, rc: negativeErrno('EOPNOTSUPP'), outs })
    return true
  }

  #isTooOld({ peerFormat }: Session): boolean {
    return peerFormat !== undefined && peerFormat < this.#format
  }
  #reason(who: string, format: number): string {
    return `${who} runs a release that supports only format ${format}, but the cluster has been finalized at format ${this.#format}; install the newer release of Sepiola`
  }
}
