// The requests that cannot run yet. Thousands of reports gather during an election in a large cluster, so they are retried in slices. A
// request that arrives meanwhile queues behind them, which keeps each session's requests in order.
import type { Message } from '../../msg/mod.ts'

const WAITING_MAX = 10_000
const SLICE_COST = 2000
/** Returns a request's cost, relative to the report of one PG. Cheap reports about one failure should end up in one epoch. */
function costOf(message: Message): number {
  if (message.type === 'PgStats') return 10 + message.body.pgs.length
  if (message.type === 'AuthGetTickets') return 200
  return ['OsdAlive', 'OsdBeacon', 'OsdFailure', 'OsdPgTemp'].includes(message.type) ? 2 : 20
}

export class WaitingRequests<R extends { readonly message: Message }> {
  readonly #retry: (request: R) => void
  readonly #soon: (run: () => void) => void
  #waiting: R[] = []
  /** The requests that have been woken, but not yet retried. */
  #woken: R[] = []
  #isScheduled = false

  constructor(retry: (request: R) => void, soon: (run: () => void) => void) {
    this.#retry = retry
    this.#soon = soon
  }

  get #isFull(): boolean {
    return this.#waiting.length + this.#woken.length >= WAITING_MAX
  }
  /** @returns false if too many requests are waiting. */
  add(request: R): boolean {
    if (this.#isFull) return false
    this.#waiting.push(request)
    return true
  }
  /** Queues a new request if earlier ones are being retried. @returns false if the caller must handle it now. */
  queueBehindWoken(request: R): boolean {
    if (this.#woken.length === 0 || this.#isFull) return false
    this.#woken.push(request)
    return true
  }
  /** Drops the requests that fail the test, and adds others regardless of the limit. */
  replace(keep: (request: R) => boolean, added: Iterable<R>): void {
    this.#waiting = [...this.#waiting.filter(keep), ...added]
    this.#woken = this.#woken.filter(keep)
  }

  wake(): void {
    this.#woken = this.#waiting.concat(this.#woken)
    this.#waiting = []
    this.#retrySlice()
  }
  #retrySlice(): void {
    let count = 0
    for (let cost = 0; count < this.#woken.length && cost < SLICE_COST; count++) cost += costOf((this.#woken[count] as R).message)
    for (const request of this.#woken.splice(0, count)) this.#retry(request)
    if (this.#woken.length === 0 || this.#isScheduled) return
    this.#isScheduled = true
    this.#soon(() => {
      this.#isScheduled = false
      this.#retrySlice()
    })
  }
}
