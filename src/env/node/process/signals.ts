// Signals from one of Sepiola's processes to another. Windows has none: there `process.kill` ends a process at once, whatever the signal. So a signal is a
// file beside the receiver's `inbox` that holds its start time, and the receiver acts as POSIX would:
//
//   INBOX.SIGTERM, .SIGINT, .SIGHUP, .SIGUSR2   it removes the file and calls its handler
//   INBOX.SIGSTOP                               it renames the file to INBOX.stopped, and stands still until that is gone
//
// SIGCONT removes those two. Every other signal ends the process.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setInterval } from 'node:timers'
import { setTimeout as sleep } from 'node:timers/promises'
import { removeFile, renameOverSync } from '../removal.ts'
import { block, type System, thisSystem } from '../system.ts'
import { isRunning, lookAt, type ProcessName, thisProcess } from './identity.ts'
import { onVisit } from './pipes.ts'
import { psTable } from './ps.ts'

export interface Receiver extends ProcessName {
  /** A path in a folder that only those can write to who may signal it. */
  readonly inbox: string
}

/** In this order: what changes a process comes before what ends it. */
const HANDLED = ['SIGUSR2', 'SIGHUP', 'SIGINT', 'SIGTERM'] as const
type HandledSignal = (typeof HANDLED)[number]
const isHandled = (signal: string): signal is HandledSignal => (HANDLED as readonly string[]).includes(signal)

/** For a visit that got lost. */
const POLL_MS = 500
const STOPPED_POLL_MS = 20
const TAKEN_MS_MAX = 2000

/** A file of an earlier process says nothing to this one. */
function has({ inbox, startTime }: Receiver, what: string): boolean {
  try {
    return existsSync(`${inbox}.${what}`) && readFileSync(`${inbox}.${what}`, 'utf8') === startTime
  } catch {
    return false
  }
}
const remove = ({ inbox }: Receiver, what: string): void => removeFile(`${inbox}.${what}`)

/** undefined: it has ended. */
export function stateOf(receiver: Receiver, system = thisSystem): 'running' | 'paused' | undefined {
  const found = lookAt(receiver, system)
  if (!found) return undefined
  return (system === 'windows' ? has(receiver, 'SIGSTOP') || has(receiver, 'stopped') : found.stopped) ? 'paused' : 'running'
}

/** @throws the system's error when there is no such process, or it is another user's. */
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
    isRunning(to, system) // the visit
  } else process.kill(to.pid, 'SIGKILL')
}

/** Resolves when a signal that was sent acts before whatever else is sent to the process from now on; at once for one that stands still. */
export async function signalTaken(to: Receiver, signal: NodeJS.Signals, system = thisSystem): Promise<void> {
  if (system !== 'windows') return
  const until = performance.now() + TAKEN_MS_MAX
  while (has(to, signal) && !has(to, 'stopped') && performance.now() < until) await sleep(5)
}

/** This process as a receiver. A signal without a handler ends it. */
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
      // Of the system's own, Windows has Ctrl-C. Its SIGHUP says that the console is closed.
      if (system !== 'windows' || signal === 'SIGINT') process.on(signal, handler)
    },
  }
}

function standStill(self: Receiver): void {
  try {
    renameOverSync(`${self.inbox}.SIGSTOP`, `${self.inbox}.stopped`)
  } catch {
    return // SIGCONT was quicker
  }
  while (existsSync(`${self.inbox}.stopped`)) block(STOPPED_POLL_MS)
}
