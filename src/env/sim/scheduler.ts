// The virtual-time scheduler: a queue of events ordered by time, and then by scheduling order. All microtasks run between two events, so
// the effects of one event are complete before the next begins. Each delivered event is folded into the trace hash.
import { assert } from '../../base/mod.ts'

/** One incarnation of a process. Its events are dropped once it is dead, and held while it is paused. */
export interface Incarnation {
  readonly process: string
  /** A small number that identifies the process in the trace. */
  readonly traceId: number
  alive: boolean
  paused: boolean
  /** Events that came due while paused. */
  held: SimEvent[]
}

export interface SimEvent {
  timeMs: number
  seq: number
  readonly life: Incarnation | undefined
  readonly kind: EventKind
  /** Undefined if the event was cancelled. */
  run: (() => void) | undefined
}

const eventKinds = ['timer', 'soon', 'accept', 'connected', 'data', 'drain', 'close', 'disk', 'kv', 'world'] as const
export type EventKind = (typeof eventKinds)[number]
const kindNumber = new Map<EventKind, number>(eventKinds.map((kind, i) => [kind, i + 1]))

/** The maximum number of events without time passing. More indicates a livelock in the code under test. */
const EVENTS_AT_ONE_TIME_MAX = 500_000
/** The number of immediates queued together. Node runs all microtasks between two of them. */
const BATCH = 64

export class Scheduler {
  nowMs = 0
  delivered = 0
  /** The process of the last event, or undefined for an event of the world itself. */
  lastProcess: string | undefined
  /**
   * Called between any two events, possibly more than once. A returned promise suspends the run until it settles, without affecting the
   * run.
   */
  gate: (() => Promise<void> | undefined) | undefined
  /** Called with an exception that escaped from an event. The default ends the run. */
  onUncaught: (life: Incarnation | undefined, error: unknown) => void = (_, error) => {
    throw error
  }
  /** Calls `step` in a new turn, after all microtasks. */
  nextTurn: (step: () => void) => void = (step) => void setImmediate(step)
  readonly #heap: SimEvent[] = []
  readonly #soon: SimEvent[] = []
  #soonAt = 0
  #seq = 0
  #atThisTime = 0
  #hashA = 0x9e3779b9
  #hashB = 0x85ebca6b
  #driving = false

