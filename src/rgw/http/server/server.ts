// The gateway's HTTP/1.1 server: listens on the port, limits concurrent requests, and sends responses. gateway/gateway.ts interprets the
// requests.
//
// The server reads sockets directly. Node's HTTP server creates two streams per request, which is a third of the cost of a small request,
// and allocates a buffer for each 64 KiB of a body.

import { type AddressInfo, createServer, type OnReadOpts, type Server, Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { EMPTY_BYTES, isBytes, isError, type Logger, otherLoopback, releaseBuffer, SepiolaError, utf8 } from '../../../base/mod.ts'
import { type Env, withDeadline } from '../../../env/mod.ts'
import { type KeyPair, withRenewal } from '../../../env/node/certificate-renewal.ts'
import { admitClient } from '../../../env/node/descriptors.ts'
import { listenFailure } from '../../../env/node/ports.ts'
import { isClientError, isCode, S3Error, s3ErrorOf } from '../../common/errors.ts'
import { MINIMUM_BYTES } from '../../common/memory-account.ts'
import type { MemoryBudget } from '../../common/memory-budget.ts'
import type { OnOthers, Tally, Threads } from '../../common/threads/mod.ts'
import { noteFailure, type RequestNotes } from '../notes.ts'
import type { WireRequest } from '../request.ts'
import type { S3Response } from '../response.ts'
import { Admissions, hasPlace } from './admission.ts'
import { type ConnectionHost, type Exchange, HttpConnection } from './connection.ts'
import { Download } from './download.ts'
import { errorResponse, type Handler } from './handler.ts'
import type { HttpLimits } from './limits.ts'
import { Observation, type Observers } from './observation.ts'
import { Spread } from './spread.ts'

/** The read-ahead limits for bodies: a share of the memory budget for all of them, and a maximum size for each. */
const AHEAD_SHARE = 1 / 4
const AHEAD_MAX_BYTES = 1 << 20
const CLIENT_GONE = { code: 'ClientDisconnected', reason: 'The connection was closed before the response was complete.' }
const XML = { 'content-type': 'application/xml' }

export interface HttpServerOptions extends Observers {
  readonly env: Pick<Env, 'clock' | 'timers' | 'random' | 'isBackground'>
  readonly gateway: Handler
  readonly host: string
  readonly port: number
  /** A certificate and key in PEM format. If set, the server uses HTTPS. */
  readonly tls?: { readonly cert: string; readonly key: string } | undefined
  readonly renewedTls?: (() => KeyPair) | undefined
  readonly log: Logger
  readonly limits: HttpLimits
  readonly memory: MemoryBudget
  readonly threads: Threads
}

export class HttpServer implements ConnectionHost {
  readonly env: HttpServerOptions['env']
  readonly limits: HttpLimits
  readonly memory: MemoryBudget
  readonly admissions: Admissions
  readonly #options: HttpServerOptions
  /** The listeners: the configured address, and the loopback address of the other IP version. */
  readonly #servers: Server[] = []
  /** All open sockets, including those whose TLS handshake is incomplete. */
  readonly #sockets = new Set<Socket>()
  readonly #connections = new Map<HttpConnection, Socket>()
  readonly #spread: Spread
  /** The TLS server for the connections that are assigned to this thread. It does not listen. */
  #handshakes: { readonly cert: string; readonly server: Server } | undefined
  #requests = 0
  /** The connections of all threads, by address. */
  readonly #peers: Tally
  readonly #stopped = Promise.withResolvers<void>()
  readonly #othersStopped: OnOthers<[]>
  #stopping = false
  #onIdle: (() => void) | undefined

  constructor(options: HttpServerOptions) {
    const { threads } = options
    this.admissions = new Admissions(options.limits, threads)
    this.#peers = threads.tally('peers')
    this.#othersStopped = threads.onOthers('stopped', () => this.#stopped.promise)
    this.#options = options
    this.#spread = new Spread({ threads, timers: options.env.timers, log: options.log, accept: (...given) => this.#accept(...given) })
    this.env = options.env
    this.limits = options.limits
    this.memory = options.memory
  }

  #newServer(): Server {
    const { tls, renewedTls, threads } = this.#options
    const server =
      tls && !threads.shared
        ? this.#newTlsServer(tls, renewedTls).on('connection', (socket) => this.#admits(socket) && this.#keep(socket))
        : createServer({ noDelay: true, pauseOnConnect: true }, (socket) => {
            if (this.#admits(socket)) this.#spread.assign(socket, renewedTls?.() ?? tls)
          })
    this.#servers.push(server)
    return this.env.isBackground ? server.unref() : server
  }
  #newTlsServer(pair: KeyPair, renewed?: () => KeyPair): Server {
    const { shared } = this.#options.threads
    const ticketKeys = shared && Buffer.from(shared.ticketKeys)
    return withRenewal(createTlsServer({ ...pair, noDelay: true, ALPNProtocols: ['http/1.1', 'http/1.0'], ticketKeys }), renewed)
      .on('secureConnection', (socket) => this.#connect(() => socket))
      .on('tlsClientError', (_error, socket: Socket) => socket.destroy())
  }

  #admits(socket: Socket): boolean {
    const ofAddress = (): number => this.#peers.get(socket.remoteAddress ?? '')
    if (!hasPlace(this.limits.maxConnections, this.#spread.total, ofAddress, false)) socket.destroy()
    return !socket.destroyed && admitClient(socket, this.#options.log)
  }
  #accept(socket: Socket, pair: KeyPair | undefined, hasMoved?: boolean): void {
    if (this.#stopping) socket.destroy()
    else if (!pair) this.#connect((onread) => this.#keep(readingInto(socket, onread)), hasMoved)
    else {
      if (this.#handshakes?.cert !== pair.cert) this.#handshakes = { cert: pair.cert, server: this.#newTlsServer(pair) }
      this.#handshakes.server.emit('connection', this.#keep(socket))
    }
  }
  #keep(socket: Socket): Socket {
    this.#sockets.add(socket)
    this.#spread.count(1)
    const address = socket.remoteAddress ?? ''
    this.#peers.add(1, address)
    if (this.env.isBackground) socket.unref()
    return socket
      .on('error', () => {})
      .on('close', () => {
        this.#sockets.delete(socket)
        this.#spread.count(-1)
        this.#peers.add(-1, address)
      })
  }
  #connect(open: (onread: OnReadOpts) => Socket, hasMoved?: boolean): void {
    let socket!: Socket
    const connection = new HttpConnection(
      this,
      (onread) => {
        socket = open(onread)
        if (this.env.isBackground) socket.unref()
        this.#spread.activate(socket)
        return socket.on('close', () => {
          this.#connections.delete(connection)
          this.#spread.deactivate(socket)
        })
      },
      hasMoved,
    )
    this.#connections.set(connection, socket)
  }

  /** The number of requests whose response is incomplete. */
  get requests(): number {
    return this.#requests
  }

  /** @returns the port. @throws SepiolaError EBUSY if the port is in use. */
  async listen(): Promise<number> {
    const { host, log } = this.#options
    const { address, port } = await this.#listenOn(host, this.#options.port)
    const other = otherLoopback(address)
    // A machine may lack one IP version.
    if (other !== undefined && !this.#stopping)
      await this.#listenOn(other, port).catch((error: unknown) => {
        if (isCode(error, 'EBUSY'))
          log.warn({ host: other, port }, 'another program has this address, so `localhost` may not reach the gateway')
      })
    return port
  }

  #listenOn(host: string, port: number): Promise<AddressInfo> {
    const server = this.#newServer()
    return new Promise((resolve, reject) => {
      const failed = (error: NodeJS.ErrnoException): void => {
        if (error.code === 'EADDRINUSE') reject(new SepiolaError('EBUSY', `port ${port} on ${host} is in use`, { cause: error }))
        else reject(new SepiolaError('EINVAL', `cannot listen on ${host}:${port}: ${listenFailure(error, port)}`, { cause: error }))
      }
      server.once('error', failed)
      server.listen({ host, port, backlog: 1024 }, () => {
        server.off('error', failed)
        server.on('error', (error) => this.#options.log.error({ err: String(error) }, 'HTTP server error'))
        resolve(server.address() as AddressInfo)
      })
    })
  }

  /** Stops accepting connections, waits up to `graceMs` for requests in progress, and then destroys the remaining connections. */
  async stop(graceMs: number): Promise<void> {
    this.#stopping = true
    const closed = Promise.all(this.#servers.map((server) => new Promise((resolve) => server.close(resolve))))
    for (const connection of this.#connections.keys()) if (connection.isIdle) connection.cut()
    if (this.#requests > 0 && graceMs > 0) {
      const idle = new Promise<void>((resolve) => (this.#onIdle = resolve))
      await withDeadline(this.#options.env.timers, { ms: graceMs }, idle)
    }
    for (const connection of this.#connections.keys()) connection.cut()
    for (const socket of this.#sockets) socket.destroy()
    await closed
    this.#stopped.resolve()
    // The requests of the other threads may still need this thread's store.
    if (graceMs > 0) await this.#othersStopped()
  }

  share(): number {
    const { maxBytes, freeBytes } = this.memory
    const share = Math.floor(Math.min(AHEAD_MAX_BYTES, (AHEAD_SHARE * maxBytes) / this.admissions.bodies.get(), freeBytes / 16))
    // A single read may bring this much.
    return share < MINIMUM_BYTES ? 0 : share
  }
  connectionFailed(error: unknown): void {
    this.#options.log.error({ err: isError(error) ? error.stack : String(error) }, 'connection failed')
  }

  serve(exchange: Exchange): Promise<void> {
    const observation = new Observation(this.#options, exchange)
    return observation.around(() => this.#serve(exchange, observation))
  }

  async #serve(exchange: Exchange, observation: Observation): Promise<void> {
    const { head, body, reply, connection, memory, admission } = exchange
    const { notes } = observation
    const wire: WireRequest = {
      id: reply.id,
      method: head.method,
      url: head.url,
      rawHeaders: head.rawHeaders,
      body,
      notes,
      memory,
      signal: connection.gone,
      addHeaders: (headers) => reply.addHeaders(headers),
      peer: connection.peer,
      identify: (uid, address) => admission.identify(uid, address),
    }
    this.#requests++
    const movable = this.#options.threads.shared && this.#connections.get(connection)
    if (movable) this.#spread.beforeRequest(movable, exchange)
    try {
      admission.begin()
      if (this.#stopping) throw new S3Error('ServiceUnavailable')
      const { slow, response } = await this.#options.gateway.handle(wire)
      const sending = slow ? this.#answerSlowly(response, exchange, wire) : this.#send(await response, exchange, notes)
      if (sending) await sending
    } catch (error) {
      await this.#fail(error, exchange, wire)
    } finally {
      if (--this.#requests === 0) this.#onIdle?.()
      admission.end()
      observation.end()
      if (movable) this.#spread.afterRequest(movable, exchange, notes)
    }
  }

  async #fail(error: unknown, exchange: Exchange, wire: WireRequest): Promise<void> {
    const { reply, connection } = exchange
    if (connection.gone.aborted && !isClientError(error)) wire.notes.failure ??= CLIENT_GONE
    noteFailure(wire.notes, error)
    if (connection.gone.aborted) return
    wire.notes.error = s3ErrorOf(error)
    if (reply.status === 0) await this.#send(errorResponse(error, wire), exchange, wire.notes)
    else connection.cut()
  }

  /** @returns a promise if the response cannot be sent synchronously. */
  #send(answer: S3Response, exchange: Exchange, notes: RequestNotes): Promise<void> | undefined {
    const { head, reply, connection } = exchange
    if (answer.cut === 'whole') connection.cut()
    if (connection.gone.aborted) return undefined
    // A client that did not receive 100 Continue may or may not send its body, so the connection cannot be reused.
    if (this.#stopping || (head.expectsContinue && head.length !== 0 && !exchange.body.isWanted)) reply.closes = true
    const { status, body } = answer
    if (status === 204 || status === 304) return void reply.send(status, answer.headers, undefined)
    const headers = typeof body === 'string' ? { ...XML, ...answer.headers } : answer.headers
    // A HEAD response describes a body that is not sent. Without an explicit length it has no Content-Length.
    if (head.method === 'HEAD') return void reply.send(status, headers, answer.length)
    if (typeof body === 'object' && !isBytes(body)) return this.#stream(answer, body, exchange, notes)
    const bytes = typeof body === 'string' ? Buffer.from(body, 'utf8') : (body ?? EMPTY_BYTES)
    const length = answer.length ?? bytes.byteLength
    if (answer.cut || bytes.byteLength > MINIMUM_BYTES) {
      // A document is in memory twice: as text and as bytes.
      exchange.memory.charge(2 * bytes.byteLength)
      return this.#stream({ ...answer, headers, length }, once(bytes), exchange, notes)
    }
    if (status < 400) notes.sentBytes = bytes.byteLength
    reply.send(status, headers, length, bytes, () => releaseBuffer(bytes))
    return undefined
  }

  async #stream(answer: S3Response, body: AsyncIterable<Uint8Array>, exchange: Exchange, notes: RequestNotes): Promise<void> {
    const { reply, connection, admission } = exchange
    this.#spread.demand?.begin(answer.length ?? 0)
    const download = new Download(body, answer, exchange.memory)
    const half = answer.cut ? Math.floor((answer.length ?? 0) / 2) : Number.POSITIVE_INFINITY
    try {
      admission.beginDownload(connection.peer.address)
      // A failure of the first read still gets its own status.
      let hasMore = await download.fill()
      reply.begin(answer.status, answer.headers, answer.length)
      while (hasMore && download.sentBytes < half) {
        admission.countDownload(1)
        await download.send(reply, connection, half - download.sentBytes).finally(() => admission.countDownload(-1))
        if (answer.status < 400) notes.sentBytes = download.sentBytes
        if (connection.gone.aborted) return
        hasMore = await download.fill()
      }
    } finally {
      download.close()
    }
    if (answer.cut) return cutAfterFlush(exchange)
    if (download.sentBytes !== (answer.length ?? download.sentBytes))
      throw new SepiolaError('EIO', `the download failed: the object's data ended after ${download.sentBytes} of ${answer.length} bytes`)
    connection.restartTimeout()
    reply.end()
  }

  /**
   * Responds as AWS does for slow copies: sends 200 early, keeps the connection alive with white space, and reports the result in the body.
   */
  async #answerSlowly(pending: Promise<S3Response>, exchange: Exchange, wire: WireRequest): Promise<void> {
    const { env, limits } = this
    const { reply } = exchange
    const early = await withDeadline(env.timers, { ms: limits.patienceMs }, pending)
    if (early) return this.#send(early, exchange, wire.notes)
    reply.begin(200, XML, undefined)
    reply.write(utf8('<?xml version="1.0" encoding="UTF-8"?>\n'))
    const beat = env.timers.every(limits.patienceMs / 2, () => reply.write(utf8(' ')))
    try {
      const answer = await pending.catch((error: unknown) => {
        noteFailure(wire.notes, error)
        wire.notes.error = s3ErrorOf(error)
        return errorResponse(error, wire)
      })
      reply.write(utf8(String(answer.body ?? '').replace(/^<\?xml[^>]*\?>\n/, '')))
      reply.end()
    } finally {
      beat.cancel()
    }
  }
}

/**
 * Wraps an accepted socket so that it reads into supplied buffers. Node offers `onread` only for outgoing sockets, so this function takes
 * over the handle, as the messenger does. If the runtime does not support that, it returns the original socket, which emits `data` events.
 */
function readingInto(accepted: Socket, onread: OnReadOpts): Socket {
  const from = accepted as unknown as { _handle: { useUserBuffer?: unknown } | null }
  const handle = from._handle
  if (typeof handle?.useUserBuffer !== 'function') return accepted.resume()
  from._handle = null
  accepted.destroy()
  return new Socket({ handle, onread, readable: true, writable: true } as never)
}

async function* once(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes
}

/** Injects a fault: destroys the connection after the written bytes have been sent. */
async function cutAfterFlush({ reply, connection }: Exchange): Promise<void> {
  await connection.waitFor(new Promise<void>((sent) => reply.write(EMPTY_BYTES, sent)))
  connection.cut()
}
