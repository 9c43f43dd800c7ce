// Names a process so that no later one with its pid is taken for it, and tells whether it still runs.
import { codeOf, type System, thisSystem } from '../system.ts'
import { openPipe, visit } from './pipes.ts'
import { processStat } from './procfs.ts'
import { psTable } from './ps.ts'

export interface ProcessName {
  readonly pid: number
  /** One word, to be compared and nothing else. '': only the pid is known. */
  readonly startTime: string
}
export interface ProcessIdentity {
  /** '' where only existence is known. */
  readonly startTime: string
  readonly stopped: boolean
}

/** How old an answer of `ps` may be. Whether the pid exists is asked anew each time. */
const STATE_AGE_MS = 500
const LIFE_AGE_MS = 10_000

/** Whether anything has this pid. What belongs to others counts, also where /proc hides it. */
export function exists(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return codeOf(error) !== 'ESRCH'
  }
}

function identify(pid: number, system: System, ageMsMax: number): ProcessIdentity | undefined {
  if (!Number.isInteger(pid) || pid < 1 || pid >= 2 ** 31) return undefined
  let found: { readonly state: string; readonly startTime: string } | undefined
  if (system === 'linux') {
    try {
      found = processStat(pid)
    } catch {
      return undefined
    }
  } else if (!exists(pid)) return undefined
  else if (system !== 'windows') found = psTable.row(pid, ageMsMax)
  const { state = '', startTime = '' } = found ?? {}
  return /^[ZX]/.test(state) ? undefined : { startTime, stopped: state.startsWith('T') }
}

/** Of the process that has a pid now. undefined: none, or one that has ended and only waits for its parent to notice. */
export const processIdentity = (pid: number, system = thisSystem): ProcessIdentity | undefined => identify(pid, system, 0)

let own: ProcessName | undefined
export const thisProcess = (): ProcessName =>
  (own ??= { pid: process.pid, startTime: thisSystem === 'windows' ? openPipe() : (processIdentity(process.pid)?.startTime ?? '') })

function find({ pid, startTime }: ProcessName, system: System, ageMsMax: number): ProcessIdentity | undefined {
  let found = identify(pid, system, ageMsMax)
  if (!found || found.startTime === startTime) return found
  if (system === 'linux') return undefined
  if (system === 'windows') return (pid === own?.pid && startTime === own.startTime) || visit(pid, startTime) ? found : undefined
  // What has been kept may be of an earlier process.
  found = identify(pid, system, 0)
  return found && (found.startTime === startTime || found.startTime === '' || startTime === '') ? found : undefined
}

export const isRunning = (name: ProcessName, system = thisSystem): boolean => find(name, system, LIFE_AGE_MS) !== undefined
/** undefined: it has ended. */
export const lookAt = (name: ProcessName, system = thisSystem): ProcessIdentity | undefined => find(name, system, STATE_AGE_MS)
