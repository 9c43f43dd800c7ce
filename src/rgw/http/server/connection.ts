// An HTTP client connection. Its requests are served sequentially (RFC 9112, 9.3.2):
//
//   idle -> serving -+------------------------------------------> idle, once the response has been sent
//                    +- the body was not read ---> draining ---+
//
// Pipelined bytes are buffered, and the socket is paused while the buffer is full.

import type { OnReadOpts, Socket } from 'node:net'
import { clearTimeout, setTimeout } from 'node:timers'
import type { TLSSocket } from 'node:tls'
import { allocateBytes, discardBuffer, POOLED_BYTES_MIN } from '../../../base/mod.ts'
import type { Env, TimerHandle, Timers } from '../../../env/mod.ts'
import { descriptorOf, readDirectly } from '../../../env/node/descriptors.ts'
import { S3Error } from '../../common/errors.ts'
import { type MemoryAccount, MINIMUM_BYTES } from '../../common/memory-account.ts'
import type { MemoryBudget } from '../../common/memory-budget.ts'
import { newRequestId, type Peer } from '../request.ts'
import { xmlDocument } from '../xml/mod.ts'
import { Admission, type Admissions } from './admission.ts'
import { type ChunkReceiver, chunkOf, flush, GATHERED_BYTES_MAX, gather, isGathering } from './body-gatherer.ts'
import { type BodySource, IncomingBody } from './incoming-body.ts'
import type { HttpLimits } from './limits.ts'
import { KEEP_ALIVE_S, Reply } from './reply.ts'
import { BadMessage, type RequestHead } from './request-head.ts'
import { RequestReader, type RequestSink } from './request-reader.ts'

/** A request and the objects that are needed to respond to it. */
export interface Exchange {
  readonly head: RequestHead
  readonly body: IncomingBody
  readonly reply: Reply
  readonly connection: HttpConnection
  readonly memory: MemoryAccount
  readonly admission: Admission
}

export interface ConnectionHost {
  readonly env: Pick<Env, 'timers' | 'random'>
  readonly limits: HttpLimits
  readonly memory: MemoryBudget
  readonly admissions: Admissions
  /** Resolves when the response has been sent or the connection has been destroyed. */
  serve(exchange: Exchange): Promise<void>
  /** Reports an internal error that closed one connection. */
  connectionFailed(error: unknown): void
  /** The number of body bytes that may be read ahead. With 0, the socket is read only while an operation waits for the body. */
  share(): number
}

/** One second longer than the advertised timeout, so that the client closes the connection first. */
const KEEP_ALIVE_MS = (KEEP_ALIVE_S + 1) * 1000
/** The time that a client has to read the last response before the connection is destroyed. */
const LINGER_MS = 1000
const HELD_BYTES_MAX = 64 << 10
const HELD_PIECES_MAX = 64
const STREAMING_BYTES = 32 << 10

/** All connections read into this buffer, unless an upload supplies its own. Bytes that must be kept are copied out immediately. */
const sharedReadBuffer = Buffer.allocUnsafeSlow(64 << 10)

export class HttpConnection implements RequestSink, BodySource, ChunkReceiver {
  readonly timers: Timers
  readonly idleMs: number
  readonly peer: Peer
  readonly #host: ConnectionHost
  readonly #socket: Socket
  readonly #reader: RequestReader
  readonly #gone = new AbortController()
  #state: 'idle' | 'serving' | 'draining' | 'sending' | 'closing' = 'idle'
  #exchange: Exchange | undefined
  #drainLeft = 0
  /** The timeout for receiving a request head or draining a body. */
  #deadline: TimerHandle | undefined
  #held: Buffer[] = []
  #heldBytes = 0
  #isPaused = false
  /** The last read was large, so more has probably arrived, and the socket can be read directly. */
  #isStreaming = false
  #flushesSoon = false

