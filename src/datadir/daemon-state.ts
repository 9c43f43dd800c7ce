// States of a directory's daemons: running, starting, paused, stopped or dead. A daemon writes run/NAME.json about itself, and runs for as long as it
// holds the lock that this file names.
import { existsSync, readFileSync, statSync } from 'node:fs'
import { SepiolaError } from '../base/mod.ts'
import { isRunning, lockHolder, type ProcessName, pidNamespace, type Receiver, removeFile, stateOf, thisProcess } from '../env/node/mod.ts'
import { exitCauseOf } from './exit-cause.ts'
import { replaceFile } from './files.ts'
import { paths } from './layout.ts'

export interface DaemonState {
  readonly name: string
  /** undefined if it does not run, or runs elsewhere. */
  readonly pid: number | undefined
  /** It runs in another container or on another machine that shares the directory, and cannot be signalled from here. */
  readonly isElsewhere?: true
  /** stopped: ended in order or never started; dead: its process vanished. */
  readonly state: 'running' | 'starting' | 'paused' | 'stopped' | 'dead'
  /** Of one that is dead: how it ended, and why. */
  readonly ended?: string
}
interface PidFile extends ProcessName {
  readonly ready: boolean
  /** How long its log was when it started. */
  readonly logFrom?: number
  /** Older releases held no lock, and wrote neither this nor `namespace`. */
  readonly lock?: 'own' | 'inline'
  readonly namespace?: string
}

/** For the holder of the daemon's `processLock`, or with `lock: 'inline'` of the `inlineLock`. */
export function writePidFile(
  dir: string,
  daemon: string,
  { ready, logFrom, lock = 'own' }: Pick<PidFile, 'ready' | 'logFrom' | 'lock'>,
): void {
  const file: PidFile = { ...thisProcess(), ready, logFrom, lock, namespace: pidNamespace }
  replaceFile(paths.pid(dir, daemon), JSON.stringify(file))
}
export function removePidFile(dir: string, daemon: string): void {
  for (const path of [paths.pid, paths.ended, paths.paused]) removeFile(path(dir, daemon))
}
export const logBytes = (dir: string, daemon: string): number => statSync(paths.log(dir, daemon), { throwIfNoEntry: false })?.size ?? 0

function readPidFile(dir: string, daemon: string): (PidFile & Receiver) | undefined {
  const path = paths.pid(dir, daemon)
  try {
    return { ...(JSON.parse(readFileSync(path, 'utf8')) as PidFile), inbox: path }
  } catch {
    return undefined
  }
}
function whereItRuns(dir: string, daemon: string, file: PidFile): 'here' | 'elsewhere' | undefined {
  if (file.lock === undefined) return isRunning(file) ? 'here' : undefined
  const lock = file.lock === 'inline' ? paths.inlineLock(dir) : paths.processLock(dir, daemon)
  const holder = lockHolder(lock)
  if (holder?.pid === file.pid && holder.startTime === file.startTime) return holder.isElsewhere ? 'elsewhere' : 'here'
  // A full disk leaves the lock without a name, and a user may have deleted the lock file.
  const isUnnamed = holder ? !(holder.pid > 0) : !existsSync(lock)
  if (!isUnnamed) return undefined
  if (file.namespace === pidNamespace) return isRunning(file) ? 'here' : undefined
  return holder && 'elsewhere'
}

export const runsElsewhere = (what: string, daemons: readonly string[] = []): SepiolaError =>
  new SepiolaError(
    'EBUSY',
    `${what} is running in another container or on another machine${daemons.length > 0 ? ` (${daemons.join(', ')})` : ''}, and cannot be controlled from here: run this command there`,
  )

/** The process to signal. undefined: the daemon does not run. @throws SepiolaError EBUSY if it runs elsewhere. */
export function processOf(dir: string, daemon: string): Receiver | undefined {
  const file = readPidFile(dir, daemon)
  const place = file && whereItRuns(dir, daemon, file)
  if (place === 'elsewhere') throw runsElsewhere(daemon)
  return place && file
}

export function daemonState(dir: string, name: string): DaemonState {
  const file = readPidFile(dir, name)
  if (!file) return { name, pid: undefined, state: 'stopped' }
  const place = whereItRuns(dir, name, file)
  const unlessPaused = (isPaused: boolean) => (isPaused ? 'paused' : file.ready ? 'running' : 'starting')
  if (place === 'elsewhere') return { name, pid: undefined, state: unlessPaused(existsSync(paths.paused(dir, name))), isElsewhere: true }
  const state = place && stateOf(file)
  if (state) return { name, pid: file.pid, state: unlessPaused(state === 'paused') }
  // It may have stopped in order, or started again, since the file was read.
  if (JSON.stringify(readPidFile(dir, name)) !== JSON.stringify(file)) return daemonState(dir, name)
  return { name, pid: undefined, state: 'dead', ended: exitCauseOf(dir, name, file.ready, file.logFrom) }
}

export const isAlive = (state: DaemonState): boolean => state.pid !== undefined || state.isElsewhere === true

/** Whether a daemon looks dead, but may run in another container without holding a lock of its own. */
export function mayRunUnseen(dir: string, daemon: string): boolean {
  const file = readPidFile(dir, daemon)
  return file !== undefined && file.namespace !== pidNamespace && whereItRuns(dir, daemon, file) === undefined
}

/** Some program holds the directory's lock. */
export const isStarting = (dir: string): boolean => lockHolder(paths.lock(dir)) !== undefined
