// Clients' sessions with this OSD, one to each instance of a client: a new one ends the one before, so that nothing late comes over that.
import type { Session } from '../../msg/types.ts'

const keyOf = ({ peer, peerNonce }: Session): string => `${peer}/${peerNonce}`

export class ClientSessions {
  readonly #sessions = new Map<string, Session>()

  has(peer: string): boolean {
    return [...this.#sessions.values()].some((session) => session.peer === peer)
  }
  /** @returns the instance's earlier session, which is to be closed. */
  begun(session: Session): Session | undefined {
    const earlier = this.#sessions.get(keyOf(session))
    this.#sessions.set(keyOf(session), session)
    return earlier === session ? undefined : earlier
  }
  /** @returns whether it was the one that its client had: there is no newer one. */
  ended(session: Session): boolean {
    if (this.#sessions.get(keyOf(session)) !== session) return false
    return this.#sessions.delete(keyOf(session))
  }
}
