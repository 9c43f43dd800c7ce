// Syncs, renames, removals and names of files, each as its system needs it.
import { closeSync, fsyncSync, openSync, renameSync, rmSync } from 'node:fs'
import { open, rename } from 'node:fs/promises'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../base/mod.ts'
import { block, codeOf, type System, thisSystem } from './system.ts'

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

/** Makes the names in a folder durable. */
export async function syncFolder(path: string, system = thisSystem): Promise<void> {
  try {
    await syncFile(path, system)
  } catch (error) {
    if (!isFolderRefused(error, system)) throw error
  }
}
export function syncFolderSync(path: string, system = thisSystem): void {
  let fd: number | undefined
  try {
    fd = openSync(path, flagsToSync(system))
    fsyncSync(fd)
  } catch (error) {
    if (!isFolderRefused(error, system)) throw error
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}

const RETRIES = 100
const RETRY_MS = 20
/** Windows does not replace a file while anybody has it open: a reader, or a virus scanner. They let go soon. */
const isHeld = (error: unknown, system: System): boolean => system === 'windows' && ['EPERM', 'EACCES', 'EBUSY'].includes(codeOf(error))

export function renameOverSync(from: string, to: string, system = thisSystem, attempt = renameSync): void {
  for (let left = RETRIES; ; left--) {
    try {
      attempt(from, to)
      return
    } catch (error) {
      if (left === 0 || !isHeld(error, system)) throw error
      block(RETRY_MS)
    }
  }
}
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

/** Options of `rm` for all that is at a path. On Windows the files of a process that has just ended are open for a moment longer. */
export const WHOLE_TREE = { recursive: true, force: true, maxRetries: thisSystem === 'windows' ? 5 : 0, retryDelay: 50 } as const
export const removeTreeSync = (path: string): void => rmSync(path, WHOLE_TREE)

/** For a process that is ending and has files open there. Windows does not let those be removed: they stay, and are no reason to fail. */
export function removeTreeAtEnd(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true })
  } catch (error) {
    if (thisSystem !== 'windows') throw error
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
