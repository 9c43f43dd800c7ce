// Process identity: identifies a process even if its pid is reused, and checks whether it is still running.
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { codeOf, type System, thisSystem } from '../system.ts'
import { openPipe, visit } from './pipes.ts'
import { isNotInProc, processStat } from './procfs.ts'
import { psTable } from './ps.ts'

export interface ProcessName {
  readonly pid: number
  /** An opaque word, only for comparison. It is '' if only the pid is known. */
  readonly startTime: string
}
export interface ProcessIdentity {
  /** '' if only the existence of the process is known. */
  readonly startTime: string
  readonly stopped: boolean
}

/** The maximum age of cached `ps` output. The existence of the pid is checked every time. */
const STATE_AGE_MS = 500
const LIFE_AGE_MS = 10_000

/** Whether any process has this pid, including another user's process that /proc hides. */
function exists(pid: number): boolean {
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
    } catch (error) {
      if (isNotInProc(error) || !exists(pid)) return undefined
      // A lack of descriptors or memory here does not mean that the other process has exited.
      logUnless(error, processLog, 'cannot read the state of a process')
    }
  } else if (!exists(pid)) return undefined
  else if (system !== 'windows') found = psTable.row(pid, ageMsMax)
  const { state = '', startTime = '' } = found ?? {}
  return /^[ZX]/.test(state) ? undefined : { startTime, stopped: state.startsWith('T') }
}

/** Returns the identity of the process with this pid, or undefined if there is none or it is a zombie. */
export const processIdentity = (pid: number, system = thisSystem): ProcessIdentity | undefined => identify(pid, system, 0)

let own: ProcessName | undefined
export const thisProcess = (): ProcessName =>
  (own ??= { pid: process.pid, startTime: thisSystem === 'windows' ? openPipe() : (processIdentity(process.pid)?.startTime ?? '') })

function find({ pid, startTime }: ProcessName, system: System, ageMsMax: number): ProcessIdentity | undefined {
  let found = identify(pid, system, ageMsMax)
  if (!found || found.startTime === startTime) return found
  if (system === 'linux') return found.startTime === '' ? found : undefined
  if (system === 'windows') return (pid === own?.pid && startTime === own.startTime) || visit(pid, startTime) ? found : undefined
  // The cached row may belong to an earlier process.
  found = identify(pid, system, 0)
  return found && (found.startTime === startTime || found.startTime === '' || startTime === '') ? found : undefined
}

export const isRunning = (name: ProcessName, system = thisSystem): boolean => find(name, system, LIFE_AGE_MS) !== undefined
/**
 * Whether a process has exited with all of its threads, and has therefore closed its files. On Linux, `isRunning` is false earlier: as soon
 * as the main thread has exited.
 */
export function hasExited(name: ProcessName, system = thisSystem): boolean {
  if (system !== 'linux') return !isRunning(name, system)
  try {
    const { startTime, state, threads } = processStat(name.pid)
    return startTime !== '' && (startTime !== name.startTime || state === 'X' || (state === 'Z' && threads <= 1))
  } catch (error) {
    logUnless(error, processLog, 'cannot read the state of a process', isNotInProc)
    return !exists(name.pid)
  }
}
/** Returns undefined if the process has exited. */
export const lookAt = (name: ProcessName, system = thisSystem): ProcessIdentity | undefined => find(name, system, STATE_AGE_MS)
