// Moves TCP connections between threads. Node transfers a socket only before its first byte, so this transfers the socket's handle.
import { Socket } from 'node:net'
import { thisRuntime } from './runtime.ts'
import { thisSystem } from './system.ts'

/** It can be in the transfer list of a message. */
export interface SocketHandle {
  readStop(): void
  close(): void
}

/** Node 22 and the early releases of Node 24 cannot. */
export const canTransferSockets = (): boolean =>
  thisRuntime.name === 'Node' &&
  thisSystem !== 'windows' &&
  Object.getOwnPropertySymbols(Socket.prototype).some(({ description }) => description === 'messaging_transfer_symbol')

/** Destroys an unencrypted socket that has nothing buffered, but leaves its connection open. */
export function detachHandle(socket: Socket): SocketHandle {
  const owner = socket as unknown as { _handle: SocketHandle | null }
  const handle = owner._handle as SocketHandle
  handle.readStop()
  owner._handle = null
  socket.destroy()
  return handle
}

/** Returns a paused socket. */
export const socketOf = (handle: SocketHandle): Socket =>
  new Socket({ handle, pauseOnCreate: true, readable: true, writable: true } as never)
