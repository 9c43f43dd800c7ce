// Frames of messenger v2, revision 1. A frame has a tag and up to four segments, whose lengths are in the preamble.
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
  sessionRetry: 13,
  sessionReconnectOk: 15,
  message: 17,
  keepalive: 18,
  keepaliveAck: 19,
  ack: 20,
} as const

/** Only message frames have more than a head. */
export interface Frame<Data = Uint8Array> {
  readonly tag: number
  readonly head: Uint8Array
  readonly front: Uint8Array
  /** The third segment, which few messages have. */
  readonly middle?: Uint8Array | undefined
  readonly data: Data
  /** The XXH32 of each 4 KiB of data, if the data was received into its own buffer. */
  readonly sums?: Uint32Array | undefined
}
/** Data larger than this is checksummed once, and the store and replication reuse the checksums. */
export const LARGE_BYTES = 32 << 10

export type FrameInput = Pick<ByteQueue, 'take' | 'takeAlone' | 'begun'>

/** The framing of a connection: crc mode or secure mode. */
export interface Framing {
  /** Returns the next complete frame, or undefined if more bytes are needed. @throws BadEncoding, after which the framing is unusable. */
  read(input: FrameInput, bytesMax: number): Frame | undefined
  /** Encodes frames. Small frames may be gathered in `buffer`, which must be empty. */
  write(frames: readonly Frame<Chunks>[], buffer: Writer): Chunks
}

export const PREAMBLE_BYTES = 32
const SUMMED_BYTES = 28
/** Values of the late status, which follows the segments. It lets a sender abort a partly sent frame. */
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

/** Ceph's crc32c, which has no inversions, with seed 0. */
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
  if (reader.u32() !== sumFromZero(bytes.subarray(0, SUMMED_BYTES))) throw new BadEncoding('checksum mismatch in a frame preamble')
  if (segments < 1 || segments > 4 || flags !== 0) throw new BadEncoding(`invalid frame with ${segments} segments and flags ${flags}`)
  const size = head + front + middle + data
  if (size > bytesMax) throw new BadEncoding(`a frame of ${size} bytes exceeds the limit of ${bytesMax} bytes`)
  return { tag, segments, head, front, middle, data }
}

/** @returns the number of segments. Trailing empty segments are omitted. */
export function writePreamble(writer: Writer, { tag, head, front, middle }: Frame<Chunks>, dataBytes: number): number {
  const middleBytes = middle?.length ?? 0
  const segments = dataBytes > 0 ? 4 : middleBytes > 0 ? 3 : front.length > 0 ? 2 : 1
  const start = writer.length
  writer.u8(tag).u8(segments).u32(head.length).u16(8)
  writer.u32(front.length).u16(segments > 1 ? 8 : 0)
  writer.u32(middleBytes).u16(segments > 2 ? 8 : 0)
  writer.u32(dataBytes).u16(segments > 3 ? 4096 : 0)
  writer.u16(0)
  writer.u32(sumFromZero(writer.finish(start)))
  return segments
}

/** No checksum covers the late status, so an unknown value is an error rather than a silently dropped message. @throws BadEncoding. */
export function isComplete(lateStatus: number): boolean {
  const status = lateStatus & 0x0f
  if (status !== COMPLETE && status !== ABORTED) throw new BadEncoding(`invalid late status ${lateStatus} at the end of a frame`)
  return status === COMPLETE
}
