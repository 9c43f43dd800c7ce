// Decides which files of a damaged store hold its current records, and describes what is missing from them.
//
// A file that the store no longer uses may hold a record whose deletion a compaction has since dropped. Such a spare file therefore counts
// only for the keys that a current table has lost.
import { judgeLogs, type LoggedBatch } from '../../../kv/recovery.ts'
import { batchOf } from '../batch.ts'
import { type LogRecord, mergeFragments, readRecords } from '../log.ts'
import { readManifest, type Version } from '../manifest.ts'
import { logName, manifestName, tableName } from '../names.ts'
import type { StoreFolder } from '../protection/folder.ts'
import { readLogSums } from '../protection/log-sums.ts'
import { readMergedLog } from '../protection/merged-log.ts'
import { findMixture } from '../protection/repair.ts'
import { SPREAD_BYTES } from '../protection/writing.ts'
import { readAround } from '../sectors.ts'
import { logSource, type Source, surveyTable, type TableSurvey, tableSource } from './sources.ts'

export interface Survey {
  readonly current: readonly Source[]
  readonly spare: readonly Source[]
  /** The current tables that have lost records. */
  readonly damaged: readonly TableSurvey[]
  /** One sentence fragment for each loss. */
  readonly losses: readonly string[]
  /** The least number of records that the damaged tables and the gaps in the logs held. */
  readonly lostRecords: number
}

const NOTHING = Buffer.alloc(0)
const bytesAt = (path: string): Buffer => readAround(path)?.bytes ?? NOTHING
const union = (...lists: Iterable<number>[]): number[] => [...new Set(lists.flatMap((list) => [...list]))].sort((a, b) => a - b)

/** Returns the newest version that can be read. Edits may be missing from its end. */
function newestVersion(folder: StoreFolder): Version | undefined {
  const live = folder.liveNumbers(manifestName).map((number) => folder.live(manifestName(number)))
  const kept = folder.keptNumbers(manifestName).map((number) => folder.kept(manifestName(number)))
  for (const path of [...live.reverse(), ...kept.reverse()]) {
    const { version } = readManifest(bytesAt(path))
    if (version.log > 0) return version
  }
  return undefined
}

/** Returns the batches of a log and its copy, in the order of the file. After a gap, a batch must at least be newer than those before the gap. */
function recordsOf(folder: StoreFolder, log: number): { records: LogRecord[]; length: number } {
  const merged = readMergedLog(folder, log, readLogSums(folder))
  const live = merged.live?.bytes ?? NOTHING
  const kept = merged.copy?.bytes ?? NOTHING
  const copies = kept.length > 0 ? [live, kept, mergeFragments(merged.bytes, live, kept)] : [live]
  const lastSequence = merged.batches.at(-1)?.sequence ?? 0
  const isLater = ({ bytes }: LogRecord): boolean => (batchOf(bytes)?.sequence ?? 0) > lastSequence
  const later = copies.flatMap((copy) => readRecords(copy, merged.bytes.length).filter(isLater))
  const byEnd = new Map(later.map((record) => [record.end, record]))
  const records = [...readRecords(merged.bytes), ...[...byEnd.values()].sort((a, b) => a.end - b.end)]
  return { records, length: Math.max(live.length, kept.length === SPREAD_BYTES ? 0 : kept.length) }
}

function surveyLogs(folder: StoreFolder, logs: readonly number[], losses: string[]): { sources: Source[]; lostRecords: number } {
  const batches: (LoggedBatch & { readonly log: number; readonly end: number })[] = []
  let headMissing = false
  let unreadBytes = 0
  for (const log of logs) {
    const { records, length } = recordsOf(folder, log)
    if (batches.length === 0) headMissing ||= records[0]?.followsGap ?? length > 0
    for (const { bytes, end } of records) batches.push({ ...(batchOf(bytes) as LoggedBatch), log, end })
    if (length > 0) unreadBytes = length - (records.at(-1)?.end ?? 0)
  }
  const verdict = judgeLogs(batches, headMissing)
  const next = verdict.kind === 'whole' ? undefined : batches[verdict.before]
  if (next && verdict.kind === 'damaged')
    losses.push(`committed changes are missing from ${logName(next.log)} before byte ${next.end}, so any record may be outdated`)
  else if (!next && unreadBytes > 0)
    losses.push(`the last ${unreadBytes} bytes of the log are unreadable, so the newest changes may be lost`)
  // The batches after a gap that a power loss has left were never durable.
  const cut = verdict.kind === 'cut' ? next : undefined
  const isKept = (log: number, end: number): boolean => !cut || log < cut.log || (log === cut.log && end < cut.end)
  const sources = logs.map((log) =>
    logSource(() => recordsOf(folder, log).records.flatMap(({ bytes, end }) => (isKept(log, end) ? [bytes] : []))),
  )
  return { sources, lostRecords: verdict.kind === 'damaged' ? countGaps(batches) : 0 }
}

