// Frames of messenger v2, revision 1: with checksums, or encrypted with AES-GCM.
import { createCipheriv, createDecipheriv } from 'node:crypto'
import { checksum, In, insist, NOTHING, out } from './encoding.ts'

export const Tag = {
  hello: 1,
  authRequest: 2,
  authBadMethod: 3,
  authReplyMore: 4,
  authRequestMore: 5,
  authDone: 6,
  authSignature: 7,
  clientIdent: 8,
  serverIdent: 9,
  sessionReconnect: 11,
  sessionReset: 12,
  sessionRetry: 13,
  sessionReconnectOk: 15,
  message: 17,
  keepalive: 18,
  keepaliveAck: 19,
  ack: 20,
} as const

export interface Frame {
  readonly tag: number
  readonly segments: readonly Buffer[]
}
/** A reader of a stream: it yields how many bytes it needs next, and is resumed with them. */
export type StreamParser<T> = Generator<number, T, Buffer>
export interface Framing {
  write(frame: Frame): Buffer
  read(): StreamParser<Frame>
}

const PREAMBLE_BYTES = 32
const INLINE_BYTES = 48
const GCM_TAG_BYTES = 16
const COMPLETE = 0x0e

function preambleOf({ tag, segments }: Frame): Buffer {
  const fields = out().u8(tag).u8(segments.length)
  for (const [i, alignment] of [8, 8, 8, 4096].entries()) fields.u32(segments[i]?.length ?? 0).u16(segments[i] ? alignment : 0)
  fields.u16(0)
  return fields.u32(checksum(0, fields.done)).done
}
function readPreamble(bytes: Buffer): { tag: number; first: number; others: number[] } {
  insist(bytes.readUInt32LE(28) === checksum(0, bytes.subarray(0, 28)), 'a preamble has the wrong checksum')
  const count = bytes.readUInt8(1)
  insist(count >= 1 && count <= 4, `a frame has ${count} segments`)
  const [first = 0, ...others] = Array.from({ length: count }, (_, i) => bytes.readUInt32LE(2 + 6 * i))
  insist(others.at(-1) !== 0, 'the last segment of a frame is empty')
  return { tag: bytes.readUInt8(0), first, others }
}

export const checksummed: Framing = {
  write(frame) {
    const [first = NOTHING, ...others] = frame.segments
    const bytes = out().raw(preambleOf(frame))
    if (first.length > 0) bytes.raw(first).u32(checksum(-1, first))
    if (others.length === 0) return bytes.done
    for (const segment of others) bytes.raw(segment)
    bytes.u8(COMPLETE)
    for (const segment of others) bytes.u32(checksum(-1, segment))
    return bytes.zeros(4 * (3 - others.length)).done
  },
  *read() {
    const { tag, first, others } = readPreamble(yield PREAMBLE_BYTES)
    const head = yield first
    if (first > 0) insist((yield 4).readUInt32LE() === checksum(-1, head), 'the first segment of a frame has the wrong checksum')
    const rest: Buffer[] = []
    for (const length of others) rest.push(yield length)
    if (rest.length > 0) {
      const epilogue = new In(yield 13)
      insist(epilogue.u8() === COMPLETE, 'a frame was aborted')
      for (const segment of rest) insist(epilogue.u32() === checksum(-1, segment), 'a later segment of a frame has the wrong checksum')
    }
    return { tag, segments: [head, ...rest] }
  },
}

const rounded = (length: number): number => Math.ceil(length / 16) * 16
const padded = (bytes: Buffer): Buffer => Buffer.concat([bytes], rounded(bytes.length))
function noncesFrom(first: Buffer): () => Buffer {
  let counter = first.readBigUInt64LE(4)
  return () => out().raw(first.subarray(0, 4)).u64(counter++).done
}

export function sealed(secret: Buffer): Framing {
  insist(secret.length >= 40, `a secret of ${secret.length} bytes is too short for secure mode`)
  const key = secret.subarray(0, 16)
  const [theirs, ours] = [noncesFrom(secret.subarray(16, 28)), noncesFrom(secret.subarray(28, 40))]
  function seal(plain: Buffer): Buffer[] {
    const cipher = createCipheriv('aes-128-gcm', key, ours())
    return [cipher.update(plain), cipher.final(), cipher.getAuthTag()]
  }
  function* open(length: number): StreamParser<Buffer> {
    const record = yield length + GCM_TAG_BYTES
    const cipher = createDecipheriv('aes-128-gcm', key, theirs()).setAuthTag(record.subarray(length))
    return Buffer.concat([cipher.update(record.subarray(0, length)), cipher.final()])
  }
  return {
    write(frame) {
      const [first = NOTHING, ...others] = frame.segments
      const records = [Buffer.concat([preambleOf(frame), first], PREAMBLE_BYTES + INLINE_BYTES) as Buffer]
      if (first.length > INLINE_BYTES) records.push(padded(first.subarray(INLINE_BYTES)))
      if (others.length > 0) records.push(Buffer.concat([...others, Buffer.of(COMPLETE)].map(padded)))
      return Buffer.concat(records.flatMap(seal))
    },
    *read() {
      const start = yield* open(PREAMBLE_BYTES + INLINE_BYTES)
      const { tag, first, others } = readPreamble(start)
      const more = first > INLINE_BYTES ? yield* open(rounded(first - INLINE_BYTES)) : NOTHING
      const segments: Buffer[] = [Buffer.concat([start.subarray(PREAMBLE_BYTES), more], first)]
      if (others.length > 0) {
        const rest = new In(yield* open(others.reduce((sum, length) => sum + rounded(length), 16)))
        for (const length of others) segments.push(rest.raw(rounded(length)).subarray(0, length))
        insist(rest.u8() === COMPLETE, 'a frame was aborted')
      }
      return { tag, segments }
    },
  }
}
