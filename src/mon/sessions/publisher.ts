// Decides when subscribers get their updates. Waiting subscribers are served immediately, and the others in the following turns.
import type { Timers } from '../../env/mod.ts'
import type { MonContext } from '../core/common/service.ts'
import { SlicedWork } from '../core/common/sliced.ts'
import type { Subscriptions } from './subscriptions.ts'

/** Further slices pause, so that the sockets can drain. A new CRUSH map for thousands of subscribers amounts to gigabytes. */
const SLICES_WITHOUT_PAUSE = 128

export interface PublisherHost {
  readonly timers: Timers
  readonly subscriptions: Subscriptions
  /** Returns undefined while this monitor cannot serve reads. */
  readable(): MonContext | undefined
  guarded(what: string, run: () => void): void
}

export class Publisher {
  readonly #host: PublisherHost
  #push: SlicedWork | undefined
  /** True if the sessions that the current push has passed may need another update. */
  #isDue = false
  #isScheduled = false
  #slices = 0

  constructor(host: PublisherHost) {
    this.#host = host
  }

  /** Called after a commit, or when the monitor becomes readable. */
  changed(): void {
    const context = this.#host.readable()
    if (!context) return
    this.#host.guarded('subscriptions', () => this.#host.subscriptions.pushToWaiting(context))
    this.#isDue = true
    this.#schedule()
  }
  /** Serves the sessions that were too slow for an earlier update. */
  tick(): void {
    this.#isDue = true
    this.#step()
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    const step = (): void => {
      this.#isScheduled = false
      this.#step()
    }
    if (this.#push?.isDone === false && this.#slices >= SLICES_WITHOUT_PAUSE) this.#host.timers.after(1, step)
    else this.#host.timers.soon(step)
  }
  #step(): void {
    if (this.#isDue && this.#push?.isDone !== false) {
      this.#isDue = false
      this.#slices = 0
      this.#push = new SlicedWork(this.#host.subscriptions.push(this.#host.readable))
    }
    this.#slices++
    this.#host.guarded('subscriptions', () => this.#push?.step())
    if (this.#isDue || this.#push?.isDone === false) this.#schedule()
  }
}
