// Outgoing messages to clients. They are sent at the end of a step, in order, once the event that each depends on is durable.
import { type pb, SessionOp } from '../../../../proto/mod.ts'
import type { Effect, OutMessage } from '../runtime/effects.ts'
import type { Session } from './session.ts'

/**
 * The maximum number of events by which a message may be ahead of the journal. A new MDS skips this many event and inode numbers after the
 * end of the journal, so that it never reuses a number that a client has seen.
 */
export const UNSAFE_EVENTS_MAX = 1024

export interface OutgoingHost {
  /** `seq` is the newest event, and `durable` is the newest event in the journal. */
  readonly seq: number
  readonly durable: number
  emit(effect: Effect): void
}

export class OutgoingMessages {
  readonly #host: OutgoingHost
  /** The sessions with queued messages. */
  readonly #sessions = new Set<Session>()
  /** The sessions of Ceph's clients that have unsafe requests, each with its newest such event. */
  readonly #unsafe = new Map<Session, number>()
  /** The newest event whose acknowledgement a client is waiting for. */
  #awaited = 0

  constructor(host: OutgoingHost) {
    this.#host = host
  }
  /** Queues a message until event `gate` is durable. With `isNews`, it may also wait for the next message or tick. */
  send(session: Session, message: OutMessage, gate: number, isNews = false): void {
    session.queue(message, Math.max(gate, this.#host.seq - UNSAFE_EVENTS_MAX), false, isNews)
    this.#sessions.add(session)
  }
  /** Queues an acknowledgement that event `gate` is durable. `isAwaited` means that the client is blocked on it. */
  acknowledge(session: Session, message: OutMessage, gate: number, isAwaited: boolean): void {
    session.queue(message, gate, true)
    this.#sessions.add(session)
    if (isAwaited) this.#awaited = Math.max(this.#awaited, gate)
  }
  /** Records an early reply to one of Ceph's clients, which expects to hear without asking when the request is safe. */
  noteUnsafe(session: Session, event: number): void {
    this.#unsafe.set(session, event)
  }
  /** Called when further events are durable. */
  journaled(): void {
    const { durable } = this.#host
    for (const [session, event] of this.#unsafe) {
      this.acknowledge(session, { type: 'ClientSession', body: { op: SessionOp.safe, seq: durable } }, 0, false)
      if (event <= durable) this.#unsafe.delete(session)
    }
  }
  /** Sends the messages that are due. @returns whether a client is waiting for the journal. */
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
