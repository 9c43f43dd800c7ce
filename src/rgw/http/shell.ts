// The gateway's HTTP/1.1 shell over node:http: limits, Expect: 100-continue, back pressure both ways, bodies left unread,
// and clients that go away. What a request means is decided in gateway.ts.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { Socket } from 'node:net'
import { giveBack, type Logger, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { S3Error, s3ErrorOf } from '../errors.ts'
import { errorResponse, type Handler } from '../gateway.ts'
import type { RawBody, RequestNotes, WireRequest } from '../request.ts'
import type { S3Response } from '../s3/operation.ts'
import { xmlDocument } from '../xml.ts'
import { type Observers, observe } from './observe.ts'

export interface HttpLimits {
  readonly maxHeaderBytes: number
  /** Above this, requests are told to slow down. One whose client is still sending, or has yet to take what was sent, does not count. */
  readonly maxRequests: number
  /** So many may be sending their bodies; others that bring one are told to slow down. */
  readonly maxBodies: number
  /** So many large objects may wait for their clients to take them; others are told to slow down. */
  readonly maxSlowDownloads: number
  readonly maxConnections: number
  /** A client that neither sends nor takes anything for so long is gone. */
  readonly idleMs: number
  /** What is read and thrown away of a body that nobody wants, so that the client gets to see the answer. */
  readonly drainBytes: number
  readonly drainMs: number
  /** A slow operation's first sign of life. */
  readonly patienceMs: number
}
export const defaultHttpLimits: HttpLimits = {
  maxHeaderBytes: 32 << 10,
  maxRequests: 1024,
  maxBodies: 4096,
  maxSlowDownloads: 1024,
  maxConnections: 8192,
  idleMs: 60_000,
  drainBytes: 64 << 20,
  drainMs: 10_000,
  patienceMs: 10_000,
}

/** Bytes of bodies that are read ahead of the gateway: each may have its share, within these bounds. */
const AHEAD_MAX = 256 << 20
const AHEAD_MIN_EACH = 64 << 10
const AHEAD_MAX_EACH = 1 << 20

/** The body of one request, pulled. Nothing is read, nor 100 Continue sent, before the first pull. */
class IncomingBody implements RawBody {
  readonly #request: IncomingMessage
  readonly #env: Pick<Env, 'timers'>
  readonly #idleMs: number
  readonly #begin: () => void
  readonly #share: () => number
  readonly #chunks: Uint8Array[] = []
  #bytes = 0
  receivedBytes = 0
  #started = false
  #ended = false
  #error: S3Error | undefined
  #wake: (() => void) | undefined

  /** @param begin called before the first byte is read. @param share how many bytes may be read ahead. */
  constructor(request: IncomingMessage, env: Pick<Env, 'timers'>, idleMs: number, begin: () => void, share: () => number) {
    this.#request = request
    this.#env = env
    this.#idleMs = idleMs
    this.#begin = begin
    this.#share = share
  }

  get started(): boolean {
    return this.#started
  }
  get ended(): boolean {
    return this.#ended
  }

  #start(): void {
    this.#started = true
    this.#begin()
    const request = this.#request
    const wake = (): void => {
      const resolve = this.#wake
      this.#wake = undefined
      resolve?.()
    }
    request.on('data', (chunk: Uint8Array) => {
      this.#chunks.push(chunk)
      this.#bytes += chunk.byteLength
      this.receivedBytes += chunk.byteLength
      if (this.#bytes >= this.#share()) request.pause()
      wake()
    })
    request.on('end', () => {
      this.#ended = true
      wake()
    })
    request.on('close', () => {
      if (!this.#ended) this.#error ??= new S3Error('IncompleteBody', 'The client closed the connection.')
      wake()
    })
  }

  async next(): Promise<Uint8Array | undefined> {
    if (!this.#started) this.#start()
    for (;;) {
      const chunk = this.#chunks.shift()
      if (chunk) {
        this.#bytes -= chunk.byteLength
        if (this.#request.isPaused() && this.#bytes < this.#share() / 2) this.#request.resume()
        return chunk
      }
      if (this.#ended) return undefined
      if (this.#error) throw this.#error
      await new Promise<void>((resolve) => {
        const timer = this.#env.timers.after(this.#idleMs, () => {
          this.#error ??= new S3Error('RequestTimeout')
          this.#wake?.()
        })
        this.#wake = () => {
          timer.cancel()
          resolve()
        }
      })
    }
  }

  /** Throws away what was buffered and whatever still comes. */
  discard(onData: (bytes: number) => void): void {
    this.#chunks.length = 0
    this.#bytes = 0
    this.#request.removeAllListeners('data')
    this.#request.on('data', (chunk: Uint8Array) => onData(chunk.byteLength))
    this.#request.resume()
  }
}

const hasBody = ({ headers }: IncomingMessage): boolean =>
  headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0

export interface HttpServerOptions extends Observers {
  readonly env: Pick<Env, 'clock' | 'timers' | 'random' | 'isBackground'>
  readonly gateway: Handler
  readonly host: string
  readonly port: number
  /** PEM. HTTPS instead of HTTP. */
  readonly tls?: { readonly cert: string; readonly key: string } | undefined
  readonly log: Logger
  readonly limits: HttpLimits
}

export class HttpShell {
  readonly #options: HttpServerOptions
  readonly #server: Server
  /** With the last request of each: the next one on the same connection begins when it has ended (RFC 9112, 9.3.2). */
  readonly #sockets = new Map<Socket, Promise<void> | undefined>()
  #requests = 0
  /** Of these, how many have yet to see the end of their body, and how many wait for their client to take what was sent. */
  #bodies = 0
  #slowDownloads = 0
  #stopping = false
  #onIdle: (() => void) | undefined
  readonly #share = (): number => Math.max(AHEAD_MIN_EACH, Math.min(AHEAD_MAX_EACH, AHEAD_MAX / this.#requests))

  constructor(options: HttpServerOptions) {
    this.#options = options
    const { limits, tls } = options
    const settings = {
      maxHeaderSize: limits.maxHeaderBytes,
      headersTimeout: 30_000,
      requestTimeout: 0,
      keepAliveTimeout: 75_000,
      requireHostHeader: false,
      noDelay: true,
      highWaterMark: 256 << 10,
    }
    this.#server = tls ? createTlsServer({ ...settings, ...tls }) : createServer(settings)
    this.#server.maxConnections = limits.maxConnections
    this.#server.on('request', (request, response) => this.#inOrder(request, response, false))
    this.#server.on('checkContinue', (request, response) => this.#inOrder(request, response, true))
    this.#server.on('checkExpectation', (request, response) => this.#inOrder(request, response, false))
    this.#server.on('clientError', (error, socket) => this.#refuse(error, socket as Socket))
    const opened = (socket: Socket): void => {
      if (options.env.isBackground) socket.unref()
      this.#sockets.set(socket, undefined)
      socket.on('error', () => {})
      socket.on('close', () => this.#sockets.delete(socket))
    }
    if (options.env.isBackground) this.#server.unref()
    this.#server.on('connection', opened)
    // Requests come over this one, which lies on the other.
    if (tls) this.#server.on('secureConnection', opened)
  }

  /** Requests that have not been answered to their end. */
  get requests(): number {
    return this.#requests
  }

  /** @returns the port. @throws SepiolaError EBUSY when it is taken. */
  listen(): Promise<number> {
    const { host, port } = this.#options
    return new Promise((resolve, reject) => {
      const failed = (error: NodeJS.ErrnoException): void => {
        if (error.code === 'EADDRINUSE') reject(new SepiolaError('EBUSY', `port ${port} on ${host} is in use`, { cause: error }))
        else reject(new SepiolaError('EINVAL', `cannot listen on ${host}:${port}: ${error.message}`, { cause: error }))
      }
      this.#server.once('error', failed)
      this.#server.listen({ host, port, backlog: 1024 }, () => {
        this.#server.off('error', failed)
        this.#server.on('error', (error) => this.#options.log.error({ err: String(error) }, 'http server'))
        const address = this.#server.address()
        resolve(typeof address === 'object' && address ? address.port : port)
      })
    })
  }

  /** Takes no more connections, lets requests under way end for a while, then cuts what is left. */
  async stop(graceMs: number): Promise<void> {
    this.#stopping = true
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()))
    this.#server.closeIdleConnections()
    if (this.#requests > 0 && graceMs > 0) {
      await new Promise<void>((resolve) => {
        const timer = this.#options.env.timers.after(graceMs, resolve)
        this.#onIdle = () => {
          timer.cancel()
          resolve()
        }
      })
    }
    for (const socket of this.#sockets.keys()) socket.destroy()
    await closed
  }

  #refuse(error: NodeJS.ErrnoException, socket: Socket): void {
    // Whoever has not even agreed on TLS could not read an answer.
    if (error.code === 'ECONNRESET' || error.code?.startsWith('ERR_SSL_') || !socket.writable) {
      socket.destroy()
      return
    }
    const tooLarge = error.code === 'HPE_HEADER_OVERFLOW'
    const body = xmlDocument(
      'Error',
      { Code: tooLarge ? 'RequestHeaderSectionTooLarge' : 'BadRequest', Message: 'An error occurred when parsing the HTTP request.' },
      '',
    )
    socket.end(
      `HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Type: application/xml\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
    )
    this.#options.env.timers.after(1000, () => socket.destroy())
  }

  #inOrder(request: IncomingMessage, response: ServerResponse, expectsContinue: boolean): void {
    const { socket } = request
    const serve = (): Promise<void> =>
      observe(this.#options, request, response, (notes) => this.#serve(request, response, expectsContinue, notes))
    const served = this.#sockets.get(socket)?.then(() => (socket.destroyed ? undefined : serve())) ?? serve()
    if (this.#sockets.has(socket)) this.#sockets.set(socket, served)
  }

  async #serve(request: IncomingMessage, response: ServerResponse, expectsContinue: boolean, notes: RequestNotes): Promise<void> {
    const { env, gateway, limits, log } = this.#options
    const id = Buffer.from(env.random.bytes(8)).toString('hex').toUpperCase()
    const gone = new AbortController()
    let continued = false
    let receives = false
    const received = (): void => {
      if (receives) this.#bodies--
      receives = false
    }
    const begin = (): void => {
      if (expectsContinue && !continued) response.writeContinue()
      continued = true
      receives = true
      this.#bodies++
      request.once('end', received)
    }
    const body = new IncomingBody(request, env, limits.idleMs, begin, this.#share)
    response.on('close', () => {
      if (!response.writableFinished) gone.abort(new S3Error('IncompleteBody', 'The client closed the connection.'))
    })
    response.on('error', () => {})
    request.on('error', () => {})
    const wire: WireRequest = {
      id,
      method: request.method ?? '',
      url: request.url ?? '/',
      rawHeaders: request.rawHeaders,
      body,
      notes,
      signal: gone.signal,
      addHeaders: (headers) => {
        for (const [name, value] of Object.entries(headers)) response.setHeader(name, value)
      },
      peer: { address: request.socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, ''), secure: 'encrypted' in request.socket },
    }
    response.setHeader('x-amz-request-id', id)
    response.setHeader('x-amz-id-2', id)
    response.setHeader('server', 'Sepiola')
    this.#requests++
    try {
      if (this.#stopping) throw new S3Error('ServiceUnavailable')
      const tooMany = this.#bodies >= limits.maxBodies && hasBody(request)
      const atWork = this.#requests - this.#bodies - this.#slowDownloads
      if (tooMany || atWork > limits.maxRequests) throw new S3Error('SlowDown')
      const answer = await gateway.handle(wire)
      if (answer.slow) await this.#answerSlowly(answer.response, response, wire)
      else await this.#send(await answer.response, response, wire, gone.signal)
    } catch (error) {
      const known = s3ErrorOf(error)
      if (!gone.signal.aborted) notes.error = known
      if (known.status >= 500 && !gone.signal.aborted) {
        const cause = error instanceof S3Error ? error.cause : error
        log.error(
          {
            id,
            method: wire.method,
            url: wire.url,
            code: known.code,
            err: cause instanceof Error ? (cause.stack ?? String(cause)) : String(cause ?? error),
          },
          'request failed',
        )
      }
      if (response.headersSent) response.destroy()
      else if (!response.destroyed) {
        if (expectsContinue && !continued) response.setHeader('connection', 'close')
        await this.#send(errorResponse(error, wire), response, wire, gone.signal).catch(() => response.destroy())
      }
    } finally {
      received()
      notes.receivedBytes = body.receivedBytes
      this.#requests--
      if (!body.ended && !request.destroyed && (!expectsContinue || continued)) this.#drain(request, body)
      if (this.#requests === 0) this.#onIdle?.()
    }
  }

  /** Lets the rest of an unwanted body go by, within bounds: closing at once could cost the client the answer. */
  #drain(request: IncomingMessage, body: IncomingBody): void {
    if (request.complete && request.readableLength === 0) return
    const { env, limits } = this.#options
    let left = limits.drainBytes
    const timer = env.timers.after(limits.drainMs, () => request.destroy())
    request.once('end', () => timer.cancel())
    request.once('close', () => timer.cancel())
    body.discard((bytes) => {
      left -= bytes
      if (left < 0) request.destroy()
    })
  }

  async #send(answer: S3Response, response: ServerResponse, wire: WireRequest, gone: AbortSignal): Promise<void> {
    if (answer.cut === 'whole') return void response.destroy()
    const { status, headers, body } = answer
    const isStream = typeof body === 'object' && !(body instanceof Uint8Array)
    if (isStream && this.#slowDownloads >= this.#options.limits.maxSlowDownloads) throw new S3Error('SlowDown')
    for (const [name, value] of Object.entries(headers ?? {})) if (value !== undefined) response.setHeader(name, value)
    if (this.#stopping) response.setHeader('connection', 'close')
    if (status === 204 || status === 304) {
      response.writeHead(status)
      response.end()
      return
    }
    if (typeof body === 'string' && !response.hasHeader('content-type')) response.setHeader('content-type', 'application/xml')
    if (body === undefined || typeof body === 'string' || body instanceof Uint8Array) {
      const bytes = typeof body === 'string' ? Buffer.from(body, 'utf8') : body
      // A HEAD tells of a body that is not sent; without a length of its own it tells nothing.
      if (wire.method !== 'HEAD' || answer.length !== undefined)
        response.setHeader('content-length', answer.length ?? bytes?.byteLength ?? 0)
      response.writeHead(status)
      if (answer.cut) response.write(bytes?.subarray(0, bytes.byteLength / 2) ?? '', () => response.destroy())
      else if (wire.method === 'HEAD' || !bytes || bytes.byteLength === 0) response.end()
      else {
        if (status < 400) wire.notes.sentBytes = bytes.byteLength
        response.end(bytes)
      }
      return
    }
    if (answer.length !== undefined) response.setHeader('content-length', answer.length)
    response.writeHead(status)
    let sent = 0
    const half = answer.cut ? Math.floor((answer.length ?? 0) / 2) : Number.POSITIVE_INFINITY
    for await (const chunk of body) {
      if (gone.aborted) return
      if (sent + chunk.byteLength >= half) return void response.write(chunk.subarray(0, half - sent), () => response.destroy())
      sent += chunk.byteLength
      wire.notes.sentBytes = sent
      if (!response.write(chunk, () => giveBack(chunk))) await this.#drained(response)
    }
    if (sent !== (answer.length ?? sent)) throw new SepiolaError('EIO', `an object ended after ${sent} of ${answer.length} bytes`)
    response.end()
  }

  /** The socket's own time-out sees each part of a chunk that leaves: a slow client is not taken for one that is gone. */
  #drained(response: ServerResponse): Promise<void> {
    const { socket } = response
    this.#slowDownloads++
    socket?.setTimeout(this.#options.limits.idleMs)
    return new Promise((resolve) => {
      const gone = (): void => void response.destroy()
      const done = (): void => {
        this.#slowDownloads--
        socket?.setTimeout(0)
        response.off('timeout', gone)
        response.off('drain', done)
        response.off('close', done)
        resolve()
      }
      response.on('timeout', gone)
      response.on('drain', done)
      response.on('close', done)
    })
  }

  /** As AWS does for copies: the status goes out in time, white space keeps the connection alive, the result is in the document. */
  async #answerSlowly(pending: Promise<S3Response>, response: ServerResponse, wire: WireRequest): Promise<void> {
    const { env, limits } = this.#options
    const early = await Promise.race([
      pending,
      new Promise<undefined>((resolve) => env.timers.after(limits.patienceMs, () => resolve(undefined))),
    ])
    if (early) return this.#send(early, response, wire, wire.signal)
    response.setHeader('content-type', 'application/xml')
    response.writeHead(200)
    response.write('<?xml version="1.0" encoding="UTF-8"?>\n')
    const beat = env.timers.every(limits.patienceMs / 2, () => response.write(' '))
    try {
      const answer = await pending.catch((error: unknown) => {
        wire.notes.error = s3ErrorOf(error)
        return errorResponse(error, wire)
      })
      response.end(String(answer.body ?? '').replace(/^<\?xml[^>]*\?>\n/, ''))
    } finally {
      beat.cancel()
    }
  }
}
