// Spreads a gateway's connections over its threads. Only the first thread listens, so the port is as exclusive as any other. A connection
// goes to the thread that has the fewest active connections, and can move again between two requests, to a thread that is in demand.

import type { Socket } from 'node:net'
import { ChurnMap, type Logger } from '../../../base/mod.ts'
import type { TimerHandle, Timers } from '../../../env/mod.ts'
import type { KeyPair } from '../../../env/node/certificate-renewal.ts'
import { detachHandle, type SocketHandle, socketOf } from '../../../env/node/socket-transfer.ts'
import { Demand, FIRST_THREAD, type ThreadRange } from '../../common/threads/demand.ts'
import type { Tally, Threads } from '../../common/threads/mod.ts'
import type { RequestNotes } from '../notes.ts'
import type { Exchange } from './connection.ts'

/** A handshake is expensive, so a thread keeps this many more encrypted connections than another. */
const TLS_EXCESS_MAX = 3
/** The OSD's work for a connection, as a share of the gateway's work for it. */
const OSD_SHARE = 1 / 2
/** A connection stays active for one or two of these periods after a request. */
const ACTIVE_MS = 1000

interface SpreadHost {
  readonly threads: Threads
  readonly timers: Timers
  readonly log: Logger
  /** Serves a paused socket. @param pair the certificate for its handshake. @param hasMoved another thread has served it before. */
  accept(socket: Socket, pair: KeyPair | undefined, hasMoved?: boolean): void
}

export class Spread {
  /** In all, and by thread. A connection that is on its way counts for its receiver. */
  readonly #connections: Tally
  /** The same for active connections. An idle connection in a client's pool must not push busy connections off its thread. */
  readonly #load: Tally
  /** This thread's active connections, each with the periods that it has left. */
  readonly #active = new ChurnMap<Socket, number>()
  #timer: TimerHandle | undefined
  readonly #host: SpreadHost
  readonly demand: Demand | undefined
  /** The connections that close after their current request. */
  #leaving: Socket[] = []
  readonly #threads: Threads

  constructor(host: SpreadHost) {
    const { threads } = host
    this.#threads = threads
    this.#connections = threads.tally('connections')
    this.#load = threads.tally('active')
    this.demand = threads.shared && new Demand(threads.shared)
    this.#host = host
    threads.define('connection', (handle: SocketHandle, pair: KeyPair | undefined, hasMoved: boolean) => {
      host.accept(socketOf(handle), pair, hasMoved)
      this.#countInTransit(-1)
    })
  }

  get total(): number {
    return this.#connections.get()
  }

  count(change: number, thread = this.#threads.index): void {
    this.#connections.add(change)
    this.#connections.add(change, String(thread))
  }
  #countInTransit(change: number, thread = this.#threads.index): void {
    this.count(change, thread)
    this.#countActive(change, thread)
  }
  #countActive(change: number, thread = this.#threads.index): void {
    this.#load.add(change)
    this.#load.add(change, String(thread))
  }

  /** Counts a connection as active, from the end of its handshake. */
  activate(socket: Socket, periods = 2): void {
    if (!this.#threads.shared || socket.destroyed) return
    if (this.#active.get(socket) === undefined) this.#countActive(1)
    this.#active.set(socket, periods)
    this.#timer ??= this.#host.timers.every(ACTIVE_MS, () => this.#age())
  }
  deactivate(socket: Socket): void {
    if (this.#active.delete(socket)) this.#countActive(-1)
    if (this.#active.size > 0) return
    this.#timer?.cancel()
    this.#timer = undefined
  }
  #age(): void {
    for (const [socket, periods] of [...this.#active]) {
      if (periods > 1) this.#active.set(socket, periods - 1)
      else this.deactivate(socket)
    }
  }

  /** Gives a new connection to a thread. */
  assign(socket: Socket, pair: KeyPair | undefined): void {
    const thread = this.#emptiest(pair ? this.#wanted(this.total + 1) : (this.demand?.forNew(this.#threads.running) ?? FIRST_THREAD))
    if (thread === this.#threads.index) this.#host.accept(socket, pair)
    else this.#send(socket, thread, pair)
  }

  /** The state of TLS cannot move to another thread, so such a client is asked to reconnect. */
  beforeRequest(socket: Socket, { connection, head, reply }: Exchange): void {
    this.activate(socket, Number.POSITIVE_INFINITY)
    if (head.length !== 0) this.demand?.begin(head.length === 'chunked' ? Number.POSITIVE_INFINITY : head.length)
    if (!connection.peer.secure) return
    this.#leaving = this.#leaving.filter(({ destroyed }) => !destroyed)
    const wanted = this.#wanted(Math.max(1, this.#load.get()))
    // A connection that leaves lowers this thread's load, and raises that of another.
    const excess = this.#excessOver(this.#emptiest(wanted)) - 2 * this.#leaving.length
    if (this.#threads.index >= wanted.start && excess <= TLS_EXCESS_MAX) return
    this.#leaving.push(socket)
    reply.closes = true
  }

  afterRequest(socket: Socket, { connection, body }: Exchange, { operation, sentBytes = 0 }: RequestNotes): void {
    this.activate(socket)
    this.demand?.note(Math.max(body.receivedBytes, sentBytes), operation === 'PutObject')
    if (connection.peer.secure || this.#place() === this.#threads.index) return
    this.#host.timers.soon(() => {
      const thread = this.#place()
      if (thread !== this.#threads.index && connection.isIdle && socket.writable && socket.writableLength === 0)
        this.#send(socket, thread, undefined, true)
    })
  }

  #of(thread: number): number {
    const osdLoad = thread === 0 && this.#threads.shared?.hasOsdOnFirst ? OSD_SHARE * Math.max(1, this.#load.get()) : 0
    return this.#load.get(String(thread)) + osdLoad
  }
  #excessOver(thread: number): number {
    return this.#of(this.#threads.index) - this.#of(thread)
  }
  #wanted(clients?: number): ThreadRange {
    return this.demand?.among(this.#threads.running, clients) ?? FIRST_THREAD
  }
  #emptiest({ start, end }: ThreadRange): number {
    const open = (thread: number): number => this.#connections.get(String(thread))
    let best = start
    for (let thread = start + 1; thread < end; thread++)
      if ((this.#of(thread) - this.#of(best) || open(thread) - open(best)) < 0) best = thread
    return best
  }
  /** Returns the thread that should have one of this thread's connections. */
  #place(): number {
    const { index } = this.#threads
    const wanted = this.#wanted()
    const emptiest = this.#emptiest(wanted)
    return index < wanted.start || index >= wanted.end || this.#excessOver(emptiest) > 1 ? emptiest : index
  }

  #send(socket: Socket, thread: number, pair: KeyPair | undefined, hasMoved = false): void {
    const handle = detachHandle(socket)
    this.deactivate(socket)
    this.#countInTransit(1, thread)
    try {
      this.#threads.tell(thread, 'connection', [handle, pair, hasMoved], handle)
    } catch (error) {
      this.#countInTransit(-1, thread)
      handle.close()
      this.#host.log.warn({ err: String(error) }, 'cannot pass a connection to another thread')
    }
  }
}
