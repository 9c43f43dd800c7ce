// Reclaims. A restarted NFS server names the uuid of its previous instance, whose session is then evicted without waiting for its timeout.
import { SessionOp } from '../../../../proto/mod.ts'
import type { Session } from './session.ts'
import type { Sessions } from './sessions.ts'

export interface ReclaimsHost {
  readonly sessions: Pick<Sessions, 'all' | 'evictDead' | 'send'>
}

export class Reclaims {
  readonly #core: ReclaimsHost
  /** The sessions that wait for an eviction, each with the session that it replaces. */
  readonly #waiting = new Map<Session, Session>()

  constructor(core: ReclaimsHost) {
    this.#core = core
  }
  /** The reply has the old session's address, or none if there was no such session. */
  start(session: Session, uuid: string): void {
    const { sessions } = this.#core
    const old = [...sessions.all].find((other) => other !== session && other.metadata['uuid'] === uuid)
    if (!old) sessions.send(session, { op: SessionOp.reclaimed })
    else if (old.peer !== session.peer) sessions.send(session, { op: SessionOp.reclaimed, error: 'EPERM' })
    else {
      this.#waiting.set(session, old)
      sessions.evictDead(old, `session ${session.id} has reclaimed it`)
    }
  }
  ended(ended: Session): void {
    this.#waiting.delete(ended)
    for (const [session, old] of this.#waiting) {
      if (old !== ended) continue
      this.#waiting.delete(session)
      this.#core.sessions.send(session, { op: SessionOp.reclaimed, radosAddr: old.radosAddr })
    }
  }
}
