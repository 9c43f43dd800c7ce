// Stores a RADOS object of an image or a file although the cluster cannot read all of it. A bad sector fails only the reads of its own
// block, so the other blocks are stored as usual. The bad blocks come from an earlier backup, and the record lists them as gaps.

import { range } from '../base/mod.ts'
import { unlessAbsent } from '../librados/pool/holes.ts'
import type { IoCtx, ObjectStat } from '../librados/types.ts'
import type { ByteRange } from '../locate/mod.ts'
import { ifReadable } from './errors.ts'
import {
  BLOCK_BYTES,
  captureObject,
  copyInto,
  type DataGap,
  overlap,
  readObject,
  readRanges,
  runsOf,
  type StoredObject,
  stampOf,
  storeData,
} from './object-data.ts'
import type { CaptureContext } from './section.ts'

/** Each failed read makes the OSD examine the whole object, so a range is split into many parts instead of two. */
const PARTS = 16
const PROBE_BLOCKS_MAX = 1024

/** The stamp of an object with gaps matches no object, so every later backup reads the object again. */
export const partialStamp = (stamp: string): string => `${stamp}!`

/** Returns the runs of unreadable blocks in a range that begins with a block, in order. */
export async function unreadableRanges(io: IoCtx, oid: string, within: ByteRange, signal: AbortSignal): Promise<ByteRange[]> {
  const bad: ByteRange[] = []
  const search = async ({ offset: start, length: bytes }: ByteRange): Promise<void> => {
    const step = Math.min(Math.ceil(bytes / BLOCK_BYTES / PARTS), PROBE_BLOCKS_MAX) * BLOCK_BYTES
    for (let offset = start; offset < start + bytes; offset += step) {
      const part = { offset, length: Math.min(step, start + bytes - offset) }
      if (await ifReadable(io.read(oid, { ...part, signal }))) continue
      if (part.length > BLOCK_BYTES) await search(part)
      else bad.push(part)
    }
  }
  await search(within)
  return joined(bad, () => true)
}

/** Joins the adjacent ranges of a sorted list. */
function joined<T extends ByteRange>(ranges: readonly T[], isAlike: (a: T, b: T) => boolean): T[] {
  return runsOf(ranges, (next, before) => next.offset === before.offset + before.length && isAlike(next, before)).map((run) => ({
    ...(run[0] as T),
    length: run.reduce((sum, { length }) => sum + length, 0),
  }))
}

const blocksOf = ({ offset, length }: ByteRange): ByteRange[] =>
  Array.from(range(0, Math.ceil(length / BLOCK_BYTES)), (n) => ({
    offset: offset + n * BLOCK_BYTES,
    length: Math.min(BLOCK_BYTES, length - n * BLOCK_BYTES),
  }))

/** Whether a stored object has some state of these bytes. */
export const hasCopyOf = ({ size, gaps = [] }: Pick<StoredObject, 'size' | 'gaps'>, bytes: ByteRange): boolean =>
  bytes.offset < size && !gaps.some((gap) => gap.copy === 'none' && overlap(gap, bytes))

/** Whether a stored object has these bytes as they are in the state with this stamp. */
export const hasCurrent = (object: Pick<StoredObject, 'stamp' | 'gaps'>, stamp: string, bytes: ByteRange): boolean =>
  (object.stamp === stamp || object.stamp === partialStamp(stamp)) && !object.gaps?.some((gap) => overlap(gap, bytes))

/** The bytes of an object are unknown if its own record is unreadable, or if it is unfound. */
function withoutObject(earlier: StoredObject | undefined, bytesMax: number): StoredObject {
  const gaps = blocksOf({ offset: 0, length: Math.max(1, bytesMax) }).map(
    (block): DataGap => ({ ...block, copy: earlier && hasCopyOf(earlier, block) ? 'earlier' : 'none' }),
  )
  return { size: 0, chunks: [], ...earlier, stamp: partialStamp(''), gaps: joined(gaps, (a, b) => a.copy === b.copy) }
}

async function salvage(context: CaptureContext, io: IoCtx, oid: string, stat: ObjectStat, earlier: StoredObject | undefined) {
  const { size } = stat
  const stamp = stampOf(io, oid, stat)
  const bad = await unreadableRanges(io, oid, { offset: 0, length: size }, context.signal)
  const content = Buffer.alloc(size)
  const lost: ByteRange[] = []
  const holes = bad.map(({ offset, length }) => ({ offset, data: content.subarray(offset, offset + length) }))
  for await (const piece of earlier ? readObject(context, earlier, { only: bad, onDamage: (bytes) => lost.push(bytes) }) : [])
    for (const hole of holes) copyInto(hole, piece)
  let start = 0
  for (const { offset, length } of [...bad, { offset: size, length: 0 }]) {
    if (offset > start) content.set((await readRanges(context, io, oid, [[start, offset - start]]))[0] as Uint8Array, start)
    start = offset + length
  }
  const gaps = bad.flatMap(blocksOf).flatMap((block): DataGap[] => {
    if (!earlier || !hasCopyOf(earlier, block) || lost.some((bytes) => overlap(bytes, block))) return [{ ...block, copy: 'none' }]
    return hasCurrent(earlier, stamp, block) ? [] : [{ ...block, copy: 'earlier' }]
  })
  const chunks = await storeData(context, size, async (ranges) =>
    ranges.map(([offset, length]) => content.subarray(offset, offset + length)),
  )
  if (gaps.length === 0) return { size, stamp, chunks }
  return { size, stamp: partialStamp(stamp), chunks, gaps: joined(gaps, (a, b) => a.copy === b.copy) }
}

export interface Sources {
  /** The number of bytes that the object can have. */
  readonly bytesMax: number
  /** Returns an earlier state of the same object. It is not called for an absent object. */
  earlier(stamp: string | undefined): Promise<StoredObject | undefined>
  /** A result that probably shares most blocks. It never fills a gap, so it may be of a later state. Default: the earlier state. */
  readonly similar?: StoredObject | undefined
}

/**
 * Like `captureObject`, but the result has gaps where the cluster cannot read the object. The caller reports them.
 * @param io the pool, at a snapshot. @returns undefined if the object does not exist.
 */
export async function captureAroundDamage(
  context: CaptureContext,
  io: IoCtx,
  oid: string,
  sources: Sources,
): Promise<StoredObject | undefined> {
  const find = async () => {
    context.refuseUnfound(io, oid)
    return { stat: await unlessAbsent(io.stat(oid, { signal: context.signal })) }
  }
  const found = await ifReadable(find())
  if (found && !found.stat) return undefined
  const stat = found?.stat
  const stamp = stat && stampOf(io, oid, stat)
  const earlier = await sources.earlier(stamp)
  const base = earlier?.stamp === stamp ? earlier : (sources.similar ?? earlier)
  const stored =
    stat &&
    ((await ifReadable(captureObject(context, io, oid, stat, base))) ?? (await ifReadable(salvage(context, io, oid, stat, earlier))))
  return stored ?? withoutObject(earlier, stat?.size ?? sources.bytesMax)
}
