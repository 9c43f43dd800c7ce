// A connection to one daemon. Until the handshake completes, it keeps reconnecting and queues messages. After that, any connection failure
// closes it, unless the daemon is an MDS: that session is lossless, and continues on a new connection until the MDS resets it.
import { createHmac } from 'node:crypto'
import type { Connection, TimerHandle } from '../../../../src/env/mod.ts'
import type { Context } from '../context.ts'
import { CEPHX, Entity, type Exchange } from './cephx.ts'
import { type Address, addressText, In, insist, NOTHING, type Out, out } from './encoding.ts'
import { checksummed, type Frame, type StreamParser, sealed, Tag } from './frames.ts'
import { LosslessState } from './lossless.ts'

/** The feature bits of Ceph 16. */
export const FEATURES = 0x3f01cfbdfffdffffn
const BANNER = out().raw(Buffer.from('ceph v2\n')).u16(16).u64(1).u64(0).done
/** ms_initial_backoff, ms_max_backoff, ms_connection_ready_timeout. */
const [REDIAL_MS_MIN, REDIAL_MS_MAX, READY_MS] = [200, 15_000, 10_000]

export interface Message {
  readonly type: number
  readonly version?: number
  readonly compat?: number
  readonly tid?: number
  readonly front?: Buffer
  readonly middle?: Buffer
  readonly data?: Buffer
}
export interface ReceivedMessage {
  readonly type: number
  readonly tid: number
  readonly front: In
  readonly middle: Buffer
  readonly data: Buffer
}
export interface LinkOwner {
  authenticate(): Exchange
  /** The link reconnects afterwards. */
  onRefused(errno: number): void
  onReady?(): void
  onMessage(message: ReceivedMessage): void
  onReset(): void
}

export class Link {
  readonly address: Address
  /** The time of the last keepalive acknowledgement. */
  aliveAtMs = 0
  readonly #context: Context
  readonly #peer: number
  readonly #owner: LinkOwner
  readonly #waiting: Message[] = []
  readonly #lossless: LosslessState<Message> | undefined
  #state: 'dialling' | 'ready' | 'closed' = 'dialling'
  #connection: Connection | undefined
  #timer: TimerHandle | undefined
  #framing = checksummed
  /** All bytes sent and received, until the handshake is signed. */
  #transcript: { readonly said: Out; readonly heard: Out } | undefined
  #dials = 0
  /** The value of `#dials` when the last handshake completed. */
  #dialsWhenReady = 0
  #sent = 0
  #received = 0

  constructor(context: Context, peer: number, address: Address, owner: LinkOwner) {
    this.#context = context
    this.#peer = peer
    this.address = address
    this.#owner = owner
    this.#lossless = peer === Entity.mds ? new LosslessState() : undefined
    this.#dial()
  }

