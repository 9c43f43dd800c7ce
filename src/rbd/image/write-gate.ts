// The write gate, a reader-writer lock for an image. Data writes pass concurrently. A change to the image itself closes the gate and waits
// for the writes in flight.

/** The writes that have entered since the last wait for writes began. */
interface Batch {
  inside: number
  onEmpty?: () => void
}

export class WriteGate {
  #batch: Batch = { inside: 0 }
  /** Resolves when the writes of all earlier batches have completed. */
  #earlier: Promise<unknown> | undefined
  #barrier: Promise<void> | undefined

  /** Runs an action concurrently with other writes. Waits while the gate is closed. */
  async pass<T>(action: () => Promise<T>): Promise<T> {
    while (this.#barrier) await this.#barrier
    const batch = this.#batch
    batch.inside++
    try {
      return await action()
    } finally {
      if (--batch.inside === 0) batch.onEmpty?.()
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
      await this.#endBatch()
      return await action()
    } finally {
      this.#barrier = undefined
      open()
    }
  }
  /** Resolves once the actions now in flight have completed. Later writes do not wait for that. */
  async flushed(): Promise<void> {
    while (this.#barrier) await this.#barrier
    await this.#endBatch()
  }
  /** Like `flushed`, but keeps later writes out until then. */
  async drained(): Promise<void> {
    await this.closed(async () => {})
  }

  #endBatch(): Promise<unknown> | undefined {
    const batch = this.#batch
    if (batch.inside === 0) return this.#earlier
    const earlier = this.#earlier
    this.#batch = { inside: 0 }
    this.#earlier = new Promise<void>((resolve) => {
      batch.onEmpty = resolve
    }).then(() => earlier)
    return this.#earlier
  }
}
