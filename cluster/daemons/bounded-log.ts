// The bounded log of a background process. The log is rotated before a line would exceed the limit. Text that bypasses the logger, such as
// the runtime's warnings on standard error, is noticed within a second.
import { setInterval } from 'node:timers'
import type { Logger, Options } from '../../src/base/mod.ts'
import { paths } from '../../src/datadir/layout.ts'
import { emptyIfDeleted, type LogLimits, rotateLog, trimStoreLog } from '../../src/env/node/log-rotation.ts'
import { createLineLogger } from '../../src/env/node/logger.ts'

const CHECK_EVERY_MS = 1000
const STANDARD_OUTPUT = 1

export const logLimitsOf = (options: Options): LogLimits => ({
  maxBytes: options.get('log_max_bytes'),
  keptFiles: options.get('log_max_files'),
})

export class BoundedLog {
  /** The source of the limits. Until it is set, the log is not rotated. */
  options: Options | undefined
  onRotated: (() => void) | undefined
  readonly #path: string

  /** @param name a daemon's name, or another name in the folder of logs. */
  constructor(dir: string, name: string) {
    this.#path = paths.log(dir, name)
    setInterval(() => {
      this.#makeSpace(0)
      emptyIfDeleted(STANDARD_OUTPUT)
      const store = paths.orderedStore(dir, name)
      if (store) trimStoreLog(store)
    }, CHECK_EVERY_MS).unref()
  }

  /** Creates a logger that writes to standard output, which the parent process has pointed at the log. */
  createLogger(): Logger {
    return createLineLogger(STANDARD_OUTPUT, process.env['SEPIOLA_LOG_LEVEL'], (bytes) => this.#makeSpace(bytes))
  }

  #makeSpace(bytes: number): void {
    if (this.options && rotateLog(this.#path, logLimitsOf(this.options), bytes)) this.onRotated?.()
  }
}
