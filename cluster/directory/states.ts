// States of a directory's daemons: running, starting, paused, stopped or dead. A daemon writes run/NAME.json about itself; the process start time in it
// keeps a recycled pid from being taken for the daemon.
import { readFileSync, rmSync, statSync } from 'node:fs'
import { connect } from 'node:net'
import { parseMonHosts, SepiolaError } from '../../src/base/mod.ts'
import { commandWord, isRunning, type ProcessName, type Receiver, stateOf, thisProcess } from '../../src/env/node/mod.ts'
import { howItEnded } from './exit-cause.ts'
import { replaceFile } from './files.ts'
import { type ClusterLayout, daemonsOf, paths } from './layout.ts'

export interface DaemonState {
  readonly name: string
  readonly pid: number | undefined
  /** stopped: ended in order or never started; dead: its process vanished. */
  readonly state: 'running' | 'starting' | 'paused' | 'stopped' | 'dead'
  /** Of one that is dead: how it ended, and why. */
  readonly ended?: string
}
interface PidFile extends ProcessName {
  readonly ready: boolean
  /** How long its log was when it started. */
  readonly logFrom?: number
}

export function writePidFile(dir: string, daemon: string, ready: boolean, logFrom?: number): void {
  const file: PidFile = { ...thisProcess(), ready, logFrom }
  replaceFile(paths.pid(dir, daemon), JSON.stringify(file))
}
export function removePidFile(dir: string, daemon: string): void {
  rmSync(paths.pid(dir, daemon), { force: true })
  rmSync(paths.ended(dir, daemon), { force: true })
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
/** undefined: it does not run. */
export function processOf(dir: string, daemon: string): Receiver | undefined {
  const file = readPidFile(dir, daemon)
  return file && isRunning(file) ? file : undefined
}

export function daemonState(dir: string, daemon: string): DaemonState {
  const file = readPidFile(dir, daemon)
  if (!file) return { name: daemon, pid: undefined, state: 'stopped' }
  const state = stateOf(file)
  if (!state) return { name: daemon, pid: undefined, state: 'dead', ended: howItEnded(dir, daemon, file.ready, file.logFrom) }
  return { name: daemon, pid: file.pid, state: state === 'paused' || file.ready ? state : 'starting' }
}

export const isAlive = (state: DaemonState): boolean => state.pid !== undefined

/** Whether anything may answer there: only a refusal says for sure that nothing does. */
function mayAnswer(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1000 })
    const done = (answer: boolean) => (): void => {
      socket.destroy()
      resolve(answer)
    }
    socket.once('connect', done(true)).once('timeout', done(true))
    socket.once('error', (error: NodeJS.ErrnoException) => done(error.code !== 'ECONNREFUSED')())
  })
}
/** Of the monitors that do not run here, how they ended. */
export const downMonitors = (dir: string, { mons }: ClusterLayout): string[] =>
  mons
    .map(({ id }) => daemonState(dir, `mon.${id}`))
    .filter((state) => !isAlive(state))
    .map(({ name, ended }) => `${name} ${ended ?? 'is stopped'}`)

/** Somebody has the directory's lock, which names its owner by pid and start time. */
export function isStarting(dir: string): boolean {
  try {
    const [pid, startTime = ''] = readFileSync(paths.lock(dir), 'utf8').trim().split(' ')
    return isRunning({ pid: Number(pid), startTime })
  } catch {
    return false
  }
}

/** At once, where clients would go on trying: monitors may come back. @throws SepiolaError ESHUTDOWN when none runs, here or elsewhere. */
export async function assertRunning(dir: string, layout: ClusterLayout): Promise<void> {
  const down = downMonitors(dir, layout)
  if (down.length < layout.mons.length || isStarting(dir)) return
  if ((await Promise.all(parseMonHosts(layout.monHosts).map(({ host, port }) => mayAnswer(host, port)))).some(Boolean)) return
  const ended = down.find((text) => !text.endsWith(' is stopped'))
  if (layout.monHosts.length > layout.mons.length && daemonsOf(layout).some(({ name }) => isAlive(daemonState(dir, name))))
    throw new SepiolaError('ESHUTDOWN', `no monitor is running, at ${layout.monHosts.join(', ')}: start the machines that have them`)
  // `up` refuses a cluster of which any daemon runs.
  if (daemonsOf(layout).some(({ name }) => isAlive(daemonState(dir, name))))
    throw new SepiolaError(
      'ESHUTDOWN',
      `no monitor is running (${down.join('; ')}): 'sepiola cluster start ID --dir ${commandWord(dir)}' starts one`,
    )
  throw new SepiolaError(
    'ESHUTDOWN',
    `the cluster in ${dir} is not running${ended ? ` (${ended})` : ''}: 'sepiola up --dir ${commandWord(dir)}' starts it`,
  )
}
