// Collects garbage early while the cluster is short of space. Deleted data normally waits half an hour for readers that have not finished, but
// a user who deletes objects from a full cluster needs the space now. A download of a deleted or replaced object may then fail.

import { Worker } from '../../../env/mod.ts'
import { isCode } from '../../common/errors.ts'
import { threadsOf } from '../../common/threads/mod.ts'
import type { StoreContext } from './context.ts'

/** For this long after a refused write, new garbage is collected early too. */
const PRESSURE_MS = 10 * 60_000
/** A deletion needs a moment to end its pending entry, which protects its data. Each further round waits twice as long. */
const FIRST_DELAY_MS = 250
const ROUNDS = 4

/** Whether the cluster has refused a write because it is full or a quota is used up. */
export const isRefusedForSpace = (error: unknown): boolean => isCode(error, 'ENOSPC', 'EDQUOT')

export class SpacePressure {
  readonly #context: StoreContext
  readonly #collect: () => Promise<{ readonly left: number }>
  #refusedMs = Number.NEGATIVE_INFINITY
  #roundsLeft = 0
  readonly #worker: Worker
  readonly #noteRefusal: () => void

  constructor(context: StoreContext, collect: () => Promise<{ readonly left: number }>) {
    this.#noteRefusal = threadsOf(context).toFirst('no space', () => {
      this.#refusedMs = this.#context.env.clock.monotonic()
      this.noteGarbage()
    })
    this.#context = context
    this.#collect = collect
    this.#worker = new Worker(context.env, () => this.#round())
  }

  /** Records a failed write. Errors other than a lack of space are ignored. */
  noteError(error: unknown): void {
    if (isRefusedForSpace(error)) this.#noteRefusal()
  }

  /** Whether garbage is collected even if it is being read. */
  get isActive(): boolean {
    return this.#context.env.clock.monotonic() - this.#refusedMs <= PRESSURE_MS
  }

  noteGarbage(): void {
    if (!this.isActive) return
    this.#roundsLeft = ROUNDS
    this.#worker.wakeAfter(FIRST_DELAY_MS)
  }

  stop(): Promise<void> {
    return this.#worker.stop()
  }

  /** @returns the delay before the next round, if any is left. */
  async #round(): Promise<number | undefined> {
    this.#roundsLeft--
    try {
      const { left } = await this.#collect()
      if (left === 0 && this.#roundsLeft < ROUNDS) this.#roundsLeft = 0
    } catch (error) {
      this.#context.log.warn({ err: String(error) }, 'early garbage collection failed')
    }
    return this.#roundsLeft === 0 ? undefined : FIRST_DELAY_MS * 2 ** (ROUNDS - this.#roundsLeft)
  }
}
