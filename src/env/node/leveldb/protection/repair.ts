// Verifies every file of a store before LevelDB opens it, and decides what the folder `recovery` can repair. A table is rebuilt from its
// parity, and a log from its copy. All other damage has one remedy: the store returns to its recovery point, and LevelDB replays the logs
// since. This module only reads, so a store that it refuses stays as it was.

import { SepiolaError } from '../../../../base/mod.ts'
import { MixedFiles } from '../../../kv/mixed-files.ts'
import { isPresent } from '../../files.ts'
import { EMPTY_MANIFEST, encodeManifest, isSameVersion, type Manifest, readManifest, type TableInfo, type Version } from '../manifest.ts'
import { logName, manifestName, numbersIn, tableName } from '../names.ts'
import { readAround } from '../sectors.ts'
import { type Changes, joinChanges, noChanges } from './changes.ts'
import { isIntactAt, type StoreFolder } from './folder.ts'
import { type LogSums, readLogSums } from './log-sums.ts'
import { haveDifferentStarts } from './merged-log.ts'
import { type Point, readPoint } from './point.ts'
import { planLogs } from './repair-logs.ts'
import { type CheckedTable, TableChecks } from './repair-tables.ts'

export interface Inspection {
  /** The recovery point, if it belongs to the store and is up to date. */
  readonly point: Point | undefined
  /** The tables of the version that LevelDB will open, and those of the point. */
  readonly tables: readonly CheckedTable[]
  readonly changes: Changes
  /** A description of durable records that may be lost. The store can still be opened without them. */
  readonly lost: string | undefined
}

/** @throws SepiolaError EIO if the damage cannot be repaired, MixedFiles. */
export function inspectStore(folder: StoreFolder): Inspection {
  if (isNew(folder)) return { point: undefined, tables: [], changes: noChanges(), lost: undefined }
  const current = readCurrent(folder)
  refuseMixture(folder, current)
  const manifests = folder.liveNumbers(manifestName)
  const point = readPoint(folder, current !== undefined && manifests.includes(current) ? current : (manifests.at(-1) ?? current))
  const withPoint = typeof point === 'object' ? inspectWith(folder, current, point) : point
  if (typeof withPoint === 'object') return withPoint
  const live = readLive(folder, current, undefined)
  // The copies of the logs may outlive a point that cannot be read. A point that is outdated or foreign discredits them.
  const sums = point === 'damaged' ? readLogSums(folder) : undefined
  const found = 'damaged' in live ? live : planLive(folder, live, new TableChecks(folder, undefined), undefined, sums)
  if ('damaged' in found) throw beyondRepair(found.damaged)
  if (withPoint === 'damaged') found.changes.repairs.push(`the recovery point in ${folder.recovery}`)
  return found
}

const beyondRepair = (file: string): SepiolaError =>
  new SepiolaError('EIO', `${file} is damaged or missing, and no copy or parity can replace it`, { retriable: false })

