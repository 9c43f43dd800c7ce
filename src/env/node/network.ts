// The Network interface on TCP. Each write is sent immediately in one system call, and small messages are not delayed (TCP_NODELAY).
import { createServer, connect as netConnect, type OnReadOpts, type Server, Socket } from 'node:net'
import { clearTimeout, setTimeout } from 'node:timers'
import { type Chunks, chunksLength, logFailure, processLog, SepiolaError, sliceChunks } from '../../base/mod.ts'
import { connectTimeoutError } from '../connect-timeout.ts'
import type { Connection, Endpoint, Listener, Network } from '../types.ts'
import { admissionFor, descriptorOf, warnOfRefusals, writeToDescriptor } from './descriptors.ts'
import { systemError } from './errors.ts'

export const CONNECT_TIMEOUT_MS = 10_000

/**
 * The shared read buffer, used unless the receiver supplies its own. Data is copied out immediately, so idle connections hold no buffer.
 */
const landing = new Uint8Array(Buffer.allocUnsafeSlow(256 << 10).buffer)
/** Small chunks share buffers of this size. */
const SHARED_BYTES = 64 << 10
let shared = new Uint8Array(0)
let sharedAt = 0

function copyOut(length: number): Uint8Array {
  let chunk: Uint8Array
  if (length > SHARED_BYTES / 4) chunk = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer)
  else {
    if (sharedAt + length > shared.byteLength) {
      shared = new Uint8Array(Buffer.allocUnsafeSlow(SHARED_BYTES).buffer)
      sharedAt = 0
    }
    chunk = new Uint8Array(shared.buffer, sharedAt, length)
    sharedAt += length
  }
  chunk.set(new Uint8Array(landing.buffer, 0, length))
  return chunk
}

/** Reads a socket without Node's streams, whose buffer per read costs a third of the CPU for large data. */
class Reader {
  connection: SocketConnection | undefined
  readonly onread: OnReadOpts = {
    buffer: () => this.connection?.place?.() ?? landing,
    callback: (length, buffer) => {
      this.connection?.onData?.(buffer === landing ? copyOut(length) : buffer.subarray(0, length))
      return true
    },
  }
}

/**
 * Re-creates an accepted socket with a reader. Node supports `onread` only for outgoing sockets, so this takes over the handle, as Node
 * does when it passes sockets between processes. Returns undefined if the runtime does not allow that.
 */
function withReader(accepted: Socket, { onread }: Reader): Socket | undefined {
  const from = accepted as unknown as { _handle: { useUserBuffer?: unknown } | null }
  const handle = from._handle
  if (typeof handle?.useUserBuffer !== 'function') return undefined
  from._handle = null
  accepted.destroy()
  return new Socket({ handle, onread, readable: true, writable: true } as never)
}

export class SocketConnection implements Connection {
  readonly remote: Endpoint
  isForDaemonsOnly = false
  onData: Connection['onData']
  place: Connection['place']
  onDrain: Connection['onDrain']
  onClose: Connection['onClose']
  readonly #socket: Socket
  readonly #fd: number | undefined
  #error: Error | undefined
  #ended = false

