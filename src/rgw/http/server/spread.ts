// Spreads a gateway's connections over its threads. Only the first thread listens, so the port is as exclusive as any other. A connection
// goes to the thread that has the fewest, and can move again between two requests, to one of the threads that are in demand.
import type { Socket } from 'node:net'
import type { Logger } from '../../../base/mod.ts'
import type { Timers } from '../../../env/mod.ts'
import type { KeyPair } from '../../../env/node/certificate-renewal.ts'
import { detachHandle, type SocketHandle, socketOf } from '../../../env/node/socket-transfer.ts'
import { Demand } from '../../common/threads/demand.ts'
import { threads } from '../../common/threads/mod.ts'
import type { RequestNotes } from '../request.ts'
import type { Exchange } from './connection.ts'

/** A handshake is expensive, so a thread keeps this many more encrypted connections than another. */
const TLS_EXCESS_MAX = 3

interface SpreadHost {
  readonly timers: Timers
  readonly log: Logger
  /** Serves a paused socket. @param pair the certificate for its handshake. @param hasMoved another thread has served it before. */
  accept(socket: Socket, pair: KeyPair | undefined, hasMoved?: boolean): void
}

export class Spread {
  /** In all, and by thread. A connection that is on its way counts for its receiver. */
  readonly #connections = threads.tally('connections')
  readonly #host: SpreadHost
  readonly demand = threads.shared && new Demand(threads.shared)
  #reconnecting: Socket | undefined

  constructor(host: SpreadHost) {
    this.#host = host
    threads.define('connection', (handle: SocketHandle, pair: KeyPair | undefined, hasMoved: boolean) => {
      host.accept(socketOf(handle), pair, hasMoved)
      this.count(-1)
    })
  }

  get total(): number {
    return this.#connections.get()
  }
  count(change: number, thread = threads.index): void {
    this.#connections.add(change)
    this.#connections.add(change, String(thread))
  }

  /** Gives a new connection to a thread. */
  assign(socket: Socket, pair: KeyPair | undefined): void {
    const thread = this.#emptiest()
    if (thread === threads.index) this.#host.accept(socket, pair)
    else this.#send(socket, thread, pair)
  }

  /** The state of TLS cannot move to another thread, so such a client is asked to reconnect, one client at a time. */
  beforeRequest(socket: Socket, { connection, head, reply }: Exchange): void {
    if (head.length !== 0) this.demand?.begin(head.length === 'chunked' ? Number.POSITIVE_INFINITY : head.length)
    if (!connection.peer.secure || this.#reconnecting?.destroyed === false) return
    if (this.#of(threads.index) - this.#of(this.#emptiest()) <= TLS_EXCESS_MAX) return
    this.#reconnecting = socket
    reply.closes = true
  }

  afterRequest(socket: Socket, { connection, body }: Exchange, { operation, sentBytes = 0 }: RequestNotes): void {
    this.demand?.note(Math.max(body.receivedBytes, sentBytes), operation === 'PutObject')
    if (connection.peer.secure || this.#place() === threads.index) return
    this.#host.timers.soon(() => {
      const thread = this.#place()
      if (thread !== threads.index && connection.isIdle && socket.writable && socket.writableLength === 0)
        this.#send(socket, thread, undefined, true)
    })
  }

  #of(thread: number): number {
    return this.#connections.get(String(thread))
  }
  #emptiest(among = threads.running): number {
    let best = 0
    for (let thread = 1; thread < among; thread++) if (this.#of(thread) < this.#of(best)) best = thread
    return best
  }
  /** Returns the thread that should have one of this thread's connections. */
  #place(): number {
    const wanted = Math.min(threads.running, this.demand?.threads ?? 1)
    const emptiest = this.#emptiest(wanted)
    return threads.index >= wanted || this.#of(threads.index) - this.#of(emptiest) > 1 ? emptiest : threads.index
  }

  #send(socket: Socket, thread: number, pair: KeyPair | undefined, hasMoved = false): void {
    const handle = detachHandle(socket)
    this.count(1, thread)
    try {
      threads.linkTo(thread).tell('connection', [handle, pair, hasMoved], handle)
    } catch (error) {
      this.count(-1, thread)
      handle.close()
      this.#host.log.warn({ err: String(error) }, 'cannot pass a connection to another thread')
    }
  }
}
