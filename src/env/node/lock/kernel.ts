// flock(2) locks. The kernel releases them when their holder exits, and they work across pid, network and mount namespaces.
//
// Node has no flock call. macOS and the BSDs take the lock in open(2). On Linux the flock program (util-linux, BusyBox) locks a descriptor that it
// inherits; the lock belongs to the open file, so it stays with this process after the program has exited.
// Unlike a Unix socket, such a lock can be checked synchronously, allows a long path, and leaves a file that every backup tool can copy.
import { spawnSync } from 'node:child_process'
import { closeSync, constants, existsSync, openSync } from 'node:fs'
import { delimiter, isAbsolute, join } from 'node:path'
import { isExpected, logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { codeOf, thisSystem } from '../system.ts'

/** A descriptor that holds the lock until it is closed, or the reason why there is none. */
export type LockAttempt = number | 'busy' | 'unsupported'
type LockKind = 'exclusive' | 'shared'

const { O_CREAT, O_NOFOLLOW, O_NONBLOCK, O_RDONLY, O_RDWR } = constants
const OPEN_FLAGS = { exclusive: O_RDWR | O_CREAT | O_NOFOLLOW, shared: O_RDONLY | O_NONBLOCK } as const
/** O_EXLOCK and O_SHLOCK of <fcntl.h>. */
const BSD_FLAGS = { exclusive: 0x20, shared: 0x10 } as const

let program: { readonly path: string | undefined } | undefined
function flockProgram(): string | undefined {
  const folders = (): string[] => ['/usr/bin', '/bin', ...(process.env['PATH'] ?? '').split(delimiter).filter(isAbsolute)]
  program ??= {
    path: folders()
      .map((folder) => join(folder, 'flock'))
      .find((path) => existsSync(path)),
  }
  return program.path
}

/** @returns the system's error if it lacks the processes, memory or descriptors to run the program. */
function runFlock(flock: string, fd: number, kind: LockKind): 'locked' | 'busy' | 'unsupported' | Error {
  try {
    const { status, stderr, error } = spawnSync(flock, ['-n', kind === 'shared' ? '-s' : '-x', '0'], {
      stdio: [fd, 'ignore', 'pipe'],
      env: {},
    })
    if (status === 0) return 'locked'
    if (error && isExpected(error, 'EAGAIN', 'ENOMEM', 'EMFILE', 'ENFILE')) return error
    // A program that was interrupted proves nothing: the file counts as locked.
    if (status === null) return error ? 'unsupported' : 'busy'
    return status === 1 && stderr.length === 0 ? 'busy' : 'unsupported'
  } catch (error) {
    logUnless(error, processLog, `cannot run ${flock}`, 'NotCapable', 'ERR_ACCESS_DENIED')
    return 'unsupported' // The runtime does not allow child processes.
  }
}

function lockOnLinux(path: string, kind: LockKind): LockAttempt {
  const flock = flockProgram()
  if (flock === undefined) return 'unsupported'
  const fd = openSync(path, OPEN_FLAGS[kind], 0o600)
  const outcome = runFlock(flock, fd, kind)
  if (outcome === 'locked') return fd
  closeSync(fd)
  if (typeof outcome === 'string') return outcome
  throw outcome
}

function lockOnBsd(path: string, kind: LockKind): LockAttempt {
  try {
    return openSync(path, OPEN_FLAGS[kind] | BSD_FLAGS[kind] | O_NONBLOCK, 0o600)
  } catch (error) {
    if (codeOf(error) === 'EAGAIN') return 'busy'
    if (codeOf(error) === 'ENOTSUP' || codeOf(error) === 'EOPNOTSUPP') return 'unsupported'
    throw error
  }
}

/** Opens a file and locks it, without waiting. An exclusive lock creates the file. @throws the system's error if it cannot try. */
export function openLocked(path: string, kind: LockKind): LockAttempt {
  if (thisSystem === 'linux') return lockOnLinux(path, kind)
  if (thisSystem === 'windows') return 'unsupported'
  const fd = lockOnBsd(path, kind)
  // Some runtimes drop the flags that they do not know.
  if (typeof fd !== 'number' || kind === 'shared' || isLocked(path)) return fd
  closeSync(fd)
  return 'unsupported'
}

/** Whether a process holds the exclusive lock. Returns undefined if the system cannot report that. */
export function isLocked(path: string): boolean | undefined {
  const attempt = openLocked(path, 'shared')
  if (typeof attempt === 'number') closeSync(attempt)
  return attempt === 'unsupported' ? undefined : attempt === 'busy'
}
