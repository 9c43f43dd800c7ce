// The Logger interface that all modules use. `env/node` implements it with pino, and the simulation collects lines in memory.
export interface Logger {
  debug(fields: object, message: string): void
  info(fields: object, message: string): void
  warn(fields: object, message: string): void
  error(fields: object, message: string): void
  child(fields: object): Logger
}

export const silentLogger: Logger = { debug() {}, info() {}, warn() {}, error() {}, child: () => silentLogger }

/** Returns a logger that passes on warnings and errors, with the fields of its parents, and discards all other messages. */
export function warningsLogger(report: (level: 'warn' | 'error', fields: object, message: string) => void, bound: object = {}): Logger {
  const at = (level: 'warn' | 'error') => (fields: object, message: string) => report(level, { ...bound, ...fields }, message)
  return { debug() {}, info() {}, warn: at('warn'), error: at('error'), child: (fields) => warningsLogger(report, { ...bound, ...fields }) }
}

let processTarget: Logger | undefined

/**
 * The warnings of code that has no Env. They go to the log of the daemon or server that owns the process. A command or a user's program
 * prints them on standard error only with SEPIOLA_LOG_LEVEL=debug.
 */
export const processLog: Logger = warningsLogger((level, fields, message) => {
  if (processTarget) processTarget[level](fields, message)
  // The laboratory runs this code in a browser.
  else if (typeof process === 'object' && process.env?.['SEPIOLA_LOG_LEVEL'] === 'debug')
    process.stderr.write(`sepiola: ${message} ${JSON.stringify(fields)}\n`)
})

export function setProcessLog(log: Logger): void {
  processTarget = log
}
