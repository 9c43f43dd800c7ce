// Either side of a connection after the handshake, which is a lossy session or one stage of a lossless one. Messages are delivered in
// order. All messages sent in one event-loop turn share one write.

import {
  AssertionFailed,
  type Chunks,
  chunksLength,
  EMPTY_BYTES,
  hashPieces,
  markReceived,
  noteSums,
  SepiolaError,
} from '../../base/mod.ts'
import type { Connection, Timers } from '../../env/mod.ts'
import { type ByteQueue, ownData } from '../../msg/mod.ts'
import { BadEncoding, decode, encode, Reader, u64, Writer } from '../encoding/mod.ts'
import type { CephPeer, CephSession, CephSessionHandler, MessageKind } from '../types.ts'
import { PRIORITY } from './control.ts'
import { type Frame, type Framing, LARGE_BYTES, PREAMBLE_BYTES, Tag } from './frames.ts'
import { REJECT_DELAY_MS } from './handshake.ts'

const HEADER_BYTES = 41
/** The message is complete and has no checksums of its own. */
const HEADER_FLAGS = 3
const FINISH_MS = 1000
/** The number of messages after which a lossless session acknowledges them even if it has nothing to send. */
const ACK_EVERY = 32
/** The peer only echoes the time in a keepalive. */
const KEEPALIVE_TIME = new Uint8Array(8)
const NO_DATA: Chunks = []
/**
 * The size of the send buffer that all sessions share. A connection that cannot send its frames immediately keeps the buffer, and a new one
 * is allocated.
 */
const SEND_BUFFER_BYTES = 256 << 10
let sharedSendBuffer: Writer | undefined

interface NamedPeer {
  readonly name: string
}
export type EndReason = Parameters<CephSessionHandler['onEnd']>[0]
export interface SessionHost<Peer extends NamedPeer = CephPeer> {
  readonly timers: Timers
  readonly frameBytesMax: number
  readonly queueBytesMax: number
  /** Whether large data gets the piece checksums that the store and replication reuse. */
  readonly withSums: boolean
  ended?(session: OpenSession<Peer>, reason: EndReason | 'closed', error: Error | undefined): void
}

/** The state with which a connection continues a lossless session. */
export interface Numbering {
  /** The numbers of the last message received and of the last message that the client has. */
  readonly inSeq: number
  readonly outSeq: number
  /** The client has every message up to `seq`. */
  onAck(seq: number): void
}

export class OpenSession<Peer extends NamedPeer = CephPeer> implements CephSession<Peer> {
  readonly peer: Peer
  /** The number of times that bytes have arrived. */
  arrivals = 0
  readonly #host: SessionHost<Peer>
  readonly #connection: Connection
  readonly #input: ByteQueue
  readonly #framing: Framing
  #handler: CephSessionHandler | undefined
  #queue: Frame<Chunks>[] = []
  #queuedBytes = 0
  #whenSent: (() => void)[] | undefined
  #isDrained = true
  #inSeq = 0
  #outSeq = 0
  #numbering: Numbering | undefined
  /** The last acknowledgement sent. */
  #ackedSeq = 0
  #closed = false
  #paused = false
  #draining = false

