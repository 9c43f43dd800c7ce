// Local connections from a worker thread to the daemons on the main thread, over one message port. Large buffers are transferred, not copied.
// The port has no flow control. The gateway's memory budget and the objecter's limits bound what is in flight.
import { clearTimeout, setImmediate, setTimeout } from 'node:timers'
import type { MessagePort } from 'node:worker_threads'
import {
  addSpare,
  allocateBytes,
  arenaOf,
  type Chunks,
  isShared,
  markExclusive,
  POOLED_BYTES_MIN,
  releaseBuffer,
  takeAnySpare,
} from '../../base/mod.ts'
import { connectTimeoutError } from '../connect-timeout.ts'
import { type Finish, LocalConnection, type LocalPeer } from '../local/connection.ts'
import type { LocalNetwork } from '../local/network.ts'
import type { Endpoint, Network } from '../types.ts'
import { CONNECT_TIMEOUT_MS } from './network.ts'

/** Data is the only frequent message, and is a flat list because that is the fastest to clone. Bare buffers in it are spares. */
type BridgeMessage =
  | readonly [id: number, ...(Uint8Array | ArrayBuffer)[]]
  | { readonly id: number; readonly open: Endpoint }
  | { readonly id: number; readonly isAccepted: boolean }
  | { readonly id: number; readonly finish: Finish }
type ControlMessage = Exclude<BridgeMessage, readonly unknown[]>

/** Returns a chunk's bytes in a buffer that holds nothing else of value. Slabs are shared, and arenas cannot be transferred. */
function transferable(chunk: Uint8Array): Uint8Array {
  if (chunk.buffer.byteLength < POOLED_BYTES_MIN) return new Uint8Array(chunk)
  if (isShared(chunk) || !arenaOf(chunk)) return chunk
  const copy = allocateBytes(chunk.byteLength)
  copy.set(chunk)
  releaseBuffer(markExclusive(chunk))
  return copy
}

/** One side of the port, with its open connections. */
class Bridge {
  readonly #port: MessagePort
  readonly #connections = new Map<number, LocalConnection>()
  /**
   * By how much the large buffers received exceed those sent. This side returns spares up to that amount. Otherwise one thread would
   * allocate and fault in every buffer, and the other would free it.
   */
  #owedBytes = 0

  constructor(port: MessagePort, onControl: (message: ControlMessage) => void) {
    this.#port = port
    port.on('message', (message: BridgeMessage) => {
      if (!('id' in message)) this.#receive(message)
      else if ('finish' in message) this.#connections.get(message.id)?.receiveFinish(message.finish)
      else onControl(message)
    })
    port.once('close', () => {
      for (const connection of this.#connections.values()) connection.receiveFinish('reset')
    })
    port.unref()
  }

  post(message: ControlMessage): void {
    this.#port.postMessage(message)
  }

  /** Registers this side's end of a connection. @returns the representative of the other end. */
  peerOf(id: number, connection: LocalConnection): LocalPeer {
    this.#connections.set(id, connection)
    void connection.closed.then(() => this.#connections.delete(id))
    return { unreadBytes: 0, receive: (chunks) => this.#send(id, chunks), receiveFinish: (finish) => this.post({ id, finish }) }
  }

  #send(id: number, chunks: Chunks): void {
    const parts: (Uint8Array | ArrayBuffer)[] = []
    const large: ArrayBuffer[] = []
    for (const chunk of chunks) {
      const part = transferable(chunk)
      const buffer = part.buffer as ArrayBuffer
      parts.push(part)
      if (buffer.byteLength < POOLED_BYTES_MIN || isShared(part) || large.includes(buffer)) continue
      large.push(buffer)
      this.#owedBytes = Math.max(0, this.#owedBytes - buffer.byteLength)
    }
    while (this.#owedBytes > 0) {
      const spare = takeAnySpare()
      if (!spare) break
      this.#owedBytes = Math.max(0, this.#owedBytes - spare.byteLength)
      parts.push(spare)
      large.push(spare)
    }
    this.#port.postMessage([id, ...parts], large)
  }

  #receive([id, ...parts]: Extract<BridgeMessage, readonly unknown[]>): void {
    const chunks: Uint8Array[] = []
    for (const part of parts) {
      if (!ArrayBuffer.isView(part)) addSpare(part)
      else {
        if (part.byteLength >= POOLED_BYTES_MIN && !isShared(part)) this.#owedBytes += part.byteLength
        chunks.push(part)
      }
    }
    this.#connections.get(id)?.receive(chunks)
  }
}

/** On the main thread: gives the connections of the thread at the other end of the port to the listeners of `network`. */
export function acceptFromThread(port: MessagePort, network: LocalNetwork): void {
  const bridge: Bridge = new Bridge(port, (message) => {
    if (!('open' in message)) return
    const { id, open } = message
    const accepted = network.accept(open, (connection) => {
      bridge.post({ id, isAccepted: true })
      return bridge.peerOf(id, connection)
    })
    if (!accepted) bridge.post({ id, isAccepted: false })
  })
}

/** On the worker thread: wraps its network, so that a connection that may be local goes to the main thread if the listener is there. */
export function connectingToMainThread(port: MessagePort, network: Network): Network {
  const attempts = new Map<number, (isAccepted: boolean) => void>()
  const bridge: Bridge = new Bridge(port, (message) => {
    if (!('isAccepted' in message)) return
    const answer = attempts.get(message.id)
    attempts.delete(message.id)
    if (answer) answer(message.isAccepted)
    else bridge.post({ id: message.id, finish: 'reset' })
  })
  let nextId = 0
  const connect: Network['connect'] = (to, options) =>
    new Promise((resolve, reject) => {
      const id = nextId++
      const timeoutMs = options?.timeoutMs ?? CONNECT_TIMEOUT_MS
      const timer = setTimeout(() => {
        attempts.delete(id)
        reject(connectTimeoutError(to, timeoutMs))
      }, timeoutMs).unref()
      attempts.set(id, (isAccepted) => {
        clearTimeout(timer)
        resolve(isAccepted ? new LocalConnection(to, setImmediate, (self) => bridge.peerOf(id, self)) : network.connect(to, options))
      })
      bridge.post({ id, open: { host: to.host, port: to.port } })
    })
  return {
    listen: (at, onConnection) => network.listen(at, onConnection),
    connect: (to, options) => (options?.mayBeLocal ? connect(to, options) : network.connect(to, options)),
  }
}
