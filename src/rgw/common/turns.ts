// Lets one transfer process a piece in each turn of the event loop. Hashing a piece takes milliseconds, and Node accepts one connection per
// turn, so many transfers in one turn would starve other clients. A piece also stays in the CPU cache, and the next transfer reuses its slot.
import type { Timers } from '../../env/mod.ts'

export class Turns {
  readonly #timers: Pick<Timers, 'soon'>
  readonly #waiting: (() => void)[] = []

  constructor(timers: Pick<Timers, 'soon'>) {
    this.#timers = timers
  }

  /** Resolves in a later turn, in the order of the calls. No caller can hold up the others. */
  next(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#waiting.push(resolve) === 1) this.#timers.soon(this.#grant)
    })
  }

  readonly #grant = (): void => {
    this.#waiting.shift()?.()
    if (this.#waiting.length > 0) this.#timers.soon(this.#grant)
  }
}
