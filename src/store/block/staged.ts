// Data written ahead of its transaction, in blocks that no object maps yet. A crash before that transaction leaves them free:
// what is free follows from the block maps alone.
import type { StagedData } from '../types.ts'
import type { Allocator, Run } from './allocator.ts'

export class StagedBlocks implements StagedData {
  readonly #allocator: Allocator
  #runs: readonly Run[] | undefined

  constructor(allocator: Allocator, runs: readonly Run[]) {
    this.#allocator = allocator
    this.#runs = runs
  }
  /** Whoever takes the blocks frees them, if they are not used after all. Only once. */
  take(): readonly Run[] | undefined {
    const runs = this.#runs
    this.#runs = undefined
    return runs
  }
  release(): void {
    for (const { start, count } of this.take() ?? []) this.#allocator.free(start, count)
  }
}
