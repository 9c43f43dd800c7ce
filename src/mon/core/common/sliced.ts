// Work that is too long for one turn of a monitor. It is written as a generator that yields after each slice. Slices are counted in items
// rather than in time, so that simulated runs repeat. The work of a small cluster fits into the first slice.

export type Slices<T = void> = Generator<void, T>

export class SlicedWork<T = void> {
  readonly #slices: Slices<T>
  #isDone = false
  #result: T | undefined

  constructor(slices: Slices<T>) {
    this.#slices = slices
  }

  get isDone(): boolean {
    return this.#isDone
  }
  /** Undefined until the work is done. */
  get result(): T | undefined {
    return this.#result
  }
  /** Runs the next slice. An exception ends the work. */
  step(): this {
    if (this.#isDone) return this
    this.#isDone = true
    const next = this.#slices.next()
    if (next.done) this.#result = next.value
    else this.#isDone = false
    return this
  }
  /** Runs all remaining slices in this turn. */
  finish(): T {
    while (!this.#isDone) this.step()
    return this.#result as T
  }
}
