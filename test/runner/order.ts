// The order in which test files start.
import { posix } from 'node:path'
import { BaseSequencer, type TestSequencerConstructor, type TestSpecification } from 'vitest/node'
import { usesBuild } from './places.ts'

/**
 * Starts the tests of the built program first, because they take longest, and among them the manual's samples. The many small files
 * then keep all workers busy until the end.
 */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const file = posix.relative(this.ctx.config.root, moduleId)
      return (usesBuild(file) ? 0 : 2) + (/^test\/(samples|sim|fuzz)\/|\.scaled\./.test(file) ? 0 : 1)
    }
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

/** Starts the files in the order of their names, beginning with number `first` and wrapping around. */
export const rotatedBy = (first: number): TestSequencerConstructor =>
  class extends BaseSequencer {
    override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      const sorted = files.toSorted((a, b) => (a.moduleId < b.moduleId ? -1 : 1))
      return sorted.map((_, n) => sorted[(first + n) % sorted.length]!)
    }
  }
