// Daemons as processes of their own: starting, signalling and ending them.

import { closeSync, openSync, writeSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { setTimeout } from 'node:timers'
import { fileURLToPath } from 'node:url'
import { SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive, logBytes, processOf, removePidFile, writePidFile } from '../../src/datadir/daemon-state.ts'
import { describeSignalExit, lastError } from '../../src/datadir/exit-cause.ts'
import { replaceFile, unwritable } from '../../src/datadir/files.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../src/datadir/layout.ts'
import {
  type HeldLock,
  isRunning,
  type ProcessName,
  type Receiver,
  removeFile,
  sendSignal,
  signalIn,
  startInBackground,
  startupHeapOptions,
  takeLock,
} from '../../src/env/node/mod.ts'

/** What to run for a daemon: this program as it was shipped (this file is then bundled into a chunk of dist/), or its sources. */
export function entryPoint(): string {
  const here = import.meta.url
  return fileURLToPath(new URL(here.endsWith('.ts') ? '../../src/entry/program.ts' : '../sepiola.js', here))
}

/**
 * For glibc: buffers of megabytes come and go with each large write. Given back to the system, they would be filled with zeros again each time.
 * Larger ones are given back: an OSD that starts reads its store's log in pieces of 8 MiB.
 */
const KEPT_MEMORY = { MALLOC_MMAP_THRESHOLD_: String(8 << 20), MALLOC_TRIM_THRESHOLD_: String(128 << 20) }
/** For glibc, too: each thread would have its own memory, and keep what it once needed. */
const FEW_ARENAS = { MALLOC_ARENA_MAX: '2' }
/**
 * V8 would let its young generation grow with the machine's memory. With half of this an OSD under small writes takes 12 MiB less, and collects twice as often.
 * A gateway with 1,000 slow clients takes 100 MiB less than without it.
 * Node's own option: those that V8 alone knows come and go, and Node does not start with one it does not know.
 */
const SMALL_YOUNG_GENERATION = ['--max-semi-space-size=16']

function openLog(dir: string, daemon: string): number {
  try {
    return openSync(paths.log(dir, daemon), 'a', 0o600)
  } catch (cause) {
    throw unwritable(dir, cause)
  }
}

/** What a daemon tells whoever starts it. */
export type DaemonMessage = { readonly ready: true } | { readonly error: string; readonly code?: unknown }

export function notifyParent(message: DaemonMessage): Promise<void> {
  return new Promise((resolve) => {
    if (!process.send || !process.connected) return resolve()
    process.send(message, () => resolve())
  })
}

/** Makes this process the daemon, for as long as it holds the returned lock. @throws SepiolaError EBUSY if another process is. */
export async function becomeDaemon(dir: string, daemon: string, logFrom?: number): Promise<HeldLock> {
  // Daemons of older releases, and those inside a program, do not hold this lock.
  const running = processOf(dir, daemon)
  if (running) throw new SepiolaError('EBUSY', `already running as process ${running.pid}`)
  const lock = await takeLock(paths.processLock(dir, daemon))
  removeFile(paths.paused(dir, daemon))
  writePidFile(dir, daemon, { ready: false, logFrom })
  return lock
}

/** Starts a daemon and resolves once it says that it is ready. @throws SepiolaError with the daemon's own words when it ends before, or is given up. */
export async function spawnDaemon(dir: string, daemon: string, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) throw new SepiolaError('ECANCELED', `${daemon} was given up`)
  const logFrom = logBytes(dir, daemon)
  const { ended } = daemonState(dir, daemon)
  const log = openLog(dir, daemon)
  if (ended !== undefined) writeSync(log, `${JSON.stringify({ level: 40, time: new Date(), daemon, msg: `its last run ${ended}` })}\n`)
  removeFile(paths.ended(dir, daemon))
  const isOsd = daemon.startsWith('osd.')
  const { child, giveUp } = startInBackground({
    args: [entryPoint(), 'daemon', daemon, '--dir', dir],
    nodeOptions: [...startupHeapOptions(), ...(isOsd || daemon.startsWith('rgw.') ? SMALL_YOUNG_GENERATION : [])],
    env: { ...FEW_ARENAS, ...(isOsd ? KEPT_MEMORY : {}), ...process.env, SEPIOLA_DIR: '' },
    log,
    name: daemon,
    // An error of the disk under a file that is mapped into memory, as the ordered store's are, ends a process by SIGBUS without a word.
    note: paths.ended(dir, daemon),
  })
  closeSync(log)
  signal?.addEventListener('abort', giveUp)
  await new Promise<void>((resolve, reject) => {
    let said: { readonly error: string; readonly code?: unknown } | undefined
    child.on('message', (message: DaemonMessage) => {
      if ('ready' in message) resolve()
      else said = message
    })
    child.once('error', (cause) => reject(new SepiolaError('EIO', `${daemon} could not be started: ${cause.message}`, { cause })))
    child.once('exit', (code, signal) => {
      const path = paths.log(dir, daemon)
      const by = signal ?? signalIn(code ?? 0)
      const why = by
        ? describeSignalExit(dir, daemon, by)
        : (lastError(path, logFrom) ?? `ended with code ${code} while starting: see ${path}`)
      const error = new SepiolaError('EIO', said?.error ?? `${daemon}: ${why}`)
      reject(Object.defineProperty(error, 'daemonCode', { value: said?.code }))
    })
  }).finally(() => signal?.removeEventListener('abort', giveUp))
  child.removeAllListeners('message')
  if (child.connected) child.disconnect()
  child.unref()
}

