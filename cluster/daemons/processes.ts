// Starts, signals and stops daemons that run in their own processes.

import { closeSync, openSync, writeSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { type Cause, causedBy } from '../../src/base/causes.ts'
import { type ErrorCode, logUnless, Options, processLog, SepiolaError } from '../../src/base/mod.ts'
import { daemonState, isAlive, logBytes, processOf, removePidFile, writePidFile } from '../../src/datadir/daemon-state.ts'
import { type Exit, exitBySignal, exitWithError, exitWithoutError, lastError } from '../../src/datadir/exit-cause.ts'
import { replaceFile, unwritable } from '../../src/datadir/files.ts'
import { type ClusterLayout, daemonsOf, paths, readLayout } from '../../src/datadir/layout.ts'
import { rotateLog } from '../../src/env/node/log-rotation.ts'
import {
  type HeldLock,
  hasExited,
  MALLOC_SETTINGS,
  type ProcessName,
  type Receiver,
  removeFile,
  resumeWrapper,
  semiSpaceOption,
  sendSignal,
  signalIn,
  startInBackground,
  startupHeapOptions,
  takeLock,
  wrapperOf,
} from '../../src/env/node/mod.ts'
import { memoryPlanOf } from '../memory/plan.ts'
import { logLimitsOf } from './bounded-log.ts'

/** Returns the script that runs a daemon: the built program if this file is bundled into a chunk of dist/, otherwise its source. */
export function entryPoint(): string {
  const here = import.meta.url
  return fileURLToPath(new URL(here.endsWith('.ts') ? '../../src/entry/program.ts' : '../sepiola.js', here))
}

/** For monitors and the dashboard, which allocate little. Even an idle process ends up touching all of its young generation. */
const QUIET_SEMI_SPACE_MIB = 2
/** The time that a daemon gets to exit after each of SIGTERM and SIGKILL. */
const STOP_PATIENCE_MS = 10_000

function openLog(dir: string, daemon: string): number {
  try {
    return openSync(paths.log(dir, daemon), 'a', 0o600)
  } catch (cause) {
    throw unwritable(dir, cause)
  }
}

/** After an upgrade or its rollback, the parent and the daemon can be of different releases. An earlier release sends no causes. */
interface StartFailure {
  readonly error: string
  readonly code?: ErrorCode | undefined
  readonly causes?: readonly Cause[]
}
/** The message that a daemon sends to its parent process when it has started or failed. */
export type DaemonMessage = { readonly ready: true } | StartFailure

export function notifyParent(message: DaemonMessage): Promise<void> {
  return new Promise((resolve) => {
    if (!process.send || !process.connected) return resolve()
    process.send(message, () => resolve())
  })
}

/**
 * Registers this process as the daemon for as long as it holds the returned lock. @throws SepiolaError EBUSY if another process runs that
 * daemon.
 */
export async function becomeDaemon(dir: string, daemon: string, logFrom?: number): Promise<HeldLock> {
  // Daemons of older releases and in-process daemons do not hold this lock.
  const running = processOf(dir, daemon)
  if (running) throw new SepiolaError('EBUSY', `${daemon} is already running as process ${running.pid}`)
  const lock = await takeLock(paths.processLock(dir, daemon))
  removeFile(paths.paused(dir, daemon))
  writePidFile(dir, daemon, { ready: false, logFrom })
  return lock
}

/**
 * Starts a daemon and resolves when it reports that it is ready. @throws SepiolaError with the daemon's own message if it exits first, or
 * ECANCELED. After the signal has aborted, it also waits for the daemon's exit.
 */
export async function spawnDaemon(dir: string, daemon: string, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) throw new SepiolaError('ECANCELED', `the start of ${daemon} was cancelled`)
  const { ended } = daemonState(dir, daemon)
  const layout = readLayout(dir)
  // A daemon that fails at every start never gets to rotate its own log.
  rotateLog(paths.log(dir, daemon), logLimitsOf(new Options(layout.options)))
  const logFrom = logBytes(dir, daemon)
  const log = openLog(dir, daemon)
  if (ended !== undefined) writeSync(log, `${JSON.stringify({ level: 40, time: new Date(), daemon, msg: `the previous run ${ended}` })}\n`)
  removeFile(paths.ended(dir, daemon))
  const servesData = /^(osd|rgw|mds)\./.test(daemon)
  const semiSpaceMib = servesData ? memoryPlanOf(layout, 'processes').semiSpaceMib : QUIET_SEMI_SPACE_MIB
  const { child, stop } = startInBackground({
    args: [entryPoint(), 'daemon', daemon, '--dir', dir],
    nodeOptions: [...startupHeapOptions(semiSpaceMib), semiSpaceOption(semiSpaceMib)],
    env: { ...MALLOC_SETTINGS, ...process.env, SEPIOLA_DIR: '' },
    log,
    name: daemon,
    // A disk error under a memory-mapped file, such as LevelDB's, kills the process with SIGBUS and leaves nothing in the log.
    note: paths.ended(dir, daemon),
  })
  closeSync(log)
  const unreportedExit = (code: number | null, killedBy: NodeJS.Signals | null): Exit => {
    const path = paths.log(dir, daemon)
    const by = killedBy ?? signalIn(code ?? 0)
    if (by) return exitBySignal(dir, daemon, by, logFrom)
    const logged = lastError(path, logFrom)
    return logged ? exitWithError(dir, daemon, logged) : exitWithoutError(`exited with code ${code} during startup: see ${path}`)
  }
  let stopping: Promise<void> | undefined
  const cancel = (): void => {
    stopping = stop(STOP_PATIENCE_MS)
  }
  signal?.addEventListener('abort', cancel)
  await new Promise<void>((resolve, reject) => {
    let said: StartFailure | undefined
    child.on('message', (message: DaemonMessage) => {
      if ('ready' in message) resolve()
      else said = message
    })
    child.once('error', (cause) => reject(new SepiolaError('EIO', `${daemon} could not be started: ${cause.message}`, { cause })))
    child.once('exit', (code, signal) => {
      const { text, causes } = said ? exitWithError(dir, daemon, { text: said.error, causes: said.causes }) : unreportedExit(code, signal)
      const error = causedBy(new SepiolaError('EIO', said ? text : `${daemon}: ${text}`), ...causes)
      reject(said?.code ? causedBy(error, { kind: 'exit-code', code: said.code }) : error)
    })
  }).finally(() => {
    signal?.removeEventListener('abort', cancel)
    return stopping
  })
  child.removeAllListeners('message')
  if (child.connected) child.disconnect()
  child.unref()
}

