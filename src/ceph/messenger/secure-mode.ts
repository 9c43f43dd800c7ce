// Framing in secure mode. A frame is up to three AES-128-GCM records: the preamble with the first bytes of the head, the rest of the head,
// and the other segments with a late status. Segments are padded to whole blocks.
import { createCipheriv, createDecipheriv, createSecretKey, type KeyObject } from 'node:crypto'
import { type Chunks, chunksLength, EMPTY_BYTES, joinChunks, unlessMalformed } from '../../base/mod.ts'
import type { ByteQueue } from '../../msg/mod.ts'
import { BadEncoding, Reader, Writer } from '../encoding/mod.ts'
import { COMPLETE, type Frame, type Framing, isComplete, PREAMBLE_BYTES, type Preamble, readPreamble, writePreamble } from './frames.ts'

export const CONNECTION_SECRET_BYTES = 64
const BLOCK = 16
const TAG_BYTES = 16
const INLINE_BYTES = 48
const ZEROS = new Uint8Array(BLOCK)
const EPILOGUE = Uint8Array.from(ZEROS, (_, at) => (at === 0 ? COMPLETE : 0))

const padded = (length: number): number => Math.ceil(length / BLOCK) * BLOCK
const paddingOf = (length: number): Uint8Array => ZEROS.subarray(0, padded(length) - length)
/** A nonce is four fixed bytes followed by a record counter. */
const advance = (nonce: Buffer): void => void nonce.writeBigUInt64LE(BigInt.asUintN(64, nonce.readBigUInt64LE(4) + 1n), 4)

export class SecureMode implements Framing {
  readonly #key: KeyObject
  readonly #outNonce: Buffer
  readonly #inNonce: Buffer
  /** The first record of a partly received frame. */
  #begun: { readonly preamble: Preamble; readonly inline: Uint8Array } | undefined

  /** `secret` holds the key, the server's nonce and the client's nonce. @throws BadEncoding if it is too short. */
  constructor(secret: Uint8Array, side: 'server' | 'client' = 'server') {
    if (secret.length < 40) throw new BadEncoding(`a connection secret of ${secret.length} bytes is too short for secure mode`)
    const [server, client] = [Buffer.from(secret.subarray(16, 28)), Buffer.from(secret.subarray(28, 40))]
    this.#key = createSecretKey(secret.subarray(0, 16))
    this.#outNonce = side === 'server' ? server : client
    this.#inNonce = side === 'server' ? client : server
  }

  read(input: Pick<ByteQueue, 'take'>, bytesMax: number): Frame | undefined {
    for (;;) {
      if (!this.#begun) {
        const record = input.take(PREAMBLE_BYTES + INLINE_BYTES + TAG_BYTES)
        if (!record) return undefined
        const first = this.#open(record)
        this.#begun = { preamble: readPreamble(first, bytesMax), inline: first.subarray(PREAMBLE_BYTES) }
      }
      const { preamble, inline } = this.#begun
      const { tag, segments } = preamble
      const second = preamble.head > INLINE_BYTES ? padded(preamble.head) - INLINE_BYTES + TAG_BYTES : 0
      const third = segments > 1 ? padded(preamble.front) + padded(preamble.middle) + padded(preamble.data) + BLOCK + TAG_BYTES : 0
      const body = input.take(second + third)
      if (!body) return undefined
      this.#begun = undefined
      const head = (second > 0 ? joinChunks([inline, this.#open(body.subarray(0, second))]) : inline).subarray(0, preamble.head)
      if (third === 0) return { tag, head, front: EMPTY_BYTES, data: EMPTY_BYTES }
      const reader = new Reader(this.#open(body.subarray(second)))
      const front = reader.raw(padded(preamble.front)).subarray(0, preamble.front)
      const middle = preamble.middle === 0 ? undefined : reader.raw(padded(preamble.middle)).subarray(0, preamble.middle)
      const data = reader.raw(padded(preamble.data)).subarray(0, preamble.data)
      if (isComplete(reader.u8())) return { tag, head, front, middle, data }
    }
  }

  write(frames: readonly Frame<Chunks>[]): Chunks {
    const out: Uint8Array[] = []
    for (const frame of frames) {
      const { head, front, middle = EMPTY_BYTES, data } = frame
      const dataBytes = chunksLength(data)
      const first = new Writer(PREAMBLE_BYTES + INLINE_BYTES)
      const segments = writePreamble(first, frame, dataBytes)
      first.raw(head.subarray(0, INLINE_BYTES)).zeros(Math.max(0, INLINE_BYTES - head.length))
      this.#seal([first.finish()], out)
      if (head.length > INLINE_BYTES) this.#seal([head.subarray(INLINE_BYTES), paddingOf(head.length)], out)
      if (segments > 1)
        this.#seal([front, paddingOf(front.length), middle, paddingOf(middle.length), ...data, paddingOf(dataBytes), EPILOGUE], out)
    }
    return out
  }

  #seal(pieces: Chunks, out: Uint8Array[]): void {
    const cipher = createCipheriv('aes-128-gcm', this.#key, this.#outNonce)
    advance(this.#outNonce)
    for (const piece of pieces) if (piece.length > 0) out.push(cipher.update(piece))
    cipher.final()
    out.push(cipher.getAuthTag())
  }

  #open(record: Uint8Array): Uint8Array {
    const decipher = createDecipheriv('aes-128-gcm', this.#key, this.#inNonce, { authTagLength: TAG_BYTES })
    advance(this.#inNonce)
    decipher.setAuthTag(record.subarray(-TAG_BYTES))
    const plain = decipher.update(record.subarray(0, -TAG_BYTES))
    if (!unlessMalformed(() => decipher.final()))
      throw new BadEncoding('cannot decrypt a frame: it was altered in transit or encrypted with another key')
    return new Uint8Array(plain.buffer, plain.byteOffset, plain.length)
  }
}
