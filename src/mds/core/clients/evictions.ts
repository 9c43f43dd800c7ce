// Evictions. A client is blocklisted before its caps go to other clients, so that it cannot write. It must also have
// stopped using its caches, so that it cannot read stale data: it confirms that, or its process has exited, or its lease has expired.
import { type pb, SessionOp } from '../../../../proto/mod.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Session } from './session.ts'

export interface EvictionsHost extends PartHost {
  readonly jobs: Pick<Jobs, 'start'>
  readonly options: Pick<CoreOptions, 'sessionAutocloseMs'>
}
export interface EvictedSessions {
  send(session: Session, body: pb.ClientSession.$Properties): void
  /** A session is blocklisted in the OSDMap with this epoch. */
  fenced(epoch: number): void
  end(session: Session, why: string): void
}

export class Evictions {
  readonly #core: EvictionsHost
  readonly #sessions: EvictedSessions
  /** The blocklisted sessions that may still use their caches, each with the reason for its eviction. */
  readonly #fenced = new Map<Session, string>()

  constructor(core: EvictionsHost, sessions: EvictedSessions) {
    this.#core = core
    this.#sessions = sessions
  }
  /** `fencedIn` is the epoch of an OSDMap that already blocklists the client, if there is one. */
  start(session: Session, why: string, fencedIn?: number): void {
    const core = this.#core
    if (session.state === 'evicting' || session.state === 'closed') return
    core.log('warn', `evicting session ${session.id} of ${session.peer} (${session.radosAddr}): ${why}`)
    session.state = 'evicting'
    // The first message makes the client drop its caches, and the answer to the second proves that the first has arrived.
    this.#sessions.send(session, { op: SessionOp.stale })
    this.#sessions.send(session, { op: SessionOp.flushMsg })
    if (fencedIn !== undefined) this.#blocklisted(session, why, fencedIn)
    else {
      core.jobs.start({ kind: 'blocklist', addr: session.radosAddr }, 0, (epoch, error) => {
        if (session.state !== 'evicting') return
        if (error === undefined) this.#blocklisted(session, why, epoch)
        else this.#failed(session, error)
      })
    }
  }
  /** The next tick tries again. */
  #failed(session: Session, error: string): void {
    const core = this.#core
    core.log('warn', `cannot blocklist ${session.radosAddr}: ${error}`)
    session.state = 'open'
    session.renewedAt = Math.min(session.renewedAt, core.monoMs - core.options.sessionAutocloseMs - 1)
  }
  #blocklisted(session: Session, why: string, epoch: number): void {
    // The eviction now counts as complete, so a request that still waits for other clients must never take effect.
    session.dropRequests()
    this.#sessions.fenced(epoch)
    this.#fenced.set(session, why)
    this.#finish(session)
  }
  /** Returns whether a session is blocklisted, and remains only because its client may still use its caches. */
  isFenced(session: Session): boolean {
    return this.#fenced.has(session)
  }
  /** Records that a client certainly uses its caches no longer. */
  cachesDropped(session: Session): void {
    session.cachesValidUntil = Number.NEGATIVE_INFINITY
    this.#finish(session)
  }
  tick(): void {
    for (const session of [...this.#fenced.keys()]) this.#finish(session)
  }
  #finish(session: Session): void {
    const why = this.#fenced.get(session)
    if (why === undefined || (session.state !== 'closed' && this.#core.monoMs < session.cachesValidUntil)) return
    this.#fenced.delete(session)
    this.#sessions.end(session, why)
  }
}
