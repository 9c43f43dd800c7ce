// A connection between two daemons of one process. It passes chunks by reference, so it needs no socket, copy or system call.
import { type Chunks, SepiolaError } from '../../base/mod.ts'
import type { Connection, Endpoint } from '../types.ts'

/** Calls back in a later turn. */
export type Soon = (callback: () => void) => void
/** How one end stopped writing. */
export type Finish = 'end' | 'reset'

/** The other end of a local connection, or its representative if that end is on another thread. */
export interface LocalPeer {
  /** The bytes that it has been given and has not read. */
  readonly unreadBytes: number
  receive(chunks: Chunks): void
  /** Nothing follows. It is called once. */
  receiveFinish(finish: Finish): void
  onDrain?: (() => void) | undefined
}

/** One end. Like a socket, it delivers in a later turn, and it delivers everything that the peer wrote before the peer closed. */
export class LocalConnection implements Connection, LocalPeer {
  readonly isLocal = true
  readonly remote: Endpoint
  onData: Connection['onData']
  onDrain: Connection['onDrain']
  onClose: Connection['onClose']
  unreadBytes = 0
  /** Resolves when this end has closed. */
  readonly closed: Promise<void>
  readonly #soon: Soon
  readonly #peer: LocalPeer
  readonly #closing = Promise.withResolvers<void>()
  #inbox: Uint8Array[] = []
  #peerFinish: Finish | undefined
  #hasFinished = false
  #isScheduled = false
  #isPaused = false
  #isClosed = false

  constructor(remote: Endpoint, soon: Soon, peerOf: (self: LocalConnection) => LocalPeer) {
    this.remote = remote
    this.closed = this.#closing.promise
    this.#soon = soon
    this.#peer = peerOf(this)
  }

  get bufferedBytes(): number {
    return this.#peer.unreadBytes
  }
  write(chunks: Chunks): void {
    if (!this.#hasFinished) this.#peer.receive(chunks)
  }
  pause(): void {
    this.#isPaused = true
  }
  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    this.#schedule()
  }
  end(): void {
    this.#finish('end')
  }
  destroy(error?: Error): void {
    this.#finish('reset')
    this.#close(error ?? new SepiolaError('ECONNRESET', 'the connection was cut'))
  }

  receive(chunks: Chunks): void {
    if (this.#isClosed) return
    for (const chunk of chunks) {
      this.#inbox.push(chunk)
      this.unreadBytes += chunk.byteLength
    }
    this.#schedule()
  }
  receiveFinish(finish: Finish): void {
    this.#peerFinish = finish
    this.#schedule()
  }

  #finish(finish: Finish): void {
    if (this.#hasFinished) return
    this.#hasFinished = true
    this.#peer.receiveFinish(finish)
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isClosed) return
    this.#isScheduled = true
    this.#soon(this.#deliver)
  }

  readonly #deliver = (): void => {
    this.#isScheduled = false
    const inbox = this.#inbox
    let taken = 0
    for (; taken < inbox.length && !this.#isPaused && !this.#isClosed; taken++) {
      const chunk = inbox[taken] as Uint8Array
      this.unreadBytes -= chunk.byteLength
      this.onData?.(chunk)
    }
    if (this.#isClosed) return
    this.#inbox = inbox.slice(taken)
    if (this.#inbox.length > 0) return
    if (taken > 0 && !this.#peerFinish) this.#peer.onDrain?.()
    if (this.#isPaused) return
    if (this.#peerFinish === 'reset') this.destroy(new SepiolaError('ECONNRESET', 'the peer reset the connection'))
    else if (this.#peerFinish === 'end') {
      this.end()
      this.#close(undefined)
    }
  }

  #close(error: Error | undefined): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#inbox = []
    this.unreadBytes = 0
    this.#closing.resolve()
    this.#soon(() => this.onClose?.(error))
  }
}