  get traceHash(): string {
    return (this.#hashA >>> 0).toString(16).padStart(8, '0') + (this.#hashB >>> 0).toString(16).padStart(8, '0')
  }

  /** Folds an observable value into the trace hash. */
  trace(value: number): void {
    const v = value | 0
    this.#hashA = Math.imul(this.#hashA ^ v, 0x01000193) ^ (this.#hashB >>> 15)
    this.#hashB = (Math.imul(this.#hashB, 0x9e3779b1) + v + (this.#hashA << 7)) | 0
  }

  at(timeMs: number, life: Incarnation | undefined, kind: EventKind, run: () => void): SimEvent {
    const event: SimEvent = { timeMs: Math.max(timeMs, this.nowMs), seq: this.#seq++, life, kind, run }
    this.#push(event)
    return event
  }
  after(delayMs: number, life: Incarnation | undefined, kind: EventKind, run: () => void): SimEvent {
    return this.at(this.nowMs + Math.max(0, delayMs), life, kind, run)
  }
  /** Schedules an event ahead of all others, after the microtasks of the current event. */
  soon(life: Incarnation | undefined, run: () => void): void {
    this.#soon.push({ timeMs: this.nowMs, seq: this.#seq++, life, kind: 'soon', run })
  }

  /** Makes the held events of a resumed process due now, in order. */
  release(life: Incarnation): void {
    const held = life.held
    life.held = []
    for (const event of held) {
      event.timeMs = this.nowMs
      event.seq = this.#seq++
      this.#push(event)
    }
  }

  /**
   * Runs until `done` returns true, or until no event is left before `deadlineMs`, in which case time advances to the deadline. Returns the
   * last result of `done`.
   */
  drive(done: () => boolean, deadlineMs: number): Promise<boolean> {
    return this.gate ? this.#driveGated(done, deadlineMs) : this.#drive(done, deadlineMs)
  }
  async #driveGated(done: () => boolean, deadlineMs: number): Promise<boolean> {
    for (;;) {
      let hold: Promise<void> | undefined
      const isDone = await this.#drive(() => (hold = this.gate?.()) !== undefined || done(), deadlineMs)
      if (!hold) return isDone
      await hold
    }
  }
  #drive(done: () => boolean, deadlineMs: number): Promise<boolean> {
    assert(!this.#driving, 'one run at a time')
    this.#driving = true
    return new Promise((resolve, reject) => {
      let queued = 0
      let over = false
      const finish = (settle: () => void): void => {
        over = true
        this.#driving = false
        settle()
      }
      const step = (): void => {
        queued--
        if (over) return
        try {
          if (done()) finish(() => resolve(true))
          else if (!this.#step(deadlineMs)) {
            this.nowMs = Math.max(this.nowMs, deadlineMs === Number.POSITIVE_INFINITY ? this.nowMs : deadlineMs)
            finish(() => resolve(done()))
          }
        } catch (error) {
          finish(() => reject(error))
        }
        if (!over && queued === 0) schedule()
      }
      const schedule = (): void => {
        queued = BATCH
        for (let i = 0; i < BATCH; i++) this.nextTurn(step)
      }
      schedule()
    })
  }

  /** Delivers one event. Returns false if there is none before the deadline. */
  #step(deadlineMs: number): boolean {
    for (;;) {
      let event: SimEvent | undefined
      if (this.#soonAt < this.#soon.length) {
        event = this.#soon[this.#soonAt++] as SimEvent
        if (this.#soonAt === this.#soon.length) {
          this.#soon.length = 0
          this.#soonAt = 0
        }
      } else {
        const next = this.#heap[0]
        if (!next || next.timeMs > deadlineMs) return false
        event = this.#pop()
      }
      const { life, run } = event
      if (!run || life?.alive === false) continue
      if (life?.paused) {
        life.held.push(event)
        continue
      }
      if (event.timeMs > this.nowMs) {
        this.nowMs = event.timeMs
        this.#atThisTime = 0
      } else if (++this.#atThisTime > EVENTS_AT_ONE_TIME_MAX) {
        throw new Error(`livelock: ${EVENTS_AT_ONE_TIME_MAX} events at ${this.nowMs} ms, the last of ${life?.process} (${event.kind})`)
      }
      this.delivered++
      this.lastProcess = life?.process
      this.trace(Math.round(this.nowMs * 1000))
      this.trace((kindNumber.get(event.kind) as number) * 256 + (life?.traceId ?? 0))
      event.run = undefined
      try {
        run()
      } catch (error) {
        this.onUncaught(life, error)
      }
      return true
    }
  }

  #push(event: SimEvent): void {
    const heap = this.#heap
    let i = heap.length
    heap.push(event)
    while (i > 0) {
      const parent = (i - 1) >> 1
      const above = heap[parent] as SimEvent
      if (!before(event, above)) break
      heap[i] = above
      i = parent
    }
    heap[i] = event
  }
  #pop(): SimEvent {
    const heap = this.#heap
    const top = heap[0] as SimEvent
    const last = heap.pop() as SimEvent
    if (heap.length > 0) {
      let i = 0
      for (;;) {
        let child = 2 * i + 1
        if (child >= heap.length) break
        if (child + 1 < heap.length && before(heap[child + 1] as SimEvent, heap[child] as SimEvent)) child++
        if (!before(heap[child] as SimEvent, last)) break
        heap[i] = heap[child] as SimEvent
        i = child
      }
      heap[i] = last
    }
    return top
  }
}

const before = (a: SimEvent, b: SimEvent): boolean => a.timeMs < b.timeMs || (a.timeMs === b.timeMs && a.seq < b.seq)
