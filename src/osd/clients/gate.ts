// Bounds what clients have in flight: messages per session, bytes per OSD. Beyond that a session is not read any more until there is room;
// the few messages that still come wait here.
import { type Options, OsdCaps, parseEntity } from '../../base/mod.ts'
import type { Timers } from '../../env/mod.ts'
import type { Session } from '../../msg/types.ts'
import { type Caller, callerOf } from '../ops/caller.ts'

/** A paused session may deliver what it had read already; more than this is not that. */
const WAITING_MESSAGES_MAX = 8192

export interface ClientSession {
  readonly caps: OsdCaps
  readonly caller: Caller
  /** Another daemon, and no client. */
  readonly isOsd: boolean
  /** It may do everything everywhere. */
  readonly mayAll: boolean
  inFlight: number
  waiting: number
}

interface QueuedMessage {
  readonly session: Session
  readonly bytes: number
  readonly begin: (done: () => void) => void
}

export class ClientGate {
  readonly #options: Options
  readonly #timers: Pick<Timers, 'soon'>
  #bytes = 0
  #isAdmitting = false
  readonly #held = new Map<Session, QueuedMessage[]>()

  constructor(options: Options, timers: Pick<Timers, 'soon'>) {
    this.#timers = timers
    this.#options = options
  }

  of(session: Session): ClientSession {
    const known = session.context as ClientSession | undefined
    if (known) return known
    const caps = new OsdCaps(session.peerCaps['osd'] ?? '')
    const caller = callerOf(session)
    const isOsd = parseEntity(session.peer)?.type === 'osd'
    const fresh: ClientSession = { caps, caller, isOsd, mayAll: caps.allowsAll(caller.instance.host), inFlight: 0, waiting: 0 }
    session.context = fresh
    return fresh
  }

  /** Calls `begin` now or when there is room; what it gets must be called when the message has been answered. */
  enter(session: Session, bytes: number, begin: (done: () => void) => void): void {
    const client = this.of(session)
    const queue = this.#held.get(session)
    if (!queue && this.#fits(client, bytes)) {
      this.#begin({ session, bytes, begin })
      return
    }
    if (client.waiting >= WAITING_MESSAGES_MAX) {
      session.close()
      this.forget(session)
      return
    }
    client.waiting++
    if (queue) queue.push({ session, bytes, begin })
    else {
      this.#held.set(session, [{ session, bytes, begin }])
      session.pause()
    }
  }
  forget(session: Session): void {
    this.#held.delete(session)
  }

  #fits(client: ClientSession, bytes: number): boolean {
    if (client.inFlight >= this.#options.get('osd_client_message_cap')) return false
    return this.#bytes === 0 || this.#bytes + bytes <= this.#options.get('osd_client_message_size_cap_bytes')
  }
  #begin(held: QueuedMessage): void {
    const client = this.of(held.session)
    client.inFlight++
    this.#bytes += held.bytes
    let finished = false
    held.begin(() => {
      if (finished) return
      finished = true
      client.inFlight--
      this.#bytes -= held.bytes
      if (this.#held.size > 0 && !this.#isAdmitting) this.#admit()
    })
  }
  /**
   * In a turn of its own: the answer that made room may come from the middle of a queue of earlier messages, which the next must not overtake.
   * A message that is answered at once makes room for the next in this loop.
   */
  #admit(): void {
    this.#isAdmitting = true
    this.#timers.soon(() => {
      try {
        while (this.#admitSome());
      } finally {
        this.#isAdmitting = false
      }
    })
  }
  #admitSome(): boolean {
    let hasBegun = false
    for (const [session, queue] of this.#held) {
      const client = this.of(session)
      while (queue.length > 0 && this.#fits(client, (queue[0] as QueuedMessage).bytes)) {
        client.waiting--
        hasBegun = true
        this.#begin(queue.shift() as QueuedMessage)
      }
      if (queue.length > 0) continue
      this.#held.delete(session)
      if (!session.closed) session.resume()
    }
    return hasBegun
  }
}
