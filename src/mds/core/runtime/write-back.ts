// Write-back. It copies journaled changes to the omaps in background batches, after which the journal can be trimmed.

import type { Overlay, Writeback } from '../metadata/overlay.ts'
import type { RecursiveStats } from '../metadata/recursive-stats.ts'
import type { Effect } from './effects.ts'
import type { Journaling } from './journaling.ts'

/** Write-back starts when there are more than DIRTY_KEYS_MAX dirty keys, or after WRITE_BACK_AFTER_TICKS ticks. */
const DIRTY_KEYS_MAX = 20_000
const WRITE_BACK_AFTER_TICKS = 10
const WRITE_BATCH_KEYS = 2000

export interface WriteBackHost {
  /** `seq` is the newest event, and `durable` is the newest event in the journal. */
  readonly seq: number
  readonly durable: number
  readonly overlay: Overlay
  readonly journaling: Pick<Journaling, 'seal'>
  readonly rstats: Pick<RecursiveStats, 'propagate'>
  emit(effect: Effect): void
}

export class WriteBack {
  readonly #core: WriteBackHost
  #writing = false
  /** A batch that waits until its events are durable. */
  #pending: Writeback | undefined
  #ticks = 0
  #expired = 0
  #flushUpTo = 0
  #flushWaiters: (() => void)[] = []

  constructor(core: WriteBackHost) {
    this.#core = core
  }
  get isWriting(): boolean {
    return this.#writing
  }
  /** Whether a batch is waiting for the journal. */
  get isWaiting(): boolean {
    return this.#pending !== undefined
  }
  tick(): void {
    if (++this.#ticks < WRITE_BACK_AFTER_TICKS && this.#core.overlay.size <= DIRTY_KEYS_MAX) return
    this.#ticks = 0
    this.#writeNext(true)
  }
  /** Sends the pending batch once its events are durable. */
  journaled(): void {
    if (!this.#pending || this.#pending.seq > this.#core.durable) return
    this.#core.emit({ type: 'write', writeback: this.#pending })
    this.#pending = undefined
  }
  written(writeback: Writeback): void {
    this.#core.overlay.written(writeback)
    this.#writing = false
    this.#expire()
  }
  resume(): void {
    this.#writeNext(false)
  }

  /** Writes the next batch. With `begin`, starts a round that writes back everything changed so far. */
  #writeNext(begin: boolean): void {
    if (this.#writing || (!begin && this.#core.overlay.size <= DIRTY_KEYS_MAX / 2 && !this.#flushUpTo)) return
    // Seal before choosing the last event to flush, because the overlay files a batch's changes under the batch's last event.
    this.#core.journaling.seal()
    // Unpropagated statistics must not leave the overlay, because a new MDS finds them only there.
    this.#core.rstats.propagate()
    if (begin && this.#flushUpTo === 0) this.#flushUpTo = this.#core.seq
    const writeback = this.#core.overlay.collect(this.#flushUpTo || this.#core.seq, this.#core.seq, WRITE_BATCH_KEYS)
    if (!writeback) {
      this.#flushUpTo = 0
      this.#expire()
      this.#flushed()
      return
    }
    this.#writing = true
    if (writeback.seq <= this.#core.durable) this.#core.emit({ type: 'write', writeback })
    else this.#pending = writeback
  }
  /** Calls `done` once all changes so far are in the omaps. */
  flush(done: () => void): void {
    this.#flushWaiters.push(done)
    this.#core.journaling.seal()
    this.#flushUpTo = this.#core.seq
    this.#writeNext(true)
  }
  #flushed(): void {
    const waiters = this.#flushWaiters
    this.#flushWaiters = []
    for (const done of waiters) done()
  }
  /** Lets the journal expire the events that are in the omaps. */
  #expire(): void {
    const seq = Math.min(this.#core.overlay.oldest() - 1, this.#core.durable)
    if (seq <= this.#expired) return
    this.#expired = seq
    this.#core.emit({ type: 'expire', seq })
  }
}
