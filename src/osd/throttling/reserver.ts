// Slots by priority, in order of asking among equals (the role of Ceph's AsyncReserver). One that can be taken back goes to a later request
// of higher priority; the bound may change at any time.

export interface Reservation {
  /** Changes what it is worth, waiting or held. */
  setPriority(priority: number): void
  /** Gives up the request, or the slot. No callback runs afterwards. */
  cancel(): void
}
interface Request {
  readonly order: number
  priority: number
  readonly granted: () => void
  /** Absent: it cannot be taken back. */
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
   * Calls `granted` when a slot is free, at once if one is; `preempted` when it has been taken back, after which the reservation is over.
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
  /** The bound may have grown or shrunk. */
  reconsider(): void {
    this.#decide()
  }

  #end(request: Request): void {
    request.over = true
    this.#waiting.delete(request)
    this.#held.delete(request)
  }
  #decide(): void {
    // A callback may ask or cancel: the loop that runs sees to that.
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
  /** Of those that can be taken back the lowest, the latest among equals. */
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
