// The shared memory through which the threads of a gateway keep one memory budget. Each thread writes only its own row, and reads the
// others without a lock. Threads that decide at the same instant can therefore exceed the budget, each by one piece or reservation.

/** A thread's place in a shared budget. */
export interface BudgetShare {
  readonly buffer: SharedArrayBuffer
  readonly thread: number
}

/** The columns of a row, in bytes unless stated otherwise. Those from `first` on matter only while a request waits. */
export const Figure = {
  used: 2,
  /** Wanted by the first request in the queue. */
  first: 3,
  /** Wanted by all requests in the queue. */
  queued: 4,
  heldInQueue: 5,
  /** Held by clients that could be evicted. */
  stalled: 6,
  /** The number of requests for which clients may be evicted. */
  overdue: 7,
} as const
type Figure = (typeof Figure)[keyof typeof Figure]

/** Other threads set this column to wake the row's thread. */
const BELL = 0
/** The column for the ticket of the first request in the queue. */
const TICKET = 1
/** A row fills a cache line. The counter of tickets and the mark of the end follow the last row. */
const ROW = 16
/** The most that a cell can hold, and therefore the limit of a shared budget. */
const FIGURE_MAX = 2 ** 31 - 1

const bytesFor = (threads: number): number => (threads * ROW + 2) * Int32Array.BYTES_PER_ELEMENT

export const newSharedBudget = (threads: number): SharedArrayBuffer => new SharedArrayBuffer(bytesFor(threads))

/** Ends the waits of all threads. A wait on a thread that lives on would otherwise keep the ended gateway in memory. */
export function endSharedBudget(buffer: SharedArrayBuffer): void {
  const cells = new Int32Array(buffer)
  Atomics.store(cells, cells.length - 1, 1)
  for (let row = 0; row + ROW < cells.length; row += ROW) wake(cells, row)
}

function wake(cells: Int32Array, row: number): void {
  if (Atomics.exchange(cells, row + BELL, 1) === 0) Atomics.notify(cells, row + BELL)
}

export class BudgetTable {
  readonly threads: number
  readonly #cells: Int32Array
  /** The offsets of the rows. */
  readonly #own: number
  readonly #others: readonly number[]

  /** @param onWake runs when another thread needs memory, or has freed enough for this thread's first request. */
  constructor(share: BudgetShare | undefined, onWake: () => void) {
    this.#cells = new Int32Array(share?.buffer ?? new ArrayBuffer(bytesFor(1)))
    this.threads = Math.floor(this.#cells.length / ROW)
    this.#own = (share?.thread ?? 0) * ROW
    this.#others = Array.from({ length: this.threads }, (_, thread) => thread * ROW).filter((row) => row !== this.#own)
    if (this.threads > 1) void this.#listen(onWake)
  }

  set(figure: Figure, value: number): void {
    this.#cells[this.#own + figure] = Math.min(value, FIGURE_MAX)
  }
  ofOthers(figure: Figure): number {
    let sum = 0
    for (const row of this.#others) sum += this.#at(row + figure)
    return sum
  }
  /** Publishes this thread's value. @returns the sum over all threads. */
  total(figure: Figure, value: number): number {
    this.set(figure, value)
    return value + this.ofOthers(figure)
  }

  /** Tickets order the waiting requests of all threads. They wrap around. */
  nextTicket(): number {
    return Atomics.add(this.#cells, this.threads * ROW, 1)
  }
  setFirst(first: { readonly ticket: number; readonly bytes: number } | undefined): void {
    this.#cells[this.#own + TICKET] = first?.ticket ?? 0
    this.set(Figure.first, first?.bytes ?? 0)
  }
  /** Whether no request of another thread has waited longer than the request with this ticket. */
  isOldest(ticket: number): boolean {
    return this.#others.every((row) => this.#at(row + Figure.first) === 0 || ((this.#at(row + TICKET) - ticket) | 0) >= 0)
  }
  endWaiting(): void {
    this.#cells.fill(0, this.#own + Figure.first, this.#own + ROW)
  }

  /** Wakes the thread with the oldest request of the other threads, if that request would fit. */
  offer(freeBytes: number): void {
    const oldest = this.#others.find((row) => this.#at(row + Figure.first) > 0 && this.isOldest(this.#at(row + TICKET)))
    if (oldest !== undefined && this.#at(oldest + Figure.first) <= freeBytes) wake(this.#cells, oldest)
  }
  wakeOthers(): void {
    for (const row of this.#others) wake(this.#cells, row)
  }

  #at(index: number): number {
    return this.#cells[index] as number
  }

  /** The wait does not keep the thread alive. */
  async #listen(onWake: () => void): Promise<void> {
    for (;;) {
      await Atomics.waitAsync(this.#cells, this.#own + BELL, 0).value
      Atomics.store(this.#cells, this.#own + BELL, 0)
      if (Atomics.load(this.#cells, this.#cells.length - 1) !== 0) return
      onWake()
    }
  }
}
