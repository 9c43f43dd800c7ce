// Finds out which clients' processes have ended. Those do not come back: what they hold is given up at once, where others would wait out the timeout of one that may
// be alive. It is known from the client's own last word, or from the machine, where the client runs on that of this MDS. A connection that ends says nothing by itself.

import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Session } from './session.ts'
import type { Sessions } from './sessions.ts'

const ENDED = 'its process has ended'

export interface LivenessHost extends PartHost {
  readonly jobs: Pick<Jobs, 'start'>
  readonly sessions: Pick<Sessions, 'all' | 'evict'>
}

export class Liveness {
  readonly #core: LivenessHost
  /** Sessions that nobody can be reached by, and whose processes are being looked for. */
  readonly #checking = new Set<Session>()

  constructor(core: LivenessHost) {
    this.#core = core
  }
  /** It has said so itself. */
  ended(session: Session): void {
    this.#core.sessions.evict(session, ENDED)
  }
  /** Looks once whether there still is somebody to come back. */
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
}

const mayEnd = ({ state }: Session): boolean => state === 'open' || state === 'reconnecting'