/** Each gap in the sequence numbers held a batch. Its length proves no more, because a batch's first operation is not a record. */
const countGaps = (batches: readonly LoggedBatch[]): number =>
  batches.filter(
    ({ sequence }, i) => i > 0 && sequence > (batches[i - 1] as LoggedBatch).sequence + (batches[i - 1] as LoggedBatch).operations,
  ).length
const lostIn = (tables: readonly TableSurvey[]): number => tables.reduce((sum, { lostRecords }) => sum + lostRecords, 0)

function describe({ number, isMissing, records, lost }: TableSurvey): string {
  if (isMissing) return `the table ${tableName(number)} is missing`
  if (records === 0) return `the table ${tableName(number)} has no readable record`
  return `the table ${tableName(number)} has lost ${lost.length === 1 ? 'a range' : `${lost.length} ranges`} of records`
}

/**
 * After an archive has been unpacked over newer files, CURRENT names the archive's version. That version is kept, because the archive has
 * also replaced the files beside the store.
 */
function surveyArchive(folder: StoreFolder): Survey | undefined {
  const mixture = findMixture(folder)
  const version = mixture && readManifest(bytesAt(folder.live(manifestName(mixture.current)))).version
  if (!mixture || !version || version.log === 0) return undefined
  const tables = [...version.tables].map(([number, info]) => surveyTable(folder, number, info))
  const damaged = tables.filter(({ lost }) => lost.length > 0)
  const losses = [
    `the changes after ${manifestName(mixture.current)}, which was restored over newer files, are left out`,
    ...damaged.map(describe),
  ]
  const logs = folder.liveNumbers(logName).filter((log) => log >= version.log && log < mixture.newer)
  const sources = tables.flatMap((table) => tableSource(folder, table, version.tables.get(table.number)) ?? [])
  const ofLogs = surveyLogs(folder, logs, losses)
  return { current: [...sources, ...ofLogs.sources], spare: [], damaged, losses, lostRecords: lostIn(damaged) + ofLogs.lostRecords }
}

export function surveyStore(folder: StoreFolder): Survey {
  const ofArchive = surveyArchive(folder)
  if (ofArchive) return ofArchive
  const version = newestVersion(folder)
  const losses: string[] = version ? [] : ['no manifest is readable, so a missing table would go unnoticed']
  const survey = (number: number): TableSurvey => surveyTable(folder, number, version?.tables.get(number))
  const sources = (tables: readonly TableSurvey[]): Source[] =>
    tables.flatMap((table) => tableSource(folder, table, version?.tables.get(table.number)) ?? [])

  const listed = [...(version?.tables.keys() ?? [])].map(survey)
  const [live, kept] = [folder.liveNumbers(tableName), folder.keptNumbers(tableName)]
  // An unlisted table is either a leftover of a compaction, or the content of an edit that the manifest has lost.
  const leftoverBelow = version && listed.every(({ lost }) => lost.length === 0) ? version.log : 0
  const unlisted = (version || live.length > 0 ? live : kept).filter((number) => !version?.tables.has(number) && number >= leftoverBelow)
  const tables = [...listed, ...unlisted.map(survey)]
  const damaged = tables.filter(({ lost }) => lost.length > 0)
  losses.push(...damaged.map(describe))

  const liveLogs = folder.liveNumbers(logName)
  const allLogs = union(liveLogs, folder.keptNumbers(logName))
  const firstLog = version?.log ?? liveLogs[0] ?? 0
  const logs = allLogs.filter((log) => log >= firstLog)
  if (logs.length === 0 || (version && logs[0] !== firstLog && unlisted.length === 0))
    losses.push('a log is missing, so the newest changes may be lost')
  const ofLogs = surveyLogs(folder, logs, losses)
  const current = [...sources(tables), ...ofLogs.sources]
  const lostRecords = lostIn(damaged) + ofLogs.lostRecords
  if (damaged.length === 0) return { current, spare: [], damaged, losses, lostRecords }

  const used = new Set(tables.map(({ number }) => number))
  const spareTables = union(live, kept).filter((number) => !used.has(number))
  const spareLogs = allLogs.filter((log) => log < firstLog)
  const spare = [
    ...sources(spareTables.map(survey)),
    ...spareLogs.map((log) => logSource(() => recordsOf(folder, log).records.map(({ bytes }) => bytes))),
  ]
  return { current, spare, damaged, losses, lostRecords }
}
