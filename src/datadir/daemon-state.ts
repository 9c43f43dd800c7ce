// The process state of a directory's daemons: running, starting, paused, stopped or dead. Each daemon writes run/NAME.json, and counts as
// running for as long as it holds the lock named in that file.

import { existsSync, statSync } from 'node:fs'
import { causedBy, hasCause } from '../base/causes.ts'
import { jsonOrUndefined, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import {
  fileError,
  isRunning,
  lockHolder,
  type ProcessName,
  pidNamespace,
  type Receiver,
  readRunFile,
  removeFile,
  stateOf,
  thisProcess,
} from '../env/node/mod.ts'
import { type Exit, exitOf } from './exit-cause.ts'
import { replaceFile } from './files.ts'
import { BACKUP, DASHBOARD, paths } from './layout.ts'

/** The state of one daemon's process. */
export interface DaemonState {
  readonly name: string
  /** Undefined if the daemon is not running, or runs elsewhere. */
  readonly pid: number | undefined
  /** The daemon runs in another container or on another machine that shares the directory, and cannot be signalled from here. */
  readonly isElsewhere?: true
  /** 'stopped' means that it was stopped gracefully or never started. 'dead' means that it crashed or was killed. */
  readonly state: 'running' | 'starting' | 'paused' | 'stopped' | 'dead'
  /** The exit cause of a dead daemon, as a phrase that follows its name. */
  readonly ended?: string
}
interface PidFile extends ProcessName {
  readonly ready: boolean
  /** The size of the daemon's log when it started. */
  readonly logFrom?: number
  /** Older releases held no lock, and wrote neither this nor `namespace`. */
  readonly lock?: 'own' | 'inline'
  readonly namespace?: string
  /** The daemon's confirmation of the injected faults (cluster/faults/run-files.ts). Older releases wrote none. */
  readonly faults?: object
}

/** The caller must hold the daemon's `processLock`, or the `inlineLock` if `lock` is 'inline'. */
export function writePidFile(
  dir: string,
  daemon: string,
  { ready, logFrom, faults, lock = 'own' }: Pick<PidFile, 'ready' | 'logFrom' | 'faults' | 'lock'>,
): void {
  const file: PidFile = { ...thisProcess(), ready, logFrom, lock, namespace: pidNamespace, faults }
  replaceFile(paths.pid(dir, daemon), JSON.stringify(file))
}
export function removePidFile(dir: string, daemon: string): void {
  try {
    for (const path of [paths.pid, paths.ended, paths.paused]) removeFile(path(dir, daemon))
  } catch (cause) {
    throw fileError(`${daemon} has stopped, but its pid file cannot be removed`, cause, dir)
  }
}
export const logBytes = (dir: string, daemon: string): number => statSync(paths.log(dir, daemon), { throwIfNoEntry: false })?.size ?? 0

/** Stands in for a damaged pid file, because a lock names its holder too. */
function pidFileFromLock(dir: string, daemon: string): PidFile | undefined {
  const own = lockHolder(paths.processLock(dir, daemon))
  const holder = own ?? ([DASHBOARD, BACKUP].includes(daemon) ? undefined : lockHolder(paths.inlineLock(dir)))
  return holder && { pid: holder.pid, startTime: holder.startTime, ready: true, lock: own ? 'own' : 'inline' }
}

/** @throws SepiolaError if the file or the lock is there and cannot be read. */
function readPidFile(dir: string, daemon: string): (PidFile & Receiver) | undefined {
  const path = paths.pid(dir, daemon)
  const text = readRunFile(path)
  if (text === undefined) return undefined
  const stored = jsonOrUndefined(text) as PidFile | null | undefined
  const file = typeof stored?.pid === 'number' ? stored : pidFileFromLock(dir, daemon)
  return file && { ...file, inbox: path }
}
export const confirmedFaults = (dir: string, daemon: string): object | undefined => readPidFile(dir, daemon)?.faults

function whereItRuns(dir: string, daemon: string, file: PidFile): 'here' | 'elsewhere' | undefined {
  if (file.lock === undefined) return isRunning(file) ? 'here' : undefined
  const lock = file.lock === 'inline' ? paths.inlineLock(dir) : paths.processLock(dir, daemon)
  const holder = lockHolder(lock)
  if (holder?.pid === file.pid && holder.startTime === file.startTime) return holder.isElsewhere ? 'elsewhere' : 'here'
  // On a full disk the lock file does not name its holder, and a user may have deleted the lock file.
  const isUnnamed = holder ? !(holder.pid > 0) : !existsSync(lock)
  if (!isUnnamed) return undefined
  if (file.namespace === pidNamespace) return isRunning(file) ? 'here' : undefined
  return holder && 'elsewhere'
}

export const runsElsewhere = (what: string, daemons: readonly string[] = []): SepiolaError =>
  new SepiolaError(
    'EBUSY',
    `cannot control ${what} from here: it is running in another container or on another machine${daemons.length > 0 ? ` (${daemons.join(', ')})` : ''}. Run this command there`,
  )

/** Returns the process to signal, or undefined if the daemon is not running. @throws SepiolaError EBUSY if it runs elsewhere. */
export function processOf(dir: string, daemon: string): Receiver | undefined {
  const file = readPidFile(dir, daemon)
  const place = file && whereItRuns(dir, daemon, file)
  if (place === 'elsewhere') throw runsElsewhere(daemon)
  return place && file
}

/** @throws SepiolaError if the state cannot be read. */
export function daemonState(dir: string, name: string): DaemonState {
  const file = readPidFile(dir, name)
  if (!file) return { name, pid: undefined, state: 'stopped' }
  const place = whereItRuns(dir, name, file)
  const unlessPaused = (isPaused: boolean) => (isPaused ? 'paused' : file.ready ? 'running' : 'starting')
  if (place === 'elsewhere') return { name, pid: undefined, state: unlessPaused(existsSync(paths.paused(dir, name))), isElsewhere: true }
  const state = place && stateOf(file)
  if (state) return { name, pid: file.pid, state: unlessPaused(state === 'paused') }
  // It may have stopped gracefully or restarted since the file was read.
  if (JSON.stringify(readPidFile(dir, name)) !== JSON.stringify(file)) return daemonState(dir, name)
  return deadState(name, exitOf(dir, name, file.ready, file.logFrom))
}

/** The state has the causes of the exit attached. */
export const deadState = (name: string, { text, causes }: Exit): DaemonState =>
  causedBy({ name, pid: undefined, state: 'dead', ended: text }, ...causes)

/** Whether a monitor exited because it had been removed from the cluster. It can never start again. */
export const exitedAsRemoved = (state: DaemonState): boolean => hasCause(state, 'monitor-removed')

export const isAlive = (state: DaemonState): boolean => state.pid !== undefined || state.isElsewhere === true

/** Whether a daemon looks dead, but may run in another container without holding a lock of its own. */
export function mayRunUnseen(dir: string, daemon: string): boolean {
  const file = readPidFile(dir, daemon)
  return file !== undefined && file.namespace !== pidNamespace && whereItRuns(dir, daemon, file) === undefined
}

/** Whether any program holds the directory lock. */
export const isStarting = (dir: string): boolean => lockHolder(paths.lock(dir)) !== undefined

/**
 * Returns the states for one round of a periodic check. Returns undefined if the check must skip the round: the states cannot be read, or
 * another command is changing the cluster, and starts the daemons that it has stopped.
 */
export function settledStates(dir: string, read: () => DaemonState[]): DaemonState[] | undefined {
  try {
    if (isStarting(dir)) return undefined
    const states = read()
    return isStarting(dir) ? undefined : states
  } catch (error) {
    return logUnless(error, processLog, 'cannot read the states of the daemons')
  }
}
