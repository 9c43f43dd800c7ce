// The client throttle. It limits in-flight messages per session and in-flight bytes per OSD. Above a limit, the OSD stops reading the
// session until capacity is available, and queues the few messages that still arrive.
import { type Options, OsdCaps, parseEntity } from '../../base/mod.ts'
import type { Timers } from '../../env/mod.ts'
import type { Session } from '../../msg/types.ts'
import { type Caller, callerOf } from '../ops/caller.ts'

/** A paused session may still deliver the messages that it has already read. A session that exceeds this limit is closed. */
const WAITING_MESSAGES_MAX = 8192

export interface ClientSession {
  readonly caps: OsdCaps
  readonly caller: Caller
  /** Whether the peer is another OSD rather than a client. */
  readonly isOsd: boolean
  /** Whether the client has full access to all pools. */
  readonly mayAll: boolean
  /** Loans take space outside all quotas, so they need the right to read and write every pool. */
  readonly mayBorrow: boolean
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
    const mayBorrow = caps.allows({ pool: '', namespace: '', read: true, write: true, host: caller.instance.host })
    const fresh: ClientSession = { caps, caller, isOsd, mayBorrow, mayAll: caps.allowsAll(caller.instance.host), inFlight: 0, waiting: 0 }
    session.context = fresh
    return fresh
  }

  /** Calls `begin` immediately or when capacity is available. Its `done` argument must be called after the reply has been sent. */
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
   * Admits queued messages in a separate event-loop turn. The reply that freed capacity may come from the middle of a queue of earlier
   * messages, and the next message must not overtake those. A message that completes synchronously frees capacity for the next one in this
   * loop.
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
