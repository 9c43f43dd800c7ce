// Tracks the clients of a monitor that run in other processes. A server's gateway frees deleted data early only while there are none.
//
// A client that has lost its session may be about to reconnect, so it counts for a little longer, unless its process has exited. For the
// same reason, a monitor that has just started does not know its clients yet.
import { parseEntity } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { ClientSession } from './client-session.ts'

const RECONNECT_MS = 20_000

export class OtherPrograms {
  readonly #env: Pick<Env, 'clock' | 'processes'>
  /** For each process whose session has ended, the time until which it counts. The name of an unknown process is empty. */
  readonly #lost = new Map<string, number>()

  constructor(env: Pick<Env, 'clock' | 'processes'>) {
    this.#env = env
    this.#lost.set('', env.clock.monotonic() + RECONNECT_MS)
  }

  ended(session: ClientSession): void {
    if (!this.#isOther(session) || session.peerEnded) return
    const nowMs = this.#env.clock.monotonic()
    for (const [process, untilMs] of this.#lost) if (untilMs <= nowMs) this.#lost.delete(process)
    this.#lost.set(session.peerProcess ?? '', nowMs + RECONNECT_MS)
  }

  /** @param sessions the monitor's present sessions. */
  mayExist(sessions: Iterable<ClientSession>): boolean {
    const { clock, processes } = this.#env
    const counts = ([process, untilMs]: [string, number]): boolean =>
      untilMs > clock.monotonic() && (process === '' || !processes?.isGone(process))
    return [...sessions].some((session) => this.#isOther(session)) || this.#lost.entries().some(counts)
  }

  #isOther({ peer, peerProcess }: ClientSession): boolean {
    const type = parseEntity(peer)?.type
    return type !== 'osd' && type !== 'mds' && !(peerProcess && peerProcess === this.#env.processes?.self)
  }
}
