// Repairs the small files of a data directory from their copies (copies/), and brings the copies up to date. Nothing that a user may have
// written is discarded: it is kept beside the file, and the report names it.
import { lstatSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../base/mod.ts'
import type { FolderContents } from '../env/node/mod.ts'
import { commandWord, entriesOf } from '../env/node/mod.ts'
import { daemonContents, directoryContents, MARK } from './contents.ts'
import { hasCopy, removeCopy, writeCopy } from './copies/copy-file.ts'
import { isWellFormed } from './copies/judge.ts'
import { copyPathOf, keptPathOf } from './copies/names.ts'
import { type Finding, inspect, SMALL_FILES } from './copies/small-files.ts'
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

function makeCopy(path: string, isValid: (content: Buffer) => boolean, report: Report): void {
  const hadCopy = hasCopy(path)
  const content = lstatSync(path, { throwIfNoEntry: false })?.isFile() ? readFileSync(path) : undefined
  if (!content || !isValid(content)) {
    removeCopy(path)
    return
  }
  // An empty copy is the normal result of a full disk or a power failure.
  const wasDamaged = hadCopy && lstatSync(copyPathOf(path)).size > 0
  if (renewCopy(path, content, report) && wasDamaged) report(`the copy of ${path} was damaged, and has been written again`)
}

function adopt(path: string, { isDoubtful, copy, found }: Finding & { kind: 'changed' }, report: Report): void {
  if (isDoubtful) {
    replaceFile(keptPathOf(path), copy.content)
    report(`${path} has changed, and is used as it is. If you did not edit it, restore the previous version with: ${undoing(path)}`)
  }
  renewCopy(path, found, report)
}

function repairFile(path: string, isValid: (content: Buffer) => boolean, report: Report): void {
  const finding = inspect(path)
  if (finding.kind === 'unprotected') makeCopy(path, isValid, report)
  else if (finding.kind === 'damaged') restore(path, finding, report)
  else if (finding.kind === 'changed') adopt(path, finding, report)
  // A current stamp lets the next change be told from damage.
  else if (finding.kind === 'intact' && JSON.stringify(finding.stamp) !== JSON.stringify(finding.copy.original))
    renewCopy(path, finding.found, report)
}

function repairFolder(folder: string, contents: FolderContents, report: Report): void {
  const entries = entriesOf(folder)
  const names = new Set(entries.map(({ name }) => name))
  for (const [name, { form }] of SMALL_FILES) {
    if (!contents.files.test(name) || !(names.has(name) || names.has(copyPathOf(name)))) continue
    try {
      repairFile(join(folder, name), (content) => isWellFormed(content, form), report)
    } catch (error) {
      // The file is closed to this user, or is unreadable and has no copy. The code that needs it reports that.
      logUnless(error, processLog, `cannot check ${join(folder, name)}`, isMissingPath)
    }
  }
  for (const [pattern, inner] of contents.folders ?? []) {
    if (inner.mayBeLinked) continue
    for (const entry of entries) if (entry.isDirectory() && pattern.test(entry.name)) repairFolder(join(folder, entry.name), inner, report)
  }
}

/** Repairs the small files of a daemon, if its folder belongs to the directory. Temporary directories have no copies, and get none. */
export function repairDaemonFiles(dir: string, { name, kind }: DaemonId, report: Report): void {
  const folder = paths.data(dir, name)
  try {
    if (hasCopy(join(dir, MARK)) && hasMark(dir, folder)) repairFolder(folder, daemonContents[kind], report)
  } catch (error) {
    // The disk fails, which the daemon reports when it starts.
    logUnless(error, processLog, `cannot check the files of ${name}`)
  }
}

/** Repairs the small files of a data directory and of its daemons. The caller must hold the directory lock. */
export function repairFiles(dir: string, report: Report): void {
  if (!hasCluster(dir)) return
  // An invalid layout must not replace the copy of the last valid layout.
  const layout = readLayout(dir)
  repairFolder(dir, directoryContents, report)
  for (const daemon of daemonsOf(layout)) repairDaemonFiles(dir, daemon, report)
}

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
