// The write gate, a reader-writer lock for an image. Data writes pass concurrently. A change to the image itself closes the gate and waits
// for the writes in flight.
export class WriteGate {
  #inside = 0
  #barrier: Promise<void> | undefined
  #empty: (() => void) | undefined

  /** Runs an action concurrently with other writes. Waits while the gate is closed. */
  async pass<T>(action: () => Promise<T>): Promise<T> {
    while (this.#barrier) await this.#barrier
    this.#inside++
    try {
      return await action()
    } finally {
      if (--this.#inside === 0) this.#empty?.()
    }
  }
  /** Closes the gate and runs an action exclusively. Must not be called from inside `pass` or `closed`. */
  async closed<T>(action: () => Promise<T>): Promise<T> {
    while (this.#barrier) await this.#barrier
    let open: () => void = () => {}
    this.#barrier = new Promise((resolve) => {
      open = resolve
    })
    try {
      if (this.#inside > 0) {
        await new Promise<void>((resolve) => {
          this.#empty = resolve
        })
        this.#empty = undefined
      }
      return await action()
    } finally {
      this.#barrier = undefined
      open()
    }
  }
  /** Resolves once the actions now in flight have completed. */
  async drained(): Promise<void> {
    await this.closed(async () => {})
  }
}
