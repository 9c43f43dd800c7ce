// Log replay. It reads the frames after the checkpoint and applies their transactions in memory. It reads no old data, because an
// interrupted checkpoint may have overwritten that data.
import { pb } from '../../../proto/mod.ts'
import { hashPieces, joinChunks, SepiolaError } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { numbersOf, type Run } from './allocator.ts'
import type { BlockFile } from './block-file.ts'
import { blockChecksum, splitBlocks } from './checksum.ts'
import { Execution } from './execution.ts'
import { type Frame, findFrames, recordsOf, type Sequence, sequenceOf } from './frame.ts'
import { blockBytes } from './layout.ts'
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

const checkedBlocksMax = 1024

/** Reads a directly written span and passes each piece to `each`. @returns false at the first checksum mismatch. */
async function readPlaced(file: BlockFile, { runs = [], sums }: Span, each?: (bytes: Uint8Array) => void): Promise<boolean> {
  let at = 0
  for (const { start, count } of runs) {
    for (let done = 0; done < count; done += checkedBlocksMax) {
      const some = Math.min(checkedBlocksMax, count - done)
      const bytes = await file.read(start + done, some)
      if (bytes.length < some * blockBytes || hashPieces(bytes).some((sum, i) => sum !== sums[at + i])) return false
      each?.(bytes)
      at += some
    }
  }
  return true
}

/** Decodes a frame. Returns undefined if one of its spilled records is damaged. */
async function readFrame(file: BlockFile, frame: Frame): Promise<ReadFrame | undefined> {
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
      if (!(await readPlaced(file, span, (piece) => pieces.push(piece)))) return undefined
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

async function hasAllData(file: BlockFile, { records, damaged }: ReadFrame): Promise<boolean> {
  for (const { spans } of records) for (const span of spans) if (!(await readPlaced(file, span))) return false
  return damaged === 0
}

/**
 * Reads the frames after the checkpoint. One sync covers a frame and its data, so the last frame may lack some of its data. It is then
 * discarded, and only its sequence number is consumed. All earlier frames were durable, so a mismatch in their data is damage, which later
 * reads report.
 * @throws SepiolaError EIO if the log has transactions of another version.
 */
export async function readLog({ file, superblock }: StoreState, checkpoint: pb.StoreCheckpoint): Promise<Sequence<ReadFrame>> {
  const half = superblock.logBytes / blockBytes / 2
  const found: Frame[] = []
  for (const start of [superblock.logStart, superblock.logStart + half]) {
    for (const frame of findFrames(await file.read(start, half), superblock.uuid, checkpoint.seq)) found.push(frame)
  }
  const { frames: whole, missing, lastSeq } = sequenceOf(found, checkpoint.seq)
  const frames: ReadFrame[] = []
  for (const one of whole) {
    const frame = await readFrame(file, one)
    const mayBeTorn = one.seq === lastSeq && one.seq > checkpoint.whole
    if (mayBeTorn && !(frame && (await hasAllData(file, frame)))) break
    if (!frame) return { frames, missing: one.seq, lastSeq }
    frames.push(frame)
  }
  return { frames, missing, lastSeq }
}

/** @returns the errors of the ops that could not be replayed because a record is damaged or missing. @throws SepiolaError EIO, ENOSPC. */
export async function replay(state: StoreState, frames: readonly ReadFrame[]): Promise<string[]> {
  const { allocator } = state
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
