// The encoding of a log frame: a header, a body and data blocks. The header holds the checksums of itself and the body. The body holds the
// checksums of the blocks. proto/FORMATS.md has the grammar.
import { type Chunks, SepiolaError, xxh32, xxh64 } from '../../base/mod.ts'
import { BLOCK_BYTES } from './layout.ts'
import { ZERO_BLOCK } from './span.ts'

const FRAME_HEADER_BYTES = 48
/** The size of the length prefix of each record in a body. */
export const LENGTH_BYTES = 4
const MAGIC = 0x31474c53 // "SLG1"
const RECEIPT_MAGIC = 0x31524c53 // "SLR1"
export const FRAME_VERSION = 3

export interface FramePlace {
  readonly seq: number
  /** The frame's position and length in its part of the log, in blocks. */
  readonly at: number
  readonly count: number
}
export interface Frame extends FramePlace {
  readonly body: Buffer
  readonly blocks: Uint8Array
  /** The whole frame, as it was read. */
  readonly bytes: Uint8Array
}

/** A frame occupies whole blocks, so that writing it never touches a sector of a durable frame. */
export const frameBlocks = (bodyBytes: number, blocks: number): number => Math.ceil((FRAME_HEADER_BYTES + bodyBytes) / BLOCK_BYTES) + blocks

/** Encodes a frame as chunks to write. */
export function encodeFrame(uuid: Uint8Array, seq: number, records: Chunks, blocks: Chunks): Chunks {
  let bodyBytes = 0
  for (const record of records) bodyBytes += LENGTH_BYTES + record.length
  const head = Buffer.allocUnsafe(FRAME_HEADER_BYTES + bodyBytes)
  let at = FRAME_HEADER_BYTES
  for (const record of records) {
    at = head.writeUInt32LE(record.length, at)
    head.set(record, at)
    at += record.length
  }
  head.writeUInt32LE(MAGIC, 0)
  head.writeUInt16LE(FRAME_VERSION, 4)
  head.writeUInt16LE(FRAME_VERSION, 6) // compat
  for (let i = 0; i < 8; i++) head[8 + i] = uuid[i] as number
  head.writeUInt32LE(seq >>> 0, 16)
  head.writeUInt32LE(Math.floor(seq / 2 ** 32), 20)
  head.writeUInt32LE(bodyBytes, 24)
  head.writeUInt32LE(blocks.length, 28)
  head.writeBigUInt64LE(xxh64(head.subarray(FRAME_HEADER_BYTES)), 32)
  head.writeUInt32LE(0, 40)
  head.writeUInt32LE(xxh32(head.subarray(0, 44)), 44)
  const odd = head.length % BLOCK_BYTES
  return odd === 0 ? [head, ...blocks] : [head, ...blocks, ZERO_BLOCK.subarray(odd)]
}

/**
 * Encodes the block that follows a synced frame until the next frame replaces it. Without this receipt, damage to the last frame would look
 * like a write that a crash has interrupted.
 */
export function encodeReceipt(uuid: Uint8Array, seq: number): Chunks {
  const [head, ...padding] = encodeFrame(uuid, seq, [], []) as [Buffer, ...Uint8Array[]]
  head.writeUInt32LE(RECEIPT_MAGIC, 0)
  head.writeUInt32LE(xxh32(head.subarray(0, 44)), 44)
  return [head, ...padding]
}

export function recordsOf({ body }: Frame): Uint8Array[] {
  const records: Uint8Array[] = []
  for (let at = 0; at < body.length; ) {
    const end = at + LENGTH_BYTES + body.readUInt32LE(at)
    records.push(body.subarray(at + LENGTH_BYTES, end))
    at = end
  }
  return records
}

/** Returns the sequence number of the frame at an offset, or undefined if no intact header of this store is there. */
function seqAt(bytes: Buffer, at: number, uuid: Uint8Array, wanted = MAGIC): number | undefined {
  if (bytes.readUInt32LE(at) !== wanted || bytes.readUInt32LE(at + 44) !== xxh32(bytes.subarray(at, at + 44))) return undefined
  return bytes.subarray(at + 8, at + 16).equals(uuid.subarray(0, 8)) ? Number(bytes.readBigUInt64LE(at + 16)) : undefined
}

