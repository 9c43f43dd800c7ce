// Gives changes to the journal: together, as late as nobody waits for them. What the omaps will have in the end is in the overlay, once it has been journaled.
import { assert } from '../../../base/mod.ts'
import { Batch, type Changes } from '../metadata/batch.ts'
import { Overlay } from '../metadata/overlay.ts'
import type { Effect } from './effects.ts'

/** A batch is journaled when it has become so large, whatever is under way. */
const BATCH_BYTES_MAX = 1 << 20

export interface JournalingHost {
  /** The newest event, and the newest that is in the journal. */
  readonly seq: number
  readonly durable: number
  /** A change is in its middle. */
  readonly txn: unknown
  emit(effect: Effect): void
}

export class Journaling {
  readonly #host: JournalingHost
  readonly #overlay = new Overlay()
  #batch = new Batch()
  /** The last event that the journal was given. */
  #given = 0
  /** The shell has been asked to say when it is time; it has said so. */
  #isGathering = false
  #isGathered = false

  constructor(host: JournalingHost) {
    this.#host = host
  }
  add(changes: Changes): void {
    this.#batch.add(changes)
  }
  /** With all that has been changed so far. */
  get overlay(): Overlay {
    this.seal()
    return this.#overlay
  }
  /** What has been gathered becomes an event. */
  seal(): void {
    if (this.#batch.isEmpty) return
    const { seq, txn } = this.#host
    assert(txn === undefined, 'a change goes to the journal whole')
    const batch = this.#batch
    this.#batch = new Batch()
    this.#isGathered = false
    this.#given = seq
    this.#host.emit({ type: 'journal', seq, event: batch.seal(this.#overlay, seq) })
  }
  /** `all`: whatever is under way. */
  gathered(all: boolean): void {
    this.#isGathering = false
    this.#isGathered = true
    if (all) this.seal()
  }
  /** One append at a time, so that each takes along what comes meanwhile; at once where somebody waits. */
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
