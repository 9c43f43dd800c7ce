// The task runner. It retries a task until all its data is cached and no client holds conflicting caps.

import { CorruptRecord } from '../format/records.ts'
import { LoadNeeded, MdsError, WaitNeeded } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { OmapRead, Overlay } from '../metadata/overlay.ts'
import type { Effect } from './effects.ts'

export interface Task {
  /** The position in arrival order. */
  readonly ticket: number
  /** @throws LoadNeeded, WaitNeeded, MdsError or CorruptRecord, but only before it has changed anything. */
  run(): void
  fail(error: MdsError): void
  settled: boolean
}

export interface TasksHost {
  readonly overlay: Overlay
  emit(effect: Effect): void
  damaged(corrupt: CorruptRecord): void
  /** Asserts that no transaction is open. A task must not throw inside a transaction. */
  assertNoTxn(): void
}

interface Load {
  readonly need: LoadNeeded
  readonly waiters: Set<Task>
}

export class Tasks {
  readonly #host: TasksHost
  readonly #loads = new Map<number, Load>()
  readonly #byKey = new Map<string, number>()
  readonly #waiting = new Map<Inode, Set<Task>>()
  #runnable: Task[] = []
  #nextId = 1
  #nextTicket = 1

  constructor(host: TasksHost) {
    this.#host = host
  }
  ticket(): number {
    return this.#nextTicket++
  }
  get loading(): number {
    return this.#loads.size
  }

  /** Schedules a task to run in the current step. */
  start(task: Task): void {
    this.#runnable.push(task)
  }
  /** Retries `run` until it completes, then calls the function that it returned, once. */
  once(run: () => (() => void) | undefined, fail: (error: MdsError) => void): void {
    const task: Task = {
      ticket: this.ticket(),
      settled: false,
      run() {
        const done = run()
        task.settled = true
        done?.()
      },
      fail(error: MdsError) {
        task.settled = true
        fail(error)
      },
    }
    this.start(task)
  }
  /** Reschedules the tasks that wait for this inode. */
  wake(inode: Inode): void {
    const waiting = this.#waiting.get(inode)
    if (!waiting) return
    this.#waiting.delete(inode)
    this.#runnable.push(...waiting)
  }
  isAwaited(inode: Inode): boolean {
    return this.#waiting.has(inode)
  }
  /** Runs tasks until none is runnable. */
  drain(): void {
    while (this.#runnable.length > 0) {
      const batch = this.#runnable
      this.#runnable = []
      for (const task of new Set(batch)) if (!task.settled) this.#attempt(task)
    }
  }

  #attempt(task: Task): void {
    try {
      task.run()
      return
    } catch (thrown) {
      this.#host.assertNoTxn()
      if (thrown instanceof LoadNeeded) this.#load(thrown, task)
      else if (thrown instanceof WaitNeeded) {
        for (const inode of thrown.inodes) {
          const waiting = this.#waiting.get(inode)
          if (waiting) waiting.add(task)
          else this.#waiting.set(inode, new Set([task]))
        }
      } else if (thrown instanceof MdsError) task.fail(thrown)
      else if (thrown instanceof CorruptRecord) {
        this.#host.damaged(thrown)
        task.fail(new MdsError('EIO', thrown.text))
      } else throw thrown
    }
  }

  #load(need: LoadNeeded, task: Task): void {
    const running = this.#byKey.get(need.key)
    if (running !== undefined) {
      this.#loads.get(running)?.waiters.add(task)
      return
    }
    const id = this.#nextId++
    this.#loads.set(id, { need, waiters: new Set([task]) })
    this.#byKey.set(need.key, id)
    this.#host.overlay.beginRead(need.oid)
    this.#host.emit({ type: 'load', id, oid: need.oid, range: need.range })
  }
  loaded(id: number, read: OmapRead): void {
    const load = this.#take(id)
    if (!load) return
    const { need, waiters } = load
    const merged = this.#host.overlay.endRead(need.oid, read, 'keys' in need.range ? { after: '', keys: need.range.keys } : need.range)
    try {
      need.apply(merged)
    } catch (thrown) {
      if (!(thrown instanceof CorruptRecord)) throw thrown
      this.#host.damaged(thrown)
      for (const task of waiters) if (!task.settled) task.fail(new MdsError('EIO', thrown.text))
      return
    }
    this.#runnable.push(...waiters)
  }
  loadFailed(id: number, text: string): void {
    const load = this.#take(id)
    if (!load) return
    this.#host.overlay.abandonRead(load.need.oid)
    for (const task of load.waiters) if (!task.settled) task.fail(new MdsError('EIO', text))
  }
  #take(id: number): Load | undefined {
    const load = this.#loads.get(id)
    if (!load) return undefined
    this.#loads.delete(id)
    this.#byKey.delete(load.need.key)
    return load
  }
}
