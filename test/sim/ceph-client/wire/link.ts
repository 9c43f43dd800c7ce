// A lossy connection to one daemon. Until the handshake completes, it keeps reconnecting and queues messages. After that, any connection
// failure closes it.
import { createHmac } from 'node:crypto'
import type { Connection, TimerHandle } from '../../../../src/env/mod.ts'
import type { Context } from '../context.ts'
import { CEPHX, Entity, type Exchange } from './cephx.ts'
import { type Address, addressText, In, insist, NOTHING, type Out, out } from './encoding.ts'
import { checksummed, type Frame, type StreamParser, sealed, Tag } from './frames.ts'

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
  readonly data?: Buffer
}
export interface ReceivedMessage {
  readonly type: number
  readonly tid: number
  readonly front: In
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
  #state: 'dialling' | 'ready' | 'closed' = 'dialling'
  #connection: Connection | undefined
  #timer: TimerHandle | undefined
  #framing = checksummed
  /** All bytes sent and received, until the handshake is signed. */
  #transcript: { readonly said: Out; readonly heard: Out } | undefined
  #dials = 0
  #sent = 0
  #received = 0

  constructor(context: Context, peer: number, address: Address, owner: LinkOwner) {
    this.#context = context
    this.#peer = peer
    this.address = address
    this.#owner = owner
    this.#dial()
  }

  send(message: Message): void {
    if (this.#state === 'dialling') this.#waiting.push(message)
    if (this.#state !== 'ready') return
    const { type, version = 1, compat = 1, tid = 0, front = NOTHING, data = NOTHING } = message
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
    const segments = [header.done, front, NOTHING, data]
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
    if (this.#state === 'ready') {
      this.#state = 'closed'
      this.#owner.onReset()
    } else if (this.#state === 'dialling') {
      const delayMs = Math.min(REDIAL_MS_MIN * 2 ** (this.#dials - 1), REDIAL_MS_MAX) / this.#context.speedup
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
      const [fields, tag, [front = NOTHING, , data = NOTHING]] = yield* this.#hear(Tag.message, Tag.keepalive, Tag.keepaliveAck, Tag.ack)
      if (tag === Tag.keepalive) this.#say(Tag.keepaliveAck, out().raw(fields.raw(8)))
      if (tag === Tag.keepaliveAck) this.aliveAtMs = clock.monotonic()
      if (tag !== Tag.message) continue
      insist(fields.s64() === ++this.#received, 'message sequence numbers are out of order')
      this.#owner.onMessage({ tid: fields.s64(), type: fields.u16(), front: new In(front), data })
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

    const ident = out().u8(2).u32(1).address({ kind: 3, host: context.host, port: 0, nonce: context.nonce }).address(this.address)
    this.#say(Tag.clientIdent, ident.u64(globalId).u64(this.#dials).u64(FEATURES).u64(0).u64(1).u64(0))
    const [theirs] = yield* this.#hear(Tag.serverIdent)
    // A restarted OSD has the same port but a different nonce.
    return theirs.addresses().some((one) => one.kind === this.address.kind && addressText(one) === addressText(this.address))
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
