// Keeps clients off the objects that are being scrubbed: their writes wait here, and whatever they ask behind those. A chunk that may be
// preempted is given up for the first write that comes.

import type { ClientOp } from '../common/client-op.ts'
import type { ObjectState } from '../common/object-table.ts'
import { keyOf } from '../core/mod.ts'
import { isInRange, type ScrubRange } from './map.ts'

export class ScrubGate {
  readonly range: ScrubRange
  /** Resolves when a write wants in and the chunk may be given up. */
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

  /** From here on the chunk is carried through. */
  keep(): void {
    this.#mayPreempt = false
  }
  /** Whether the operation has to wait; it is handed back by `open`. */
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
  /** What waited, in order of arrival. */
  open(): ClientOp[] {
    this.#heldKeys.clear()
    return this.#held.splice(0)
  }
}

/** Shares objects with readers and keeps writers off: each is had once its earlier writes are durable on every member. */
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
