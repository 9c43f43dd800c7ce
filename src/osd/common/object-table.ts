// Objects of a PG that are in use: the state in which the next write finds each, and its lock. Per object, in order of arrival, there are any
// number of reads together, or one write at a time until it is submitted. A read waits until earlier writes are durable everywhere; a write
// only until earlier ones are submitted, so that writes are pipelined.
import { assert, ChurnMap } from '../../base/mod.ts'
import { keyOf, type ObjectContext, type ObjectKey } from '../core/mod.ts'

interface Waiter {
  readonly exclusive: boolean
  /** A read that must see what a writer before it does: it is not let in while the object is lent. */
  readonly inOrder?: boolean
  readonly run: () => void
}

export class ObjectState {
  readonly oid: ObjectKey
  context: ObjectContext | undefined
  /** Submitted writes that are not yet durable everywhere. */
  inFlight = 0
  #readers = 0
  #writer = false
  /** The writer lets reads in. */
  #lent = false
  #reclaim: (() => void) | undefined
  #queue: Waiter[] = []

  constructor(oid: ObjectKey) {
    this.oid = oid
  }

  get idle(): boolean {
    return this.#readers === 0 && !this.#writer && this.inFlight === 0 && this.#queue.length === 0
  }

  /** Calls `run` when its turn comes: at once if nothing is in the way. */
  acquire(exclusive: boolean, run: () => void, inOrder = false): void {
    const waiter = { exclusive, inOrder, run }
    if (this.#queue.length === 0 && this.#admits(exclusive, inOrder)) this.#admit(waiter)
    else this.#queue.push(waiter)
  }
  /** A read ahead of all that wait: they may wait for what it brings. */
  acquireFirst(run: () => void): void {
    if (this.#admits(false)) this.#admit({ exclusive: false, run })
    else this.#queue.unshift({ exclusive: false, run })
  }
  release(exclusive: boolean): void {
    if (exclusive) this.#writer = false
    else this.#readers--
    if (this.#reclaim && this.#readers === 0) {
      const reclaimed = this.#reclaim
      this.#reclaim = undefined
      reclaimed()
    } else this.#pump()
  }
  /** The writer, which has changed nothing yet, waits for something elsewhere: meanwhile reads that come next are let in. */
  lend(): void {
    assert(this.#writer, 'an object was lent by nobody')
    this.#lent = true
    this.#pump()
  }
  /** The writer has the object for itself again once it resolves. */
  reclaim(): Promise<void> {
    this.#lent = false
    if (this.#readers === 0) return Promise.resolve()
    return new Promise((resolve) => {
      this.#reclaim = resolve
    })
  }
  writeDurable(): void {
    this.inFlight--
    if (this.inFlight === 0) this.#pump()
  }

  #admits(exclusive: boolean, inOrder = false): boolean {
    if (this.#writer && (exclusive || inOrder || !this.#lent)) return false
    return exclusive ? this.#readers === 0 : this.inFlight === 0
  }
  #admit(waiter: Waiter): void {
    if (waiter.exclusive) this.#writer = true
    else this.#readers++
    waiter.run()
  }
  #pump(): void {
    while (this.#queue.length > 0) {
      const head = this.#queue[0] as Waiter
      if (!this.#admits(head.exclusive, head.inOrder)) return
      this.#queue.shift()
      this.#admit(head)
    }
  }
}

/** With 256, random reads over 18,000 objects in 32 PGs were about 6% slower. */
const CACHED_OBJECTS_MAX = 1024

/** The table of one interval: a new interval starts an empty one. */
export class ObjectTable {
  readonly #states = new ChurnMap<string, ObjectState>()

  get(oid: ObjectKey): ObjectState {
    const key = keyOf(oid)
    let state = this.#states.get(key)
    if (!state) {
      if (this.#states.size >= CACHED_OBJECTS_MAX) this.#evict()
      state = new ObjectState(oid)
      this.#states.set(key, state)
    }
    return state
  }
  /** Objects that somebody has in use or has changed and is not yet done with. */
  busy(): ObjectState[] {
    return [...this.#states.values()].filter((state) => !state.idle)
  }
  /** What is known of an object no longer holds (it was recovered behind the table's back). */
  forget(oid: ObjectKey): void {
    const state = this.#states.get(keyOf(oid))
    if (state) state.context = undefined
  }
  /** Of an object that has just been made or removed: most are not touched again for long, and would only push others out. */
  letGo(state: ObjectState): void {
    const key = keyOf(state.oid)
    if (state.idle && this.#states.get(key) === state) this.#states.delete(key)
  }
  #evict(): void {
    let excess = this.#states.size - CACHED_OBJECTS_MAX + 64
    for (const [key, state] of this.#states) {
      if (excess <= 0) return
      if (!state.idle) continue
      this.#states.delete(key)
      excess--
    }
  }
}
