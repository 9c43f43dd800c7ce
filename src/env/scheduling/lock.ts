// Locks that run asynchronous actions one at a time, in the order of the calls. A failed action does not affect the next.
import { allEnded, reportedElsewhere } from '../../base/expected-errors.ts'

const FREE: Promise<unknown> = Promise.resolve()

export class Lock {
  #last = FREE

  /** The action never starts before this call has returned. */
  run<T>(action: () => T | Promise<T>): Promise<T> {
    const result = this.#last.then(action)
    this.#last = result.catch(reportedElsewhere)
    return result
  }

  /** Resolves when the actions that have been queued so far have ended. It never rejects. */
  get idle(): Promise<unknown> {
    return this.#last
  }
}

/** A lock for each name. A name without actions takes no memory. */
export class NamedLocks {
  readonly #last = new Map<string, Promise<unknown>>()

  run<T>(name: string, action: () => T | Promise<T>): Promise<T> {
    const result = (this.#last.get(name) ?? FREE).catch(reportedElsewhere).then(action)
    const release = (): void => {
      if (this.#last.get(name) === result) this.#last.delete(name)
    }
    result.then(release, release)
    this.#last.set(name, result)
    return result
  }

  /** Whether an action of this name is running. */
  isHeld(name: string): boolean {
    return this.#last.has(name)
  }

  /** The number of names that have a running action. */
  get size(): number {
    return this.#last.size
  }

  /** Resolves when the actions that have been queued so far have ended. It never rejects. */
  get idle(): Promise<unknown> {
    return allEnded(this.#last.values())
  }
}
