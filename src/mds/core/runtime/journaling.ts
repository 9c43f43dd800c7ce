// Journal batching. Changes are collected until a client waits for them or the batching delay passes. A batch enters the overlay when it is
// handed to the journal.
import { assert } from '../../../base/mod.ts'
import { Batch, type Changes } from '../metadata/batch.ts'
import { Overlay } from '../metadata/overlay.ts'
import type { Effect } from './effects.ts'

/** A batch of this size is journaled immediately, even if an append is in flight. */
const BATCH_BYTES_MAX = 1 << 20

export interface JournalingHost {
  /** `seq` is the newest event, and `durable` is the newest event in the journal. */
  readonly seq: number
  readonly durable: number
  /** The open transaction, if any. */
  readonly txn: unknown
  emit(effect: Effect): void
}

export class Journaling {
  readonly #host: JournalingHost
  readonly #overlay = new Overlay()
  #batch = new Batch()
  /** The last event handed to the journal. */
  #given = 0
  /** Whether the batching delay is running, and whether it has passed. */
  #isGathering = false
  #isGathered = false

  constructor(host: JournalingHost) {
    this.#host = host
  }
  add(changes: Changes): void {
    this.#batch.add(changes)
  }
  /** The overlay, after sealing the current batch into it. */
  get overlay(): Overlay {
    this.seal()
    return this.#overlay
  }
  /** Turns the current batch into a journal event. */
  seal(): void {
    if (this.#batch.isEmpty) return
    const { seq, txn } = this.#host
    assert(txn === undefined, 'a batch cannot be sealed inside a transaction')
    const batch = this.#batch
    this.#batch = new Batch()
    this.#isGathered = false
    this.#given = seq
    this.#host.emit({ type: 'journal', seq, event: batch.seal(this.#overlay, seq) })
  }
  /** Called when the batching delay has passed. With `all`, seals the batch even if an append is in flight. */
  gathered(all: boolean): void {
    this.#isGathering = false
    // The batch that began the delay may already have been sealed for a waiting client.
    this.#isGathered = !this.#batch.isEmpty
    if (all) this.seal()
  }
  /**
   * Decides whether to seal the batch. Only one append is in flight at a time, so that the next includes everything that arrives meanwhile.
   * If a client is waiting, the batching delay is skipped.
   */
  consider(isAwaited: boolean): void {
    if (this.#batch.isEmpty) return
    const isIdle = this.#given <= this.#host.durable
    if ((isIdle && (isAwaited || this.#isGathered)) || this.#batch.bytes > BATCH_BYTES_MAX) this.seal()
    else if (!this.#isGathering && !this.#isGathered) {
      this.#isGathering = true
      this.#host.emit({ type: 'gather' })
    }
  }
}
