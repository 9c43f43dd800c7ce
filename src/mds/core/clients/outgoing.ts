// Messages to clients: they leave at the end of a step, in order, each once what it tells is in the journal.
import type { pb } from '../../../../proto/mod.ts'
import type { Effect, OutMessage } from '../runtime/effects.ts'
import type { Session } from './session.ts'

/**
 * Nobody is told of an event so far ahead of the journal's end. A new MDS counts events and inodes from as far behind its predecessor's journal, so that none
 * of their numbers comes again with another meaning.
 */
export const UNSAFE_EVENTS_MAX = 1024

export interface OutgoingHost {
  /** The newest event, and the newest that is in the journal. */
  readonly seq: number
  readonly durable: number
  emit(effect: Effect): void
}

export class Outgoing {
  readonly #host: OutgoingHost
  /** Those with something to say. */
  readonly #sessions = new Set<Session>()
  /** Acknowledgements wait for events up to this one. */
  #awaited = 0

  constructor(host: OutgoingHost) {
    this.#host = host
  }
  /** `gate`: the event that it tells of; `isNews`: it can wait for the next message, or tick. */
  send(session: Session, message: OutMessage, gate: number, isNews = false): void {
    session.queue(message, Math.max(gate, this.#host.seq - UNSAFE_EVENTS_MAX), false, isNews)
    this.#sessions.add(session)
  }
  /** Tells a client that something is in the journal; with `isAwaited` it waits for that. */
  acknowledge(session: Session, message: OutMessage, gate: number, isAwaited: boolean): void {
    session.queue(message, gate, true)
    this.#sessions.add(session)
    if (isAwaited) this.#awaited = Math.max(this.#awaited, gate)
  }
  /** @returns whether somebody waits for the journal. */
  flush(isTick: boolean): boolean {
    const { durable } = this.#host
    let isBlocked = false
    for (const session of this.#sessions) {
      if (session.connection === 0) this.#sessions.delete(session)
      if (session.connection === 0 || !(session.isDue || isTick)) continue
      for (const message of session.take(durable)) {
        if (message.type === 'ClientReply') (message.body as pb.ClientReply.$Properties).safe = durable
        this.#host.emit({ type: 'send', connection: session.connection, message })
      }
      if (session.isEmpty) this.#sessions.delete(session)
      isBlocked ||= session.isBlocked
    }
    return isBlocked || this.#awaited > durable
  }
}
