// Process information from /proc on Linux.
import { readFileSync } from 'node:fs'
import { isExpected } from '../../../base/expected-errors.ts'

/** Fields of /proc/PID/stat. */
export interface ProcessStat {
  /** 'Z' and 'X' mean that it has exited, and 'T' that it is stopped. */
  readonly state: string
  /** The pid of its parent. */
  readonly parent: number
  readonly threads: number
  /** Field 22 of /proc/PID/stat. */
  readonly startTime: string
}
/** Whether a read of /proc failed because the process has exited, the system has no /proc, or the system or the runtime hides the entry. */
export const isNotInProc = (error: unknown): boolean =>
  isExpected(error, 'ENOENT', 'ESRCH', 'EACCES', 'EPERM', 'NotCapable', 'ERR_ACCESS_DENIED')

/** @throws ENOENT or ESRCH if the process does not exist or is hidden, or if there is no /proc. */
export function processStat(pid: number): ProcessStat {
  // The name in parentheses may contain any character.
  const [state = '', ...fields] = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return { state, parent: Number(fields[0]), threads: Number(fields[16]), startTime: fields[18] ?? '' }
}

/** Returns undefined if /proc does not show what is read. */
export function ifInProc<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (!isNotInProc(error)) throw error
    return undefined
  }
}
