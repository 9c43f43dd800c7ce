// In-flight writes: writes that the primary has submitted and that are not yet durable on every member. They complete in log order.
import type { Eversion } from '../../base/mod.ts'
import type { ObjectState } from '../common/object-table.ts'
import { osdOf } from '../core/mod.ts'
import type { MarkEvent } from '../stats/stopwatch.ts'

interface Write {
  readonly version: Eversion
  /** The version of the transaction's first log entry. */
  readonly first: Eversion
  /** The members that have not committed the write yet. */
  readonly waitingFor: number[]
  readonly state: ObjectState
  readonly answers: (() => void)[]
  readonly mark?: MarkEvent | undefined
  /** Whether the write creates or deletes its object. */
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
  /** The version up to which every member has all writes, or undefined if no write is in flight. */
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
      // Reply to the write first, because a waiting read may complete synchronously.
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

  /** Runs `run` when the write with this version has completed, or immediately if it already has. */
  after(version: Eversion, run: () => void): void {
    const write = this.#find(version)
    if (write) write.answers.push(run)
    else run()
  }
  /** Runs `run` when all writes to the object have completed. */
  afterAllOf(state: ObjectState, run: () => void): void {
    const last = state.inFlight > 0 ? this.#writes.findLast((w) => w.state === state) : undefined
    if (last) last.answers.push(run)
    else run()
  }

  /** Drops all writes without completing them, at the end of an interval. */
  reset(): void {
    this.#writes = []
  }
}
