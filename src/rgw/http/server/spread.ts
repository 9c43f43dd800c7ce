// Spreads a gateway's connections evenly over its threads. Only the first thread listens, so the port is as exclusive as any other. A
// connection goes to the thread that has the fewest, and can move again between two requests.
import type { Socket } from 'node:net'
import type { Logger } from '../../../base/mod.ts'
import type { KeyPair } from '../../../env/node/certificate-renewal.ts'
import { detachHandle, type SocketHandle, socketOf } from '../../../env/node/socket-transfer.ts'
import { threads } from '../../common/threads/mod.ts'

/** Serves a paused socket. @param pair the certificate for its handshake. */
type Accept = (socket: Socket, pair: KeyPair | undefined) => void

export class Spread {
  /** In all, and by thread. A connection that is on its way counts for its receiver. */
  readonly #connections = threads.tally('connections')
  readonly #accept: Accept
  readonly #log: Logger

  constructor(accept: Accept, log: Logger) {
    this.#accept = accept
    this.#log = log
    threads.define('connection', (handle: SocketHandle, pair: KeyPair | undefined) => {
      accept(socketOf(handle), pair)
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

  #of(thread: number): number {
    return this.#connections.get(String(thread))
  }
  #emptiest(): number {
    let best = 0
    for (let thread = 1; thread < threads.running; thread++) if (this.#of(thread) < this.#of(best)) best = thread
    return best
  }

  /** How many more connections this thread has than the thread with the fewest. */
  get excess(): number {
    return threads.running === 1 ? 0 : this.#of(threads.index) - this.#of(this.#emptiest())
  }

  /** Gives a new connection to the thread that has the fewest. */
  assign(socket: Socket, pair?: KeyPair): void {
    const thread = this.#emptiest()
    if (thread === threads.index) this.#accept(socket, pair)
    else this.#send(socket, thread, pair)
  }

  /** Moves an idle connection away if that makes the spread more even. */
  shed(socket: Socket): void {
    const thread = this.#emptiest()
    if (thread !== threads.index && this.excess > 1) this.#send(socket, thread, undefined)
  }

  #send(socket: Socket, thread: number, pair: KeyPair | undefined): void {
    const handle = detachHandle(socket)
    this.count(1, thread)
    try {
      threads.linkTo(thread).tell('connection', [handle, pair], handle)
    } catch (error) {
      this.count(-1, thread)
      handle.close()
      this.#log.warn({ err: String(error) }, 'cannot pass a connection to another thread')
    }
  }
}
