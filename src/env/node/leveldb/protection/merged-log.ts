// Combines a log and its copy into what LevelDB had written. Either file may hold bad, stale or misplaced sectors, so a valid checksum of a
// fragment proves little. The sum of the copy decides as far as it reaches. Beyond it, each batch must be well formed and continue the
// sequence numbers of the batch before it.
import type { LoggedBatch } from '../../../kv/recovery.ts'
import { batchOf } from '../batch.ts'
import { mergeFragments, readRecords } from '../log.ts'
import { logName } from '../names.ts'
import { type FileContent, PAGE_BYTES, readAround } from '../sectors.ts'
import type { StoreFolder } from './folder.ts'
import { type LogSum, type LogSums, matchesSum } from './log-sums.ts'
import { SPREAD_BYTES } from './writing.ts'

export interface PlacedBatch extends LoggedBatch {
  /** The end offset in the log. */
  readonly end: number
}

/** The start of a log, as far as its batches follow each other without a gap. */
interface Chain {
  readonly bytes: Buffer
  readonly batches: readonly PlacedBatch[]
}

export interface MergedLog extends Chain {
  readonly live: FileContent | undefined
  readonly copy: FileContent | undefined
  /** Whether the files prove that durable batches are missing, or leave open which of two batches is right. */
  readonly hasLoss: boolean
  /** Whether the copy is known to hold all acknowledged batches, so that nothing of value can follow the chain. */
  readonly isComplete: boolean
  readonly isCopyDamaged: boolean
}

const EMPTY = Buffer.alloc(0)
const NO_CHAIN: Chain = { bytes: EMPTY, batches: [] }

/** Continues a chain with the batches that follow it in a file. */
function extend(chain: Chain, file: Buffer): Chain {
  const batches = [...chain.batches]
  for (const { bytes, end, followsGap } of readRecords(file, chain.bytes.length)) {
    const batch = followsGap ? undefined : batchOf(bytes)
    const last = batches.at(-1)
    if (!batch || (last && batch.sequence !== last.sequence + last.operations)) break
    batches.push({ ...batch, end })
  }
  if (batches.length === chain.batches.length) return chain
  const added = file.subarray(chain.bytes.length, batches.at(-1)?.end)
  return { bytes: chain === NO_CHAIN ? added : Buffer.concat([chain.bytes, added]), batches }
}

function agree(a: Buffer, b: Buffer): boolean {
  const length = Math.min(a.length, b.length)
  return a.subarray(0, length).equals(b.subarray(0, length))
}
const isZero = (bytes: Buffer): boolean => bytes.equals(Buffer.alloc(bytes.length))
/** Whether a file holds nothing after an offset. */
const endsAt = (file: Buffer, end: number): boolean => file.length === end || (file.length === SPREAD_BYTES && isZero(file.subarray(end)))

/** Follows whichever file leads further, because misplaced batches end in a gap. */
function merge(start: Chain, live: Buffer, copy: Buffer): { chain: Chain; isAmbiguous: boolean } {
  let isAmbiguous = false
  for (let chain = start; ; ) {
    const fromLive = extend(chain, live)
    const fromCopy = extend(chain, copy)
    const liveLeads = fromLive.bytes.length >= fromCopy.bytes.length
    isAmbiguous ||= liveLeads && endsAt(copy, fromCopy.bytes.length) && !agree(fromLive.bytes, fromCopy.bytes)
    let next = liveLeads ? fromLive : fromCopy
    // A batch that spans blocks may be damaged in both files.
    if (next === chain && !endsAt(copy, chain.bytes.length)) next = extend(chain, mergeFragments(chain.bytes, live, copy))
    if (next === chain) return { chain, isAmbiguous }
    chain = next
  }
}

function mergeFiles(liveFile: FileContent | undefined, copyFile: FileContent | undefined, sum: LogSum | undefined): MergedLog {
  const live = liveFile?.bytes ?? EMPTY
  const copy = copyFile?.bytes ?? EMPTY
  const vouched = sum && [copy, live].find((file) => matchesSum(file, sum))
  const { chain, isAmbiguous } = merge(vouched ? extend(NO_CHAIN, vouched.subarray(0, sum.length)) : NO_CHAIN, live, copy)
  const { length } = chain.bytes
  const isSumMet = sum !== undefined && matchesSum(chain.bytes, sum)
  // Two intact files that agree outvote a sum, which may be the misplaced page. Empty files do not, because an interrupted copy of a
  // folder or a repair of the file system can empty both.
  const isUnanimous = (): boolean =>
    length > 0 &&
    liveFile !== undefined &&
    copyFile !== undefined &&
    endsAt(copy, extend(NO_CHAIN, copy).bytes.length) &&
    agree(live, chain.bytes)
  // Only durable batches are copied, so even a copy that a power cut has torn shows how long the log was.
  const isShort = copy.length > length && copy.length !== SPREAD_BYTES && !(isSumMet && live.length === length)
  const hasLoss = (isAmbiguous && !(isSumMet && length === sum.length)) || isShort || (sum !== undefined && !isSumMet && !isUnanimous())
  return {
    ...chain,
    live: liveFile,
    copy: copyFile,
    hasLoss,
    isComplete: isSumMet && vouched === copy && copyFile !== undefined && endsAt(copy, sum.length),
    isCopyDamaged: (isSumMet && vouched !== copy) || (copyFile?.unreadableUntil ?? 0) > 0,
  }
}

/** @param sums undefined if the copies must not be used. */
export function readMergedLog(folder: StoreFolder, log: number, sums: LogSums | undefined): MergedLog {
  return mergeFiles(readAround(folder.live(logName(log))), sums && readAround(folder.kept(logName(log))), sums?.get(log))
}

/** Whether a log and its copy are well formed but differ from their first page on, as they would if they came from different stores. */
export function haveDifferentStarts(folder: StoreFolder, log: number): boolean {
  const live = readAround(folder.live(logName(log)))?.bytes ?? EMPTY
  const copy = readAround(folder.kept(logName(log)))?.bytes ?? EMPTY
  if (agree(live, copy.subarray(0, PAGE_BYTES))) return false
  const [first, second] = [live, copy].map((file) => extend(NO_CHAIN, file)) as [Chain, Chain]
  return first.bytes.length === live.length && !agree(first.bytes, second.bytes)
}
