// Starts a script on the current runtime, in a process that outlives this process and its terminal.
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { constants } from 'node:os'
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { withDeadline } from '../../scheduling/deadline.ts'
import { runtimeWords } from '../runtime.ts'
import { thisSystem } from '../system.ts'
import { referencedTimers } from '../timers.ts'
import { lookAt, type ProcessName } from './identity.ts'
import { ifInProc, isNotInProc, processStat } from './procfs.ts'

export interface BackgroundOptions {
  /** The script and its arguments. */
  readonly args: readonly string[]
  /** Ignored if the runtime is not Node. */
  readonly nodeOptions: readonly string[]
  readonly env: NodeJS.ProcessEnv
  /** The descriptor for standard output and standard error. */
  readonly log: number
  /** The name that `ps` shows for the wrapper shell. */
  readonly name: string
  /** The file that receives the exit status if a signal kills the process, even after the parent has exited. Not supported on Windows. */
  readonly note: string
}

const SHELL = '/bin/sh'
const NOTE_SIGNAL = 'umask 077; note=$1; shift; "$@"; status=$?; [ $status -le 128 ] || echo $status > "$note"; exit $status'

interface Background {
  /** It can send IPC messages until it is disconnected. */
  readonly child: ChildProcess
  /** Sends SIGTERM, and does not wait. */
  giveUp(): void
  /** Stops a script that is still connected: sends SIGTERM and then SIGKILL, and waits up to `patienceMs` for its exit after each. */
  stop(patienceMs: number): Promise<void>
}

export function startInBackground({ args, nodeOptions, env, log, name, note }: BackgroundOptions): Background {
  const inherited = process.execArgv.filter((option) => option === '--enable-source-maps')
  const command = [process.execPath, ...runtimeWords([...inherited, ...nodeOptions]), ...args]
  const hasShell = thisSystem !== 'windows' && existsSync(SHELL)
  const [program, ...words] = hasShell ? [SHELL, '-c', NOTE_SIGNAL, name, note, ...command] : command
  const child = spawn(program as string, words, { detached: true, windowsHide: true, stdio: ['ignore', log, log, 'ipc'], env })
  // The shell dies of SIGTERM at once, so only the end of the IPC channel shows that the script has exited too.
  const closed = new Promise<true>((resolve) => child.once('close', () => resolve(true)))
  const send = (signal: NodeJS.Signals): void => {
    try {
      // The shell leads its own process group, which includes the script.
      if (hasShell && child.pid !== undefined) process.kill(-child.pid, signal)
      else child.kill(signal)
    } catch (error) {
      // It has already exited.
      logUnless(error, processLog, `cannot stop ${name}`, 'ESRCH')
    }
  }
  const stop = async (patienceMs: number): Promise<void> => {
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      send(signal)
      if (await withDeadline(referencedTimers, { ms: patienceMs }, closed)) return
    }
  }
  return { child, giveUp: () => send('SIGTERM'), stop }
}

/** Returns the shell that waits for a running script, or undefined if the script was started without it or the system has no /proc. */
export function wrapperOf({ pid }: ProcessName): ProcessName | undefined {
  try {
    const { parent } = processStat(pid)
    const { startTime } = processStat(parent)
    return readFileSync(`/proc/${parent}/cmdline`, 'utf8').split('\0')[2] === NOTE_SIGNAL ? { pid: parent, startTime } : undefined
  } catch (error) {
    return logUnless(error, processLog, 'cannot find the parent of a process', isNotInProc)
  }
}

/** Returns the shells in this pid namespace whose `note` is wanted. A shell exists for the whole life of its script. Without /proc it finds none. */
export function findWrappers(isWanted: (note: string) => boolean): (ProcessName & { readonly name: string })[] {
  const examine = (pid: number) => {
    if (readFileSync(`/proc/${pid}/comm`, 'utf8') !== 'sh\n') return []
    const [, , script, name = '', note = ''] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0')
    const isOurs = script === NOTE_SIGNAL && isWanted(note) && readlinkSync(`/proc/${pid}/ns/pid`) === readlinkSync('/proc/self/ns/pid')
    return isOurs ? [{ pid, startTime: processStat(pid).startTime, name }] : []
  }
  const pids = ifInProc(() => readdirSync('/proc').map(Number).filter(Number.isInteger)) ?? []
  return pids.flatMap((pid) => ifInProc(() => examine(pid)) ?? [])
}

/** Resumes the shell if it is paused, as it is after a SIGSTOP to the script's process group. */
export function resumeWrapper(wrapper: ProcessName): void {
  try {
    if (lookAt(wrapper)?.stopped) process.kill(wrapper.pid, 'SIGCONT')
  } catch (error) {
    // It has exited meanwhile.
    logUnless(error, processLog, `cannot resume process ${wrapper.pid}`, 'ESRCH')
  }
}

/** Converts a shell's exit status to a signal name. `statusOf` is the inverse. */
export const signalIn = (status: number): string | undefined =>
  Object.entries(constants.signals).find(([, number]) => number === status - 128)?.[0]
export const statusOf = (signal: NodeJS.Signals): number => 128 + (constants.signals[signal] ?? constants.signals.SIGKILL)