/** @returns 'damaged' if the point is wrong, and undefined if the whole folder `recovery` comes from another store. */
function inspectWith(folder: StoreFolder, current: number | undefined, point: Point): Inspection | 'damaged' | undefined {
  const checks = new TableChecks(folder, point)
  const ofPoint = checks.all(point)
  const live = readLive(folder, current, point)
  const descends = !('damaged' in live) && live.descends
  // A misdirected write changes one file. If several valid files contradict the folder `recovery`, that folder is the stranger.
  const contradictions =
    ofPoint.filter((table) => table.live === 'foreign').length +
    folder.liveNumbers(logName).filter((log) => haveDifferentStarts(folder, log)).length
  if (contradictions + Number(!descends) > 1) return undefined
  if (ofPoint.some((table) => table.live === 'agreed')) return 'damaged'

  const sums = readLogSums(folder)
  const found = 'damaged' in live ? live : planLive(folder, live, checks, descends ? point : undefined, descends ? sums : undefined)
  const isSound = !('damaged' in found) && found.lost === undefined
  if (isSound && descends) return found
  // A valid manifest and a valid point disagree. The point is right if its digests are those of the store's own tables.
  if (isSound && !ofPoint.some(({ info, live }) => live === 'intact' && point.digests.has(info.number))) return 'damaged'
  const cause = ('damaged' in found ? found.damaged : found.suspect) ?? `the manifest ${folder.live(manifestName(point.manifest))}`
  const returned = planReturn(folder, point, checks, sums, cause)
  if (returned) return returned
  if ('damaged' in found) throw beyondRepair(found.damaged)
  return isSound ? 'damaged' : found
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

/** The file that keeps LevelDB from opening its own version, as a noun phrase. */
interface Damage {
  readonly damaged: string
}

interface LiveManifest extends Manifest {
  readonly path: string
  /** Whether bytes follow the last edit. */
  readonly isCut: boolean
  /** Whether the edits have passed through the point. */
  readonly descends: boolean
}

function readLive(folder: StoreFolder, current: number | undefined, point: Point | undefined): LiveManifest | Damage {
  const path = folder.live(manifestName(current ?? 0))
  const content = current === undefined ? undefined : readAround(path)
  const isCurrentWrong = current === undefined || folder.liveNumbers(manifestName).length > 0
  if (!content) return { damaged: isCurrentWrong ? `the file ${folder.live('CURRENT')}` : `the manifest ${path}` }
  let descends = false
  const manifest = readManifest(content.bytes, EMPTY_MANIFEST, (version) => {
    descends ||= point !== undefined && isSameVersion(version, point)
  })
  const { version, length } = manifest
  // A point from before the store was last opened is older than the manifest's first edit.
  if (point && point.nextFile <= point.manifest) descends ||= version.nextFile >= point.nextFile && version.log >= point.log
  const isCut = length < content.bytes.length
  // A crash can tear the last edit. But LevelDB removes no file before the edit that replaces the file is durable.
  const hasLostEdits = (isCut || (point !== undefined && !descends)) && lacksFiles(folder, version)
  const isDamaged = manifest.isDamaged || content.unreadableUntil > 0 || version.nextFile === 0 || hasLostEdits
  return isDamaged ? { damaged: `the manifest ${path}` } : { ...manifest, path, isCut, descends }
}

const lacksFiles = (folder: StoreFolder, { log, tables }: Version): boolean =>
  (log > 0 && !isPresent(folder.live(logName(log)))) || [...tables.keys()].some((table) => !isPresent(folder.live(tableName(table))))

/** Plans to open LevelDB's own version. `suspect` names a file whose damage that version may have absorbed. */
function planLive(
  folder: StoreFolder,
  live: LiveManifest,
  checks: TableChecks,
  point: Point | undefined,
  sums: LogSums | undefined,
): (Inspection & { readonly suspect: string | undefined }) | Damage {
  const { version } = live
  const tables = checks.plan(version)
  if ('lost' in tables) return { damaged: `the table ${folder.live(tableName(tables.lost.number))}` }
  const logs = planLogs(folder, version, sums)
  if (logs.lacksFirst) return { damaged: `the log ${folder.live(logName(version.log))}` }
  const changes = joinChanges(tables, logs.changes)
  if (live.isCut) changes.truncations.push({ path: live.path, length: live.length })
  const input = damagedInput(folder, live, checks, point)
  const suspect = input && `the table ${folder.live(tableName(input.number))}, which a compaction had read`
  const lost = logs.lost ?? (suspect && `${suspect}, is damaged, so records may be missing`)
  const kept = lost === undefined ? point : undefined
  return { point: kept, tables: [...(kept ? checks.all(kept) : []), ...checks.all(version)], changes, lost, suspect }
}

/** Finds a damaged table that a compaction has replaced. The compaction may have copied the damage into tables that look intact. */
function damagedInput(
  folder: StoreFolder,
  { version, added }: Manifest,
  checks: TableChecks,
  point: Point | undefined,
): TableInfo | undefined {
  const kept = new Set(folder.keptNumbers(tableName))
  const isIntact = (table: TableInfo): boolean =>
    point?.tables.has(table.number)
      ? ['intact', 'replaced'].includes(checks.of(table).live)
      : isIntactAt(folder.kept(tableName(table.number)), table, undefined)
  const known = [...(point?.tables.values() ?? []), ...added]
  return known.find((table) => !version.tables.has(table.number) && kept.delete(table.number) && !isIntact(table))
}

/** Plans to make the recovery point the store's version. @returns undefined if a part of the point is lost too. */
function planReturn(folder: StoreFolder, point: Point, checks: TableChecks, sums: LogSums, cause: string): Inspection | undefined {
  const tables = checks.plan(point)
  const logs = planLogs(folder, point, sums)
  if ('lost' in tables || logs.lacksFirst || logs.lost !== undefined) return undefined
  // The manifest keeps its number, by which the point is recognised as up to date. No number of another file is used again.
  const manifest = manifestName(point.manifest)
  const used = [tableName, logName, manifestName].flatMap((nameOf) => [...folder.liveNumbers(nameOf), ...folder.keptNumbers(nameOf)])
  const nextFile = used.reduce((next, number) => Math.max(next, number + 1), Math.max(point.nextFile, point.manifest + 1))
  const changes = joinChanges(tables, logs.changes)
  changes.replacements.push(
    { path: folder.live(manifest), content: () => encodeManifest({ ...point, nextFile }) },
    { path: folder.live('CURRENT'), content: () => Buffer.from(`${manifest}\n`) },
  )
  return { point, tables: checks.all(point), changes: { ...changes, repairs: [cause] }, lost: undefined }
}
