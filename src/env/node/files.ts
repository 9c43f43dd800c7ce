// Syncs and names of files, each as its system needs it.
import { closeSync, fsyncSync, openSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { resolve } from 'node:path'
import { SepiolaError } from '../../base/mod.ts'
import { codeOf, type System, thisSystem } from './system.ts'

/** Windows flushes only what is open for writing. */
const flagsToSync = (system: System): string => (system === 'windows' ? 'r+' : 'r')
/** NTFS flushes a folder; other file systems of Windows, and shares, refuse to open or to flush one. */
const isFolderRefused = (error: unknown, system: System): boolean =>
  system === 'windows' && ['EPERM', 'EACCES', 'EISDIR', 'EINVAL', 'ENOTSUP', 'EBADF'].includes(codeOf(error))

export const syncOpenFile = (fd: number): void => fsyncSync(fd)

export async function syncFile(path: string, system = thisSystem): Promise<void> {
  const file = await open(path, flagsToSync(system))
  await file.sync().finally(() => file.close())
}

export function syncFileSync(path: string, system = thisSystem): void {
  const fd = openSync(path, flagsToSync(system))
  try {
    fsyncSync(fd)
  } finally {
    closeSync(fd)
  }
}

/** Makes the names in a folder durable. */
export async function syncFolder(path: string, system = thisSystem): Promise<void> {
  try {
    await syncFile(path, system)
  } catch (error) {
    if (!isFolderRefused(error, system)) throw error
  }
}
export function syncFolderSync(path: string, system = thisSystem): void {
  try {
    syncFileSync(path, system)
  } catch (error) {
    if (!isFolderRefused(error, system)) throw error
  }
}

/** Of `sun_path`, less the NUL that ends it. */
const SOCKET_BYTES_MAX: Readonly<Record<System, number>> = { linux: 107, macos: 103, posix: 103, windows: 256 }

/** The place of a local socket that a user has named. @throws SepiolaError EINVAL where the system would cut the name off, or has no such sockets. */
export function socketPath(name: string, system = thisSystem): string {
  if (system === 'windows' && !/^\\\\[.?]\\pipe\\./.test(name))
    throw new SepiolaError('EINVAL', `Node on Windows cannot listen on a file such as ${name}: name a pipe, \\\\.\\pipe\\NAME, or a port`)
  const path = system === 'windows' ? name : resolve(name)
  if (Buffer.byteLength(path) <= SOCKET_BYTES_MAX[system]) return path
  throw new SepiolaError('EINVAL', `${path} is too long for a socket: this system takes ${SOCKET_BYTES_MAX[system]} bytes`)
}

/**
 * A name from elsewhere as that of a file in a folder here. Windows would take `..\x` for another folder's, `a:b` for a hidden part of `a`, and drop a last
 * dot or blank. @throws SepiolaError EINVAL.
 */
export function localName(name: string, system = thisSystem): string {
  if (system !== 'windows' || !/[\\:*?"<>|\p{Cc}]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/iu.test(name)) return name
  throw new SepiolaError('EINVAL', `Windows has no file name such as ${JSON.stringify(name)}: copy that one by itself, to another name`)
}