  send(message: Message): void {
    if (this.#state === 'dialling') this.#waiting.push(message)
    if (this.#state !== 'ready') return
    const { type, version = 1, compat = 1, tid = 0, front = NOTHING, middle = NOTHING, data = NOTHING } = message
    this.#lossless?.unacked.push(message)
    const header = out()
      .u64(++this.#sent)
      .u64(tid)
      .u16(type)
      .u16(127)
      .u16(version)
      .zeros(6)
      .u64(this.#received)
      .u8(3)
      .u16(compat)
      .u16(0)
    const segments = [header.done, front, middle, data]
    while (segments.at(-1)?.length === 0) segments.pop()
    this.sendFrame({ tag: Tag.message, segments })
  }
  sendFrame(frame: Frame): void {
    this.sendBytes(this.#framing.write(frame))
  }
  sendBytes(bytes: Uint8Array): void {
    this.#transcript?.said.raw(bytes)
    this.#connection?.write([bytes])
  }
  /** Adds bytes to the stream as a faulty network would, so that they are not part of the handshake that this client signs. */
  damage(bytes: Uint8Array): void {
    this.#connection?.write([bytes])
  }
  /** The number of messages that an MDS has not acknowledged. */
  get unacked(): number {
    return this.#lossless?.unacked.length ?? 0
  }
  /** Drops the connection as a network failure would. */
  interrupt(): void {
    if (this.#connection) this.#fault()
  }
  keepAlive(): void {
    this.#say(Tag.keepalive, out().time(this.#context.env.clock.now()))
  }
  close(): void {
    this.#state = 'closed'
    this.#hangUp()
  }

  #dial(): void {
    this.#dials++
    this.#context.env.network.connect({ host: this.address.host, port: this.address.port }).then(
      (connection) => (this.#state === 'closed' ? connection.destroy() : this.#attach(connection)),
      () => this.#fault(),
    )
  }
  #attach(connection: Connection): void {
    this.#connection = connection
    this.#timer = this.#context.env.timers.after(READY_MS, () => this.#fault())
    const reader = this.#converse()
    let next = reader.next()
    let unread: Buffer = NOTHING
    connection.onClose = () => this.#connection === connection && this.#fault()
    connection.onData = (chunk) => {
      unread = Buffer.concat([unread, chunk])
      while (this.#connection === connection && !next.done && unread.length >= next.value) {
        const bytes = unread.subarray(0, next.value)
        unread = unread.subarray(next.value)
        this.#transcript?.heard.raw(bytes)
        next = reader.next(bytes)
      }
    }
  }
  #hangUp(): void {
    this.#timer?.cancel()
    this.#connection?.destroy()
    this.#connection = undefined
  }
  #fault(): void {
    this.#hangUp()
    if (this.#state === 'ready' && this.#lossless) {
      this.#state = 'dialling'
      this.#dialsWhenReady = this.#dials
      this.#dial()
    } else if (this.#state === 'ready') {
      this.#state = 'closed'
      this.#owner.onReset()
    } else if (this.#state === 'dialling') {
      const delayMs = Math.min(REDIAL_MS_MIN * 2 ** (this.#dials - this.#dialsWhenReady - 1), REDIAL_MS_MAX) / this.#context.speedup
      this.#timer = this.#context.env.timers.after(delayMs, () => this.#dial())
    }
  }
  #say(tag: number, fields: Out): void {
    this.sendFrame({ tag, segments: [fields.done] })
  }
  *#hear(...tags: number[]): StreamParser<[fields: In, tag: number, others: Buffer[]]> {
    const { tag, segments } = yield* this.#framing.read()
    insist(tags.includes(tag), `expected frame ${tags.join(' or ')}, but received ${tag}`)
    return [new In(segments[0] ?? NOTHING), tag, segments.slice(1)]
  }

  *#converse(): StreamParser<void> {
    if (!(yield* this.#shakeHands())) return this.#fault()
    const { clock } = this.#context.env
    this.#timer?.cancel()
    this.#state = 'ready'
    this.aliveAtMs = clock.monotonic()
    for (const message of this.#waiting.splice(0)) this.send(message)
    this.#owner.onReady?.()
    for (;;) {
      const [fields, tag, [front = NOTHING, middle = NOTHING, data = NOTHING]] = yield* this.#hear(
        Tag.message,
        Tag.keepalive,
        Tag.keepaliveAck,
        Tag.ack,
      )
      if (tag === Tag.keepalive) this.#say(Tag.keepaliveAck, out().raw(fields.raw(8)))
      if (tag === Tag.keepaliveAck) this.aliveAtMs = clock.monotonic()
      if (tag === Tag.ack) this.#lossless?.acknowledge(fields.s64())
      if (tag !== Tag.message) continue
      insist(fields.s64() === ++this.#received, 'message sequence numbers are out of order')
      const [tid, type] = [fields.s64(), fields.u16()]
      this.#lossless?.acknowledge(fields.skip(10).s64())
      if (this.#lossless) this.#say(Tag.ack, out().u64(this.#received))
      this.#owner.onMessage({ tid, type, front: new In(front), middle, data })
    }
  }
  /** Returns false if the daemon refused the connection. */
  *#shakeHands(): StreamParser<boolean> {
    const context = this.#context
    const [said, heard] = [out(), out()]
    this.#transcript = { said, heard }
    this.#framing = checksummed
    this.sendBytes(BANNER)
    const banner = yield BANNER.length
    insist(banner.subarray(0, 10).equals(BANNER.subarray(0, 10)) && banner.readUInt8(10) & 1, 'the peer did not send a revision 1 banner')
    this.#say(Tag.hello, out().u8(Entity.client).address(this.address))
    const [hello] = yield* this.#hear(Tag.hello)
    insist(hello.u8() === this.#peer, 'the peer is the wrong kind of daemon')
    context.host ??= hello.address().host

    const exchange = this.#owner.authenticate()
    const done = yield* this.#authenticate(exchange)
    if (!done) return false
    const globalId = done.s64()
    insist(done.u32() === this.#mode, 'the peer chose a connection mode that was not requested')
    const { sessionKey, secret } = exchange.done(globalId, done.nested())
    this.#transcript = undefined
    if (context.secure) this.#framing = sealed(secret)
    const signed = (bytes: Out): Buffer => createHmac('sha256', sessionKey).update(bytes.done).digest()
    this.#say(Tag.authSignature, out().raw(signed(heard)))
    const [signature] = yield* this.#hear(Tag.authSignature)
    insist(signature.raw(32).equals(signed(said)), 'the handshake has the wrong signature')

    const own = (): Out =>
      out()
        .u8(2)
        .u32(1)
        .address({ kind: 3, host: context.host ?? '', port: 0, nonce: context.nonce })
    const lossless = this.#lossless
    if (lossless?.serverCookie) return yield* this.#reconnect(lossless, own)
    if (lossless) lossless.clientCookie ||= Buffer.from(context.env.random.bytes(8)).readBigUInt64LE() | 1n
    const ident = own().address(this.address).u64(globalId).u64(this.#dials).u64(FEATURES).u64(0)
    this.#say(Tag.clientIdent, ident.u64(lossless ? 0 : 1).u64(lossless?.clientCookie ?? 0))
    const [theirs] = yield* this.#hear(Tag.serverIdent)
    const addresses = theirs.addresses()
    insist(theirs.skip(32).s64() === (lossless ? 0 : 1), 'the daemon has the wrong policy for lost messages')
    if (lossless) lossless.serverCookie = theirs.big()
    // A restarted OSD has the same port but a different nonce.
    return addresses.some((one) => one.kind === this.address.kind && addressText(one) === addressText(this.address))
  }
  *#reconnect(lossless: LosslessState<Message>, own: () => Out): StreamParser<boolean> {
    const { clientCookie, serverCookie } = lossless
    this.#say(
      Tag.sessionReconnect,
      own()
        .u64(clientCookie)
        .u64(serverCookie)
        .u64(this.#dials)
        .u64(++lossless.attempt)
        .u64(this.#received),
    )
    const [fields, tag] = yield* this.#hear(Tag.sessionReconnectOk, Tag.sessionReset, Tag.sessionRetry)
    if (tag === Tag.sessionRetry) {
      lossless.attempt = fields.s64()
      return yield* this.#reconnect(lossless, own)
    }
    if (tag === Tag.sessionReset) {
      this.close()
      this.#owner.onReset()
      return false
    }
    this.#sent = fields.s64()
    insist(this.#sent >= lossless.acked, 'the daemon has lost messages that it acknowledged')
    lossless.acknowledge(this.#sent)
    this.#waiting.unshift(...lossless.unacked.splice(0))
    return true
  }
  get #mode(): number {
    return this.#context.secure ? 2 : 1
  }
  /** @returns the fields of AUTH_DONE. */
  *#authenticate(exchange: Exchange): StreamParser<In | undefined> {
    this.#say(Tag.authRequest, out().u32(CEPHX).u32(1).u32(this.#mode).bytes(exchange.request))
    for (;;) {
      const [fields, tag] = yield* this.#hear(Tag.authReplyMore, Tag.authDone, Tag.authBadMethod)
      if (tag === Tag.authDone) return fields
      if (tag === Tag.authBadMethod) return void this.#owner.onRefused(fields.skip(4).s32())
      this.#say(Tag.authRequestMore, out().bytes(exchange.more(fields.bytes())))
    }
  }
}
