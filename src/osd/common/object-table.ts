// The table of a PG's objects in use, with the cached state and the lock of each. The lock is granted in order of arrival, to any number of
// reads or to one write until that write is submitted. A read waits until earlier writes are durable on all members. A write waits only
// until earlier writes are submitted, so writes are pipelined. So does an uncommitted read.
import { assert, ChurnMap } from '../../base/mod.ts'
import { keyOf, type ObjectContext, type ObjectKey } from '../core/mod.ts'

interface Waiter {
  readonly exclusive: boolean
  /** Set for a read that must see the result of an earlier write. It is not admitted while the lock is lent. */
  readonly inOrder?: boolean
  readonly isUncommitted?: boolean
  readonly run: () => void
}

export class ObjectState {
  readonly oid: ObjectKey
  context: ObjectContext | undefined
  /** Submitted writes that are not yet durable everywhere. */
  inFlight = 0
  #readers = 0
  #writer = false
  /** Whether the writer currently admits reads. */
  #lent = false
  #reclaim: (() => void) | undefined
  #queue: Waiter[] = []

  constructor(oid: ObjectKey) {
    this.oid = oid
  }

  get idle(): boolean {
    return this.#readers === 0 && !this.#writer && this.inFlight === 0 && this.#queue.length === 0
  }

  /** Calls `run` when the lock is granted, which is immediately if it is free. */
  acquire(exclusive: boolean, run: () => void, inOrder = false): void {
    this.#request({ exclusive, inOrder, run })
  }
  /** Acquires a read lock without waiting until the submitted writes are durable. */
  acquireUncommitted(run: () => void): void {
    this.#request({ exclusive: false, isUncommitted: true, run })
  }
  /** Acquires a read lock ahead of all waiters, because they may depend on this read. */
  acquireFirst(run: () => void): void {
    const waiter = { exclusive: false, run }
    if (this.#admits(waiter)) this.#admit(waiter)
    else this.#queue.unshift(waiter)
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
  /** Admits reads while the writer, which has changed nothing yet, waits for another object. */
  lend(): void {
    assert(this.#writer, 'an object lock was lent without being held')
    this.#lent = true
    this.#pump()
  }
  /** Resolves when the writer has exclusive access again. */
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

  #request(waiter: Waiter): void {
    if (this.#queue.length === 0 && this.#admits(waiter)) this.#admit(waiter)
    else this.#queue.push(waiter)
  }
  #admits({ exclusive, inOrder, isUncommitted }: Waiter): boolean {
    if (this.#writer && (exclusive || inOrder || !this.#lent)) return false
    return exclusive ? this.#readers === 0 : isUncommitted === true || this.inFlight === 0
  }
  #admit(waiter: Waiter): void {
    if (waiter.exclusive) this.#writer = true
    else this.#readers++
    waiter.run()
  }
  #pump(): void {
    while (this.#queue.length > 0) {
      const head = this.#queue[0] as Waiter
      if (!this.#admits(head)) return
      this.#queue.shift()
      this.#admit(head)
    }
  }
}

/** An object takes about 800 bytes. With 256, random reads over 18,000 objects in 32 PGs were about 6% slower. */
const DEFAULT_CAPACITY = 1024

/** The table of one interval: a new interval starts an empty one. */
export class ObjectTable {
  readonly #states = new ChurnMap<string, ObjectState>()
  readonly #capacity: number
  /** It exceeds the capacity while more objects are busy, so that not every request searches them for an idle object. */
  #evictAt: number

  /** @param capacity the number of objects above which idle objects are evicted. */
  constructor(capacity = DEFAULT_CAPACITY) {
    this.#capacity = capacity
    this.#evictAt = capacity
  }

  /** The next call may evict the state, unless it has been locked by then. */
  get(oid: ObjectKey): ObjectState {
    if (this.#states.size >= this.#evictAt) this.#evict()
    return this.#stateOf(oid)
  }
  /** Like `get`, for states that are locked together. None of them evicts another. */
  getAll(oids: readonly ObjectKey[]): ObjectState[] {
    if (this.#states.size >= this.#evictAt) this.#evict()
    return oids.map((oid) => this.#stateOf(oid))
  }
  #stateOf(oid: ObjectKey): ObjectState {
    const key = keyOf(oid)
    let state = this.#states.get(key)
    if (!state) {
      state = new ObjectState(oid)
      this.#states.set(key, state)
    }
    return state
  }
  /** Returns the objects that are locked, have waiters or have writes in flight. */
  busy(): ObjectState[] {
    return [...this.#states.values()].filter((state) => !state.idle)
  }
  /** Invalidates the cached state of an object that changed outside the write path, for example through recovery. */
  forget(oid: ObjectKey): void {
    const state = this.#states.get(keyOf(oid))
    if (state) state.context = undefined
  }
  /** Evicts an object that was just created or deleted. Most such objects are not accessed again soon and would only displace others. */
  evictIfIdle(state: ObjectState): void {
    const key = keyOf(state.oid)
    if (state.idle && this.#states.get(key) === state) this.#states.delete(key)
  }
  #evict(): void {
    let excess = this.#states.size - this.#capacity + Math.ceil(this.#capacity / 16)
    for (const [key, state] of this.#states) {
      if (excess <= 0) break
      if (!state.idle) continue
      this.#states.delete(key)
      excess--
    }
    this.#evictAt = Math.max(this.#capacity, (this.#states.size * 16) / 15)
  }
}
