// GroupLock: mutual exclusion between kinds of work. Any amount of work of one kind may run concurrently. Once another kind is waiting, it
// goes next.

export class GroupLock<Kind> {
  #kind: Kind | undefined
  #running = 0
  readonly #waiting: { readonly kind: Kind; readonly begin: () => void }[] = []

  /** Runs the work, starting synchronously if the lock allows it. */
  async take<T>(kind: Kind, work: () => Promise<T>): Promise<T> {
    if (this.#running > 0 && (kind !== this.#kind || this.#waiting.length > 0)) {
      await new Promise<void>((begin) => this.#waiting.push({ kind, begin }))
    } else {
      this.#kind = kind
      this.#running++
    }
    try {
      return await work()
    } finally {
      if (--this.#running === 0 && this.#waiting.length > 0) this.#next()
    }
  }

  #next(): void {
    this.#kind = this.#waiting[0]?.kind
    for (const one of this.#waiting.splice(0)) {
      if (one.kind !== this.#kind) this.#waiting.push(one)
      else {
        this.#running++
        one.begin()
      }
    }
  }
}
