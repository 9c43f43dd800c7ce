// One session: its queue, the messages that the peer has not acknowledged, and the number of the last that came. It outlives connections when lossless.
// Promise (lossless): each message reaches the peer's dispatcher exactly once and in order while both processes live.
import { type Codec, decodeBounded, type MessageBody, type MessageName, messageById, messageTypes, pb } from '../../proto/mod.ts'
import {
  AssertionFailed,
  type Chunks,
  EMPTY_BYTES,
  type EntityName,
  type Logger,
  MESSAGE_ITEMS_MAX,
  markExclusive,
  markReceived,
  noteSums,
  SepiolaError,
} from '../base/mod.ts'
import type { Endpoint, Env, TimerHandle } from '../env/mod.ts'
import { BadFrame, encoded, FrameType, type InFrame, type OutFrame, outFrame } from './frame.ts'
import type { Link } from './link.ts'
import type { Dispatcher, EncodedMessage, Message, Session, SessionPolicy } from './types.ts'

export type ResetReason = Parameters<NonNullable<Dispatcher['onReset']>>[1]

/** What a session needs of its messenger. */
export interface SessionHost {
  readonly env: Env
  readonly log: Logger
  readonly dispatcher: Dispatcher
  readonly maxFrameBytes: number
  readonly maxQueueBytes: number
  readonly dataStays: boolean
  /** Flush this session once the turn's work is done. */
  dirty(session: SessionImpl): void
  /** It has no connection any more: connect again, or wait for the initiator. */
  linkLost(session: SessionImpl, error: Error | undefined): void
  /** It is over: forget it. */
  ended(session: SessionImpl): void
}

/** A delayed acknowledgement waits this long for a message to ride on, or for so much to come in. */
const ACK_DELAY_MS = 200
const ACK_AFTER_MESSAGES = 256
const ACK_AFTER_BYTES = 1 << 20
/** Frames in a row that end their connection with nothing new received before them: the peer or the path is broken for good. */
const BAD_FRAMES_MAX = 3
const ACK = [outFrame(FrameType.ack, 0, EMPTY_BYTES)]
const BYE = [outFrame(FrameType.bye, 0, EMPTY_BYTES)]
const BYE_ON_EXIT = [outFrame(FrameType.bye, 0, pb.MsgrBye.encode({ processEnds: true }))]

/** Encodes a message once, for any number of sessions. */
export function encodeMessage<N extends MessageName>(type: N, body: MessageBody<N> | object, data?: Chunks): EncodedMessage {
  const { id, codec } = messageTypes[type]
  return encoded(id, (codec as Codec<object>).encode(body), data)
}

/** What `encodeMessage` took, for sessions that do not go over a messenger's connection. */
export function decodeEncoded({ type, header, data }: EncodedMessage): [MessageName, object, Chunks] {
  const name = messageById.get(type) as MessageName
  return [name, messageTypes[name].codec.decode(header), data]
}

export interface SessionIdentity {
  peer: EntityName
  peerNonce: number
  peerAddr: Endpoint | undefined
  readonly policy: SessionPolicy
  peerCaps: Readonly<Record<string, string>>
  peerSecret: Uint8Array | undefined
  readonly peerProcess?: string
  /** 8 bytes in hex. */
  readonly id: string
}

export class SessionImpl implements Session {
  readonly identity: SessionIdentity
  readonly #host: SessionHost
  context: unknown = undefined
  #link: Link | undefined
  #closed = false
  #paused = false

  /** Not yet written on this connection. */
  #out: OutFrame[] = []
  /** Lossless: written and not acknowledged, oldest first, all before those in #out. Those before #unackedFrom have been since. */
  #unacked: OutFrame[] = []
  #unackedFrom = 0
  /** Of both. */
  #outBytes = 0
  #outSeq = 0
  #ackedOut = 0

  #inSeq = 0
  #ackSent = 0
  #ackDue = false
  #bytesUnacknowledged = 0
  #ackTimer: TimerHandle | undefined
  #badFrames = 0
  #progress = { ackedOut: -1, received: -1, buffered: -1 }

  /** Has been open at least once. */
  established = false
  /** Connections tried by the initiator, or the newest accepted. */
  attempt = 0
  /** Anything new came or was acknowledged on the present connection. */
  advanced = false

  constructor(host: SessionHost, identity: SessionIdentity) {
    this.#host = host
    this.identity = identity
  }

  get peer(): EntityName {
    return this.identity.peer
  }
  get peerNonce(): number {
    return this.identity.peerNonce
  }
  get peerAddr(): Endpoint | undefined {
    return this.identity.peerAddr
  }
  get policy(): SessionPolicy {
    return this.identity.policy
  }
  get peerSecret(): Uint8Array | undefined {
    return this.identity.peerSecret
  }
  get peerCaps(): Readonly<Record<string, string>> {
    return this.identity.peerCaps
  }
  get peerProcess(): string {
    return this.identity.peerProcess ?? ''
  }
  peerEnded = false
  get closed(): boolean {
    return this.#closed
  }
  get connected(): boolean {
    return this.#link !== undefined
  }
  get inSeq(): number {
    return this.#inSeq
  }
  get pendingBytes(): number {
    return this.policy === 'lossless' ? this.#outBytes : this.#outBytes + (this.#link?.connection.bufferedBytes ?? 0)
  }

