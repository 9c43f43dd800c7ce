// Writes files of a cluster's directory so that they are whole and under their names after a power failure: a file's content is durable with its fsync,
// its name with that of its folder alone (POSIX).
import { randomUUID } from 'node:crypto'
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { type ErrorCode, SepiolaError } from '../base/mod.ts'
import {
  makePrivate,
  removeFile,
  renameOverSync,
  replaceablePath,
  syncFile,
  syncFolderSync,
  syncFolder as syncNames,
  syncOpenFile,
} from '../env/node/mod.ts'

const reasons: Partial<Record<ErrorCode, string>> = {
  EACCES: 'permission denied',
  EPERM: 'not permitted',
  EROFS: 'its file system is read-only',
  ENOSPC: 'its file system is full',
  ENOTDIR: 'it, or a part of its path, is a file',
  ENOENT: 'no folder can be made there',
}
/** An error of the system in the words of whoever has named the directory; others as they are. */
export function unwritable(dir: string, cause: unknown): unknown {
  const code = (cause as { code?: ErrorCode }).code
  const why = code && reasons[code]
  if (!code || !why) return cause
  return new SepiolaError(code, `cannot write to ${dir}: ${why}; name another folder with --dir, or make this one writable`, { cause })
}

/** Whether a path is a symbolic link to a file with this content. @throws SepiolaError EEXIST for a dangling link, or anything other than a file. */
export function linksToSame(path: string, content: Buffer | string): boolean {
  const target = replaceablePath(path)
  if (target === path || statSync(target).size !== Buffer.byteLength(content)) return false
  return readFileSync(target).equals(Buffer.from(content))
}

/**
 * Replaces a file whole or not at all. Only its owner can read it. Without `durably` it may be empty after a power failure.
 * The target of a link is never written, because it may belong to the user or to another cluster: the link is replaced unless its target has this text.
 */
export function replaceFile(path: string, text: string, durably = false): void {
  if (linksToSame(path, text)) return
  const temporary = `${path}.${randomUUID()}`
  try {
    const fd = openSync(temporary, 'wx', 0o600)
    try {
      writeFileSync(fd, text)
      if (durably) syncOpenFile(fd)
    } finally {
      closeSync(fd)
    }
    renameOverSync(temporary, path)
  } catch (error) {
    removeFile(temporary)
    // Node's message for a failed write names no file.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
    throw new SepiolaError('ENOSPC', `cannot write ${path}: its file system is full. Remove other files from it, then try again.`, {
      cause: error,
    })
  }
}
export function writeFileDurably(path: string, text: string): void {
  replaceFile(path, text, true)
  syncFolder(dirname(path))
}
/** One above the cluster's may be somebody else's, who does not let it be read: that cannot be synced. */
export function syncFolder(path: string): void {
  try {
    syncFolderSync(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error
  }
}
/** Files and folders all at once, which takes a disk hardly longer than one. */
export async function syncAll(paths: Iterable<string>): Promise<void> {
  await Promise.all([...paths].map((path) => (statSync(path).isDirectory() ? syncNames(path) : syncFile(path))))
}

/** Creates a folder that only its owner can enter, or restricts an existing folder to that. The name is not synced. */
export function makePrivateFolder(path: string): void {
  if (existsSync(path)) makePrivate(path)
  else mkdirSync(path, { recursive: true, mode: 0o700 })
}

/** Makes a folder and those above it that are missing, and their names durable. @param mode of the innermost. @returns those that it has made, the innermost first. */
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
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false // somebody else was quicker
    throw error
  }
  syncFolder(dirname(folder))
  return true
}