/** @returns its process. @throws SepiolaError ESHUTDOWN when it is not running, EBUSY when it runs in another container. */
export function signalDaemon(dir: string, daemon: string, signal: NodeJS.Signals): Receiver {
  const to = processOf(dir, daemon)
  if (!to) throw new SepiolaError('ESHUTDOWN', `${daemon} is not running (${daemonState(dir, daemon).state})`)
  try {
    sendSignal(to, signal)
  } catch (cause) {
    throw new SepiolaError('ESHUTDOWN', `${daemon} (pid ${to.pid}) could not be signalled: ${(cause as Error).message}`, { cause })
  }
  try {
    if (signal === 'SIGSTOP') replaceFile(paths.paused(dir, daemon), '')
    if (signal === 'SIGCONT') removeFile(paths.paused(dir, daemon))
  } catch {
    // The disk is full. Only other containers read the note.
  }
  return to
}

/** For when their owner has ended: paused daemons cannot see that, and would stay for ever. */
export function wakePaused(dir: string, layout: ClusterLayout): void {
  for (const { name } of daemonsOf(layout)) {
    try {
      if (daemonState(dir, name).state === 'paused') signalDaemon(dir, name, 'SIGCONT')
    } catch {
      // Another has woken it, and it has ended.
    }
  }
}

/** Resolves when the process is gone; false when it still lives after `timeoutMs`. A daemon that stops takes its pid file away first. */
export async function waitForExit(name: ProcessName, timeoutMs: number): Promise<boolean> {
  const deadline = performance.now() + timeoutMs
  while (isRunning(name)) {
    if (performance.now() > deadline) return false
    await new Promise((resolve) => setTimeout(resolve, 5))
  }
  return true
}

/** SIGTERM, and after `patienceMs` SIGKILL. */
export async function stopDaemon(dir: string, daemon: string, patienceMs = 10_000): Promise<void> {
  const found = daemonState(dir, daemon)
  if (isAlive(found)) {
    if (found.state === 'paused') signalDaemon(dir, daemon, 'SIGCONT')
    const to = signalDaemon(dir, daemon, 'SIGTERM')
    if (!(await waitForExit(to, patienceMs))) {
      sendSignal(to, 'SIGKILL')
      await waitForExit(to, patienceMs)
    }
  }
  removePidFile(dir, daemon)
}
