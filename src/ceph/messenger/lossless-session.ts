// A session that outlives its connections, as Ceph's clients expect of an MDS. It retains each message until the client acknowledges it,
// and sends the rest again on the next connection under the same numbers.
import { AssertionFailed, type Chunks, chunksLength } from '../../base/mod.ts'
import { BadEncoding } from '../encoding/mod.ts'
import type { CephMessage, CephPeer, CephSessionHandler, LosslessCephHandler, LosslessCephSession, MessageKind } from '../types.ts'
import type { Reconnection, ResumableSession, SessionStart } from './resumption.ts'
import type { OpenSession } from './session.ts'

/** The memory that a retained message occupies in addition to its segments. */
const MESSAGE_OVERHEAD_BYTES = 256

export type LosslessEndReason = Parameters<LosslessCephHandler['onEnd']>[0]
export interface LosslessHost {
  serve(session: LosslessCephSession): LosslessCephHandler
  /** The retained bytes have grown or shrunk. */
  retained(deltaBytes: number): void
  attached(session: LosslessSession): void
  detached(session: LosslessSession): void
  ended(session: LosslessSession, reason: LosslessEndReason | 'closed', error: Error | undefined): void
}
interface RetainedMessage {
  readonly kind: MessageKind
  readonly tid: number
  readonly front: Uint8Array
  readonly data: Chunks | undefined
  readonly middle: Uint8Array | undefined
  readonly bytes: number
}

export class LosslessSession implements LosslessCephSession, ResumableSession {
  readonly start: SessionStart
  peer: CephPeer
  attempt = 0
  closed = false
  pendingBytes = 0
  readonly #host: LosslessHost
  #handler: LosslessCephHandler | undefined
  #wire: OpenSession | undefined
  /** The messages after `#ackedSeq` up to `#outSeq`, by number. */
  readonly #retained = new Map<number, RetainedMessage>()
  #ackedSeq = 0
  #outSeq = 0
  /** The number of the last message received on earlier connections. */
  #earlierInSeq = 0
  #isPaused = false

  constructor(host: LosslessHost, peer: CephPeer, start: SessionStart) {
    this.#host = host
    this.peer = peer
    this.start = start
  }

  get isConnected(): boolean {
    return this.#wire !== undefined
  }
  get inSeq(): number {
    return this.#wire?.inSeq ?? this.#earlierInSeq
  }
  canResendAfter(seq: number): boolean {
    return seq >= this.#ackedSeq && seq <= this.#outSeq
  }

  /** Moves the session to a connection, and returns the handler for that connection. */
  attach(wire: OpenSession, { attempt, received }: Reconnection): CephSessionHandler {
    // The client can notice a broken connection before this side does.
    this.#wire?.end('lost', undefined)
    if (this.closed) wire.close()
    else this.#continueOn(wire, attempt, received)
    return { onMessage: (message) => this.#deliver(message), onEnd: () => this.#detach(wire) }
  }
  #continueOn(wire: OpenSession, attempt: number, received: number): void {
    this.#acknowledged(received)
    wire.continueFrom({ inSeq: this.inSeq, outSeq: received, onAck: (seq) => this.#acknowledged(seq) })
    this.#wire = wire
    this.peer = wire.peer
    this.attempt = attempt
    if (this.#isPaused) wire.pause()
    for (const { kind, tid, front, data, middle } of this.#retained.values()) wire.send(kind, tid, front, data, undefined, middle)
    this.#host.attached(this)
    this.#guard(() => {
      if (this.#handler) this.#handler.onReconnect()
      else this.#handler = this.#host.serve(this)
    })
  }
  #detach(wire: OpenSession): void {
    if (this.#wire !== wire) return
    this.#earlierInSeq = wire.inSeq
    this.#wire = undefined
    this.#host.detached(this)
    if (!this.closed) this.#guard(() => this.#handler?.onDisconnect())
  }
  #deliver(message: CephMessage): void {
    this.#guard(() => this.#handler?.onMessage(message))
  }
  /** A damaged frame costs only the connection. An error of the handler ends the session, because the message will not come again. */
  #guard(call: () => void): void {
    try {
      call()
    } catch (error) {
      if (error instanceof AssertionFailed) throw error
      this.end('bad-message', error as Error)
    }
  }

  send(kind: MessageKind, tid: number, front: Uint8Array, data?: Chunks, middle?: Uint8Array): void {
    if (this.closed) return
    const bytes = MESSAGE_OVERHEAD_BYTES + front.length + (middle?.length ?? 0) + (data ? chunksLength(data) : 0)
    this.#retained.set(++this.#outSeq, { kind, tid, front, data, middle, bytes })
    this.#wire?.send(kind, tid, front, data, undefined, middle)
    this.#count(bytes)
  }
  #acknowledged(seq: number): void {
    if (seq > this.#outSeq) throw new BadEncoding(`${this.peer.name} acknowledged message ${seq}, but only ${this.#outSeq} were sent`)
    while (this.#ackedSeq < seq) {
      this.#count(-(this.#retained.get(++this.#ackedSeq)?.bytes ?? 0))
      this.#retained.delete(this.#ackedSeq)
    }
  }
  #count(deltaBytes: number): void {
    this.pendingBytes += deltaBytes
    this.#host.retained(deltaBytes)
  }

  pause(): void {
    this.#isPaused = true
    this.#wire?.pause()
  }
  resume(): void {
    this.#isPaused = false
    this.#wire?.resume()
  }

  defer(message: CephMessage): () => void {
    const copy = { ...message, front: new Uint8Array(message.front), middle: new Uint8Array(message.middle) }
    this.pause()
    return () => {
      this.#isPaused = false
      if (!this.closed) this.#deliver(copy)
      if (!this.#isPaused) this.resume()
    }
  }

  close(): void {
    this.#finish('closed', undefined)
  }
  /** Ends the session and notifies the handler. */
  end(reason: LosslessEndReason, error?: Error): void {
    if (this.closed) return
    this.#finish(reason, error)
    this.#handler?.onEnd(reason, error)
  }
  #finish(reason: LosslessEndReason | 'closed', error: Error | undefined): void {
    if (this.closed) return
    const wire = this.#wire
    this.closed = true
    this.#wire = undefined
    this.#retained.clear()
    this.#count(-this.pendingBytes)
    if (reason === 'closed') wire?.close()
    else wire?.end('lost', error)
    this.#host.ended(this, reason, error)
  }
}
