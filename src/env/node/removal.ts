// The only module that removes or renames paths on the local machine (test/rules/removals.test.ts). Nothing here deletes a tree blindly: a caller
// describes the names that it creates, and everything else stays, as do symbolic links and mount points.

import {
  copyFileSync,
  type Dirent,
  lstatSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  unlinkSync,
} from 'node:fs'
import { rename, rm, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../base/errors.ts'
import { isMissingPath, logUnless } from '../../base/expected-errors.ts'
import { processLog } from '../../base/log.ts'
import { isSystemEntry } from '../../base/system-entries.ts'
import { block, codeOf, type System, thisSystem } from './system.ts'

type NamePattern = Pick<RegExp, 'test'>

/** The names that Sepiola creates in one kind of folder. */
export interface FolderContents {
  /** Names of regular files. A link or a folder with such a name is foreign. */
  readonly files: NamePattern
  readonly folders?: readonly (readonly [name: NamePattern, contents: FolderContents])[]
  /** The folder may be a symbolic link, which is then followed. */
  readonly mayBeLinked?: boolean
}

const RETRIES = 100
const RETRY_MS = 20
/** Windows does not replace or remove a file while a reader or a virus scanner has it open. */
const isHeld = (error: unknown, system: System): boolean => system === 'windows' && ['EPERM', 'EACCES', 'EBUSY'].includes(codeOf(error))
const isAbsent = (error: unknown): boolean => codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR'

function retryWhileHeld(action: () => void, system: System): void {
  for (let left = RETRIES; ; left--) {
    try {
      action()
      return
    } catch (error) {
      if (left === 0 || !isHeld(error, system)) throw error
      block(RETRY_MS)
    }
  }
}

export const renameOverSync = (from: string, to: string, system = thisSystem, attempt = renameSync): void =>
  retryWhileHeld(() => attempt(from, to), system)

export async function renameOver(from: string, to: string, system = thisSystem, attempt = rename): Promise<void> {
  for (let left = RETRIES; ; left--) {
    try {
      return await attempt(from, to)
    } catch (error) {
      if (left === 0 || !isHeld(error, system)) throw error
      await sleep(RETRY_MS)
    }
  }
}

/**
 * The path that a new version of a file must be renamed to: the target if `path` is a symbolic link, so that the link stays.
 * @throws SepiolaError EEXIST if the path is a dangling link, or anything other than a regular file.
 */
export function replaceablePath(path: string): string {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (!found || found.isFile()) return path
  const target = statSync(path, { throwIfNoEntry: false })
  if (target?.isFile()) return realpathSync(path)
  const what = !target ? 'a symbolic link whose target does not exist' : target.isDirectory() ? 'a folder' : 'not a regular file'
  throw new SepiolaError('EEXIST', `${path} cannot be written because it is ${what}. Move it away, or use another path.`)
}

/** Renames a file, or copies it if the paths are on different mounts. @param sync makes the copy durable before the original is removed. */
export function moveFile(from: string, to: string, sync: (path: string) => void): void {
  try {
    renameOverSync(from, to)
  } catch (error) {
    if (codeOf(error) !== 'EXDEV') throw error
    copyFileSync(from, to)
    sync(to)
    removeFile(from)
  }
}

/** Removes one name, if it exists. It never removes a folder or the target of a link. */
export function removeFile(path: string | Buffer): void {
  try {
    retryWhileHeld(() => unlinkSync(path), thisSystem)
  } catch (error) {
    if (!isAbsent(error)) throw error
  }
}
/** As `removeFile`, without blocking. A missing file is an error. */
export const unlinkFile = (path: string | Buffer): Promise<void> => unlink(path)

/** Removes a folder only if it is empty and is neither a link nor a mount point. */
export function removeEmptyFolder(path: string): void {
  try {
    if (lstatSync(path).isDirectory()) rmdirSync(path)
  } catch (error) {
    // The system refuses mount points and folders with entries.
    logUnless(error, processLog, `cannot remove ${path}`, isMissingPath, 'ENOTEMPTY', 'EEXIST', 'EBUSY')
  }
}

/** The entries of a folder, without those of the system. A missing folder has none. */
export function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !isSystemEntry(name))
  } catch (error) {
    if (isAbsent(error)) return []
    throw error
  }
}

function contentsOf(folder: string, entry: Dirent, { folders = [] }: FolderContents): FolderContents | undefined {
  const [, contents] = folders.find(([name]) => name.test(entry.name)) ?? []
  if (!contents || entry.isDirectory()) return contents
  const isFollowed = contents.mayBeLinked && entry.isSymbolicLink()
  return isFollowed && statSync(join(folder, entry.name), { throwIfNoEntry: false })?.isDirectory() ? contents : undefined
}

/** The contents of a folder as full paths, grouped by whether `contents` describes them. */
export interface FolderSurvey {
  readonly files: string[]
  /** Inner folders come first. */
  readonly folders: string[]
  readonly foreign: string[]
}
export function surveyFolder(
  folder: string,
  contents: FolderContents,
  found: FolderSurvey = { files: [], folders: [], foreign: [] },
): FolderSurvey {
  for (const entry of entriesOf(folder)) {
    const path = join(folder, entry.name)
    const inner = contentsOf(folder, entry, contents)
    if (inner) surveyFolder(path, inner, found).folders.push(path)
    else found[entry.isFile() && contents.files.test(entry.name) ? 'files' : 'foreign'].push(path)
  }
  return found
}

/** Removes the described files, and the described subfolders that are then empty. @param kept paths of files that stay. */
export function removeContents(folder: string, contents: FolderContents, kept: readonly string[] = []): void {
  const { files, folders } = surveyFolder(folder, contents)
  for (const path of files) if (!kept.includes(path)) removeFile(path)
  for (const path of folders) removeEmptyFolder(path)
}

// The rest serves programs that import `sepiola/env/node`. Sepiola itself does not call it.

/** On Windows the files of a process that has just exited stay open for a moment. */
const WHOLE_TREE = { recursive: true, force: true, maxRetries: thisSystem === 'windows' ? 5 : 0, retryDelay: 50 } as const
export const removeTree = (path: string): Promise<void> => rm(path, WHOLE_TREE)
/** Removes a path and everything below it. */
export const removeTreeSync = (path: string): void => rmSync(path, WHOLE_TREE)

/** As `removeTreeSync`, for a process that is exiting. On Windows the files that it has open stay, without an error. */
export function removeTreeAtEnd(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true })
  } catch (error) {
    if (thisSystem !== 'windows') throw error
  }
}
