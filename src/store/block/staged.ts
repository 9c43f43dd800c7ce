// StagedBlocks: data that was written ahead of its transaction, to blocks that no object maps yet. After a crash these blocks are free,
// because only the blocks that objects map are stored as used.
import type { HeldBlocks } from '../types.ts'
import type { Run } from './allocator.ts'

export class StagedBlocks implements HeldBlocks {
  readonly isStaged = true
  readonly runs: readonly Run[]
  readonly length: number
  readonly sums: Uint32Array
  readonly #free: () => void
  #isTaken = false

  constructor(runs: readonly Run[], length: number, sums: Uint32Array, free: () => void) {
    this.#free = free
    this.runs = runs
    this.length = length
    this.sums = sums
  }
  /** Transfers ownership of the blocks to the caller, which must free them if it does not use them. Later calls return undefined. */
  take(): readonly Run[] | undefined {
    if (this.#isTaken) return undefined
    this.#isTaken = true
    return this.runs
  }
  release(): void {
    if (this.take()) this.#free()
  }
}
