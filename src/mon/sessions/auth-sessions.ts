// Ends sessions whose key no longer counts: an entity that is removed, or whose key is replaced, loses its sessions as soon as that is committed, and
// one that shows its pending key has that from then on. Capabilities are looked up anew for each request. Such a session asks for nothing any more, but
// hears what is on its way to it first: whoever replaces its own key is told the new one, and nobody else.

import type { EntityName } from '../../base/mod.ts'
import type { TimerHandle, Timers } from '../../env/mod.ts'
import { type AuthServer, isFormOf } from '../../msg/mod.ts'
import type { ClientSession } from './client-session.ts'

type Lookup = AuthServer['lookupKey']
/** By way of a peon an answer comes a little after the commit. */
const CLOSE_DELAY_MS = 500

export class AuthSessions {
  readonly #lookup: Lookup
  readonly #onPendingUsed: (name: EntityName) => void
  readonly #timers: Timers
  readonly #end: (session: ClientSession) => void
  readonly #sessions = new Set<ClientSession>()
  readonly #ending = new Map<ClientSession, TimerHandle>()

  constructor(timers: Timers, lookup: Lookup, onPendingUsed: (name: EntityName) => void, end: (session: ClientSession) => void) {
    this.#timers = timers
    this.#lookup = lookup
    this.#end = end
    this.#onPendingUsed = onPendingUsed
  }

  opened(session: ClientSession): void {
    if (!session.peerSecret) return
    this.#sessions.add(session)
    const pending = this.#lookup(session.peer)?.pendingSecret
    if (isFormOf(pending, session.peerSecret)) this.#onPendingUsed(session.peer)
  }
  closed(session: ClientSession): void {
    this.#sessions.delete(session)
    this.#ending.get(session)?.cancel()
    this.#ending.delete(session)
  }
  /** Whether nothing that it says counts any more. */
  isEnding(session: ClientSession): boolean {
    return this.#ending.has(session)
  }
  /** Keys may have changed. */
  refresh(): void {
    for (const session of [...this.#sessions]) {
      const shown = session.peerSecret as Uint8Array
      const known = this.#lookup(session.peer)
      if (isFormOf(known?.secret, shown) || isFormOf(known?.pendingSecret, shown)) continue
      this.#sessions.delete(session)
      const end = (): void => {
        this.#ending.delete(session)
        this.#end(session)
      }
      this.#ending.set(session, this.#timers.after(CLOSE_DELAY_MS, end))
    }
  }
}
