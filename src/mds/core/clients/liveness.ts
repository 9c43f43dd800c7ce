// Client liveness. When a client's process has exited, its session is evicted immediately, so that other clients need not wait for the
// session timeout.
// The MDS learns of an exit from the client's final message, or by checking the process if it runs on the same host. A closed connection
// alone does not prove an exit.
// An NFS server asks for a timeout that covers its restart, and then reclaims its session. Such a session outlives its process.

import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Locks } from './locks.ts'
import type { Session } from './session.ts'

const ENDED = 'its process has exited'

export interface LivenessHost extends PartHost {
  readonly jobs: Pick<Jobs, 'start'>
  readonly locks: Pick<Locks, 'holdsAny'>
  readonly sessions: {
    readonly all: Iterable<Session>
    isBlockingOthers(session: Session): boolean
    evictDead(session: Session, why: string): void
  }
}

export class Liveness {
  readonly #core: LivenessHost
  /** The disconnected sessions whose processes are being checked. */
  readonly #checking = new Set<Session>()

  constructor(core: LivenessHost) {
    this.#core = core
  }
  /** Evicts a session whose process is known to have exited. */
  ended(session: Session): void {
    if (!this.#awaitsReclaim(session)) this.#core.sessions.evictDead(session, ENDED)
  }
  /** Checks once whether a disconnected session's process still exists. */
  check(session: Session): void {
    if (session.process === '' || this.#checking.has(session) || !mayEnd(session)) return
    this.#checking.add(session)
    this.#core.jobs.start({ kind: 'process', name: session.process }, 0, (isGone) => {
      this.#checking.delete(session)
      if (isGone === 1 && !session.isConnected && mayEnd(session)) this.ended(session)
    })
  }
  tick(): void {
    for (const session of this.#core.sessions.all) if (!session.isConnected) this.check(session)
  }
  /** The locks of an NFS server belong to its clients, which still run. Without locks, its session lasts until it is in the way. */
  #awaitsReclaim(session: Session): boolean {
    if (!session.ceph || session.state !== 'open' || session.timeoutMs === 0) return false
    return this.#core.locks.holdsAny(session) || !this.#core.sessions.isBlockingOthers(session)
  }
}

/** An eviction that has started ends earlier if the process has exited. */
const mayEnd = ({ state }: Session): boolean => state !== 'closed'
