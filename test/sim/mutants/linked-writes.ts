// Mutants of linked writes, and of the gateway's changes that use them.
import { type Mutant, where } from './plant.ts'

const mutant = where({ tests: 'test/sim/runs/server/linked-writes.scaled.test.ts' })
const VERSIONS = 'src/rgw/storage/buckets/versions/commit.ts'

export const linkedWritesMutants: readonly Mutant[] = [
  mutant('a linked write is applied without its leader', 'src/osd/pg/ops.ts', ' && op.leader.isOrdered()', ''),
  mutant(
    'a linked history is written before its head',
    VERSIONS,
    'writeHead(next())',
    'sleep(this.#context.env.timers, 1).then(() => writeHead({ leader: first }))',
  ),
  mutant(
    'a linked removal is not logged for the collector',
    VERSIONS,
    "defer && unless(defer(next()), 'ECANCELED')",
    'defer && Promise.resolve()',
  ),
]
