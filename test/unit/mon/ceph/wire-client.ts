// A client of Ceph's protocol for one monitor without authentication. It sends messages that stock clients cannot be made to send.
import { connect, type Socket } from 'node:net'
import { EMPTY_BYTES, fromUtf8 } from '../../../../src/base/mod.ts'
import { introduction } from '../../../../src/ceph/auth/cephx.ts'
import { addr, type Codec, decode, encode, raw, struct, u16, u64 } from '../../../../src/ceph/encoding/mod.ts'
import { bannerFeatures, control } from '../../../../src/ceph/messenger/control.ts'
import { CrcMode } from '../../../../src/ceph/messenger/crc-mode.ts'
import { type Frame, Tag } from '../../../../src/ceph/messenger/frames.ts'
import { type MessageKind, MON_COMMAND, MON_COMMAND_ACK } from '../../../../src/ceph/mod.ts'
import { ByteQueue } from '../../../../src/msg/mod.ts'
import { writeFrames } from '../../ceph/messenger/recorded.ts'
import { until } from '../support.ts'

const BANNER = Buffer.concat([Buffer.from('ceph v2\n'), encode(u16, 16), encode(bannerFeatures, { supported: 1n })])
const header = struct({ seq: u64, tid: u64, type: u16, priority: u16, version: u16, rest: raw(19) })

export class WireClient {
  readonly #socket: Socket
  readonly #messages: Frame[] = []
  #seq = 0

  /** Sends its whole side of the handshake without waiting. `nonce` belongs to the address that it connects to. */
  constructor(port: number, { globalId = 0, nonce = 0 } = {}) {
    const [input, framing] = [new ByteQueue(), new CrcMode()]
    let banner: Uint8Array | undefined
    this.#socket = connect({ host: '127.0.0.1', port, noDelay: true }).on('error', () => {})
    this.#socket.on('data', (chunk: Buffer) => {
      input.push(chunk)
      banner ??= input.take(BANNER.length)
      for (let frame: Frame | undefined; banner && (frame = framing.read(input, 1 << 24)); )
        if (frame.tag === Tag.message) this.#messages.push(frame)
    })
    const dialled = { ...addr.absent, nonce }
    this.#socket.write(BANNER)
    this.#frame(Tag.hello, encode(control.hello, { kind: 8, peer: dialled }))
    this.#frame(Tag.authRequest, encode(control.authRequest, { method: 1, modes: [1], payload: encode(introduction, { globalId }) }))
    this.#frame(Tag.authSignature, new Uint8Array(32))
    this.#frame(Tag.clientIdent, encode(control.clientIdent, { dialled, supported: 2n ** 62n - 1n }))
  }
  #frame(tag: number, head: Uint8Array, front: Uint8Array = EMPTY_BYTES, data: Uint8Array = EMPTY_BYTES): void {
    this.#socket.write(writeFrames([{ tag, head, front, data }]))
  }

  send<In>(kind: MessageKind & { front: Codec<unknown, In> }, front: NoInfer<In>, tid = this.#seq + 1, data?: Uint8Array): void {
    this.#frame(Tag.message, encode(header, { ...kind, seq: ++this.#seq, tid }), encode(kind.front, front), data)
  }
  #take({ type }: MessageKind): Promise<Frame> {
    return until(`a message of type ${type}`, () => {
      const at = this.#messages.findIndex(({ head }) => decode(header, head).type === type)
      if (at < 0 && this.#socket.closed) throw new Error(`the monitor closed the connection before it sent a message of type ${type}`)
      return at >= 0 && this.#messages.splice(at, 1)[0]
    })
  }
  async next<T>(kind: MessageKind & { front: Codec<T, never> }): Promise<T> {
    return decode(kind.front, (await this.#take(kind)).front)
  }
  async command(args: object | string, tid?: number): Promise<{ result: number; text: string; out: string }> {
    const { result, text, data } = await this.commandWithData(args, EMPTY_BYTES, tid)
    return { result, text, out: fromUtf8(data) }
  }
  async commandWithData(
    args: object | string,
    input: Uint8Array,
    tid?: number,
  ): Promise<{ result: number; text: string; data: Uint8Array }> {
    this.send(MON_COMMAND, { parts: [typeof args === 'string' ? args : JSON.stringify(args)] }, tid, input)
    const { front, data } = await this.#take(MON_COMMAND_ACK)
    const { result, text } = decode(MON_COMMAND_ACK.front, front)
    return { result, text, data }
  }
  ended(): Promise<boolean> {
    return until('the end of the connection', () => this.#socket.closed)
  }
  [Symbol.dispose](): void {
    this.#socket.destroy()
  }
}
