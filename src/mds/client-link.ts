// The interface between an MDS daemon and one client, whichever protocol the client speaks.
import type { ClientMessage, Connection, OutMessage } from './core/runtime/effects.ts'

/** The way from the daemon to a client. */
export interface ClientLink {
  send(message: OutMessage): void
  /** The daemon has dropped the connection, and sends nothing more. */
  close(): void
}

/** The way from a client to the daemon. */
export interface ClientGate {
  /** Registers a client, and assigns the id of its connection. */
  connect(peer: Omit<Connection, 'id'>, link: ClientLink): Connection
  receive(connection: Connection, message: ClientMessage): void
  /** The connection is interrupted, and may or may not continue. */
  interrupted(connection: Connection): void
  /** The connection has ended. `isLast` means that the client announced the exit of its process. */
  gone(connection: Connection, isLast?: boolean): void
}
