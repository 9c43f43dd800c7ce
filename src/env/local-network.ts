// Local connections between the daemons of one process. They pass chunks by reference, so they need no socket, copy or system call.
import { type Chunks, SepiolaError } from '../base/mod.ts'
import type { Connection, Endpoint, Listener, Network } from './types.ts'

/** Calls back in a later turn. */
type Soon = (callback: () => void) => void

/** One end of a local connection. Like a socket, it delivers in a later turn, and delivers what was written before the peer closed. */
class LocalConnection implements Connection {
  readonly isLocal = true
  readonly remote: Endpoint
  onData: Connection['onData']
  onDrain: Connection['onDrain']
  onClose: Connection['onClose']
  bufferedBytes = 0
  readonly #soon: Soon
  readonly #onClosed: ((connection: LocalConnection) => void) | undefined
  #peer: LocalConnection = this
  /** The chunks that this end has not received yet. */
  #inbox: Uint8Array[] = []
  #isScheduled = false
  #isPaused = false
  /** How this end stopped writing. */
  #finish: 'end' | 'reset' | undefined
  #isClosed = false

  private constructor(remote: Endpoint, soon: Soon, onClosed?: (connection: LocalConnection) => void) {
    this.remote = remote
    this.#soon = soon
    this.#onClosed = onClosed
  }

  /** @param onClosed is called when the accepted end closes. */
  static pair(to: Endpoint, soon: Soon, onClosed: (accepted: LocalConnection) => void): Record<'outgoing' | 'accepted', LocalConnection> {
    const outgoing = new LocalConnection(to, soon)
    const accepted = new LocalConnection({ host: to.host, port: 0 }, soon, onClosed)
    outgoing.#peer = accepted
    accepted.#peer = outgoing
    return { outgoing, accepted }
  }

  write(chunks: Chunks, sent?: () => void): void {
    if (sent) throw new SepiolaError('EINVAL', 'a local connection never returns its chunks')
    const peer = this.#peer
    if (this.#finish || peer.#isClosed) return
    for (const chunk of chunks) {
      peer.#inbox.push(chunk)
      this.bufferedBytes += chunk.byteLength
    }
    peer.#schedule()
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
    this.#finish ??= 'end'
    this.#peer.#schedule()
  }
  destroy(error?: Error): void {
    this.#finish ??= 'reset'
    this.#close(error ?? new SepiolaError('ECONNRESET', 'the connection was cut'))
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isClosed) return
    this.#isScheduled = true
    this.#soon(this.#receive)
  }

  readonly #receive = (): void => {
    this.#isScheduled = false
    const peer = this.#peer
    const inbox = this.#inbox
    let taken = 0
    for (; taken < inbox.length && !this.#isPaused && !this.#isClosed; taken++) {
      const chunk = inbox[taken] as Uint8Array
      peer.bufferedBytes -= chunk.byteLength
      this.onData?.(chunk)
    }
    if (this.#isClosed) return
    this.#inbox = inbox.slice(taken)
    if (this.#inbox.length > 0 || this.#isPaused) return
    if (peer.#finish === 'reset') this.destroy(new SepiolaError('ECONNRESET', 'the peer reset the connection'))
    else if (peer.#finish === 'end') {
      this.#finish ??= 'end'
      this.#close(undefined)
    } else if (taken > 0) peer.onDrain?.()
  }

  #close(error: Error | undefined): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#inbox = []
    this.#peer.bufferedBytes = 0
    this.#peer.#schedule()
    this.#onClosed?.(this)
    this.#soon(() => this.onClose?.(error))
  }
}

interface LocalListener {
  readonly onConnection: (connection: Connection) => void
  readonly accepted: Set<LocalConnection>
}

const keyOf = ({ host, port }: Endpoint): string => `${port} ${host}`

/**
 * Wraps a network that several daemons share. A connection that may be local, and whose address is exactly that of one of their listeners,
 * does not use the network. The listeners still accept connections from the network.
 */
export function withLocalConnections(network: Network, soon: Soon): Network {
  const listeners = new Map<string, LocalListener>()
  return {
    async listen(at, onConnection): Promise<Listener> {
      const listener = await network.listen(at, onConnection)
      const key = keyOf(listener.endpoint)
      const local: LocalListener = { onConnection, accepted: new Set() }
      listeners.set(key, local)
      return {
        endpoint: listener.endpoint,
        close(): Promise<void> {
          if (listeners.get(key) === local) listeners.delete(key)
          for (const connection of [...local.accepted]) connection.destroy()
          return listener.close()
        },
      }
    },
    async connect(to, options): Promise<Connection> {
      const local = options?.mayBeLocal ? listeners.get(keyOf(to)) : undefined
      if (!local) return network.connect(to, options)
      const { outgoing, accepted } = LocalConnection.pair(to, soon, (closed) => local.accepted.delete(closed))
      local.accepted.add(accepted)
      local.onConnection(accepted)
      return outgoing
    },
  }
}
