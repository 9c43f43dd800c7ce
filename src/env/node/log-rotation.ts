// Rotation of a log file that a process has as its standard output and standard error. Node cannot point these descriptors at a new file,
// so the log is copied and then emptied in place. The process that writes the log does both synchronously, so no line is lost.
import { closeSync, constants, fstatSync, ftruncateSync, lstatSync, openSync, readdirSync, readSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isMissingPath, logUnless } from '../../base/expected-errors.ts'
import { processLog } from '../../base/log.ts'
import { removeFile, renameOverSync } from './removal.ts'

export interface LogLimits {
  readonly maxBytes: number
  /** The number of old files to keep, as NAME.old1 (the newest), NAME.old2 and so on. NAME.1 may be logrotate's file. */
  readonly keptFiles: number
}

/** A symbolic link, a pipe or a device in a log's place belongs to the user. */
const regularFile = (path: string) => [lstatSync(path, { throwIfNoEntry: false })].find((found) => found?.isFile())

/** Returns the last whole lines that fit into `maxBytes`. */
function tailOf(fd: number, maxBytes: number): Buffer {
  const { size } = fstatSync(fd)
  const tail = Buffer.allocUnsafe(Math.min(size, maxBytes))
  const read = tail.subarray(0, readSync(fd, tail, 0, tail.length, size - tail.length))
  return size > maxBytes ? read.subarray(read.subarray(0, -1).indexOf('\n') + 1) : read
}

function shiftOldFiles(path: string, keptFiles: number): void {
  const start = `${basename(path)}.old`
  const numbers = readdirSync(dirname(path), { withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.startsWith(start) && /^[1-9]\d{0,2}$/.test(entry.name.slice(start.length)))
    .map(({ name }) => Number(name.slice(start.length)))
  for (const n of numbers.sort((a, b) => b - a)) {
    if (n >= keptFiles) removeFile(`${path}.old${n}`)
    else if (!lstatSync(`${path}.old${n + 1}`, { throwIfNoEntry: false })) renameOverSync(`${path}.old${n}`, `${path}.old${n + 1}`)
  }
}

/**
 * Rotates a log if `comingBytes` more would exceed the limit. It never throws. If the copy fails, on a full disk for example, the log is
 * emptied nonetheless.
 * @returns whether the log was emptied.
 */
export function rotateLog(path: string, { maxBytes, keptFiles }: LogLimits, comingBytes = 0): boolean {
  try {
    const size = regularFile(path)?.size ?? 0
    if (size === 0 || size + comingBytes <= maxBytes) return false
    const fd = openSync(path, constants.O_RDWR | constants.O_NOFOLLOW)
    let copyError: unknown
    try {
      shiftOldFiles(path, keptFiles)
      if (keptFiles > 0) writeFileSync(`${path}.old1`, tailOf(fd, maxBytes), { flag: 'wx', mode: 0o600 })
    } catch (error) {
      // The bound matters more than the old lines. A warning at this point would begin another rotation.
      copyError = error
    }
    try {
      ftruncateSync(fd)
    } finally {
      closeSync(fd)
    }
    if (copyError) logUnless(copyError, processLog, `cannot keep the old lines of ${path}`)
    return true
  } catch (error) {
    logUnless(error, processLog, `cannot rotate ${path}`, isMissingPath)
    return false
  }
}

/** Empties the file behind a descriptor if it has been deleted, because it would otherwise grow where nobody can see it. */
export function emptyIfDeleted(fd: number): void {
  try {
    const found = fstatSync(fd)
    if (found.isFile() && found.nlink === 0 && found.size > 0) ftruncateSync(fd)
  } catch (error) {
    // The descriptor is closed or not writable.
    logUnless(error, processLog, 'cannot empty a deleted log', 'EBADF', 'EINVAL')
  }
}

const STORE_LOG_BYTES_MAX = 1 << 20

/**
 * Frees the space of LevelDB's own text log, which it replaces only when the store is opened. LevelDB continues at its old offset, so the
 * file becomes sparse, and its blocks are what counts.
 */
export function trimStoreLog(store: string): void {
  try {
    const path = join(store, 'LOG')
    if ((regularFile(path)?.blocks ?? 0) * 512 > STORE_LOG_BYTES_MAX) closeSync(openSync(path, constants.O_WRONLY | constants.O_TRUNC))
  } catch (error) {
    // The store's own writes report a failing disk.
    logUnless(error, processLog, `cannot empty the text log of ${store}`, isMissingPath)
  }
}
