// Key tracking for client sessions. When an entity is removed or its key is replaced, its sessions are closed as soon as that is committed.
// When an entity authenticates with its pending key, that key is promoted. Capabilities are looked up for each request.
// A closing session can send no further requests, but it still receives replies in flight. A client that rotates its own key therefore
// receives the new key, and other holders of the old key do not.

import type { EntityName } from '../../base/mod.ts'
import type { TimerHandle, Timers } from '../../env/mod.ts'
import { type AuthServer, isFormOf } from '../../msg/mod.ts'
import type { ClientSession } from './client-session.ts'

type Lookup = AuthServer['lookupKey']
/** The delay before a session is closed. A reply that passes through a peon arrives shortly after the commit. */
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
  /** Returns true if the session is about to be closed, so that its messages must be ignored. */
  isEnding(session: ClientSession): boolean {
    return this.#ending.has(session)
  }
  /** Rechecks every session after keys may have changed. */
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
