// Starts a script in a process that outlives this one and its terminal, on the runtime that runs this one.
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { constants } from 'node:os'
import { runtimeWords } from '../runtime.ts'
import { thisSystem } from '../system.ts'

export interface BackgroundOptions {
  /** The script and its arguments. */
  readonly args: readonly string[]
  /** Left out where the runtime is not Node. */
  readonly nodeOptions: readonly string[]
  readonly env: NodeJS.ProcessEnv
  /** Takes standard output and error. */
  readonly log: number
  /** Shown by `ps` for the shell that waits for it. */
  readonly name: string
  /** Gets the exit status if a signal ends it, whoever started it and is gone by then. Not on Windows. */
  readonly note: string
}

const SHELL = '/bin/sh'
const NOTE_SIGNAL = 'umask 077; note=$1; shift; "$@"; status=$?; [ $status -le 128 ] || echo $status > "$note"; exit $status'

/** It can send messages until it is disconnected. `giveUp` ends it, in order where that can be. */
export function startInBackground({ args, nodeOptions, env, log, name, note }: BackgroundOptions): { child: ChildProcess; giveUp(): void } {
  const command = [process.execPath, ...runtimeWords(nodeOptions), ...args]
  const hasShell = thisSystem !== 'windows' && existsSync(SHELL)
  const [program, ...words] = hasShell ? [SHELL, '-c', NOTE_SIGNAL, name, note, ...command] : command
  const child = spawn(program as string, words, { detached: true, windowsHide: true, stdio: ['ignore', log, log, 'ipc'], env })
  const giveUp = (): void => {
    try {
      // It leads a group of its own, with the script in it.
      if (hasShell && child.pid !== undefined) process.kill(-child.pid, 'SIGTERM')
      else child.kill()
    } catch {
      // It has ended by itself.
    }
  }
  return { child, giveUp }
}

/** The signal in a shell's exit status, and the other way round. */
export const signalIn = (status: number): string | undefined =>
  Object.entries(constants.signals).find(([, number]) => number === status - 128)?.[0]
export const statusOf = (signal: NodeJS.Signals): number => 128 + (constants.signals[signal] ?? constants.signals.SIGKILL)
