// StagedBlocks: data that was written ahead of its transaction, to blocks that no object maps yet. After a crash these blocks are free,
// because free space is derived from the block maps alone.
import type { StagedData } from '../types.ts'
import type { Allocator, Run } from './allocator.ts'

export class StagedBlocks implements StagedData {
  readonly #allocator: Allocator
  #runs: readonly Run[] | undefined

  constructor(allocator: Allocator, runs: readonly Run[]) {
    this.#allocator = allocator
    this.#runs = runs
  }
  /** Transfers ownership of the blocks to the caller, which must free them if it does not use them. Later calls return undefined. */
  take(): readonly Run[] | undefined {
    const runs = this.#runs
    this.#runs = undefined
    return runs
  }
  release(): void {
    for (const { start, count } of this.take() ?? []) this.#allocator.free(start, count)
  }
}