/** Returns the result of `seqAt` for each block in a part of the log. */
export function seqsIn(part: Uint8Array, uuid: Uint8Array, wanted = MAGIC): (number | undefined)[] {
  const bytes = Buffer.from(part.buffer, part.byteOffset, part.byteLength)
  return Array.from({ length: Math.floor(bytes.length / BLOCK_BYTES) }, (_, block) => seqAt(bytes, block * BLOCK_BYTES, uuid, wanted))
}
/** Returns the highest frame number that a receipt in a part of the log confirms, or 0. */
export const confirmedIn = (part: Uint8Array, uuid: Uint8Array): number =>
  seqsIn(part, uuid, RECEIPT_MAGIC).reduce((last: number, seq) => Math.max(last, seq ?? 0), 0)

/**
 * Finds this store's frames in a part of the log that have an intact header and body and a sequence number above `after`.
 * @param onBroken is called for each such frame of which only the header is intact.
 * @throws SepiolaError EIO for a frame of another version. Treating it as free space would lose acknowledged writes.
 */
export function findFrames(
  part: Uint8Array,
  uuid: Uint8Array,
  after: number,
  version = FRAME_VERSION,
  onBroken?: (frame: FramePlace) => void,
): Frame[] {
  const bytes = Buffer.from(part.buffer, part.byteOffset, part.byteLength)
  const frames: Frame[] = []
  for (let at = 0; at + FRAME_HEADER_BYTES <= bytes.length; at += BLOCK_BYTES) {
    const seq = seqAt(bytes, at, uuid)
    if (seq === undefined || seq <= after) continue
    if (bytes.readUInt16LE(at + 6) !== version) {
      throw new SepiolaError(
        'EIO',
        'the log contains transactions from another version of Sepiola; start the OSD with that version and stop it cleanly, then try again',
      )
    }
    const bodyBytes = bytes.readUInt32LE(at + 24)
    const count = bytes.readUInt32LE(at + 28)
    const data = at + FRAME_HEADER_BYTES + bodyBytes
    const body = bytes.subarray(at + FRAME_HEADER_BYTES, data)
    const place = { seq, at: at / BLOCK_BYTES, count: frameBlocks(bodyBytes, count) }
    if (data + count * BLOCK_BYTES > bytes.length || xxh64(body) !== bytes.readBigUInt64LE(at + 32)) {
      onBroken?.(place)
      continue
    }
    const blocks = bytes.subarray(data, data + count * BLOCK_BYTES)
    frames.push({ ...place, body, blocks, bytes: bytes.subarray(at, at + place.count * BLOCK_BYTES) })
    at += (place.count - 1) * BLOCK_BYTES
  }
  return frames
}

export interface Sequence<T> {
  /** The consecutive frames after the checkpoint, in order. */
  readonly frames: T[]
  /**
   * The number of a missing frame that has a successor. A frame is written only after the previous one is durable, so this frame is
   * damaged, not torn.
   */
  readonly missing: number | undefined
  /** The highest sequence number found, or that of the checkpoint if it is higher. */
  readonly lastSeq: number
}
export function sequenceOf<T extends { readonly seq: number }>(found: readonly T[], checkpoint: number): Sequence<T> {
  const bySeq = new Map(found.map((frame) => [frame.seq, frame]))
  const frames: T[] = []
  for (let frame = bySeq.get(checkpoint + 1); frame; frame = bySeq.get(frame.seq + 1)) frames.push(frame)
  const lastSeq = found.reduce((last, { seq }) => Math.max(last, seq), checkpoint)
  const next = checkpoint + frames.length + 1
  return { frames, missing: next <= lastSeq ? next : undefined, lastSeq }
}

export const damagedLog = ({ missing, lastSeq }: Sequence<unknown>): string =>
  `frame ${missing} is unreadable, but ${missing === lastSeq ? 'it had been synced' : `the log continues to frame ${lastSeq}`}`