  /** @param open returns the socket, which uses `onread` if it can, and emits `data` events otherwise. */
  constructor(host: ConnectionHost, open: (onread: OnReadOpts) => Socket, hasMoved = false) {
    this.#host = host
    this.timers = host.env.timers
    this.idleMs = host.limits.idleMs
    this.#reader = new RequestReader(this, host.limits.maxHeaderBytes)
    const socket: Socket = open({
      buffer: sharedReadBuffer,
      callback: (length) => {
        this.#isStreaming = length >= STREAMING_BYTES && descriptorOf(socket) !== undefined
        this.#onBytes(sharedReadBuffer, length)
        return true
      },
    })
    this.#socket = socket
    const secure = 'encrypted' in socket
    const tlsVersion = secure ? (socket as TLSSocket).getProtocol()?.slice('TLSv'.length) : undefined
    const cipher = secure ? (socket as TLSSocket).getCipher()?.name : undefined
    this.peer = { address: socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, ''), secure, tlsVersion, cipher }
    socket.on('data', (bytes: Buffer) => {
      this.#onBytes(bytes, bytes.byteLength)
      discardBuffer(bytes)
    })
    socket.on('error', () => {})
    // Like other servers, this one treats a half-closed connection as a disconnect.
    socket.on('end', () => this.#close())
    socket.on('close', () => this.#leave())
    socket.on('timeout', () => {
      if (this.#state !== 'serving' || socket.writableLength > 0) this.cut()
    })
    socket.setTimeout(KEEP_ALIVE_MS)
    // A connection from another thread has had its first request.
    if (!hasMoved) this.#awaitHead()
  }

  /** Aborts when the client disconnects during a request. */
  get gone(): AbortSignal {
    return this.#gone.signal
  }
  get isIdle(): boolean {
    return this.#state === 'idle' && !this.#reader.isInHead
  }

  cut(): void {
    this.#leave()
    this.#socket.destroy()
  }

  /**
   * Resolves when `written` does or the socket closes. The socket's timeout restarts with every partial write, so a slow client does not
   * time out.
   */
  async waitFor(written: Promise<void>): Promise<void> {
    const socket = this.#socket
    if (socket.destroyed || socket.writableLength === 0) return
    socket.setTimeout(this.idleMs)
    const { promise, resolve } = Promise.withResolvers<unknown>()
    socket.on('close', resolve)
    void written.then(resolve)
    await promise
    socket.off('close', resolve)
    this.restartTimeout()
  }

  /** The socket does not notice bytes that are written directly. */
  restartTimeout(): void {
    this.#socket.setTimeout(KEEP_ALIVE_MS)
  }

  // --- bytes in ---

  get hasArrived(): boolean {
    return this.#isStreaming && this.#state === 'serving' && this.#held.length === 0 && this.#reader.dataLeft > 0
  }

  /** Reads bytes of the current body into an upload's buffer. The socket never keeps that buffer, so the upload can give it up at any time. */
  readInto(buffer: Uint8Array): number {
    const wanted = buffer.subarray(0, this.#reader.dataLeft)
    const length = readDirectly(this.#socket, wanted)
    this.#isStreaming = length >= Math.min(wanted.length, STREAMING_BYTES)
    this.#reader.skipData(length)
    this.#pace()
    return length
  }

  #onBytes(bytes: Buffer, length: number): void {
    const at = this.#held.length === 0 ? this.#read(bytes, length) : 0
    if (at < length && this.#state !== 'closing') {
      this.#held.push(Buffer.from(bytes.subarray(at, length)))
      this.#heldBytes += length - at
    }
    this.#pace()
  }

  /** @returns the number of bytes consumed. The rest belongs to a later request. */
  #read(bytes: Buffer, length: number): number {
    const reader = this.#reader
    let at = 0
    try {
      while (at < length && (this.#state === 'idle' || (reader.isInBody && this.#state !== 'closing'))) at = reader.read(bytes, at, length)
    } catch (error) {
      if (error instanceof BadMessage) this.#refuse(error)
      else this.#failed(error)
    }
    if (reader.isInHead && this.#state === 'idle') this.#awaitHead()
    if (isGathering(this)) this.#endGathering()
    return at
  }

  /** Further TLS records may follow in this turn. A plain socket is read directly next, so its bytes cannot wait. */
  #endGathering(): void {
    if (!this.peer.secure) flush()
    else if (!this.#flushesSoon) {
      this.#flushesSoon = true
      this.timers.soon(() => {
        this.#flushesSoon = false
        flush()
      })
    }
  }

  #pace(): void {
    // The bytes of a stream wait in the kernel, from where they need no copy.
    const isFull =
      this.#heldBytes >= HELD_BYTES_MAX ||
      this.#held.length >= HELD_PIECES_MAX ||
      (this.#state === 'serving' &&
        this.#reader.isInBody &&
        this.#exchange?.body.hasEnough(this.hasArrived ? 0 : this.#host.share()) === true)
    if (isFull === this.#isPaused) return
    this.#isPaused = isFull
    if (isFull) this.#socket.pause()
    else this.#socket.resume()
  }

  head(head: RequestHead): void {
    this.#endDeadline()
    const reply = new Reply(this.#socket, head, newRequestId(this.#host.env.random), this.#next)
    const memory = this.#host.memory.open()
    const admission = new Admission(this.#host.admissions, memory, head.length !== 0)
    const exchange = { head, body: new IncomingBody(this, memory), reply, connection: this, memory, admission }
    this.#exchange = exchange
    this.#state = 'serving'
    void this.#serve(exchange)
  }

  /** The error boundary of a request. A failure closes at most this connection, and the request's memory is always released. */
  async #serve(exchange: Exchange): Promise<void> {
    try {
      try {
        await this.#host.serve(exchange)
      } finally {
        exchange.memory.close()
        exchange.body.abandon()
      }
      this.#served()
    } catch (error) {
      this.#failed(error)
    }
  }

  #failed(error: unknown): void {
    this.#host.connectionFailed(error)
    this.cut()
  }

  data(bytes: Buffer, from: number, to: number): void {
    const length = to - from
    if (this.#state === 'draining') {
      this.#drainLeft -= length
      if (this.#drainLeft < 0) this.cut()
      return
    }
    const piece = bytes.subarray(from, to)
    if (length === this.#exchange?.head.length && length < POOLED_BYTES_MIN) {
      const whole = allocateBytes(length)
      whole.set(piece)
      this.takeChunk(whole)
    } else if (length >= POOLED_BYTES_MIN && !isGathering(this)) this.takeChunk(chunkOf(piece))
    else gather(this, piece, this.#host.share() < GATHERED_BYTES_MAX ? MINIMUM_BYTES : GATHERED_BYTES_MAX)
  }

  takeChunk(chunk: Uint8Array): void {
    if (this.#state !== 'serving') return
    this.#exchange?.body.push(chunk)
    if (this.peer.secure) this.#pace()
  }

  end(): void {
    if (isGathering(this)) flush()
    this.#stopReceiving()
    this.#exchange?.body.end()
    if (this.#state === 'draining') this.#finish()
  }

  bodyWanted(): void {
    if (this.#state !== 'serving') return
    if (this.#reader.isInBody) this.#exchange?.admission.beginBody(this.peer.address)
    if (this.#exchange?.head.expectsContinue && this.#exchange.reply.status === 0) this.#socket.write('HTTP/1.1 100 Continue\r\n\r\n')
  }
  bodyTaken(): void {
    if (this.#isPaused) this.#pace()
  }
  #stopReceiving(): void {
    this.#exchange?.admission.endBody()
  }

  // --- between requests ---

  #served(): void {
    const exchange = this.#exchange
    this.#stopReceiving()
    if (!exchange || this.#state !== 'serving') return
    const { head, body } = exchange
    if (this.#reader.isInBody && (body.isWanted || !head.expectsContinue)) {
      // Drain the unread body, within limits. If the connection closed immediately, the client might lose the response.
      const { drainBytes, drainMs } = this.#host.limits
      this.#state = 'draining'
      this.#drainLeft = drainBytes
      this.#deadline = this.timers.after(drainMs, () => this.cut())
      this.#pace()
    } else this.#finish()
  }

  #finish(): void {
    const closes = this.#exchange?.reply.closes || this.#reader.isInBody
    this.#endDeadline()
    this.#exchange = undefined
    this.#state = 'sending'
    if (closes) this.#close()
    else this.#next()
  }

  /** Begins the next request once the response has left. A client that sends requests but reads no responses must not fill the memory. */
  readonly #next = (): void => {
    if (this.#state !== 'sending' || this.#socket.writableLength > 0) return
    this.#state = 'idle'
    for (let bytes = this.#held[0]; bytes; bytes = this.#held[0]) {
      const at = this.#read(bytes, bytes.byteLength)
      this.#heldBytes -= at
      if (at < bytes.byteLength) {
        this.#held[0] = bytes.subarray(at)
        break
      }
      this.#held.shift()
    }
    this.#pace()
  }

  /** Uses real time, like the socket's timeout, so that advancing the cluster's clock in a test does not time out clients. */
  #awaitHead(): void {
    if (this.#deadline) return
    // A client with a spare connection could mistake an error for the response to its next request.
    const expire = (): void => (this.isIdle ? this.#close() : this.#refuse(new BadMessage()))
    const timer = setTimeout(expire, this.#host.limits.headMs).unref()
    this.#deadline = { cancel: () => clearTimeout(timer) }
  }
  #endDeadline(): void {
    this.#deadline?.cancel()
    this.#deadline = undefined
  }

  // --- closing ---

  #refuse({ isTooLarge }: BadMessage): void {
    if (!this.#exchange?.reply.status && this.#socket.writable) {
      const Code = isTooLarge ? 'RequestHeaderSectionTooLarge' : 'BadRequest'
      const body = xmlDocument('Error', { Code, Message: 'An error occurred when parsing the HTTP request.' }, '')
      const headers = `Connection: close\r\nContent-Type: application/xml\r\nContent-Length: ${Buffer.byteLength(body)}`
      this.#socket.write(`HTTP/1.1 400 Bad Request\r\n${headers}\r\n\r\n${body}`)
    }
    this.#close()
  }

  /** Closes the connection after flushing the bytes that have been written. */
  #close(): void {
    if (this.#state === 'closing') return
    this.#leave()
    this.#socket.end(() => this.timers.after(LINGER_MS, () => this.cut()))
  }

  #leave(): void {
    if (this.#state === 'closing') return
    const exchange = this.#state === 'serving' ? this.#exchange : undefined
    this.#state = 'closing'
    this.#endDeadline()
    this.#stopReceiving()
    if (!exchange) return
    const error = new S3Error('IncompleteBody', 'The client closed the connection before the request was complete.')
    exchange.memory.isAbandoned = true
    exchange.body.fail(error)
    this.#gone.abort(error)
  }
}