  constructor(socket: Socket, reader?: Reader) {
    this.#socket = socket
    this.#fd = reader && descriptorOf(socket)
    if (reader) reader.connection = this
    else socket.on('data', (chunk: Uint8Array) => this.onData?.(chunk))
    this.remote = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 }
    socket.setNoDelay(true)
    socket.on('drain', () => this.onDrain?.())
    socket.on('end', () => {
      this.#ended = true
    })
    socket.on('error', (cause) => {
      this.#error ??= systemError(`connection error with ${this.remote.host}:${this.remote.port}`, cause)
    })
    socket.on('close', () => {
      if (!this.#error && !this.#ended) this.#error = new SepiolaError('ECONNRESET', 'the connection was closed unexpectedly')
      this.onClose?.(this.#error)
    })
  }
  get bufferedBytes(): number {
    return this.#socket.writableLength
  }
  write(chunks: Chunks, sent?: () => void): void {
    if (!this.#socket.writable) return
    if (this.#fd === undefined || this.#socket.writableLength > 0) {
      this.#queue(chunks, sent)
      return
    }
    const length = chunksLength(chunks)
    const taken = writeToDescriptor(this.#socket, this.#fd, chunks)
    if (taken === length) sent?.()
    else if (this.#socket.writable) this.#queue(sliceChunks(chunks, taken, length - taken), sent)
  }
  #queue(chunks: Chunks, sent: (() => void) | undefined): void {
    if (chunks.length === 1) {
      this.#socket.write(chunks[0] as Uint8Array, sent)
      return
    }
    this.#socket.cork()
    for (const [i, chunk] of chunks.entries()) this.#socket.write(chunk, i === chunks.length - 1 ? sent : undefined)
    this.#socket.uncork()
  }
  pause(): void {
    this.#socket.pause()
  }
  resume(): void {
    this.#socket.resume()
  }
  unref(): this {
    this.#socket.unref()
    return this
  }
  end(): void {
    this.#socket.end()
  }
  destroy(error?: Error): void {
    this.#error ??= error
    this.#socket.destroy()
  }
}

/** Wraps a socket that a messenger's listener has accepted. */
export function acceptedConnection(socket: Socket, reader?: Reader): SocketConnection {
  const connection = new SocketConnection(socket, reader)
  connection.isForDaemonsOnly = admissionFor(socket) !== 'anyone'
  return connection
}

const servers = new WeakMap<Listener, Server>()

/** Wraps the TCP or TLS network so that its sockets do not keep the program alive. */
export const inBackground = (network: Network): Network => ({
  async listen(at, onConnection): Promise<Listener> {
    const listener = await network.listen(at, (connection) => onConnection((connection as SocketConnection).unref()))
    servers.get(listener)?.unref()
    return listener
  },
  connect: async (to, options) => ((await network.connect(to, options)) as SocketConnection).unref(),
})

/** Starts a listener. Closing it destroys the sockets that `accept` returned. @throws SepiolaError EBUSY if the port is in use. */
export function listenOn(server: Server, at: Endpoint, accept: (socket: Socket) => Socket): Promise<Listener> {
  return new Promise((resolve, reject) => {
    const open = new Set<Socket>()
    server.on('connection', (accepted: Socket) => {
      const admission = admissionFor(accepted)
      if (admission !== 'anyone') warnOfRefusals(processLog)
      if (admission === 'none') return void accepted.destroy()
      const socket = accept(accepted)
      open.add(socket)
      socket.once('close', () => open.delete(socket))
    })
    const onFailure = (cause: NodeJS.ErrnoException): void =>
      reject(systemError(`cannot listen on ${at.host}:${at.port}`, cause, cause.code === 'EADDRINUSE' ? 'EBUSY' : undefined))
    server.once('error', onFailure)
    server.listen({ host: at.host, port: at.port }, () => {
      server.off('error', onFailure)
      // A failed accept, for example without free descriptors, loses only that connection.
      server.on('error', logFailure(processLog, 'cannot accept a connection'))
      const { port } = server.address() as { port: number }
      const listener: Listener = {
        endpoint: { host: at.host, port },
        close: () =>
          new Promise((closed) => {
            server.close(() => closed())
            for (const socket of open) socket.destroy()
          }),
      }
      servers.set(listener, server)
      resolve(listener)
    })
  })
}

export const nodeNetwork: Network = {
  listen: (at, onConnection) =>
    listenOn(createServer({ pauseOnConnect: true }), at, (accepted) => {
      const reader = new Reader()
      const socket = withReader(accepted, reader)
      onConnection(socket ? acceptedConnection(socket, reader) : acceptedConnection(accepted))
      if (!socket) accepted.resume()
      return socket ?? accepted
    }),

  connect(to, { timeoutMs = CONNECT_TIMEOUT_MS } = {}): Promise<Connection> {
    return new Promise((resolve, reject) => {
      const reader = new Reader()
      const socket = netConnect({ host: to.host, port: to.port, onread: reader.onread })
      const timer = setTimeout(() => {
        socket.destroy()
        reject(connectTimeoutError(to, timeoutMs))
      }, timeoutMs).unref()
      const onError = (cause: Error): void => {
        clearTimeout(timer)
        reject(systemError(`cannot connect to ${to.host}:${to.port}`, cause))
      }
      socket.once('error', onError)
      socket.once('connect', () => {
        clearTimeout(timer)
        socket.off('error', onError)
        resolve(new SocketConnection(socket, reader))
      })
    })
  },
}
