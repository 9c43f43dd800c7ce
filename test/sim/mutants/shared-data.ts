// Mutants of the copies that share their data.
import { type Mutant, where } from './plant.ts'

const mutant = where({ tests: 'test/unit/rgw/copies/races.test.ts' })
const PIECES = 'src/rgw/storage/buckets/objects/shared-pieces.ts'
const REFERENCES = 'src/rgw/storage/buckets/gc/references.ts'

export const sharedDataMutants: readonly Mutant[] = [
  mutant('shared data: a copy does not check its source again', PIECES, ' && (await this.#isSourceLive())', ''),
  mutant('shared data: a copy does not log its source', PIECES, 'inEntries(unshared)', 'inEntries([])'),
  mutant('shared data: a failed copy leaves the reference of its source', PIECES, 'isLive ? [] : unshared', '[]'),
  mutant('shared data: the first owner takes the stripes', REFERENCES, "if ((await read()) !== 'empty') return undefined", ''),
]
