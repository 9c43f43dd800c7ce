// The memory settings that a process can receive only at its start: glibc's, from the environment, and the size of V8's young generation.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { logUnless, rethrowUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { thisRuntime } from '../runtime.ts'
import { isNotInProc } from './procfs.ts'

/**
 * By default glibc gives each thread an arena that keeps its peak, and stops mapping large buffers individually once the first has been freed.
 * With these settings a freed large buffer always returns to the system. The buffer pool avoids the page faults that this would cost.
 */
export const MALLOC_SETTINGS: Readonly<Record<string, string>> = {
  MALLOC_ARENA_MAX: '2',
  MALLOC_MMAP_THRESHOLD_: String(128 << 10),
  MALLOC_TRIM_THRESHOLD_: String(1 << 20),
}

/** Node knows this option in every version, whereas V8's own flags change. Without it the young generation grows to 128 MiB. */
const SEMI_SPACE_OPTION = '--max-semi-space-size'
export const semiSpaceOption = (mib: number): string => `${SEMI_SPACE_OPTION}=${mib}`

export const hasSemiSpaceOption = (): boolean =>
  [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].some((word) => word.replaceAll('_', '-').includes(SEMI_SPACE_OPTION))

/** The size for each of a server's threads, unless a memory limit calls for another. */
export const SERVER_SEMI_SPACE_MIB = 8
/** Holds the pid of a process whose first option is a size that the program chose itself. */
const OWN_OPTION_VARIABLE = 'SEPIOLA_SEMI_SPACE_PID'

const O_ACCMODE = 0o3
const O_CLOEXEC = 0o2000000

interface Descriptor {
  readonly isStandard: boolean
  readonly target: string
  readonly flags: number
}

/** @throws if /proc is not mounted. */
const openDescriptors = (): Descriptor[] =>
  readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const target = readlinkSync(`/proc/self/fd/${fd}`)
      const [, flags = ''] = readFileSync(`/proc/self/fdinfo/${fd}`, 'utf8').split('flags:')
      return { isStandard: Number(fd) <= 2, target, flags: Number.parseInt(flags, 8) }
    } catch (error) {
      rethrowUnless(error, 'ENOENT')
      return [] // The descriptor of the listing itself.
    }
  })

/**
 * Whether `execve` would close a descriptor that the parent passed, such as a pipe with a password or a file that holds a lock. Node marks
 * most of them close-on-exec. Its own descriptors are anonymous, or both ends of a pipe, or duplicates of a standard stream.
 */
function wouldCloseInherited(): boolean {
  try {
    const open = openDescriptors()
    const isOwn = ({ target, flags }: Descriptor): boolean =>
      target.startsWith('anon_inode:') ||
      target === '/dev/null' ||
      open.some((other) => other.target === target && (other.isStandard || ((other.flags ^ flags) & O_ACCMODE) !== 0))
    return open.some((one) => (one.flags & O_CLOEXEC) !== 0 && !isOwn(one))
  } catch (error) {
    logUnless(error, processLog, 'cannot list the open descriptors', isNotInProc)
    return true
  }
}

/** Whether running the program again would lose something: a parent's IPC channel, a debugger, a descriptor, or bytes that are not UTF-8. */
function wouldLoseState(): boolean {
  const words = [...process.execArgv, ...process.argv, ...Object.entries(process.env).flat()]
  return (
    process.send !== undefined ||
    process.permission !== undefined ||
    words.some((word) => word?.includes('\uFFFD') || word?.includes('--inspect')) ||
    wouldCloseInherited()
  )
}

/**
 * Replaces this process with the same command, under the settings that the user has not chosen. The pid and the standard streams stay the
 * same. Call it before anything has been read or written. It returns if the settings are in place or cannot be applied.
 */
export function restartWithMemorySettings(): void {
  if (!hasSemiSpaceOption())
    restart([semiSpaceOption(SERVER_SEMI_SPACE_MIB), ...process.execArgv], { [OWN_OPTION_VARIABLE]: String(process.pid) })
  else if (!Object.keys(MALLOC_SETTINGS).every((name) => name in process.env)) restart(process.execArgv)
}

export const canResizeSemiSpace = (): boolean => process.env[OWN_OPTION_VARIABLE] === String(process.pid)

/** Replaces the process once more, if `restartWithMemorySettings` has chosen a different size. */
export function restartWithSemiSpace(mib: number): void {
  const [chosen, ...others] = process.execArgv
  if (canResizeSemiSpace() && chosen !== semiSpaceOption(mib)) restart([semiSpaceOption(mib), ...others])
}

function restart(options: readonly string[], variables: NodeJS.ProcessEnv = {}): void {
  if (thisRuntime.name !== 'Node' || process.platform !== 'linux' || wouldLoseState()) return
  const [program = process.execPath, ...words] = process.argv
  process.execve?.(process.execPath, [program, ...options, ...words], { ...MALLOC_SETTINGS, ...process.env, ...variables })
}
