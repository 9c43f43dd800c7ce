// Unhandled rejections in a gateway. A gateway has no state that abandoned work could corrupt, so a bug in one request must not affect the others.
import { isError, type Logger } from '../../src/base/mod.ts'

/** Logs each unhandled rejection of this thread, which would otherwise end it. */
export function logUnhandledRejections(log: Logger): void {
  process.on('unhandledRejection', (error) => log.error({ err: isError(error) ? error.stack : String(error) }, 'unexpected rejection'))
}
