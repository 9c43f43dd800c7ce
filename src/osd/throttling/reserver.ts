// A priority queue of reservations (like Ceph's AsyncReserver). Requests of equal priority are granted in order. A preemptible reservation
// is revoked for a later request of higher priority. The number of slots may change at any time.

export interface Reservation {
  /** Changes the priority of a waiting or granted reservation. */
  setPriority(priority: number): void
  /** Cancels the request or releases the slot. No callback runs afterwards. */
  cancel(): void
}
interface Request {
  readonly order: number
  priority: number
  readonly granted: () => void
  /** Undefined if the reservation cannot be preempted. */
  readonly preempted: (() => void) | undefined
  held: boolean
  over: boolean
}

export class Reserver {
  readonly #max: () => number
  readonly #waiting = new Set<Request>()
  readonly #held = new Set<Request>()
  #asked = 0
  #deciding = false

  constructor(max: () => number) {
    this.#max = max
  }
  get held(): number {
    return this.#held.size
  }
  get waiting(): number {
    return this.#waiting.size
  }

  /**
   * Calls `granted` when a slot is free, which may be immediately. Calls `preempted` if the slot is revoked, which ends the reservation.
   */
  request(priority: number, granted: () => void, preempted?: () => void): Reservation {
    const request: Request = { order: this.#asked++, priority, granted, preempted, held: false, over: false }
    this.#waiting.add(request)
    this.#decide()
    return {
      setPriority: (to) => {
        if (request.over || request.priority === to) return
        request.priority = to
        this.#decide()
      },
      cancel: () => {
        if (request.over) return
        this.#end(request)
        this.#decide()
      },
    }
  }
  /** Re-evaluates the queue after the number of slots has changed. */
  reconsider(): void {
    this.#decide()
  }

  #end(request: Request): void {
    request.over = true
    this.#waiting.delete(request)
    this.#held.delete(request)
  }
  #decide(): void {
    // A callback may request or cancel. The running loop handles those changes.
    if (this.#deciding) return
    this.#deciding = true
    try {
      for (;;) {
        const next = best(this.#waiting)
        const excess = this.#held.size - this.#max()
        if (excess > 0 || (excess === 0 && next)) {
          const worst = this.#cheapest()
          if (worst && (excess > 0 || (next && next.priority > worst.priority))) {
            this.#end(worst)
            worst.preempted?.()
            continue
          }
        }
        if (!next || excess >= 0) return
        this.#waiting.delete(next)
        this.#held.add(next)
        next.held = true
        next.granted()
      }
    } finally {
      this.#deciding = false
    }
  }
  /** Returns the preemptible reservation with the lowest priority, and the latest one in a tie. */
  #cheapest(): Request | undefined {
    let found: Request | undefined
    for (const request of this.#held) {
      if (!request.preempted) continue
      if (!found || request.priority < found.priority || (request.priority === found.priority && request.order > found.order))
        found = request
    }
    return found
  }
}

function best(waiting: ReadonlySet<Request>): Request | undefined {
  let found: Request | undefined
  for (const request of waiting) {
    if (!found || request.priority > found.priority || (request.priority === found.priority && request.order < found.order)) found = request
  }
  return found
}
