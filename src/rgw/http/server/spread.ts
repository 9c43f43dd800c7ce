// Spreads a gateway's connections over its threads. Only the first thread listens, so the port is as exclusive as any other. A connection
// goes to the thread that has the fewest, and can move again between two requests.
//
// Streams of small PUTs gather on the first thread instead. A thread's concurrent PUTs share one write to the bucket index, so spreading
// a few of them would only add work for the OSD.
import type { Socket } from 'node:net'
import type { Logger } from '../../../base/mod.ts'
import type { Timers } from '../../../env/mod.ts'
import type { KeyPair } from '../../../env/node/certificate-renewal.ts'
import { detachHandle, type SocketHandle, socketOf } from '../../../env/node/socket-transfer.ts'
import { threads } from '../../common/threads/mod.ts'
import { GATHERED } from '../../common/threads/tally.ts'
import type { RequestNotes } from '../request.ts'
import type { Exchange } from './connection.ts'

const SMALL_BYTES = 32 << 10
/** This many small PUTs in a row are a stream. */
const STREAM_PUTS = 16
/** With more connections, the batches are large enough on several threads. */
const GATHERED_MAX = 32
/** A handshake is expensive, so a thread keeps this many more encrypted connections than another. */
const TLS_EXCESS_MAX = 3

interface SpreadHost {
  readonly timers: Timers
  readonly log: Logger
  /** Serves a paused socket. @param pair the certificate for its handshake. */
  accept(socket: Socket, pair: KeyPair | undefined): void
}

export class Spread {
  /** In all, and by thread. A connection that is on its way counts for its receiver. */
  readonly #connections = threads.tally('connections')
  readonly #host: SpreadHost
  /** The number of small PUTs that each connection has sent since its last other request. */
  readonly #puts = new Map<Socket, number>()
  #gathered = 0
  #reconnecting: Socket | undefined

  constructor(host: SpreadHost) {
    this.#host = host
    threads.define('connection', (handle: SocketHandle, pair: KeyPair | undefined) => {
      host.accept(socketOf(handle), pair)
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
  beforeRequest(socket: Socket, { connection, reply }: Exchange): void {
    if (!connection.peer.secure || this.#reconnecting?.destroyed === false || this.#puts.has(socket)) return
    if (this.#of(threads.index) - this.#of(this.#emptiest()) <= TLS_EXCESS_MAX) return
    this.#reconnecting = socket
    reply.closes = true
  }

  afterRequest(socket: Socket, { connection, body }: Exchange, { operation }: RequestNotes): void {
    this.notePut(socket, operation === 'PutObject' && body.receivedBytes <= SMALL_BYTES && !socket.destroyed)
    if (connection.peer.secure || this.#placeOf(socket) === threads.index) return
    this.#host.timers.soon(() => {
      const thread = this.#placeOf(socket)
      if (thread !== threads.index && connection.isIdle && socket.writable && socket.writableLength === 0) this.#send(socket, thread)
    })
  }

  /** @param isSmallPut false for any other request, and when the socket closes. */
  notePut(socket: Socket, isSmallPut: boolean): void {
    if (isSmallPut) this.#puts.set(socket, (this.#puts.get(socket) ?? 0) + 1)
    else this.#puts.delete(socket)
    const gathered = threads.isFirst ? Math.min(this.#puts.size, GATHERED_MAX) : 0
    if (gathered !== this.#gathered) this.#connections.add(gathered - this.#gathered, GATHERED)
    this.#gathered = gathered
  }

  #of(thread: number): number {
    return this.#connections.get(String(thread))
  }
  #emptiest(): number {
    let best = 0
    for (let thread = 1; thread < threads.running; thread++) if (this.#of(thread) < this.#of(best)) best = thread
    return best
  }
  /** Returns the thread that should have one of this thread's connections. */
  #placeOf(socket: Socket): number {
    const puts = this.#puts.get(socket) ?? 0
    const gathers = threads.isFirst ? puts > 0 && this.#of(0) <= GATHERED_MAX : puts >= STREAM_PUTS && this.#of(0) < GATHERED_MAX
    if (gathers) return 0
    const emptiest = this.#emptiest()
    return this.#of(threads.index) - this.#of(emptiest) > 1 ? emptiest : threads.index
  }

  #send(socket: Socket, thread: number, pair?: KeyPair): void {
    const handle = detachHandle(socket)
    this.count(1, thread)
    try {
      threads.linkTo(thread).tell('connection', [handle, pair], handle)
    } catch (error) {
      this.count(-1, thread)
      handle.close()
      this.#host.log.warn({ err: String(error) }, 'cannot pass a connection to another thread')
    }
  }
}
