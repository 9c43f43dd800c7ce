// Repairs the logs of a closed store and their copies from each other.
import { judgeLogs, type LoggedBatch } from '../../../kv/recovery.ts'
import { syncFile, syncFolder } from '../../files.ts'
import { batchOf } from '../batch.ts'
import { mergeCopies, readRecords } from '../log.ts'
import { logName } from '../names.ts'
import { readAround, replaceDurably } from '../sectors.ts'
import type { StoreFolder } from './folder.ts'
import type { Report } from './repair-tables.ts'

const EMPTY = Buffer.alloc(0)

/** The numbers of the logs that exist under either name, from `first` on. */
const logsFrom = (folder: StoreFolder, first: number): number[] =>
  [...new Set([...folder.liveNumbers(logName), ...folder.keptNumbers(logName)])].filter((log) => log >= first).sort((a, b) => a - b)

function readBoth(folder: StoreFolder, log: number) {
  const [live, copy] = [readAround(folder.live(logName(log))), readAround(folder.kept(logName(log)))]
  return { live, copy, merged: mergeCopies(live?.bytes ?? EMPTY, copy?.bytes ?? EMPTY) }
}

/** Whether no copy contradicts its log, as the copy of another store's log would. */
export const copiesMatch = (folder: StoreFolder): boolean =>
  folder.liveNumbers(logName).every((log) => {
    const { live, copy, merged } = readBoth(folder, log)
    return !live || !copy || live.bytes.equals(copy.bytes) || merged.equals(mergeCopies(copy.bytes, live.bytes))
  })

/** Whether the logs and their copies hold every durable batch from the log `first` on. */
export function holdAllBatches(folder: StoreFolder, first: number): boolean {
  const logs = logsFrom(folder, first)
  const batches: LoggedBatch[] = []
  for (const log of logs) {
    const { live, copy, merged } = readBoth(folder, log)
    // Only durable batches are copied, so the copy of a log that is gone has no torn end.
    if (!live && merged.length < (copy?.bytes.length ?? 0)) return false
    for (const batch of readRecords(merged).flatMap(({ bytes }) => batchOf(bytes) ?? [])) batches.push(batch)
  }
  return logs[0] === first && judgeLogs(batches, false).kind !== 'damaged'
}

/** Writes every log from `first` on that lacks something which its copy has. */
export async function restoreLogs(folder: StoreFolder, first: number, report: Report): Promise<void> {
  for (const log of logsFrom(folder, first)) {
    const { live, copy, merged } = readBoth(folder, log)
    const isWhole = live?.unreadableUntil === 0 && merged.equals(live.bytes.subarray(0, merged.length))
    if (isWhole || !copy) continue
    // What follows has never been synced, or shows that both files have lost a batch. `cutLogs` decides.
    await replaceDurably(folder.live(logName(log)), Buffer.concat([merged, live?.bytes.subarray(merged.length) ?? EMPTY]))
    report(`the log ${folder.live(logName(log))}`)
  }
}

/** Makes the copy of every log from `first` on equal to the log's readable part. LevelDB removes these logs when it opens the store. */
export async function completeCopies(folder: StoreFolder, first: number, report: Report): Promise<void> {
  for (const log of logsFrom(folder, first)) {
    const [live, copy] = [readAround(folder.live(logName(log))), readAround(folder.kept(logName(log)))]
    if (copy?.unreadableUntil === 0 && live?.bytes.equals(copy.bytes)) continue
    // After a kill, the log may not be durable. If a power cut then left it shorter than its copy, it would count as damaged.
    if (live) await Promise.all([syncFile(folder.live(logName(log))), syncFolder(folder.path)])
    const records = readRecords(live?.bytes ?? EMPTY)
    await replaceDurably(folder.kept(logName(log)), live?.bytes.subarray(0, records.at(-1)?.end ?? 0) ?? EMPTY)
    // A crash can tear a copy, but a store that was closed ends with an empty batch.
    const last = batchOf(records.at(-1)?.bytes ?? EMPTY)
    const wasClosed = last?.operations === 1 && last.uncovered !== undefined
    const isOnlyShort = !copy || (copy.unreadableUntil === 0 && copy.bytes.equals(live?.bytes.subarray(0, copy.bytes.length) ?? EMPTY))
    if (wasClosed && !isOnlyShort) report(`the copy of a log, ${folder.kept(logName(log))}`)
  }
}
