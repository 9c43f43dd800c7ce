// The parts of a messenger v2 handshake that both sides share: the banner, the control frames, and the signatures of the transcript.
// The steps are generators that yield whenever they have to wait.
import { createHmac, timingSafeEqual } from 'node:crypto'
import { type Chunks, EMPTY_BYTES, equalBytes, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Connection } from '../../env/mod.ts'
import type { ByteQueue } from '../../msg/mod.ts'
import { BadEncoding, type Codec, decode, encode, type Input, u16, type Value, Writer } from '../encoding/mod.ts'
import { bannerFeatures, control } from './control.ts'
import { CrcMode } from './crc-mode.ts'
import { type Frame, type FrameInput, type Framing, Tag } from './frames.ts'

const BANNER = utf8('ceph v2\n')
const REVISION_1 = 1n
/** The maximum number of bytes that a peer may send before it has a session. */
export const HANDSHAKE_BYTES_MAX = 128 << 10

/** Yields 'bytes' to wait for more input, or a number of milliseconds to wait. */
export type HandshakeSteps<T> = Generator<'bytes' | number, T, void>
export type Control = typeof control

/** @throws BadEncoding if the frame is not the named frame. */
export function payloadOf<N extends keyof Control>(name: N, { tag, head }: Frame): Value<Control[N]> {
  if (tag !== Tag[name]) throw new BadEncoding(`expected the frame ${name}, but received tag ${tag}`)
  return decode(control[name] as Codec<Value<Control[N]>>, head)
}

export class HandshakeWire {
  framing: Framing
  readonly #connection: Pick<Connection, 'write'>
  readonly #input: FrameInput
  /** Both sides sign what they received, so that an intermediary cannot change the method or the mode. */
  readonly #received: Uint8Array[] = []
  readonly #sent: Uint8Array[] = []

  constructor(connection: Pick<Connection, 'write'>, input: ByteQueue, framing: Framing = new CrcMode()) {
    this.#connection = connection
    this.framing = framing
    const take = (length: number): Uint8Array | undefined => {
      const bytes = input.take(length)
      if (bytes) this.#received.push(bytes)
      return bytes
    }
    this.#input = { take, takeAlone: take, begun: EMPTY_BYTES }
  }

  sendBanner(): void {
    const features = encode(bannerFeatures, { supported: REVISION_1, required: REVISION_1 })
    this.write([BANNER, encode(u16, features.length), features])
  }
  /** Reads the peer's banner. 'other' is any protocol but messenger v2, and 'unsupported' is a revision other than 1. */
  *readBanner(): HandshakeSteps<'supported' | 'unsupported' | 'other'> {
    if (!equalBytes(yield* this.#wait(() => this.#input.take(BANNER.length)), BANNER)) return 'other'
    const length = decode(u16, yield* this.#wait(() => this.#input.take(2)))
    const { supported, required } = decode(bannerFeatures, yield* this.#wait(() => this.#input.take(length)))
    return (supported & REVISION_1) === 0n || (required & ~REVISION_1) !== 0n ? 'unsupported' : 'supported'
  }

  /** @param key undefined if authentication is off. */
  *exchangeSignatures(key: Uint8Array | undefined): HandshakeSteps<void> {
    const sign = (said: Chunks): Uint8Array => (key ? createHmac('sha256', key).update(Buffer.concat(said)).digest() : new Uint8Array(32))
    const expected = sign(this.#sent)
    this.send('authSignature', sign(this.#received))
    if (!timingSafeEqual(yield* this.expect('authSignature'), expected)) {
      throw new SepiolaError('EACCES', 'the handshake signature does not match; the handshake was altered in transit')
    }
  }

  frame(): HandshakeSteps<Frame> {
    return this.#wait(() => this.framing.read(this.#input, HANDSHAKE_BYTES_MAX))
  }
  *expect<N extends keyof Control>(name: N): HandshakeSteps<Value<Control[N]>> {
    return payloadOf(name, yield* this.frame())
  }
  send<N extends keyof Control>(name: N, value: Input<Control[N]>): void {
    const head = encode(control[name] as Codec<unknown>, value)
    this.write(this.framing.write([{ tag: Tag[name], head, front: EMPTY_BYTES, data: [] }], new Writer()))
  }
  write(chunks: Chunks): void {
    this.#sent.push(...chunks)
    this.#connection.write(chunks)
  }
  *#wait<T>(attempt: () => T | undefined): HandshakeSteps<T> {
    for (;;) {
      const value = attempt()
      if (value !== undefined) return value
      yield 'bytes'
    }
  }
}
