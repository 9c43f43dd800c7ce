// Writes that a primary has ordered and not every member has durable yet. They end in log order, and what waits for one runs when it ends.
import type { Eversion } from '../../base/mod.ts'
import type { ObjectState } from '../common/object-table.ts'
import { osdOf } from '../core/mod.ts'
import type { MarkEvent } from '../stats/stopwatch.ts'

interface Write {
  readonly version: Eversion
  /** Of the first entry of its transaction. */
  readonly first: Eversion
  /** Members that have yet to say that they have it. */
  readonly waitingFor: number[]
  readonly state: ObjectState
  readonly answers: (() => void)[]
  readonly mark?: MarkEvent | undefined
  /** It makes or removes its object. */
  readonly isCold?: boolean
}

export class InFlightWrites {
  readonly #onIdle: () => void
  readonly #onCold: ((state: ObjectState) => void) | undefined
  #writes: Write[] = []

  constructor(onIdle: () => void, onCold?: (state: ObjectState) => void) {
    this.#onCold = onCold
    this.#onIdle = onIdle
  }

  get size(): number {
    return this.#writes.length
  }
  /** Every member has the writes up to here; undefined: all that there are. */
  get stable(): Eversion | undefined {
    const first = this.#writes[0]?.first
    return first && { epoch: first.epoch, version: first.version - 1 }
  }

  add(write: Write): void {
    write.state.inFlight++
    this.#writes.push(write)
  }
  committed(version: Eversion, member: number): void {
    const write = this.#find(version)
    if (!write) return
    write.mark?.('commit_rec', osdOf(member))
    const at = write.waitingFor.indexOf(member)
    if (at >= 0) write.waitingFor.splice(at, 1)
    while (this.#writes.length > 0 && (this.#writes[0] as Write).waitingFor.length === 0) {
      const done = this.#writes.shift() as Write
      // In this order: a read that has waited may be answered at once.
      for (const answer of done.answers) answer()
      done.state.writeDurable()
      if (done.isCold) this.#onCold?.(done.state)
    }
    if (this.#writes.length === 0) this.#onIdle()
  }
  #find(version: Eversion): Write | undefined {
    for (let i = 0; i < this.#writes.length; i++) {
      const write = this.#writes[i] as Write
      if (write.version.version === version.version && write.version.epoch === version.epoch) return write
    }
    return undefined
  }

  /** Runs once the write of this version has ended: now, if it has. */
  after(version: Eversion, run: () => void): void {
    const write = this.#find(version)
    if (write) write.answers.push(run)
    else run()
  }
  /** Runs once the object's writes have ended. */
  afterAllOf(state: ObjectState, run: () => void): void {
    const last = state.inFlight > 0 ? this.#writes.findLast((w) => w.state === state) : undefined
    if (last) last.answers.push(run)
    else run()
  }

  /** The interval is over: none of them ends here. */
  reset(): void {
    this.#writes = []
  }
}
