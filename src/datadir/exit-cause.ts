// Determines why a daemon exited abnormally: from the signal that killed it, which its log does not show, or from the last error in its
// log.

import { closeSync, constants, fstatSync, openSync, readFileSync, readSync, writeSync } from 'node:fs'
import type { Cause } from '../base/causes.ts'
import { causesInExit } from '../base/earlier-texts.ts'
import { isMissingPath, jsonOrUndefined, logUnless, processLog, unlessMalformed } from '../base/mod.ts'
import { signalIn } from '../env/node/mod.ts'
import { paths } from './layout.ts'

const LOG_TAIL_BYTES = 64 << 10

/** Why a daemon's process ended. */
export interface Exit {
  readonly text: string
  readonly causes: readonly Cause[]
}
/** Only the line with which a daemon of this release exits has causes. */
export interface ReportedError {
  readonly text: string
  readonly causes?: readonly Cause[] | undefined
}

/** Returns the last lines of a log that follow the given offset, the newest first. */
function lastLines(path: string, from: number): string[] | undefined {
  let fd: number
  try {
    fd = openSync(path, 'r')
  } catch (error) {
    return logUnless(error, processLog, `cannot read ${path}`, isMissingPath)
  }
  try {
    const { size } = fstatSync(fd)
    const start = Math.max(from > size ? 0 : from, size - LOG_TAIL_BYTES) // the log may have been rotated since
    const tail = Buffer.alloc(Math.max(0, size - start))
    return tail
      .subarray(0, readSync(fd, tail, 0, tail.length, start))
      .toString()
      .split('\n')
      .reverse()
  } catch (error) {
    return logUnless(error, processLog, `cannot read ${path}`, isMissingPath) // The log has an unreadable sector.
  } finally {
    closeSync(fd)
  }
}

/** Returns the last error in a log, searching from the given offset. */
export function lastError(path: string, from = 0): ReportedError | undefined {
  for (const line of lastLines(path, from) ?? []) {
    const found = errorIn(line)
    if (found !== undefined) return found
  }
  return undefined
}
function errorIn(line: string): ReportedError | undefined {
  if (!line.startsWith('{')) return /\b(error|fatal|cannot|bad option)\b/i.test(line) ? { text: line.trim() } : undefined
  return unlessMalformed(() => {
    const fields = JSON.parse(line) as { level: number; err?: string; error?: string; msg?: string; causes?: unknown }
    const { level, err, error, msg, causes } = fields
    if (level < 50) return undefined
    const [first = ''] = (err ?? error ?? msg ?? '').split('\n', 1)
    return { text: first.replace(/^(?:\w*Error): /, ''), causes: Array.isArray(causes) ? causes : undefined }
  })
}

export const exitWithError = (dir: string, daemon: string, { text, causes }: ReportedError): Exit => ({
  text,
  causes: causes ?? causesInExit(text, paths.data(dir, daemon)),
})

export const exitWithoutError = (text: string, ...causes: readonly Cause[]): Exit => ({ text, causes: [{ kind: 'no-error' }, ...causes] })

/**
 * Records in a daemon's log that it is about to be killed on request, because the exit status does not show who sent a signal. The log is
 * not created, and no link is followed, because root may kill the daemon of another user. A failure must not prevent the kill.
 */
export function logKillRequest(dir: string, daemon: string, signal: string): void {
  const entry = { level: 30, time: new Date(), daemon, killedBy: signal, msg: `'cluster kill' sends ${signal}` }
  try {
    const fd = openSync(paths.log(dir, daemon), constants.O_WRONLY | constants.O_APPEND | constants.O_NOFOLLOW)
    try {
      writeSync(fd, `${JSON.stringify(entry)}\n`)
    } finally {
      closeSync(fd)
    }
  } catch (error) {
    logUnless(error, processLog, `cannot write to the log of ${daemon}`, isMissingPath, 'ENOSPC', 'EDQUOT')
  }
}

function wasKillRequested(dir: string, daemon: string, signal: string, logFrom: number): boolean {
  const signalOf = (line: string) => (jsonOrUndefined(line) as { killedBy?: unknown } | null | undefined)?.killedBy
  return (lastLines(paths.log(dir, daemon), logFrom) ?? []).some((line) => signalOf(line) === signal)
}

/**
 * Describes an exit caused by a signal, with the likely cause.
 * @param logFrom the offset in the daemon's log at which its last run begins.
 */
export function exitBySignal(dir: string, daemon: string, signal: string, logFrom?: number): Exit {
  if (logFrom !== undefined && wasKillRequested(dir, daemon, signal, logFrom))
    return exitWithoutError(`was killed by ${signal}, which 'cluster kill' sent`)
  if (signal === 'SIGBUS')
    return exitWithoutError(
      `was killed by SIGBUS: the disk that holds ${paths.data(dir, daemon)} failed during a read (see the system log for details)`,
      { kind: 'own-data' },
    )
  if (signal === 'SIGKILL') return exitWithoutError("was killed by SIGKILL, either with 'kill -9' or because the system ran out of memory")
  const error = lastError(paths.log(dir, daemon))
  const { text, causes } = exitWithError(dir, daemon, error ?? { text: `see ${paths.log(dir, daemon)}`, causes: [] })
  return exitWithoutError(`was killed by ${signal}: ${text}`, ...causes)
}

/**
 * Describes why a daemon's process no longer exists.
 * @param isStarted whether the daemon had become ready.
 * @param logFrom the offset in its log at which its last run begins.
 */
export function exitOf(dir: string, daemon: string, isStarted: boolean, logFrom?: number): Exit {
  let status = 0
  try {
    status = Number(readFileSync(paths.ended(dir, daemon), 'utf8'))
  } catch (error) {
    // There was no signal, or no shell recorded it.
    logUnless(error, processLog, `cannot read the exit status of ${daemon}`, isMissingPath)
  }
  const signal = signalIn(status)
  if (signal !== undefined) return exitBySignal(dir, daemon, signal, logFrom)
  const error = lastError(paths.log(dir, daemon), logFrom)
  if (error === undefined) return exitWithoutError('exited without logging an error, possibly because the machine went down')
  const { text, causes } = exitWithError(dir, daemon, error)
  return { text: `${isStarted ? 'exited' : 'could not start'}: ${text}`, causes }
}