  constructor(host: SessionHost<Peer>, connection: Connection, input: ByteQueue, { peer, framing }: { peer: Peer; framing: Framing }) {
    this.peer = peer
    this.#host = host
    this.#connection = connection
    this.#input = input
    this.#framing = framing
    connection.onData = (chunk) => {
      if (this.#closed) return
      this.arrivals++
      input.push(chunk)
      this.#drain()
      input.keep()
    }
    connection.place = () => input.place()
    connection.onClose = (error) => this.end('lost', error)
  }

  /** Makes this connection part of a lossless session. Must precede the first message. */
  continueFrom(numbering: Numbering): void {
    this.#numbering = numbering
    this.#inSeq = this.#ackedSeq = numbering.inSeq
    this.#outSeq = numbering.outSeq
  }
  start(serve: (session: CephSession<Peer>) => CephSessionHandler): void {
    try {
      this.#handler = serve(this)
    } catch (error) {
      this.#fail(error)
    }
    this.#drain()
  }

  get closed(): boolean {
    return this.#closed
  }
  get inSeq(): number {
    return this.#inSeq
  }
  get pendingBytes(): number {
    return this.#queuedBytes + this.#connection.bufferedBytes
  }

  send(kind: MessageKind, tid: number, front: Uint8Array, data: Chunks = NO_DATA, sent?: () => void, middle?: Uint8Array): void {
    if (this.#closed) return
    const header = new Writer(HEADER_BYTES)
    header.u64(++this.#outSeq).u64(tid)
    header.u16(kind.type).u16(PRIORITY).u16(kind.version).zeros(6).u64(this.#inSeq).u8(HEADER_FLAGS).u16(kind.compat).u16(0)
    this.#ackedSeq = this.#inSeq
    if (sent) (this.#whenSent ??= []).push(sent)
    this.#enqueue({ tag: Tag.message, head: header.finish(), front, middle, data })
  }

  keepAlive(): void {
    if (!this.#closed) this.#enqueue({ tag: Tag.keepalive, head: KEEPALIVE_TIME, front: EMPTY_BYTES, data: NO_DATA })
  }

  pause(): void {
    if (this.#paused || this.#closed) return
    this.#paused = true
    this.#connection.pause()
  }
  resume(): void {
    if (!this.#paused) return
    this.#paused = false
    this.#connection.resume()
    this.#drain()
  }

  close(): void {
    if (this.#closed) return
    this.#write()
    this.#closed = true
    this.#connection.end()
    this.#cutAfter(FINISH_MS)
    this.#host.ended?.(this, 'closed', undefined)
  }

  /** Terminates the session and notifies the handler. */
  end(reason: EndReason, error: Error | undefined): void {
    if (this.#closed) return
    this.#closed = true
    this.#queue = []
    if (reason === 'bad-frame') this.#cutAfter(REJECT_DELAY_MS)
    else this.#connection.destroy()
    this.#host.ended?.(this, reason, error)
    this.#handler?.onEnd(reason, error)
  }

  #cutAfter(delayMs: number): void {
    const timer = this.#host.timers.after(delayMs, () => this.#connection.destroy())
    this.#connection.onClose = () => timer.cancel()
  }
  #fail(error: unknown): void {
    if (error instanceof AssertionFailed) throw error
    this.end('bad-frame', error as Error)
  }

  #enqueue(frame: Frame<Chunks>): void {
    this.#queuedBytes += PREAMBLE_BYTES + frame.head.length + frame.front.length + (frame.middle?.length ?? 0) + chunksLength(frame.data)
    if (this.#queue.push(frame) === 1) this.#host.timers.soon(this.#flush)
  }
  readonly #flush = (): void => {
    if (this.#connection.bufferedBytes <= this.#host.queueBytesMax) this.#write()
    else this.end('queue-full', new SepiolaError('ENOMEM', `the send queue is full because ${this.peer.name} is not reading its replies`))
  }
  #write(): void {
    if (this.#queue.length === 0) return
    const buffer = this.#isDrained ? (sharedSendBuffer ??= new Writer(SEND_BUFFER_BYTES)).clear() : new Writer()
    const chunks = this.#framing.write(this.#queue, buffer)
    const whenSent = this.#whenSent
    this.#queue = []
    this.#queuedBytes = 0
    this.#whenSent = undefined
    this.#connection.write(chunks, whenSent && (() => whenSent.forEach((sent) => void sent())))
    this.#isDrained = this.#connection.bufferedBytes === 0
    if (buffer === sharedSendBuffer && (!this.#isDrained || buffer.length > SEND_BUFFER_BYTES)) sharedSendBuffer = undefined
  }

  #drain(): void {
    if (this.#draining || !this.#handler) return
    this.#draining = true
    try {
      while (!this.#closed && !this.#paused) {
        const frame = this.#framing.read(this.#input, this.#host.frameBytesMax)
        if (!frame) break
        if (frame.tag === Tag.message) this.#deliver(frame, this.#handler)
        else if (frame.tag === Tag.keepalive)
          this.#enqueue({ tag: Tag.keepaliveAck, head: frame.head.slice(0, 8), front: EMPTY_BYTES, data: NO_DATA })
        else if (frame.tag === Tag.ack) this.#numbering?.onAck(decode(u64, frame.head))
        else if (frame.tag !== Tag.keepaliveAck) throw new BadEncoding(`unexpected frame with tag ${frame.tag} in an established session`)
      }
      if (this.#numbering && !this.#closed && this.#inSeq - this.#ackedSeq >= ACK_EVERY) {
        this.#ackedSeq = this.#inSeq
        this.#enqueue({ tag: Tag.ack, head: encode(u64, this.#inSeq), front: EMPTY_BYTES, data: NO_DATA })
      }
    } catch (error) {
      this.#fail(error)
    } finally {
      this.#draining = false
    }
  }

  #deliver({ head, front, middle = EMPTY_BYTES, data, sums }: Frame, handler: CephSessionHandler): void {
    const header = new Reader(head)
    const seq = header.u64()
    const tid = header.u64()
    const type = header.u16()
    header.skip(2)
    const version = header.u16()
    if (this.#numbering) {
      header.skip(6)
      this.#numbering.onAck(header.u64())
      // A repeated message is dropped. A gap is allowed, because Linux withdraws messages that it has already numbered.
      if (seq <= this.#inSeq) return
    }
    this.#inSeq = seq
    const own = data.length === 0 ? EMPTY_BYTES : ownData(data)
    if (own.length > LARGE_BYTES && this.#host.withSums) noteSums(own, sums ?? hashPieces(own))
    if (sums) markReceived(own)
    handler.onMessage({ type, version, tid, front, middle, data: own })
  }
}
