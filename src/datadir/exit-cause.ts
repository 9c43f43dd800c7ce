// Determines why a daemon exited abnormally: from the signal that killed it, which its log does not show, or from the last error in its
// log.
import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs'
import { isMissingPath, logUnless, processLog, unlessMalformed } from '../base/mod.ts'
import { signalIn } from '../env/node/mod.ts'
import { paths } from './layout.ts'

const LOG_TAIL_BYTES = 64 << 10

/** Returns the last error in a log, searching from the given offset. */
export function lastError(path: string, from = 0): string | undefined {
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
    const lines = tail
      .subarray(0, readSync(fd, tail, 0, tail.length, start))
      .toString()
      .split('\n')
    for (const line of lines.reverse()) {
      const found = errorIn(line)
      if (found !== undefined) return found
    }
    return undefined
  } catch (error) {
    return logUnless(error, processLog, `cannot read ${path}`, isMissingPath) // The log has an unreadable sector.
  } finally {
    closeSync(fd)
  }
}
function errorIn(line: string): string | undefined {
  if (!line.startsWith('{')) return /\b(error|fatal|cannot|bad option)\b/i.test(line) ? line.trim() : undefined
  return unlessMalformed(() => {
    const { level, err, error, msg } = JSON.parse(line) as { level: number; err?: string; error?: string; msg?: string }
    if (level < 50) return undefined
    return (err ?? error ?? msg ?? '').split('\n', 1)[0]?.replace(/^(?:\w*Error): /, '')
  })
}

/** Describes an exit caused by a signal, with the likely cause. */
export function describeSignalExit(dir: string, daemon: string, signal: string): string {
  if (signal === 'SIGBUS')
    return `was killed by SIGBUS: the disk that holds ${paths.data(dir, daemon)} failed during a read (see the system log for details)`
  if (signal === 'SIGKILL') return "was killed by SIGKILL, either with 'kill -9' or because the system ran out of memory"
  const error = lastError(paths.log(dir, daemon))
  return `was killed by ${signal}: ${error ?? `see ${paths.log(dir, daemon)}`}`
}

/**
 * Describes why a daemon's process no longer exists.
 * @param isStarted whether the daemon had become ready.
 * @param logFrom the offset in its log at which its last run begins.
 */
export function exitCauseOf(dir: string, daemon: string, isStarted: boolean, logFrom?: number): string {
  let status = 0
  try {
    status = Number(readFileSync(paths.ended(dir, daemon), 'utf8'))
  } catch (error) {
    // There was no signal, or no shell recorded it.
    logUnless(error, processLog, `cannot read the exit status of ${daemon}`, isMissingPath)
  }
  const signal = signalIn(status)
  if (signal !== undefined) return describeSignalExit(dir, daemon, signal)
  const error = lastError(paths.log(dir, daemon), logFrom)
  if (error === undefined) return 'exited without logging an error, possibly because the machine went down'
  return `${isStarted ? 'exited' : 'could not start'}: ${error}`
}
