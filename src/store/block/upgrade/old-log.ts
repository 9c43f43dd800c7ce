// The log of a format 1 store. It is a separate file with two halves, followed by one large frame. Its frames hold final KV records and
// blocks with their locations, so replaying them is idempotent.
import { SepiolaError, xxh32 } from '../../../base/mod.ts'
import type { Disk } from '../../../env/mod.ts'
import { blockRuns, checkpointOp, deleteRanges, kvOp } from '../checkpoint.ts'
import type { DeferredBlock } from '../deferred-blocks.ts'
import type { StoreFiles } from '../files.ts'
import { type Frame, findFrames, type Sequence, sequenceOf } from '../frame.ts'
import { type BinaryKey, fromKeyBytes } from '../keys.ts'
import type { KeyRange } from '../kv-view.ts'
import { BLOCK_BYTES } from '../layout.ts'

export const OLD_LOG_NAME = 'log'
const VERSION = 2
const TYPES = { put: 1, del: 2, range: 3, block: 4 } as const

interface OldChanges {
  readonly changes: Map<BinaryKey, Uint8Array | undefined>
  /** The key ranges to delete after the changes. No key in them is ever reused. */
  readonly ranges: KeyRange[]
  readonly blocks: Map<number, DeferredBlock>
}
interface OldFrame extends OldChanges {
  readonly seq: number
}
const noChanges = (): OldChanges => ({ changes: new Map(), ranges: [], blocks: new Map() })

/** Returns no frame if one of its blocks does not match its checksum. */
function decode({ seq, body, blocks: data }: Frame): OldFrame[] {
  const { changes, ranges, blocks } = noChanges()
  let at = 0
  let dataAt = 0
  const next = (length: number): Buffer => {
    at += length
    return body.subarray(at - length, at)
  }
  const text = (): BinaryKey => fromKeyBytes(next(next(2).readUInt16LE()))
  while (at < body.length) {
    const type = body[at++]
    if (type === TYPES.put) changes.set(text(), next(next(4).readUInt32LE()))
    else if (type === TYPES.del) changes.set(text(), undefined)
    else if (type === TYPES.range) ranges.push({ gte: text(), lt: text() })
    else if (type === TYPES.block) {
      const number = next(4).readUInt32LE()
      const block = { checksum: next(4).readUInt32LE(), bytes: data.subarray(dataAt, dataAt + BLOCK_BYTES) }
      dataAt += BLOCK_BYTES
      if (xxh32(block.bytes) !== block.checksum) return []
      blocks.set(number, block)
    } else return []
  }
  return [{ seq, changes, ranges, blocks }]
}

export interface OldLog extends Sequence<OldFrame> {
  /** The merged changes of all readable frames, including those after a gap. Later frames take precedence. */
  readonly all: OldChanges
  readonly count: number
}

/**
 * @param mode 'rw' also syncs the file, because the writes of a killed process may not be durable yet. @throws SepiolaError EIO, ENOENT.
 */
export async function readOldLog(disk: Disk, { path, superblock }: StoreFiles, checkpoint: number, mode: 'r' | 'rw'): Promise<OldLog> {
  const { logBytes, uuid } = superblock
  const file = await disk.open(`${path}/${OLD_LOG_NAME}`, mode)
  const found: OldFrame[] = []
  try {
    const size = await file.size()
    if (size < logBytes) throw new SepiolaError('EIO', `the log file is truncated: it has ${size} bytes instead of ${logBytes}`)
    if (mode === 'rw') await file.sync()
    for (const [from, to] of [
      [0, logBytes / 2],
      [logBytes / 2, logBytes],
      [logBytes, size],
    ] as const) {
      for (const frame of findFrames(await file.read(from, to - from), uuid, checkpoint, VERSION)) found.push(...decode(frame))
    }
  } finally {
    await file.close()
  }
  const all = noChanges()
  for (const { changes, ranges, blocks } of found.sort((a, b) => a.seq - b.seq)) {
    for (const [key, value] of changes) all.changes.set(key, value)
    for (const [number, block] of blocks) all.blocks.set(number, block)
    for (const range of ranges) all.ranges.push(range)
  }
  return { ...sequenceOf(found, checkpoint), all, count: found.length }
}

/** Applies the old log, and records in the checkpoint that its file is no longer needed. */
export async function applyOldLog({ blockFile, kv }: StoreFiles, { all, lastSeq }: OldLog): Promise<void> {
  for (const { start, chunks } of blockRuns(all.blocks)) await blockFile.write(start * BLOCK_BYTES, chunks)
  await blockFile.sync()
  const changes = [...all.changes].map(([key, value]) => kvOp(key, value))
  await kv.batch(changes, { sync: false })
  await deleteRanges(kv, all.ranges)
  await kv.batch([checkpointOp({ seq: lastSeq, oldLogDone: true })], { sync: true })
}
