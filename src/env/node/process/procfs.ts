// Processes as Linux shows them in /proc.
import { readFileSync } from 'node:fs'

/** What /proc tells of a process. */
export interface ProcessStat {
  /** 'Z' has ended and waits for its parent to notice, 'X' likewise, 'T' is stopped. */
  readonly state: string
  readonly threads: number
  /** Field 22 of /proc/PID/stat. */
  readonly startTime: string
}
/** @throws ENOENT or ESRCH where there is nothing to read: no such process, one that is hidden, or no /proc. */
export function processStat(pid: number): ProcessStat {
  // The name in parentheses may hold anything.
  const [state = '', ...fields] = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ')
  return { state, threads: Number(fields[16]), startTime: fields[18] ?? '' }
}
