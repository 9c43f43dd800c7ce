// Leases on blocks that a client reads later, usually from the block file. A leased block is neither overwritten in place nor reused, so
// the reader keeps its data through an overwrite, a deletion or a shrink. Leases exist only in memory, and end early if the store needs
// their space. The reader notices both through the checksums.
import { ChurnMap } from '../../base/mod.ts'
import { type Allocator, numbersOf, type Run } from './allocator.ts'

/** Leases are indexed by regions of the file, so that their cost does not depend on the number of blocks. */
const REGION_BLOCKS = 256
const regionOf = (block: number): number => Math.floor(block / REGION_BLOCKS)

interface Region {
  readonly runs: Run[]
  /** The blocks that would be free without their leases. */
  readonly retained: number[]
}

export class BlockLeases {
  readonly #allocator: Allocator
  readonly #regions = new ChurnMap<number, Region>()
  retainedBlocks = 0
  /** Called when the end of a lease has freed blocks. */
  onFreed: (() => void) | undefined

  constructor(allocator: Allocator) {
    this.#allocator = allocator
  }

  /** @returns the function that ends the lease. It must be called once. */
  add(runs: readonly Run[]): () => void {
    this.#eachRegion(runs, (region, run) => region.runs.push(run))
    return () => {
      const before = this.retainedBlocks
      this.#eachRegion(runs, (region, run, key) => {
        region.runs.splice(region.runs.indexOf(run), 1)
        if (region.runs.length === 0) this.#regions.delete(key)
        this.retainedBlocks -= region.retained.length
        for (const block of region.retained.splice(0)) this.free(block)
      })
      if (this.retainedBlocks < before) this.onFreed?.()
    }
  }

  /** As `add`, for runs that may contain free blocks. Those are retained. */
  restore(runs: readonly Run[]): () => void {
    const release = this.add(runs)
    for (const block of numbersOf(runs)) if (this.#allocator.markUsed(block)) this.free(block)
    return release
  }

  #eachRegion(runs: readonly Run[], visit: (region: Region, run: Run, key: number) => void): void {
    for (const run of runs)
      for (let key = regionOf(run.start); key <= regionOf(run.start + run.count - 1); key++) {
        const region = this.#regions.get(key) ?? { runs: [], retained: [] }
        this.#regions.set(key, region)
        visit(region, run, key)
      }
  }

  has(block: number): boolean {
    return this.#regions.get(regionOf(block))?.runs.some(({ start, count }) => block >= start && block < start + count) === true
  }

  /** Frees a block that no object maps, as soon as it has no lease. */
  free(block: number): void {
    if (this.has(block)) {
      this.#regions.get(regionOf(block))?.retained.push(block)
      this.retainedBlocks++
    } else this.#allocator.free(block, 1)
  }

  /** Frees the retained blocks despite their leases. A slow reader must not make a write fail. */
  revoke(): void {
    for (const { retained } of this.#regions.values()) for (const block of retained.splice(0)) this.#allocator.free(block, 1)
    this.retainedBlocks = 0
  }
}
