// Truncates LevelDB's logs after a missing batch, before LevelDB opens them. LevelDB itself would continue reading there.
import { open } from 'node:fs/promises'
import { judgeLogs, type LoggedBatch } from '../../kv/recovery.ts'
import { batchOf } from './batch.ts'
import { readRecords } from './log.ts'
import { logName, logNumbers } from './names.ts'
import { readAround, replaceDurably } from './sectors.ts'

/**
 * Truncates the logs after a power loss, so that the remaining batches have no gaps.
 * @param oldest the oldest log that is not yet in tables.
 * @returns a description of any durable data that is missing.
 */
export async function cutLogs(path: string, oldest: number): Promise<string | undefined> {
  const logs = logNumbers(path).filter((log) => log >= oldest)
  const batches: (LoggedBatch & { readonly log: number; readonly end: number })[] = []
  let headMissing = false
  for (const log of logs) {
    const { bytes, unreadableUntil } = readAround(`${path}/${logName(log)}`) ?? { bytes: Buffer.alloc(0), unreadableUntil: 0 }
    if (unreadableUntil > 0) {
      // LevelDB would silently stop at the unreadable sector.
      await replaceDurably(`${path}/${logName(log)}`, bytes)
      return `a part of ${logName(log)} before byte ${unreadableUntil} is unreadable`
    }
    const records = readRecords(bytes)
    if (batches.length === 0) headMissing ||= records[0]?.followsGap ?? true
    for (const record of records) {
      const batch = batchOf(record.bytes)
      if (batch) batches.push({ ...batch, log, end: record.end })
    }
  }
  const verdict = judgeLogs(batches, headMissing)
  if (verdict.kind === 'whole') return undefined
  const next = batches[verdict.before] as (typeof batches)[number]
  const last = batches[verdict.before - 1]
  if (verdict.kind === 'damaged') {
    const at = last?.log === next.log ? last.end : 0
    return `committed changes are missing from ${logName(next.log)}, between bytes ${at} and ${next.end}`
  }
  // A log is truncated rather than removed, so that its number is not reused.
  for (const log of logs) {
    if (last === undefined || log > last.log) await truncateFile(`${path}/${logName(log)}`, 0)
    else if (log === last.log) await truncateFile(`${path}/${logName(log)}`, last.end)
  }
  return undefined
}

export async function truncateFile(path: string, size: number): Promise<void> {
  const file = await open(path, 'r+')
  try {
    await file.truncate(size)
  } finally {
    await file.close()
  }
}
