// Atomic and durable file writes in a data directory. Under POSIX, a file's content is durable after its own fsync, but its name only after
// an fsync of its folder.

import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { causedBy } from '../base/causes.ts'
import { type ErrorCode, SepiolaError } from '../base/mod.ts'
import {
  fileError,
  makePrivate,
  removeEmptyFolder,
  replaceablePath,
  syncFile,
  syncFolderSync,
  syncFolder as syncNames,
} from '../env/node/mod.ts'
import { hasCopy, writeCopy } from './copies/copy-file.ts'
import { writeAndRename } from './temporary-file.ts'

const reasons: Partial<Record<ErrorCode, string>> = {
  ENOSPC: 'its file system is full',
  ENOTDIR: 'the path or one of its parents is a file',
  ENOENT: 'a directory cannot be created there',
}
/** Converts a system error into a message about the data directory. Other errors are returned unchanged. */
export function unwritable(dir: string, cause: unknown): unknown {
  const code = (cause as { code?: ErrorCode }).code
  if (code === 'EACCES' || code === 'EPERM' || code === 'EROFS') return fileError(`cannot write to ${dir}`, cause)
  const why = code && reasons[code]
  if (!code || !why) return cause
  const text = `cannot write to ${dir}: ${why}; choose another directory with --dir, or make this one writable`
  return causedBy(new SepiolaError(code, text, { cause }), { kind: 'unusable-value', flag: '--dir' })
}

/** Whether a path is a symbolic link to a file with this content. @throws SepiolaError EEXIST for a dangling link, or anything other than a file. */
export function linksToSame(path: string, content: Buffer | string): boolean {
  const target = replaceablePath(path)
  if (target === path || statSync(target).size !== Buffer.byteLength(content)) return false
  return readFileSync(target).equals(Buffer.from(content))
}

/**
 * Replaces a file atomically. Only its owner can read it. Without `durably` it may be empty after a power failure.
 * The target of a link is never written, because it may belong to the user or to another cluster. The link is replaced instead, unless its
 * target already has this text. If the file has a copy (copies/), the copy is updated once the file is durable.
 */
export function replaceFile(path: string, text: string | Buffer, durably = false): void {
  const isLinked = linksToSame(path, text)
  try {
    if (!isLinked) writeAndRename(path, path, () => text, durably)
  } catch (error) {
    // Node's message for a failed write names no file.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
    throw new SepiolaError('ENOSPC', `cannot write ${path}: its file system is full. Remove other files from it, then try again.`, {
      cause: error,
    })
  }
  if (durably) syncFolder(dirname(path))
  if (!isLinked && hasCopy(path)) writeCopy(path, Buffer.from(text))
}
export const writeFileDurably = (path: string, text: string | Buffer): void => replaceFile(path, text, true)

/** Syncs a folder. EACCES is ignored, because a parent of the data directory may belong to another user and be unreadable. */
export function syncFolder(path: string): void {
  try {
    syncFolderSync(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error
  }
}
/** Syncs files and folders concurrently, which takes hardly longer than a single sync. */
export async function syncAll(paths: Iterable<string>): Promise<void> {
  await Promise.all([...paths].map((path) => (statSync(path).isDirectory() ? syncNames(path) : syncFile(path))))
}

/** Creates a folder that only its owner can enter, or restricts an existing folder to that. The name is not synced. */
export function makePrivateFolder(path: string): void {
  if (existsSync(path)) makePrivate(path)
  else mkdirSync(path, { recursive: true, mode: 0o700 })
}

/**
 * Creates a folder and any missing parents, and makes their names durable.
 * @param mode the mode of the innermost folder.
 * @returns the folders that were created, innermost first.
 */
export function makeFolderDurably(path: string, mode = 0o777): string[] {
  const missing: string[] = []
  for (let at = resolve(path); !existsSync(at); at = dirname(at)) missing.push(at)
  return missing
    .reverse()
    .filter((folder) => makeOne(folder, folder === resolve(path) ? mode : 0o777))
    .reverse()
}
function makeOne(folder: string, mode: number): boolean {
  try {
    mkdirSync(folder, mode)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false // another process created it first
    throw error
  }
  try {
    syncFolder(dirname(folder))
  } catch (error) {
    // The next attempt would find the folder, and would take its name for durable.
    removeEmptyFolder(folder)
    throw error
  }
  return true
}
