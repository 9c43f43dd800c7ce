// Verifies every file of a store before LevelDB opens it, and repairs what the folder `recovery` allows. A table is rebuilt from its parity,
// and a log from its copy. All other damage has one remedy: the store returns to its recovery point, and LevelDB replays the logs since.
// Every step replaces one file atomically, so a repair can be interrupted and repeated.

import { SepiolaError } from '../../../../base/mod.ts'
import { MixedFiles } from '../../../kv/mixed-files.ts'
import { isPresent } from '../../files.ts'
import { removeFile } from '../../removal.ts'
import { cutLogs, truncateFile } from '../cut-logs.ts'
import { encodeManifest, type Manifest, readManifest, type TableInfo, type Version } from '../manifest.ts'
import { logName, manifestName, numbersIn, tableName } from '../names.ts'
import { readAround, replaceDurably, TEMPORARY } from '../sectors.ts'
import { isIntactAt, parityName, type StoreFolder } from './folder.ts'
import { completeCopies, copiesMatch, holdAllBatches, restoreLogs } from './repair-logs.ts'
import { checkParity, isRecoverable, keepLive, type Report, restoreLive } from './repair-tables.ts'

export interface Inspection {
  /** The recovery point, if it is complete and up to date. */
  readonly point: Version | undefined
  /** The tables whose parity is intact. */
  readonly withParity: readonly TableInfo[]
  /** A description of durable records that may be lost. The store can still be opened without them. */
  readonly lost: string | undefined
}

/** @throws SepiolaError EIO if the damage cannot be repaired, MixedFiles. */
export async function repairStore(folder: StoreFolder, report: Report): Promise<Inspection> {
  if (isNew(folder)) return { point: undefined, withParity: [], lost: undefined }
  const current = readCurrent(folder)
  refuseMixture(folder, current)
  let point = readPoint(folder, current, report)
  const live = await checkLive(folder, current, point, report)
  const hasReturned = live.damaged !== undefined && point !== undefined && (await returnTo(folder, point))
  if (hasReturned) report(live.damaged as string)
  const version = hasReturned ? point : live.version
  if (!version)
    throw new SepiolaError('EIO', `${live.damaged} is damaged or missing, and no copy or parity can replace it`, { retriable: false })
  const beyondRepair = hasReturned || live.damaged === undefined ? undefined : `${live.damaged}, is damaged, so records may be missing`
  const lost = (await cutLogs(folder.path, version.log)) ?? beyondRepair
  if (lost !== undefined || isBehind(version, point)) point = undefined
  if (point && !hasReturned && !isComplete(folder, point, version)) {
    report(`the recovery point in ${folder.recovery}`)
    point = undefined
  }
  return folder.yieldingSpace(async () => {
    if (point) await completeCopies(folder, version.log, report)
    else await folder.dropPoint()
    return { point, withParity: await tidyTables(folder, version, point, report), lost }
  })
}

/** Without CURRENT, LevelDB would create an empty store and remove every table. */
const isNew = (folder: StoreFolder): boolean =>
  !isPresent(folder.live('CURRENT')) &&
  [tableName, logName].every((nameOf) => folder.liveNumbers(nameOf).length + folder.keptNumbers(nameOf).length === 0)

/** Returns the number of the manifest that CURRENT names, or undefined if CURRENT is damaged. */
function readCurrent(folder: StoreFolder): number | undefined {
  const text = readAround(folder.live('CURRENT'))?.bytes.toString('latin1') ?? ''
  return text.endsWith('\n') ? numbersIn([text.slice(0, -1)], manifestName)[0] : undefined
}

/** A crash can leave a manifest that is newer than CURRENT, but LevelDB writes to the log after it only once CURRENT names it. */
export function findMixture(
  folder: StoreFolder,
  current = readCurrent(folder),
): { current: number; newer: number; log: number } | undefined {
  const manifests = folder.liveNumbers(manifestName)
  const newer = current !== undefined && manifests.includes(current) ? manifests.find((number) => number > current) : undefined
  if (current === undefined || newer === undefined) return undefined
  const log = folder.liveNumbers(logName).find((number) => number > newer && readAround(folder.live(logName(number)))?.bytes.length)
  return log === undefined ? undefined : { current, newer, log }
}

function refuseMixture(folder: StoreFolder, current: number | undefined): void {
  const found = findMixture(folder, current)
  if (found)
    throw new MixedFiles(
      `${folder.path} holds ${manifestName(found.current)} beside the newer files ${manifestName(found.newer)} and ${logName(found.log)}`,
    )
}

function readPoint(folder: StoreFolder, current: number | undefined, report: Report): Version | undefined {
  const manifests = folder.liveNumbers(manifestName)
  const own = current !== undefined && (manifests.includes(current) || manifests.length === 0) ? current : manifests.at(-1)
  folder.removeKept(manifestName, (number) => own === undefined || number === own)
  const content = readAround(folder.kept(manifestName(own ?? 0)))
  if (!content || !copiesMatch(folder)) return undefined
  const { version, length } = readManifest(content.bytes)
  if (length > 0) return version
  report(`the recovery point in ${folder.recovery}`)
  return undefined
}

