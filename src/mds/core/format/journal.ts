// The journal format. Positions are byte offsets from the start of the journal. Object N holds [N * object_size, (N + 1) * object_size).
// Object 0 is the header.
//
//   frame   := magic u32, payload_bytes u32, position u64, sum u64, payload         little-endian; position: of this frame
//   payload := (event_bytes u32, MdsEvent)+                                         sum: XXH64 of the payload, seed: the position
//
// Each append writes one frame. Appends are sequential, so only the last frame can be torn, and no data follows a torn frame.
import { pb } from '../../../../proto/mod.ts'
import { unlessMalformed, xxh64 } from '../../../base/mod.ts'
import { CorruptRecord, seal, unseal } from './records.ts'

const FRAME_BYTES = 24
const MAGIC = 0x314a4d53 // "SMJ1"
/** The maximum payload of one append. */
export const PAYLOAD_MAX = 8 << 20
export const JOURNAL_HEADER = '200.00000000'
export const journalOid = (n: number): string => `200.${n.toString(16).padStart(8, '0')}`
const HEADER_MAGIC = 'sepiola mds journal v1'

export function encodeFrame(position: number, events: readonly Uint8Array[]): Uint8Array {
  let bytes = 0
  for (const event of events) bytes += 4 + event.byteLength
  const frame = new Uint8Array(FRAME_BYTES + bytes)
  const view = new DataView(frame.buffer)
  let at = FRAME_BYTES
  for (const event of events) {
    view.setUint32(at, event.byteLength, true)
    frame.set(event, at + 4)
    at += 4 + event.byteLength
  }
  view.setUint32(0, MAGIC, true)
  view.setUint32(4, bytes, true)
  view.setBigUint64(8, BigInt(position), true)
  view.setBigUint64(16, xxh64(frame.subarray(FRAME_BYTES), BigInt(position)), true)
  return frame
}

export type Frame =
  | { readonly kind: 'frame'; readonly bytes: number; readonly events: readonly pb.MdsEvent[] }
  /** The frame is incomplete and needs `bytes` bytes in total (FRAME_BYTES if even its header is incomplete). */
  | { readonly kind: 'short'; readonly bytes: number }
  | { readonly kind: 'bad'; readonly why: string }

/** Decodes the frame that starts at `data[0]`. */
export function decodeFrame(position: number, data: Uint8Array): Frame {
  if (data.byteLength < FRAME_BYTES) return { kind: 'short', bytes: FRAME_BYTES }
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength)
  if (view.getUint32(0, true) !== MAGIC) return { kind: 'bad', why: 'the frame has an invalid magic number' }
  const bytes = view.getUint32(4, true)
  if (bytes > PAYLOAD_MAX) return { kind: 'bad', why: `invalid frame length ${bytes}` }
  if (view.getBigUint64(8, true) !== BigInt(position)) return { kind: 'bad', why: 'the frame belongs to a different journal position' }
  if (data.byteLength < FRAME_BYTES + bytes) return { kind: 'short', bytes: FRAME_BYTES + bytes }
  const payload = data.subarray(FRAME_BYTES, FRAME_BYTES + bytes)
  if (view.getBigUint64(16, true) !== xxh64(payload, BigInt(position))) return { kind: 'bad', why: 'checksum mismatch' }
  const events: pb.MdsEvent[] = []
  let at = 0
  while (at < bytes) {
    const length = at + 4 <= bytes ? view.getUint32(FRAME_BYTES + at, true) : bytes
    if (at + 4 + length > bytes) return { kind: 'bad', why: 'an event extends beyond the end of its frame' }
    const event = unlessMalformed(() => pb.MdsEvent.decode(payload.subarray(at + 4, at + 4 + length)))
    if (!event) return { kind: 'bad', why: 'an event cannot be decoded' }
    events.push(event)
    at += 4 + length
  }
  return { kind: 'frame', bytes: FRAME_BYTES + bytes, events }
}

export interface JournalHeader {
  /** Everything before this position was written completely. */
  readonly writePos: number
  /** Everything before this position is in the omaps. */
  readonly expirePos: number
  /** The objects before this position have been removed. */
  readonly trimmedPos: number
  readonly objectSize: number
  readonly incarnation: number
  readonly seq: number
}
export const encodeHeader = (header: JournalHeader): Uint8Array => seal(pb.MdsJournalHeader, { magic: HEADER_MAGIC, ...header })
/** @throws CorruptRecord. */
export function decodeHeader(bytes: Uint8Array): JournalHeader {
  const m = unseal(pb.MdsJournalHeader, bytes, JOURNAL_HEADER, '')
  const { writePos, expirePos, trimmedPos, objectSize, incarnation, seq } = m
  if (m.magic !== HEADER_MAGIC) throw new CorruptRecord(JOURNAL_HEADER, '', 'invalid magic number in the journal header')
  if (objectSize === 0 || trimmedPos > expirePos || expirePos > writePos || expirePos < objectSize) {
    throw new CorruptRecord(JOURNAL_HEADER, '', 'the positions in the journal header are inconsistent')
  }
  return { writePos, expirePos, trimmedPos, objectSize, incarnation, seq }
}
