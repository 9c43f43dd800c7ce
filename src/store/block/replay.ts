// Log replay. It reads the frames after the checkpoint and applies their transactions in memory. It reads no old data, because an
// interrupted checkpoint may have overwritten that data.
import { pb } from '../../../proto/mod.ts'
import { hashPieces, joinChunks, SepiolaError } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { numbersOf, type Run } from './allocator.ts'
import { blockChecksum, splitBlocks } from './checksum.ts'
import { Execution } from './execution.ts'
import {
  confirmedIn,
  FRAME_VERSION,
  type Frame,
  type FramePlace,
  findFrames,
  recordsOf,
  type Sequence,
  seqsIn,
  sequenceOf,
} from './frame.ts'
import { BLOCK_BYTES } from './layout.ts'
import { type LogRecord, recordFromPb, spanFromPb } from './record.ts'
import type { Span } from './span.ts'
import type { StoreState } from './state.ts'

export interface ReadFrame {
  readonly seq: number
  readonly records: readonly LogRecord[]
  /** The blocks that the frame's records wrote directly. `spilled` has the blocks that hold oversized records. */
  readonly placed: readonly Run[]
  readonly spilled: readonly Run[]
  /** The number of logged blocks that do not match their checksums. */
  readonly damaged: number
}

type ReadBlocks = (start: number, count: number) => Promise<Uint8Array>
/** Receives blocks that have matched their checksums, and their position in the file. */
type OnVerified = (start: number, bytes: Uint8Array) => unknown

const CHECKED_BLOCKS_MAX = 1024

/** Reads a directly written span and passes each piece to `each`. @returns false at the first checksum mismatch. */
async function readPlaced(read: ReadBlocks, { runs = [], sums }: Span, each?: OnVerified): Promise<boolean> {
  let at = 0
  for (const { start, count } of runs) {
    for (let done = 0; done < count; done += CHECKED_BLOCKS_MAX) {
      const some = Math.min(CHECKED_BLOCKS_MAX, count - done)
      const bytes = await read(start + done, some)
      if (bytes.length < some * BLOCK_BYTES || hashPieces(bytes).some((sum, i) => sum !== sums[at + i])) return false
      await each?.(start + done, bytes)
      at += some
    }
  }
  return true
}

/** Decodes a frame. Returns undefined if one of its spilled records is damaged. */
async function readFrame(read: ReadBlocks, frame: Frame, onSpilled?: OnVerified): Promise<ReadFrame | undefined> {
  const blocks = splitBlocks([frame.blocks])
  const take = (count: number): Uint8Array[] => blocks.splice(0, count)
  const records: LogRecord[] = []
  const placed: Run[] = []
  const spilled: Run[] = []
  let damaged = 0
  for (const bytes of recordsOf(frame)) {
    let stored = pb.StoreRecord.decode(bytes)
    if (stored.spilled) {
      const span = spanFromPb(stored.spilled, take)
      const pieces: Uint8Array[] = []
      const keep: OnVerified = (start, piece) => {
        pieces.push(piece)
        return onSpilled?.(start, piece)
      }
      if (!(await readPlaced(read, span, keep))) return undefined
      for (const run of span.runs ?? []) spilled.push(run)
      stored = pb.StoreRecord.decode(joinChunks(pieces).subarray(0, span.end))
    }
    const record = recordFromPb(stored, take)
    for (const span of record.spans) {
      for (const run of span.runs ?? []) placed.push(run)
      const bad = (span.blocks ?? []).flatMap((block, i) => (blockChecksum(block) === span.sums[i] ? [] : [i]))
      span.damaged = [...new Set([...(span.damaged ?? []), ...bad])]
      damaged += bad.length
    }
    records.push(record)
  }
  return { seq: frame.seq, records, placed, spilled, damaged }
}

/** Decodes a frame whose sync may not have completed, and passes all its blocks to `each`. Returns undefined if any block is wrong. */
async function readUnconfirmed(read: ReadBlocks, frame: Frame, each?: OnVerified): Promise<ReadFrame | undefined> {
  const decoded = await readFrame(read, frame, each)
  if (!decoded || decoded.damaged > 0) return undefined
  for (const { spans } of decoded.records) for (const span of spans) if (!(await readPlaced(read, span, each))) return undefined
  await each?.(frame.at, frame.bytes)
  return decoded
}

export interface LogContents extends Sequence<ReadFrame> {
  /** The number of the last frame, if it is incomplete and has no receipt. A crash during its write and later damage look the same. */
  readonly torn: number | undefined
  /** The blocks of the log that the disk cannot read. */
  readonly unreadable: readonly number[]
  /** Whether a bad sector is where the frame after `frames` is or would be, or under its data. */
  readonly endsAtBadSector: boolean
  /** The numbers of all frames with an intact header, whether or not the checkpoint covers them. */
  readonly seqs: readonly number[]
  /** The number of the frame at the start of the log, if its header is intact. */
  readonly firstSeq: number | undefined
}

interface Scan extends Pick<LogContents, 'seqs' | 'firstSeq'> {
  readonly intact: Frame[]
  readonly broken: FramePlace[]
  /** The last frame that a receipt shows to have been durable. */
  readonly confirmed: number
}