interface LiveState {
  /** The version that LevelDB would open, if all its files are intact. */
  readonly version?: Version
  /** The file that calls for a return to the recovery point, as a noun phrase. */
  readonly damaged?: string
}

async function checkLive(folder: StoreFolder, current: number | undefined, point: Version | undefined, report: Report): Promise<LiveState> {
  const path = folder.live(manifestName(current ?? 0))
  const content = current === undefined ? undefined : readAround(path)
  const isCurrentWrong = current === undefined || folder.liveNumbers(manifestName).length > 0
  if (!content) return { damaged: isCurrentWrong ? `the file ${folder.live('CURRENT')}` : `the manifest ${path}` }
  const manifest = readManifest(content.bytes)
  const { version, length } = manifest
  const isCut = length < content.bytes.length
  // A crash can tear the last edit. But LevelDB removes no file before the edit that replaces the file is durable.
  const hasLostEdits = (isCut || isBehind(version, point)) && lacksFiles(folder, version)
  if (manifest.hasGap || content.unreadableUntil > 0 || version.nextFile === 0 || hasLostEdits) return { damaged: `the manifest ${path}` }
  for (const table of version.tables.values()) {
    const name = `the table ${folder.live(tableName(table.number))}`
    const outcome = await restoreLive(folder, table)
    if (outcome === 'lost') return { damaged: name }
    if (outcome === 'repaired') report(name)
  }
  if (point && !isBehind(version, point)) await restoreLogs(folder, version.log, report)
  if (lacksFiles(folder, version)) return { damaged: `the log ${folder.live(logName(version.log))}` }
  if (isCut) await truncateFile(path, length)
  const input = damagedInput(folder, manifest, point)
  return input ? { version, damaged: `the table ${folder.live(tableName(input.number))}, which a compaction had read` } : { version }
}

const isBehind = (version: Version, point: Version | undefined): boolean =>
  point !== undefined && (version.nextFile < point.nextFile || version.log < point.log)

const lacksFiles = (folder: StoreFolder, { log, tables }: Version): boolean =>
  (log > 0 && !isPresent(folder.live(logName(log)))) || [...tables.keys()].some((table) => !isPresent(folder.live(tableName(table))))

/** Finds a damaged table that a compaction has replaced. The compaction may have copied the damage into tables that look intact. */
function damagedInput(folder: StoreFolder, { version, added }: Manifest, point: Version | undefined): TableInfo | undefined {
  const kept = new Set(folder.keptNumbers(tableName))
  return [...(point?.tables.values() ?? []), ...added].find(
    (table) => !version.tables.has(table.number) && kept.delete(table.number) && !isIntactAt(folder.kept(tableName(table.number)), table),
  )
}

/** Makes the recovery point the store's version. @returns false, having changed nothing, if a part of the point is lost too. */
async function returnTo(folder: StoreFolder, point: Version): Promise<boolean> {
  const tables = [...point.tables.values()]
  if (!holdAllBatches(folder, point.log) || !tables.every((table) => isRecoverable(folder, table))) return false
  for (const table of tables) await restoreLive(folder, table)
  await restoreLogs(folder, point.log, () => {})
  // The manifest keeps its number, by which the point is recognised as up to date. No number of another file is used again.
  const [manifest] = folder.keptNumbers(manifestName) as [number]
  const used = [tableName, logName, manifestName].flatMap((nameOf) => [...folder.liveNumbers(nameOf), ...folder.keptNumbers(nameOf)])
  const nextFile = used.reduce((next, number) => Math.max(next, number + 1), point.nextFile)
  await replaceDurably(folder.live(manifestName(manifest)), encodeManifest({ ...point, nextFile }))
  await replaceDurably(folder.live('CURRENT'), Buffer.from(`${manifestName(manifest)}\n`))
  return true
}

/** Whether the store could return to the point. */
function isComplete(folder: StoreFolder, point: Version, version: Version): boolean {
  const hasTables = [...point.tables.keys()].every((table) => version.tables.has(table) || isPresent(folder.kept(tableName(table))))
  return hasTables && (point.log === version.log || holdAllBatches(folder, point.log))
}

/** Keeps the second name and the parity of each table in use, and removes the others. @returns the tables with parity. */
async function tidyTables(folder: StoreFolder, version: Version, point: Version | undefined, report: Report): Promise<TableInfo[]> {
  const tables = new Map([...(point?.tables ?? []), ...version.tables])
  removeFile(folder.kept(TEMPORARY))
  for (const nameOf of [tableName, parityName]) folder.removeKept(nameOf, (table) => tables.has(table))
  for (const table of version.tables.values()) await keepLive(folder, table)
  const withParity: TableInfo[] = []
  for (const table of tables.values())
    if (await checkParity(folder, table, point?.tables.has(table.number) ?? false, report)) withParity.push(table)
  return withParity
}
