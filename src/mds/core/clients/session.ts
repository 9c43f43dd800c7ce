// A client session: the client's identity, its caps, its completed requests, and the messages that wait for the journal.
import type { pb } from '../../../../proto/mod.ts'
import { FULL_MDS_ACCESS } from '../../../base/mod.ts'
import type { MdsError } from '../metadata/errors.ts'
import type { Cap, Inode } from '../metadata/inode.ts'
import type { CephClient, RequestMessage } from '../runtime/ceph-messages.ts'
import type { OutMessage } from '../runtime/effects.ts'

export interface CompletedRequest {
  readonly result: number
  readonly ino: number
  readonly created: boolean
  readonly snapid: number
}
/** An unanswered request, as sessions and locks see it. */
export interface PendingRequest {
  readonly session: Session
  readonly msg: RequestMessage
  readonly ticket: number
  /** The monotonic time of its arrival. */
  readonly sinceMs: number
  reply(body: pb.ClientReply.$Properties): void
  fail(error: MdsError): void
  /** Finishes the request without a reply. */
  settle(): void
}

interface QueuedMessage {
  readonly message: OutMessage
  /** The message must not be sent before this event is durable. */
  readonly gate: number
  /** The message only acknowledges durability, so later messages may overtake it. */
  readonly isAck: boolean
}

/** The maximum number of requests in flight per client. A client that exceeds it is evicted. */
export const REQUESTS_MAX = 4096
/**
 * The maximum number of completed requests remembered per client for retries. If a client never advances its oldest tid, the oldest entries
 * are dropped.
 */
export const COMPLETED_MAX = 8192

/** The session id under which the MDS re-creates files that lost clients had synced. No client retries these requests. */
export const NO_SESSION_ID = 0

export class Session {
  readonly id: number
  readonly peer: string
  readonly nonce: number
  radosAddr: string
  readonly metadata: Readonly<Record<string, string>>
  /** The client's process identity for `Env.processes`, or '' if unknown. */
  readonly process: string
  /** Present if the client is one of Ceph's. */
  readonly ceph: CephClient | undefined
  /** Whether the client's connection is believed to be up. */
  isConnected = false
  /** The daemon's id for the connection, or 0 if there is none. */
  connection = 0
  /** 'reconnecting' means that the session was loaded from the table and its client has not reconnected yet. */
  state: 'open' | 'reconnecting' | 'evicting' | 'closed' = 'open'
  readonly caps = new Map<number, Cap>()
  readonly completed = new Map<number, CompletedRequest>()
  /** The client will not retry any tid below this value. */
  settled = 0
  readonly requests = new Map<number, PendingRequest>()
  /** The inodes on which the client holds or waits for file locks. */
  readonly locked = new Set<Inode>()
  /** The monotonic time of the last renewal, in milliseconds. */
  renewedAt = 0
  /** The session timeout that the client was told or has asked for. The file system's timeout applies if it is longer. */
  timeoutMs = 0
  /** The monotonic time until which the client may use its caches without hearing from the MDS. */
  cachesValidUntil = Number.NEGATIVE_INFINITY
  /** The tid of the last flush that a previous MDS journaled for one of Ceph's clients. */
  flushedBefore = 0
  /** The access that the client's key allows. */
  access = FULL_MDS_ACCESS
  /** The `mds` caps from which `access` was derived. */
  keyCaps = ''
  recalledAt = 0
  #outbox: QueuedMessage[] = []

  constructor(who: Pick<Session, 'id' | 'peer' | 'nonce' | 'radosAddr' | 'metadata' | 'process'> & Partial<Pick<Session, 'ceph'>>) {
    this.id = who.id
    this.peer = who.peer
    this.nonce = who.nonce
    this.radosAddr = who.radosAddr
    this.metadata = who.metadata
    this.process = who.process
    this.ceph = who.ceph
  }
  get key(): string {
    return sessionKey(this.peer, this.nonce)
  }
  /** Queues a message. Messages are sent in order, each once event `gate` is durable. Acknowledgements are exempt from the ordering. */
  queue(message: OutMessage, gate: number, isAck: boolean, isNews = false): void {
    this.#outbox.push({ message, gate, isAck })
    if (!isNews) this.isDue = true
  }
  /** Removes and returns the messages that may be sent now. */
  take(durable: number): OutMessage[] {
    const due: OutMessage[] = []
    const left: QueuedMessage[] = []
    let isBlocked = false
    for (const outgoing of this.#outbox) {
      if (outgoing.gate <= durable && (outgoing.isAck || !isBlocked)) due.push(outgoing.message)
      else {
        left.push(outgoing)
        isBlocked ||= !outgoing.isAck
      }
    }
    this.#outbox = left
    this.isDue = left.length > 0
    this.isBlocked = isBlocked
    return due
  }
  get isEmpty(): boolean {
    return this.#outbox.length === 0
  }
  /** Whether the queue has a message that should not wait for the next message or tick. */
  isDue = false
  /** Whether a message that the client needs is waiting for the journal. */
  isBlocked = false
  /** Finishes the unanswered requests without running or answering them. */
  dropRequests(): void {
    for (const request of this.requests.values()) request.settle()
  }
  discard(): void {
    this.#outbox = []
  }
}

export const sessionKey = (peer: string, nonce: number): string => `${peer}/${nonce}`
export const sessionRecordKey = (id: number): string => `s${id.toString(16).padStart(13, '0')}`
export const flushedKey = (id: number): string => `f${id.toString(16).padStart(13, '0')}`
export const completedKey = (id: number, tid: number): string =>
  `c${id.toString(16).padStart(13, '0')}.${tid.toString(16).padStart(14, '0')}`