/** Finds the frames after the checkpoint. Their positions are block numbers of the file. */
async function scanLog({ superblock }: StoreState, read: ReadBlocks, after: number): Promise<Scan> {
  const half = superblock.logBytes / BLOCK_BYTES / 2
  const intact: Frame[] = []
  const broken: FramePlace[] = []
  const halves: (number | undefined)[][] = []
  let confirmed = 0
  for (const start of [superblock.logStart, superblock.logStart + half]) {
    const onBroken = (frame: FramePlace): void => void broken.push({ ...frame, at: start + frame.at })
    const part = await read(start, half)
    halves.push(seqsIn(part, superblock.uuid))
    confirmed = Math.max(confirmed, confirmedIn(part, superblock.uuid))
    for (const frame of findFrames(part, superblock.uuid, after, FRAME_VERSION, onBroken)) intact.push({ ...frame, at: start + frame.at })
  }
  return { intact, broken, confirmed, seqs: halves.flat().filter((seq) => seq !== undefined), firstSeq: halves[0]?.[0] }
}

/**
 * Reads the frames after the checkpoint. One sync covers a frame and its data, so the last frame may lack some of its data. It is then
 * discarded, and only its sequence number is consumed. All earlier frames were durable, so a mismatch in their data is damage, which later
 * reads report. An unreadable block counts as a block of zeros.
 *
 * If the last frame's sync has failed, the frame and its data can be intact in the page cache and missing on the disk. Linux has marked those
 * pages clean, so no later sync writes them. A caller that will write a checkpoint must therefore have them written again, which changes
 * no byte of the file. The bytes that were verified are written, because the cache may drop the pages before a second read.
 * @throws SepiolaError EIO if the log has transactions of another version.
 */
export async function readLog(state: StoreState, checkpoint: pb.StoreCheckpoint, { willCheckpoint = false } = {}): Promise<LogContents> {
  const rewrite: OnVerified = (start, bytes) => state.file.write(start, bytes.length / BLOCK_BYTES, [bytes])
  const bad: number[] = []
  const read: ReadBlocks = (start, count) => state.file.read(start, count, (block) => void bad.push(block))
  const { intact, broken, confirmed, ...headers } = await scanLog(state, read, checkpoint.seq)
  const durable = Math.max(checkpoint.whole, confirmed)
  const unreadable = bad.splice(0)
  const sequence = sequenceOf(intact, checkpoint.seq)
  const lastSeq = broken.reduce((last, { seq }) => Math.max(last, seq), sequence.lastSeq)
  const frames: ReadFrame[] = []
  for (const one of sequence.frames) {
    const mayBeTorn = one.seq === lastSeq && one.seq > durable
    const frame = await (mayBeTorn ? readUnconfirmed(read, one, willCheckpoint ? rewrite : undefined) : readFrame(read, one))
    if (!frame) break
    frames.push(frame)
  }
  const next = checkpoint.seq + frames.length + 1
  const wasDurable = next < lastSeq || next <= durable
  const torn = next === lastSeq && !wasDurable ? next : undefined
  const last = sequence.frames[frames.length - 1]
  const rest = [...intact, ...broken].find(({ seq }) => seq === next) ?? (last && { at: last.at + last.count, count: 1 })
  const endsAtBadSector =
    (torn !== undefined && bad.length > 0) || (!!rest && unreadable.some((at) => at >= rest.at && at < rest.at + rest.count))
  return {
    frames,
    missing: wasDurable ? next : undefined,
    lastSeq: Math.max(lastSeq, durable),
    torn,
    unreadable,
    endsAtBadSector,
    ...headers,
  }
}

/** @returns the errors of the ops that could not be replayed because a record is damaged or missing. @throws SepiolaError EIO, ENOSPC. */
export async function replay(state: StoreState, frames: readonly ReadFrame[]): Promise<string[]> {
  const { allocator } = state
  const outside = frames.flatMap(({ placed, spilled }) => numbersOf([...placed, ...spilled])).find((block) => !allocator.isValid(block))
  if (outside !== undefined) throw new SepiolaError('EIO', `the store's log refers to block ${outside}, which is outside the store`)
  // Claim the directly written blocks first, so that no logged block is allocated there. Such a block is already in use only if the
  // checkpoint that freed it was lost.
  const inUse = new Set<number>()
  for (const block of frames.flatMap(({ placed }) => numbersOf(placed))) if (!allocator.markUsed(block)) inUse.add(block)
  for (const block of frames.flatMap(({ spilled }) => numbersOf(spilled))) if (allocator.markUsed(block)) state.open.freed.push(block)
  const skipped: string[] = []
  for (const { ops, spans } of frames.flatMap(({ records }) => records)) {
    const execution = new Execution(state)
    await execution.redo({ ops, spans }, (error) => {
      if (!(error instanceof Damage) && !(error instanceof SepiolaError && ['ENOENT', 'EEXIST'].includes(error.code))) throw error
      skipped.push(error.message)
    })
    execution.accept()
  }
  state.open.freed = state.open.freed.filter((block) => !inUse.has(block))
  return skipped
}
