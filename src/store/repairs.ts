// The repairs that a daemon's store makes by itself. Each is logged as a warning, and sent to the cluster log once the daemon has started.
import type { Logger } from '../base/mod.ts'
import { needsRepair } from '../env/mod.ts'
import { isOutOfSpace } from './space-reserve.ts'

/** Whether a store that has failed with this error works again once it has been closed and opened. */
export const isResolvedByReopening = (error: unknown): boolean => isOutOfSpace(error) || needsRepair(error)

/** Returns the hook `onUnprotected` of a KV store. */
export const warnOfNoProtection =
  (log: Logger, path: string) =>
  (cause: string): void =>
    log.warn({ path, cause }, 'for now, the store cannot protect its newest metadata against bad sectors')

/** The number of repairs that wait for the start. Further repairs appear only in the daemon's own log. */
const WAITING_MAX = 100

export class StoreRepairs {
  readonly #log: Logger
  readonly #waiting: string[] = []
  #send: ((text: string) => void) | undefined

  constructor(log: Logger) {
    this.#log = log
  }

  readonly add = (what: string): void => {
    this.#log.warn({ what }, 'the store repaired damage; the disk may be failing')
    const text = `the store repaired ${what}`
    if (this.#send) this.#send(text)
    else if (this.#waiting.length < WAITING_MAX) this.#waiting.push(text)
  }

  /** Passes the waiting repairs and all later repairs to `send`. */
  sendTo(send: (text: string) => void): void {
    this.#send = send
    for (const text of this.#waiting.splice(0)) send(text)
  }
}
