// The operating system of this process. Platform-dependent functions take it as an argument, so that tests can pass another.
import { constants } from 'node:os'

/** `posix` is a BSD or any other system with signals and `ps`. */
export type System = 'linux' | 'macos' | 'windows' | 'posix'

const systems: Partial<Record<NodeJS.Platform, System>> = { linux: 'linux', android: 'linux', darwin: 'macos', win32: 'windows' }
export const thisSystem: System = systems[process.platform] ?? 'posix'

const never = new Int32Array(new SharedArrayBuffer(4))
/** Blocks this thread, including its timers and sockets. */
export const block = (ms: number): void => void Atomics.wait(never, 0, 0, ms)

export const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException | undefined)?.code ?? ''

const LINUX_EUCLEAN = 117
/** Whether a file system has reported a wrong checksum or a damaged structure with an error that Node has no name for. */
export function isUnnamedDamage(error: unknown): boolean {
  const { errno = 0 } = error as NodeJS.ErrnoException
  return codeOf(error).toUpperCase().startsWith('UNKNOWN') && [constants.errno.EBADMSG, LINUX_EUCLEAN].includes(-errno)
}
