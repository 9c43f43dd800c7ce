// The cause of a daemon's end when it was not in order: a signal, of which its own log has no word, or the last error in its log.
import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs'
import { signalIn } from '../env/node/mod.ts'
import { paths } from './layout.ts'

const LOG_TAIL_BYTES = 64 << 10

/** The last error in a log from an offset on. */
export function lastError(path: string, from = 0): string | undefined {
  let fd: number
  try {
    fd = openSync(path, 'r')
  } catch {
    return undefined
  }
  try {
    const { size } = fstatSync(fd)
    const start = Math.max(from, size - LOG_TAIL_BYTES)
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
  } finally {
    closeSync(fd)
  }
}
function errorIn(line: string): string | undefined {
  if (!line.startsWith('{')) return /\b(error|fatal|cannot|bad option)\b/i.test(line) ? line.trim() : undefined
  try {
    const { level, err, error, msg } = JSON.parse(line) as { level: number; err?: string; error?: string; msg?: string }
    if (level < 50) return undefined
    return (err ?? error ?? msg ?? '').split('\n', 1)[0]?.replace(/^(?:\w*Error): /, '')
  } catch {
    return undefined
  }
}

/** What a signal means for whoever looks for the cause. */
export function describeSignalExit(dir: string, daemon: string, signal: string): string {
  if (signal === 'SIGBUS')
    return `ended by SIGBUS: the disk under ${paths.data(dir, daemon)} failed while a file was read (the system's log has more of it)`
  if (signal === 'SIGKILL') return "ended by SIGKILL: by 'kill -9', or by the system for want of memory"
  const error = lastError(paths.log(dir, daemon))
  return `ended by ${signal}: ${error ?? `see ${paths.log(dir, daemon)}`}`
}

/** Of a daemon whose process has vanished. @param isStarted it had been ready. @param logFrom where this life of it begins in its log. */
export function exitCauseOf(dir: string, daemon: string, isStarted: boolean, logFrom?: number): string {
  let status = 0
  try {
    status = Number(readFileSync(paths.ended(dir, daemon), 'utf8'))
  } catch {
    // No signal, or nobody to note it.
  }
  const signal = signalIn(status)
  if (signal !== undefined) return describeSignalExit(dir, daemon, signal)
  const error = lastError(paths.log(dir, daemon), logFrom)
  if (error === undefined) return 'ended without a word, as with the whole machine'
  return `${isStarted ? 'ended' : 'could not start'}: ${error}`
}
