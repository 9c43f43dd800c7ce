// Clients' sessions: who they are, what they hold, what was answered, and the messages that wait for the journal.
import { FULL_MDS_ACCESS } from '../../../base/mod.ts'
import type { Cap, Inode } from '../metadata/inode.ts'
import type { Request } from '../ops/request.ts'
import type { OutMessage } from '../runtime/effects.ts'

export interface CompletedRequest {
  readonly result: number
  readonly ino: number
  readonly created: boolean
  readonly snapid: number
}
interface QueuedMessage {
  readonly message: OutMessage
  /** Not before this event is durable. */
  readonly gate: number
  /** Tells only that something is durable: what comes after it need not wait for it. */
  readonly isAck: boolean
}

/** Requests of one client that may be under way; more end its session. */
export const REQUESTS_MAX = 4096
/** Changes of one client that are remembered for retries; a client that never says what it has settled loses the oldest. */
export const COMPLETED_MAX = 8192

/** The id of who will not ask again: an MDS makes the files again that lost clients had synced. */
export const NO_SESSION_ID = 0

export class Session {
  readonly id: number
  readonly peer: string
  readonly nonce: number
  radosAddr: string
  readonly metadata: Readonly<Record<string, string>>
  /** For `Env.processes`; '': not known. */
  readonly process: string
  /** Its connection stands, as far as is known. */
  isConnected = false
  /** The shell's name for its connection; 0: none now. */
  connection = 0
  /** 'reconnecting': known from the predecessor, and not heard from yet. */
  state: 'open' | 'reconnecting' | 'evicting' | 'closed' = 'open'
  readonly caps = new Map<number, Cap>()
  readonly completed = new Map<number, CompletedRequest>()
  /** Every tid below is settled at the client. */
  settled = 0
  readonly requests = new Map<number, Request>()
  /** Inodes whose byte-range and whole-file locks it holds or waits for. */
  readonly locked = new Set<Inode>()
  /** Monotonic ms. */
  renewedAt = 0
  /** What its client's key allows. */
  access = FULL_MDS_ACCESS
  recalledAt = 0
  #outbox: QueuedMessage[] = []

  constructor(who: Pick<Session, 'id' | 'peer' | 'nonce' | 'radosAddr' | 'metadata' | 'process'>) {
    this.id = who.id
    this.peer = who.peer
    this.nonce = who.nonce
    this.radosAddr = who.radosAddr
    this.metadata = who.metadata
    this.process = who.process
  }
  get key(): string {
    return sessionKey(this.peer, this.nonce)
  }
  /** Messages leave in order; each once what it tells is durable, acknowledgements aside. */
  queue(message: OutMessage, gate: number, isAck: boolean, isNews = false): void {
    this.#outbox.push({ message, gate, isAck })
    if (!isNews) this.isDue = true
  }
  /** What may leave now. */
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
  /** There is more than news that can wait for the next message or tick. */
  isDue = false
  /** Something that the client needs to go on waits for the journal. */
  isBlocked = false
  discard(): void {
    this.#outbox = []
  }
}

export const sessionKey = (peer: string, nonce: number): string => `${peer}/${nonce}`
export const sessionRecordKey = (id: number): string => `s${id.toString(16).padStart(13, '0')}`
export const completedKey = (id: number, tid: number): string =>
  `c${id.toString(16).padStart(13, '0')}.${tid.toString(16).padStart(14, '0')}`
