// The logger of real daemons: one JSON line for each entry, with pino's names and levels, so that its tools read them.
import { openSync, writeSync } from 'node:fs'
import type { Logger } from '../../base/mod.ts'

const LEVELS = { trace: 10, debug: 20, info: 30, warn: 40, error: 50, fatal: 60, silent: Number.POSITIVE_INFINITY } as const
const STANDARD_OUTPUT = 1

/** What JSON has no form for. */
function plain(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  return value instanceof Error ? { ...value, type: value.name, message: value.message, stack: value.stack } : value
}

function writeAll(fd: number, line: Buffer): void {
  for (let at = 0; at < line.length; ) {
    try {
      at += writeSync(fd, line, at)
    } catch (error) {
      // Only a full pipe is waited for: a log that cannot be written ends no daemon.
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') return
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
    }
  }
}

function lineOf(head: object, fields: object, msg: string): string {
  try {
    return JSON.stringify({ ...head, ...fields, msg }, plain)
  } catch (error) {
    return JSON.stringify({ ...head, unlogged: String(error), msg }, plain)
  }
}

/** To a file, or to standard output. Lines are written at once: the last ones before a crash are those that matter. */
export function createJsonLogger({ level = 'info', file }: { level?: string; file?: string } = {}): Logger {
  const least = LEVELS[Object.hasOwn(LEVELS, level) ? (level as keyof typeof LEVELS) : 'info']
  const fd = file === undefined ? STANDARD_OUTPUT : openSync(file, 'a')
  const loggerWith = (bound: object): Logger => {
    const at = (level: number): Logger['info'] =>
      level < least
        ? () => {}
        : (fields, message) =>
            writeAll(fd, Buffer.from(`${lineOf({ level, time: new Date().toISOString(), ...bound }, fields, message)}\n`))
    const child = (fields: object): Logger => loggerWith({ ...bound, ...fields })
    return { debug: at(LEVELS.debug), info: at(LEVELS.info), warn: at(LEVELS.warn), error: at(LEVELS.error), child }
  }
  return loggerWith({})
}
