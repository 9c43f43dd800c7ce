// Decides what the logs of a closed store must hold before LevelDB opens them. A log is completed from its copy. After a power loss the logs
// are cut at the first missing batch, where LevelDB itself would continue reading.
import { judgeLogs } from '../../../kv/recovery.ts'
import { batchOf } from '../batch.ts'
import { readRecords } from '../log.ts'
import type { Version } from '../manifest.ts'
import { logName } from '../names.ts'
import { type Changes, noChanges } from './changes.ts'
import type { StoreFolder } from './folder.ts'
import type { LogSums } from './log-sums.ts'
import { type MergedLog, type PlacedBatch, readMergedLog } from './merged-log.ts'

/** Returns the merged log, and whatever follows it in LevelDB's file. That rest has never been synced, or shows that a batch is lost. */
function contentOf({ bytes, live, isComplete }: MergedLog): Buffer {
  const rest = isComplete ? undefined : live?.bytes.subarray(bytes.length)
  return rest?.length ? Buffer.concat([bytes, rest]) : bytes
}

interface LogSurvey {
  readonly log: number
  readonly batches: readonly PlacedBatch[]
  /** Whether something other than a batch precedes the first batch. */
  readonly lacksHead: boolean
  /** Whether LevelDB's file must be written again. */
  readonly isDamaged: boolean
  /** Whether that restores batches from the copy. */
  readonly isRestored: boolean
  readonly isCopyDamaged: boolean
  readonly liveLength: number
  readonly lost: string | undefined
}

function surveyLog(folder: StoreFolder, log: number, sums: LogSums | undefined): LogSurvey {
  const merged = readMergedLog(folder, log, sums)
  const { bytes, live, copy, hasLoss, isCopyDamaged } = merged
  const content = contentOf(merged)
  const later = readRecords(content, bytes.length).flatMap((record) => {
    const batch = batchOf(record.bytes)
    return batch ? [{ ...batch, end: record.end }] : []
  })
  const isRestored = !live || !bytes.equals(live.bytes.subarray(0, bytes.length))
  // LevelDB would silently stop at an unreadable sector.
  const unreadableUntil = live?.unreadableUntil ?? 0
  let lost = hasLoss ? `committed changes are missing from ${logName(log)} and from its copy` : undefined
  if (unreadableUntil > 0 && !copy) lost ??= `a part of ${logName(log)} before byte ${unreadableUntil} is unreadable`
  return {
    log,
    batches: [...merged.batches, ...later],
    lacksHead: bytes.length === 0 && content.length > 0,
    isDamaged: isRestored || unreadableUntil > 0,
    isRestored: isRestored || (unreadableUntil > 0 && copy !== undefined),
    isCopyDamaged,
    liveLength: live?.bytes.length ?? 0,
    lost,
  }
}

/** Whether batches are missing between the tables and the first batch of the logs. */
function lacksHead(surveys: readonly LogSurvey[], { lastSequence }: Version): boolean {
  const index = surveys.findIndex(({ batches }) => batches.length > 0)
  const sequence = surveys[index]?.batches[0]?.sequence
  if (sequence === undefined || sequence === lastSequence + 1) return false
  // A manifest's last sequence number may be that of a batch in the logs, so a lower number proves nothing.
  return sequence > lastSequence || index > 0 || surveys.some((survey, i) => i <= index && survey.lacksHead)
}

export interface LogsPlan {
  readonly changes: Changes
  /** Whether the log that the version names exists under neither name. */
  readonly lacksFirst: boolean
  /** A description of durable batches that are missing. */
  readonly lost: string | undefined
}

/** @param sums undefined if the copies must not be used. */
export function planLogs(folder: StoreFolder, version: Version, sums: LogSums | undefined): LogsPlan {
  const numbers = new Set([...folder.liveNumbers(logName), ...(sums ? folder.keptNumbers(logName) : [])])
  const logs = [...numbers].filter((log) => log >= version.log).sort((a, b) => a - b)
  const surveys = logs.map((log) => surveyLog(folder, log, sums))
  const batches = surveys.flatMap(({ log, batches }) => batches.map((batch) => ({ ...batch, log })))
  const verdict = judgeLogs(batches, lacksHead(surveys, version))
  let lost = surveys.find((survey) => survey.lost)?.lost
  if (verdict.kind === 'damaged') {
    const next = batches[verdict.before] as (typeof batches)[number]
    const last = batches[verdict.before - 1]
    lost = `committed changes are missing from ${logName(next.log)}, between bytes ${last?.log === next.log ? last.end : 0} and ${next.end}`
  }
  const kept = verdict.kind === 'cut' ? batches.slice(0, verdict.before) : batches
  const changes = noChanges()
  for (const { log, isDamaged, isRestored, isCopyDamaged, liveLength } of surveys) {
    const path = folder.live(logName(log))
    // A log is emptied rather than removed, so that its number is not reused.
    const length = kept.findLast((batch) => batch.log === log)?.end ?? 0
    if (isDamaged) changes.replacements.push({ path, content: () => contentOf(readMergedLog(folder, log, sums)).subarray(0, length) })
    else if (length < liveLength) changes.truncations.push({ path, length })
    if (isRestored && lost === undefined) changes.repairs.push(`the log ${path}`)
    if (isCopyDamaged && lost === undefined) changes.repairs.push(`the copy of a log, ${folder.kept(logName(log))}`)
  }
  return { changes, lacksFirst: version.log > 0 && logs[0] !== version.log, lost }
}
