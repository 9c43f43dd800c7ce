// The network that the daemons of one process share. Connections between them are local, and all others use the underlying network.
// A daemon that listens on all addresses (`ms_bind_all_addresses`) is reached over TCP.
import type { Connection, Endpoint, Listener, Network } from '../types.ts'
import { LocalConnection, type LocalPeer, type Soon } from './connection.ts'

interface LocalListener {
  readonly onConnection: (connection: Connection) => void
  readonly accepted: Set<LocalConnection>
}

const keyOf = ({ host, port }: Endpoint): string => `${port} ${host}`

/** A connection is local if its caller allows that, and if its address is exactly the address of one of the listeners. */
export class LocalNetwork implements Network {
  readonly #network: Network
  readonly #soon: Soon
  readonly #listeners = new Map<string, LocalListener>()

  constructor(network: Network, soon: Soon) {
    this.#network = network
    this.#soon = soon
  }

  readonly listen: Network['listen'] = async (at, onConnection): Promise<Listener> => {
    const listener = await this.#network.listen(at, onConnection)
    const key = keyOf(listener.endpoint)
    const local: LocalListener = { onConnection, accepted: new Set() }
    this.#listeners.set(key, local)
    return {
      endpoint: listener.endpoint,
      close: () => {
        if (this.#listeners.get(key) === local) this.#listeners.delete(key)
        for (const connection of local.accepted) connection.destroy()
        return listener.close()
      },
    }
  }

  readonly connect: Network['connect'] = async (to, options) => {
    let outgoing: LocalConnection | undefined
    if (options?.mayBeLocal) this.accept(to, (accepted) => (outgoing = new LocalConnection(to, this.#soon, () => accepted)))
    return outgoing ?? this.#network.connect(to, options)
  }

  /** Gives a new connection to the listener at an address. @returns the accepted end, or undefined if there is no such listener. */
  accept(at: Endpoint, peerOf: (accepted: LocalConnection) => LocalPeer): LocalConnection | undefined {
    const listener = this.#listeners.get(keyOf(at))
    if (!listener) return undefined
    const accepted = new LocalConnection({ host: at.host, port: 0 }, this.#soon, peerOf)
    listener.accepted.add(accepted)
    void accepted.closed.then(() => listener.accepted.delete(accepted))
    listener.onConnection(accepted)
    return accepted
  }
}
