// The gate that blocks client writes to the objects being scrubbed, and all later operations on those objects. A preemptible chunk is
// abandoned when the first write arrives.

import type { ClientOp } from '../common/client-op.ts'
import type { ObjectState } from '../common/object-table.ts'
import { keyOf } from '../core/mod.ts'
import { isInRange, type ScrubRange } from './map.ts'

export class ScrubGate {
  readonly range: ScrubRange
  /** Resolves when a write preempts the chunk. */
  readonly preemption: Promise<void>
  preempted = false
  #mayPreempt: boolean
  #preempt: () => void = () => {}
  #held: ClientOp[] = []
  readonly #heldKeys = new Set<string>()

  constructor(range: ScrubRange, mayPreempt: boolean) {
    this.range = range
    this.#mayPreempt = mayPreempt
    this.preemption = new Promise((resolve) => {
      this.#preempt = resolve
    })
  }

  /** Disables preemption for the rest of the chunk. */
  keep(): void {
    this.#mayPreempt = false
  }
  /** Queues the operation if it must wait, and returns whether it did. `open` returns the queued operations. */
  holds(op: ClientOp): boolean {
    const key = keyOf(op.oid)
    if (!this.#heldKeys.has(key) && !(op.isWrite && isInRange(op.oid, this.range))) return false
    this.#held.push(op)
    this.#heldKeys.add(key)
    if (this.#mayPreempt && !this.preempted) {
      this.preempted = true
      this.#preempt()
    }
    return true
  }
  /** Returns the queued operations in order of arrival. */
  open(): ClientOp[] {
    this.#heldKeys.clear()
    return this.#held.splice(0)
  }
}

/**
 * Shared locks on several objects, which admit readers and block writers. Each lock is granted once the object's earlier writes are durable
 * on every member.
 */
export class SharedLocks {
  readonly held: Promise<void>
  #granted: ObjectState[] = []
  #released = false

  constructor(states: readonly ObjectState[]) {
    this.held = new Promise((resolve) => {
      let waiting = states.length
      if (waiting === 0) resolve()
      for (const state of states) {
        state.acquire(false, () => {
          if (this.#released) {
            state.release(false)
            return
          }
          this.#granted.push(state)
          if (--waiting === 0) resolve()
        })
      }
    })
  }
  release(): void {
    this.#released = true
    for (const state of this.#granted.splice(0)) state.release(false)
  }
}
