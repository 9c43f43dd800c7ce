// Frames of messenger v2, revision 1: a tag and up to four segments behind a preamble that gives their lengths.
import { type Chunks, crc32c } from '../../base/mod.ts'
import type { ByteQueue } from '../../msg/mod.ts'
import { BadEncoding, Reader, type Writer } from '../encoding/mod.ts'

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
  identMissingFeatures: 10,
  sessionReconnect: 11,
  sessionReset: 12,
  message: 17,
  keepalive: 18,
  keepaliveAck: 19,
  ack: 20,
} as const

/** Only messages have more than a head. The third segment, which no message of clients uses, is passed over and never sent. */
export interface Frame<Data = Uint8Array> {
  readonly tag: number
  readonly head: Uint8Array
  readonly front: Uint8Array
  readonly data: Data
  /** Of data that has come into a buffer of its own: XXH32 of each 4 KiB. */
  readonly sums?: Uint32Array | undefined
}
/** Data over this size is summed once, for the store and the way to the replicas. */
export const LARGE_BYTES = 32 << 10

export type FrameInput = Pick<ByteQueue, 'take' | 'takeAlone' | 'begun'>

/** One of the two modes of a connection. */
export interface Framing {
  /** The next whole frame; undefined: more bytes are needed. @throws BadEncoding, after which it is of no more use. */
  read(input: FrameInput, bytesMax: number): Frame | undefined
  /** The bytes of frames; small ones may be gathered in `room`, which is empty. */
  write(frames: readonly Frame<Chunks>[], room: Writer): Chunks
}

export const PREAMBLE_BYTES = 32
const SUMMED_BYTES = 28
/** The late status, behind the segments: the sender may have given the frame up on the way. */
export const COMPLETE = 0x0e
const ABORTED = 0x01

export interface Preamble {
  readonly tag: number
  readonly segments: number
  readonly head: number
  readonly front: number
  readonly middle: number
  readonly data: number
}

/** Ceph's crc32c has no inversions, and begins with 0 here. */
export const sumFromZero = (bytes: Uint8Array): number => ~crc32c(bytes, 0xffff_ffff) >>> 0

function segmentLength(reader: Reader, isThere: boolean): number {
  const length = reader.u32()
  reader.skip(2)
  return isThere ? length : 0
}

/** @throws BadEncoding. */
export function readPreamble(bytes: Uint8Array, bytesMax: number): Preamble {
  const reader = new Reader(bytes)
  const tag = reader.u8()
  const segments = reader.u8()
  const head = segmentLength(reader, true)
  const front = segmentLength(reader, segments > 1)
  const middle = segmentLength(reader, segments > 2)
  const data = segmentLength(reader, segments > 3)
  const flags = reader.u16()
  if (reader.u32() !== sumFromZero(bytes.subarray(0, SUMMED_BYTES))) throw new BadEncoding('the checksum of a preamble is wrong')
  if (segments < 1 || segments > 4 || flags !== 0) throw new BadEncoding(`a frame has ${segments} segments and flags ${flags}`)
  const size = head + front + middle + data
  if (size > bytesMax) throw new BadEncoding(`a frame has ${size} bytes where ${bytesMax} are allowed`)
  return { tag, segments, head, front, middle, data }
}

/** @returns the number of segments: empty ones at the end are left off. */
export function writePreamble(writer: Writer, { tag, head, front }: Frame<Chunks>, dataBytes: number): number {
  const segments = dataBytes > 0 ? 4 : front.length > 0 ? 2 : 1
  const start = writer.length
  writer.u8(tag).u8(segments).u32(head.length).u16(8)
  writer.u32(front.length).u16(segments > 1 ? 8 : 0)
  if (segments === 4) writer.u32(0).u16(8).u32(dataBytes).u16(4096).u16(0)
  else writer.zeros(14)
  writer.u32(sumFromZero(writer.finish(start)))
  return segments
}

/** No checksum covers the status: a damaged one must not lose a message in silence. @throws BadEncoding. */
export function isComplete(lateStatus: number): boolean {
  const status = lateStatus & 0x0f
  if (status !== COMPLETE && status !== ABORTED) throw new BadEncoding(`a frame ends with status ${lateStatus}`)
  return status === COMPLETE
}
