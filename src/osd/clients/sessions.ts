// Client sessions, one per client instance. A new session closes the previous one, so that no delayed message can arrive through it.
import type { Session } from '../../msg/types.ts'

const keyOf = ({ peer, peerNonce }: Session): string => `${peer}/${peerNonce}`

export class ClientSessions {
  readonly #sessions = new Map<string, Session>()

  has(peer: string): boolean {
    return [...this.#sessions.values()].some((session) => session.peer === peer)
  }
  /** @returns the instance's previous session, which the caller must close. */
  begun(session: Session): Session | undefined {
    const earlier = this.#sessions.get(keyOf(session))
    this.#sessions.set(keyOf(session), session)
    return earlier === session ? undefined : earlier
  }
  /** @returns whether this was the client's current session. */
  ended(session: Session): boolean {
    if (this.#sessions.get(keyOf(session)) !== session) return false
    return this.#sessions.delete(keyOf(session))
  }
}