interface Wrapped {
  /** The shell that waits for a daemon. It has the daemon's log open, and exits after the daemon. */
  readonly wrapper?: ProcessName
}

/** @returns the daemon's process. @throws SepiolaError ESHUTDOWN if it is not running, EBUSY if it runs in another container. */
export function signalDaemon(dir: string, daemon: string, signal: NodeJS.Signals): Receiver & Wrapped {
  const to = processOf(dir, daemon)
  if (!to) throw new SepiolaError('ESHUTDOWN', `${daemon} is not running (${daemonState(dir, daemon).state})`)
  const wrapper = wrapperOf(to)
  try {
    sendSignal(to, signal)
  } catch (cause) {
    throw new SepiolaError('ESHUTDOWN', `cannot send ${signal} to ${daemon} (pid ${to.pid}): ${(cause as Error).message}`, { cause })
  }
  try {
    if (signal === 'SIGSTOP') replaceFile(paths.paused(dir, daemon), '')
    if (signal === 'SIGCONT') removeFile(paths.paused(dir, daemon))
  } catch (error) {
    // The disk is full. Only other containers read this file.
    logUnless(error, processLog, `cannot update ${paths.paused(dir, daemon)}`, 'ENOSPC', 'EDQUOT')
  }
  return { ...to, wrapper }
}

/** Resumes paused daemons after their owner has exited. A paused daemon cannot notice that, and would never exit. */
export function wakePaused(dir: string, layout: ClusterLayout): void {
  for (const { name } of daemonsOf(layout)) {
    try {
      if (daemonState(dir, name).state === 'paused') signalDaemon(dir, name, 'SIGCONT')
    } catch (error) {
      // Another daemon has already resumed it, and it has exited.
      logUnless(error, processLog, `cannot resume ${name}`, 'ESHUTDOWN')
    }
  }
}

async function exitsWithin(name: ProcessName, timeoutMs: number): Promise<boolean> {
  const deadline = performance.now() + timeoutMs
  while (!hasExited(name)) {
    if (performance.now() > deadline) return false
    await sleep(5)
  }
  return true
}

/**
 * Waits until a daemon and its shell have exited, so that its disk can be unmounted. It waits up to `timeoutMs` for each, and returns false
 * if the daemon is still running. It checks the processes themselves, because a stopping daemon removes its pid file first.
 */
export async function waitForExit(daemon: ProcessName & Wrapped, timeoutMs: number): Promise<boolean> {
  if (!(await exitsWithin(daemon, timeoutMs))) return false
  if (!daemon.wrapper) return true
  resumeWrapper(daemon.wrapper)
  await exitsWithin(daemon.wrapper, timeoutMs)
  return true
}

/** Sends SIGTERM, and SIGKILL if the daemon is still running after `patienceMs`. */
export async function stopDaemon(dir: string, daemon: string, patienceMs = STOP_PATIENCE_MS): Promise<void> {
  const found = daemonState(dir, daemon)
  try {
    if (found.state === 'paused') signalDaemon(dir, daemon, 'SIGCONT')
    const to = isAlive(found) && signalDaemon(dir, daemon, 'SIGTERM')
    if (to && !(await waitForExit(to, patienceMs))) {
      sendSignal(to, 'SIGKILL')
      await waitForExit(to, patienceMs)
    }
  } catch (error) {
    // It may have exited by itself meanwhile.
    if (isAlive(daemonState(dir, daemon))) throw error
  }
  removePidFile(dir, daemon)
}
