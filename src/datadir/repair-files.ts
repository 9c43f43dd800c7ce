// Repairs the small files of a data directory from their copies (copies/) before a start, and brings the copies up to date after it.
// A start that fails therefore leaves every copy's content as it was. Nothing that a user may have written is discarded: it is kept beside
// the file.
import { lstatSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../base/mod.ts'
import type { FolderContents } from '../env/node/mod.ts'
import { commandWord, entriesOf } from '../env/node/mod.ts'
import { unlessLost } from './bad-sector.ts'
import { daemonContents, directoryContents, MARK } from './contents.ts'
import { type Copy, hasCopy, removeCopy, writeCopy } from './copies/copy-file.ts'
import { isWellFormed } from './copies/judge.ts'
import { copyPathOf, keptPathOf } from './copies/names.ts'
import { type Finding, formOf, inspect, SMALL_FILES } from './copies/small-files.ts'
import { replaceFile, writeFileDurably } from './files.ts'
import { hasMark } from './folder-ownership.ts'
import { type DaemonId, daemonsOf, hasCluster, paths, readLayout } from './layout.ts'

/** Receives one or two sentences about a file. */
export type Report = (text: string) => void

const undoing = (path: string): string => `mv ${commandWord(keptPathOf(path))} ${commandWord(path)}`

function restore(path: string, { how, copy, found }: Finding & { kind: 'damaged' }, report: Report): void {
  const mayBeEdit = isWellFormed(found, (text) => text !== '')
  try {
    if (found.length > 0) replaceFile(keptPathOf(path), found, mayBeEdit)
    writeFileDurably(path, copy.content)
  } catch (error) {
    report(`${path} ${how}, and its copy is used instead. It could not be repaired: ${(error as Error).message}`)
    return
  }
  const undo = mayBeEdit ? `. If you changed it on purpose, put your version back with: ${undoing(path)}` : ''
  report(`${path} ${how}, and has been repaired from its copy${undo}`)
}

/** @returns whether the copy has been written. */
function renewCopy(path: string, content: Buffer, report: Report): boolean {
  const failure = writeCopy(path, content)
  if (failure) report(`${path} has no copy to repair it from, because the copy could not be written: ${failure.message}`)
  return !failure
}

function makeCopy(path: string, report: Report): void {
  const hadCopy = hasCopy(path)
  const content = lstatSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path) : undefined
  if (!content || !isWellFormed(content, formOf(path))) {
    removeCopy(path)
    return
  }
  // Release 0.2.0 leaves an empty copy after a full disk or a power failure.
  const wasDamaged = hadCopy && lstatSync(copyPathOf(path)).size > 0
  if (renewCopy(path, content, report) && wasDamaged) report(`the copy of ${path} was damaged, and has been written again`)
}

/** No rule tells every edit from damage, so the previous content outlasts the copy that held it. */
function keepPrevious(path: string, { content }: Copy): void {
  if (!unlessLost(() => readFileSync(keptPathOf(path)))?.equals(content)) writeFileDurably(keptPathOf(path), content)
}

type Step = (path: string, report: Report) => void

const repairFile: Step = (path, report) => {
  const finding = inspect(path)
  if (finding.kind === 'damaged') restore(path, finding, report)
  if (finding.kind !== 'changed' || !finding.isDoubtful) return
  keepPrevious(path, finding.copy)
  report(`${path} has changed, and is used as it is. If you did not edit it, restore the previous version with: ${undoing(path)}`)
}

const protectFile: Step = (path, report) => {
  const finding = inspect(path)
  if (finding.kind === 'unprotected') makeCopy(path, report)
  else if (finding.kind === 'changed') {
    keepPrevious(path, finding.copy)
    renewCopy(path, finding.found, report)
  }
  // A current stamp lets the next change be told from damage.
  else if (finding.kind === 'intact' && JSON.stringify(finding.stamp) !== JSON.stringify(finding.copy.original))
    renewCopy(path, finding.found, report)
}

function visitFolder(folder: string, contents: FolderContents, step: Step, report: Report): void {
  const entries = entriesOf(folder)
  const names = new Set(entries.map(({ name }) => name))
  for (const name of SMALL_FILES.keys()) {
    if (!contents.files.test(name) || !(names.has(name) || names.has(copyPathOf(name)))) continue
    try {
      step(join(folder, name), report)
    } catch (error) {
      // The file is closed to this user, or is unreadable and has no copy. The code that needs it reports that.
      logUnless(error, processLog, `cannot check ${join(folder, name)}`, isMissingPath)
    }
  }
  for (const [pattern, inner] of contents.folders ?? []) {
    if (inner.mayBeLinked) continue
    for (const entry of entries)
      if (entry.isDirectory() && pattern.test(entry.name)) visitFolder(join(folder, entry.name), inner, step, report)
  }
}

/** Skips a folder that does not belong to the directory. Temporary directories have no copies, and get none. */
function visitDaemon(dir: string, { name, kind }: DaemonId, step: Step, report: Report): void {
  const folder = paths.data(dir, name)
  try {
    if (hasCopy(join(dir, MARK)) && hasMark(dir, folder)) visitFolder(folder, daemonContents[kind], step, report)
  } catch (error) {
    // The disk fails, which the daemon reports when it starts.
    logUnless(error, processLog, `cannot check the files of ${name}`)
  }
}

function visitDirectory(dir: string, step: Step, report: Report): void {
  if (!hasCluster(dir)) return
  // An invalid layout must not replace the copy of the last valid layout.
  const layout = readLayout(dir)
  visitFolder(dir, directoryContents, step, report)
  for (const daemon of daemonsOf(layout)) visitDaemon(dir, daemon, step, report)
}

/** Repairs the small files of a data directory and of its daemons. The caller must hold the directory lock. */
export const repairFiles = (dir: string, report: Report): void => visitDirectory(dir, repairFile, report)
/** Updates the copies from files with which a start has succeeded. The caller must hold the directory lock. */
export const protectFiles = (dir: string, report: Report): void => visitDirectory(dir, protectFile, report)

export const repairDaemonFiles = (dir: string, daemon: DaemonId, report: Report): void => visitDaemon(dir, daemon, repairFile, report)
export const protectDaemonFiles = (dir: string, daemon: DaemonId, report: Report): void => visitDaemon(dir, daemon, protectFile, report)

/** Returns a sentence for each damaged small file in a daemon's folder, and repairs the files if asked to. */
export function checkSmallFiles(folder: string, repair: boolean): { detail: string; repaired: boolean }[] {
  return [...SMALL_FILES.keys()].flatMap((name) => {
    const path = join(folder, name)
    const finding = inspect(path)
    if (finding.kind !== 'damaged') return []
    let detail = `${path} ${finding.how}; the next start repairs it from its copy`
    if (repair) restore(path, finding, (text) => (detail = text))
    return [{ detail, repaired: repair && inspect(path).kind === 'intact' }]
  })
}
