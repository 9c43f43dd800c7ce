// The logger of real daemons: pino, with one JSON line per entry. A log that cannot be written, on a full disk for example, never stops a
// daemon.
import { openSync, writeSync } from 'node:fs'
import { createRequire } from 'node:module'
import { checkOptions, type Logger } from '../../base/mod.ts'
import { block, codeOf } from './system.ts'

/** The time to wait for the reader of a full pipe. */
const PIPE_RETRY_MS = 10

/**
 * Creates a logger that writes to a file or to standard output. Lines are written synchronously, so that the last lines before a crash are
 * not lost.
 */
export function createPinoLogger(options: { level?: string; file?: string } = {}): Logger {
  checkOptions(options, { level: 'string', file: 'string' })
  return createLineLogger(options.file === undefined ? 1 : openSync(options.file, 'a'), options.level)
}

/** @param beforeWrite called with the number of bytes that are about to be written. */
export function createLineLogger(fd: number, level = 'info', beforeWrite?: (bytes: number) => void): Logger {
  const destination = lossyDestination((bytes) => {
    beforeWrite?.(bytes.length)
    return writeSync(fd, bytes)
  })
  return loggerTo(destination, level)
}

/** Creates a logger that passes each line to the destination. */
export function loggerTo(destination: { write(line: string): void }, level = 'info'): Logger {
  // Only daemons log, so other programs do not load the library.
  const { pino } = createRequire(import.meta.url)('pino') as typeof import('pino')
  const known = Object.hasOwn(pino.levels.values, level) || level === 'silent' ? level : 'info'
  return pino({ level: known, base: null, timestamp: pino.stdTimeFunctions.isoTime }, destination)
}

/**
 * Drops the lines that cannot be written, and logs their number when writing works again. pino's own destination throws instead, and keeps every
 * unwritten line in memory.
 * @param writeSome returns how many bytes it has written.
 */
export function lossyDestination(writeSome: (bytes: Uint8Array) => number): { write(line: string): void } {
  let lostLines = 0
  let isWithinLine = false
  const writeLine = (line: string): boolean => {
    for (let rest = Buffer.from(isWithinLine ? `\n${line}` : line); rest.length > 0; ) {
      try {
        rest = rest.subarray(writeSome(rest))
        isWithinLine = rest.length > 0
      } catch (error) {
        if (!['EAGAIN', 'EBUSY'].includes(codeOf(error))) return false
        block(PIPE_RETRY_MS)
      }
    }
    return true
  }
  const lossNotice = (): string =>
    `${JSON.stringify({ level: 40, time: new Date().toISOString(), lostLines, msg: 'log lines could not be written' })}\n`
  return {
    write(line) {
      if (lostLines > 0 && writeLine(lossNotice())) lostLines = 0
      if (lostLines > 0 || !writeLine(line)) lostLines++
    },
  }
}
