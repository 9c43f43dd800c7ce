// Platform-specific helpers for syncing files and validating file names.
import { closeSync, fsyncSync, openSync, statSync, symlinkSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { resolve } from 'node:path'
import { SepiolaError } from '../../base/mod.ts'
import { codeOf, type System, thisSystem } from './system.ts'

/** Windows can flush only a file that is open for writing. */
const flagsToSync = (system: System): string => (system === 'windows' ? 'r+' : 'r')
/** NTFS can flush a folder. Other Windows file systems and network shares refuse to open or flush it. */
const isFolderRefused = (error: unknown, system: System): boolean =>
  system === 'windows' && ['EPERM', 'EACCES', 'EISDIR', 'EINVAL', 'ENOTSUP', 'EBADF'].includes(codeOf(error))

/** Unlike `existsSync`, this does not take an error for absence. @throws the system's error. */
export const isPresent = (path: string): boolean => statSync(path, { throwIfNoEntry: false }) !== undefined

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

/** The size of `sun_path`, minus the terminating NUL. */
const SOCKET_BYTES_MAX: Readonly<Record<System, number>> = { linux: 107, macos: 103, posix: 103, windows: 256 }

/**
 * Returns the path for a local socket that a user has named.
 * @throws SepiolaError EINVAL if the system would truncate the path or has no such sockets.
 */
export function socketPath(name: string, system = thisSystem): string {
  if (system === 'windows' && !/^\\\\[.?]\\pipe\\./.test(name))
    throw new SepiolaError('EINVAL', `Node on Windows cannot listen on a file such as ${name}: use a pipe (\\\\.\\pipe\\NAME) or a port`)
  const path = system === 'windows' ? name : resolve(name)
  if (Buffer.byteLength(path) <= SOCKET_BYTES_MAX[system]) return path
  throw new SepiolaError('EINVAL', `the socket path ${path} is too long: the limit on this system is ${SOCKET_BYTES_MAX[system]} bytes`)
}

/**
 * Checks that a remote name is safe as a local file name. Windows would treat `..\x` as a path and `a:b` as a stream of `a`, and would drop
 * a trailing dot or space.
 * @throws SepiolaError EINVAL.
 */
export function localName(name: string, system = thisSystem): string {
  if (system !== 'windows' || !/[\\:*?"<>|\p{Cc}]|[. ]$|^(con|prn|aux|nul|com\d|lpt\d)(\.|$)/iu.test(name)) return name
  throw new SepiolaError(
    'EINVAL',
    `${JSON.stringify(name)} is not a valid file name on Windows: copy that file separately, under another name`,
  )
}

/** Creates a symbolic link to a folder. On Windows it is a junction, which needs no privilege. */
export const linkFolder = (path: string, target: string): void => symlinkSync(target, path, 'junction')
