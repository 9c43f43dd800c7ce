// Signals between Sepiola's processes. Windows has no signals, and `process.kill` there always terminates the process. A signal is
// therefore emulated by a file next to the receiver's `inbox` that contains its start time. The receiver then behaves as under POSIX:
//
//   INBOX.SIGTERM, .SIGINT, .SIGHUP, .SIGUSR2   it removes the file and calls its handler
//   INBOX.SIGSTOP                               it renames the file to INBOX.stopped, and blocks until that file is removed
//
// SIGCONT removes the last two files. Every other signal terminates the process.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setInterval } from 'node:timers'
import { setTimeout as sleep } from 'node:timers/promises'
import { isMissingPath, logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { removeFile, renameOverSync } from '../removal.ts'
import { block, type System, thisSystem } from '../system.ts'
import { isRunning, lookAt, type ProcessName, thisProcess } from './identity.ts'
import { onVisit } from './pipes.ts'
import { psTable } from './ps.ts'

export interface Receiver extends ProcessName {
  /** A path in a folder that is writable only by users who may signal the process. */
  readonly inbox: string
}

/** Handled in this order, so that signals that reconfigure a process come before signals that stop it. */
const HANDLED = ['SIGUSR2', 'SIGHUP', 'SIGINT', 'SIGTERM'] as const
type HandledSignal = (typeof HANDLED)[number]
const isHandled = (signal: string): signal is HandledSignal => (HANDLED as readonly string[]).includes(signal)

/** The polling interval, in case a pipe notification is lost. */
const POLL_MS = 500
const STOPPED_POLL_MS = 20
const TAKEN_MS_MAX = 2000

/** A file that was meant for an earlier process is ignored. */
function has({ inbox, startTime }: Receiver, what: string): boolean {
  try {
    return existsSync(`${inbox}.${what}`) && readFileSync(`${inbox}.${what}`, 'utf8') === startTime
  } catch (error) {
    logUnless(error, processLog, `cannot read ${inbox}.${what}`, isMissingPath)
    return false
  }
}
const remove = ({ inbox }: Receiver, what: string): void => removeFile(`${inbox}.${what}`)

/** Returns undefined if the process has exited. */
export function stateOf(receiver: Receiver, system = thisSystem): 'running' | 'paused' | undefined {
  const found = lookAt(receiver, system)
  if (!found) return undefined
  return (system === 'windows' ? has(receiver, 'SIGSTOP') || has(receiver, 'stopped') : found.stopped) ? 'paused' : 'running'
}

/** @throws the system's error if the process does not exist or belongs to another user. */
export function sendSignal(to: Receiver, signal: NodeJS.Signals, system = thisSystem): void {
  if (system !== 'windows') {
    process.kill(to.pid, signal)
    psTable.forget()
  } else if (signal === 'SIGCONT') {
    remove(to, 'SIGSTOP')
    remove(to, 'stopped')
  } else if (signal === 'SIGSTOP' || isHandled(signal)) {
    if (signal === 'SIGSTOP' && has(to, 'stopped')) return
    writeFileSync(`${to.inbox}.${signal}`, to.startTime, { mode: 0o600 })
    isRunning(to, system) // connects to its pipe, which notifies it
  } else process.kill(to.pid, 'SIGKILL')
}

/** Resolves when a sent signal is certain to take effect before any later input. It resolves immediately for a paused process. */
export async function signalTaken(to: Receiver, signal: NodeJS.Signals, system = thisSystem): Promise<void> {
  if (system !== 'windows') return
  const until = performance.now() + TAKEN_MS_MAX
  while (has(to, signal) && !has(to, 'stopped') && performance.now() < until) await sleep(5)
}

/** Makes this process a receiver of signals. A signal without a handler terminates it. */
export function receiveSignals(inbox: string, system: System = thisSystem): { on(signal: HandledSignal, handler: () => void): void } {
  const handlers = new Map<HandledSignal, () => void>()
  if (system === 'windows') {
    const self = { ...thisProcess(), inbox }
    const look = (): void => {
      if (has(self, 'SIGSTOP')) standStill(self)
      for (const signal of HANDLED) {
        if (!has(self, signal)) continue
        remove(self, signal)
        ;(handlers.get(signal) ?? process.exit.bind(process, 1))()
      }
    }
    onVisit(look)
    setInterval(look, POLL_MS).unref()
  }
  return {
    on(signal, handler) {
      handlers.set(signal, handler)
      // The only native signal used on Windows is Ctrl-C. Its SIGHUP means that the console was closed.
      if (system !== 'windows' || signal === 'SIGINT') process.on(signal, handler)
    },
  }
}

function standStill(self: Receiver): void {
  try {
    renameOverSync(`${self.inbox}.SIGSTOP`, `${self.inbox}.stopped`)
  } catch (error) {
    logUnless(error, processLog, 'cannot pause this process', 'ENOENT')
    return // SIGCONT came first
  }
  while (existsSync(`${self.inbox}.stopped`)) block(STOPPED_POLL_MS)
}