  send<N extends MessageName>(type: N, body: MessageBody<N> | object, data?: Chunks, sent?: () => void): void {
    if (!this.#closed) this.sendEncoded(encodeMessage(type, body, data), sent)
  }
  sendEncoded(message: EncodedMessage, sent?: () => void): void {
    if (this.#closed) return
    const bytes = message.header.byteLength + message.dataBytes
    if (bytes > this.#host.maxFrameBytes) {
      const type = messageById.get(message.type)
      throw new SepiolaError('E2BIG', `a ${type} of ${bytes} bytes is over ms_max_frame_bytes`)
    }
    if (this.pendingBytes + bytes > this.#host.maxQueueBytes) {
      this.end('queue-full', new SepiolaError('ENOMEM', `${this.peer} has not taken ${this.pendingBytes} bytes (ms_max_send_queue_bytes)`))
      return
    }
    this.#out.push({ seq: ++this.#outSeq, message, sent: this.policy === 'lossy' ? sent : undefined })
    this.#outBytes += bytes
    if (this.#link && this.#out.length === 1) this.#host.dirty(this)
  }

  /** Writes what is new since the last flush in one go. */
  flush(): void {
    const link = this.#link
    if (!link || this.#closed) return
    if (this.#out.length > 0) {
      const frames = this.#out
      this.#out = []
      if (this.policy === 'lossy') this.#outBytes = 0
      else if (this.#unackedFrom === this.#unacked.length) {
        this.#unacked = frames
        this.#unackedFrom = 0
      } else for (const frame of frames) this.#unacked.push(frame)
      link.write(frames, this.#inSeq)
    } else if (this.#ackDue && this.#inSeq > this.#ackSent) link.write(ACK, this.#inSeq)
    else return
    this.#ackSent = this.#inSeq
    this.#bytesUnacknowledged = 0
    this.#ackDue = false
  }

  /** The handshake is done: `peerInSeq` is the last message of ours that the peer has. @throws BadFrame when that cannot be. */
  attach(link: Link, peerInSeq: number): void {
    if (this.policy === 'lossless') {
      // What the peer does not have goes out again, before what it has not been sent yet.
      this.#unacked = [...this.#unacked.slice(this.#unackedFrom), ...this.#out]
      this.#unackedFrom = 0
      this.#acknowledge(peerInSeq)
      this.#out = this.#unacked.slice(this.#unackedFrom)
      this.#unacked = []
      this.#unackedFrom = 0
    }
    this.#link?.destroy()
    this.#link = link
    this.#progress.ackedOut = -1
    this.advanced = false
    this.established = true
    link.maxFrameBytes = this.#host.maxFrameBytes
    link.isForDisk = this.#host.dataStays
    link.onFrame = (frame) => this.#receive(frame)
    link.onEnd = (error) => this.#linkEnded(link, error)
    if (this.#paused) link.pause()
    this.#host.dirty(this)
  }

  pause(): void {
    this.#paused = true
    this.#link?.pause()
  }
  resume(): void {
    this.#paused = false
    this.#link?.resume()
  }

  close(): void {
    this.#close(BYE)
  }
  /** This process is about to end, and nothing runs any more: all that is to be said is written before this returns. */
  closeOnExit(): void {
    this.#close(BYE_ON_EXIT)
  }
  #close(bye: readonly OutFrame[]): void {
    if (this.#closed) return
    this.flush()
    const link = this.#link
    this.#finish()
    link?.write(bye, this.#inSeq)
    link?.finish(this.#host.env.timers)
  }

  /** Ends it for good from this side's machinery; the dispatcher hears of it once the present turn's work is done. */
  end(reason: ResetReason, error: Error | undefined): void {
    if (this.#closed) return
    if (reason === 'expired') this.flush()
    const link = this.#link
    this.#finish()
    if (reason === 'queue-full' || reason === 'bad-frame' || reason === 'expired') link?.write(BYE, this.#inSeq)
    if (reason === 'bad-frame' || reason === 'expired') link?.finish(this.#host.env.timers)
    else link?.destroy()
    this.#host.env.timers.soon(() => this.#host.dispatcher.onReset?.(this, reason, error))
  }

  /** Called at long intervals: true when messages wait for acknowledgement and nothing at all has moved since the last call. */
  stalled(): boolean {
    const link = this.#link
    if (!link || this.#out.length + this.#unacked.length === this.#unackedFrom || this.#paused) {
      this.#progress.ackedOut = -1
      return false
    }
    const now = { ackedOut: this.#ackedOut, received: link.received, buffered: link.connection.bufferedBytes }
    const before = this.#progress
    this.#progress = now
    return before.ackedOut === now.ackedOut && before.received === now.received && before.buffered === now.buffered
  }
  /** Gives the present connection up; a lossless session goes on with another. */
  dropLink(error: Error): void {
    this.#link?.fail(error)
  }

  #finish(): void {
    this.#closed = true
    this.#link = undefined
    this.#out = []
    this.#unacked = []
    this.#unackedFrom = 0
    this.#outBytes = 0
    this.#ackTimer?.cancel()
    this.#host.ended(this)
  }

  #receive(frame: InFrame): void {
    if (this.policy === 'lossless') this.#acknowledge(frame.ack)
    if (frame.type === FrameType.ack) return
    if (frame.type === FrameType.bye) {
      this.peerEnded = pb.MsgrBye.decode(frame.header).processEnds
      this.end('closed', undefined)
      return
    }
    const name = messageById.get(frame.type)
    if (!name) throw new BadFrame(`message type ${frame.type} is unknown`)
    if (frame.seq <= this.#inSeq && this.policy === 'lossless') return // replayed, though it had come
    if (frame.seq !== this.#inSeq + 1) throw new BadFrame(`message ${frame.seq} after ${this.#inSeq}`)
    const message = decodeMessage(name, frame, this.peer.startsWith('client.') ? MESSAGE_ITEMS_MAX : Number.POSITIVE_INFINITY)
    // What an OSD has stored may be read from the same memory, as long as it has not been written to its place.
    if (frame.sums && this.#host.dataStays) {
      noteSums(frame.data, frame.sums)
      markReceived(frame.data)
    } else if (frame.sums) markExclusive(frame.data)
    this.#inSeq = frame.seq
    this.advanced = true
    this.#badFrames = 0
    if (this.policy === 'lossless') this.#oweAck(frame)
    try {
      this.#host.dispatcher.onMessage(this, message)
    } catch (error) {
      if (error instanceof AssertionFailed) throw error
      const refused = error instanceof SepiolaError // a peer that may not, or a value out of bounds: not a fault of ours
      const fields = { peer: this.peer, type: name, err: refused ? error.message : (error as Error).stack }
      this.#host.log[refused ? 'warn' : 'error'](fields, 'a message could not be handled: session closed')
      this.end('bad-frame', error as Error)
    }
  }

  #oweAck(frame: InFrame): void {
    this.#bytesUnacknowledged += frame.header.byteLength + frame.data.byteLength
    if (this.#bytesUnacknowledged >= ACK_AFTER_BYTES || this.#inSeq - this.#ackSent >= ACK_AFTER_MESSAGES) {
      if (!this.#ackDue) this.#host.dirty(this)
      this.#ackDue = true
      return
    }
    this.#ackTimer ??= this.#host.env.timers.after(ACK_DELAY_MS, () => {
      this.#ackTimer = undefined
      if (this.#closed || this.#inSeq === this.#ackSent) return
      this.#ackDue = true
      this.flush()
    })
  }

  #acknowledge(seq: number): void {
    if (seq <= this.#ackedOut) return
    if (seq > this.#outSeq) throw new BadFrame(`acknowledges ${seq} of ${this.#outSeq} messages`)
    const frames = this.#unacked
    let from = this.#unackedFrom
    for (; from < frames.length; from++) {
      const { seq: acked, message } = frames[from] as OutFrame
      if (acked > seq) break
      this.#outBytes -= message.header.byteLength + message.dataBytes
    }
    // Soon, for a frame holds on to the buffer that its data was received in; and seldom enough for a long queue.
    if (2 * from >= frames.length) {
      this.#unacked = frames.slice(from)
      from = 0
    }
    this.#unackedFrom = from
    this.#ackedOut = seq
    this.advanced = true
  }

  #linkEnded(link: Link, error: Error | undefined): void {
    if (this.#closed || this.#link !== link) return
    this.#link = undefined
    const bad = error instanceof BadFrame
    if (this.policy === 'lossy') {
      this.end(bad ? 'bad-frame' : 'lost', error)
      return
    }
    if (bad) {
      this.#host.log.warn({ peer: this.peer, err: error.message }, 'connection dropped')
      if (++this.#badFrames >= BAD_FRAMES_MAX) {
        this.end('bad-frame', error)
        return
      }
    }
    this.#host.linkLost(this, error)
  }
}

function decodeMessage(type: MessageName, frame: InFrame, itemsMax: number): Message {
  try {
    const body = decodeBounded<unknown>(messageTypes[type].codec, frame.header, itemsMax)
    return { type, body, header: frame.header, data: frame.data } as Message
  } catch (error) {
    throw new BadFrame(`${type} does not decode: ${(error as Error).message}`)
  }
}
