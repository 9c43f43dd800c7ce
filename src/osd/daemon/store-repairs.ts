// The repairs that an OSD's store makes by itself. Each is logged as a warning, and sent to the cluster log once the OSD has started.
import type { Logger } from '../../base/mod.ts'

/** The number of repairs that wait for the start. Further repairs appear only in the OSD's own log. */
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
