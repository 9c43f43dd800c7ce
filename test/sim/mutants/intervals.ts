// Mutants that forget to compare the interval after a wait. Each must fail at the assertion that names the cause.
import type { WorkloadName } from '../job.ts'
import { type Mutant, where } from './plant.ts'

const FAILS_WITH = 'only work of the current interval takes effect'
const inSeed = (workload: WorkloadName, seed: number) => where({ workload, seed, failsWith: FAILS_WITH })
/** The interval must end during a read of the store, which random runs seldom achieve. */
const duringReads = where({ tests: 'test/unit/osd/pg/ended-intervals.long.test.ts', failsWith: FAILS_WITH })

export const intervalsMutants: readonly Mutant[] = [
  inSeed('erasure', 86)(
    'ended interval: a member acknowledges a write',
    'src/osd/pg/replicate.ts',
    '    if (interval !== pg.interval) return\n',
    '',
  ),
  inSeed('ceph-space', 20)(
    'ended interval: a write that waited for space is submitted',
    'src/osd/pg/ops.ts',
    'delay.then(() => (interval === pg.interval ?',
    'delay.then(() => (true ?',
  ),
  inSeed('objects', 96)(
    'ended interval: a member acknowledges a push',
    'src/osd/recovery/push.ts',
    '    if (interval !== pg.interval) return\n',
    '',
  ),
  inSeed('objects', 96)(
    'ended interval: the recovery of an object completes',
    'src/osd/recovery/objects.ts',
    'if (interval !== pg.interval) return\n        this.#inProgress.delete(key)',
    'this.#inProgress.delete(key)',
  ),
  inSeed('backup', 26)(
    'ended interval: a backfill completes',
    'src/osd/recovery/backfill.ts',
    'if (interval !== pg.interval) return\n        this.#run = undefined',
    'this.#run = undefined',
  ),
  inSeed('backup', 26)(
    'ended interval: a target acknowledges the end of its backfill',
    'src/osd/recovery/backfill.ts',
    'if (interval === pg.interval)\n        interval.send(',
    'interval.send(',
  ),
  duringReads(
    'ended interval: a read is answered',
    'src/osd/pg/ops.ts',
    'if (interval === this.#pg.interval) this.#answerRead(',
    'this.#answerRead(',
  ),
  duringReads('ended interval: shards are read', 'src/osd/ec/reads.ts', 'if (interval !== this.#pg.interval) throw', 'if (false) throw'),
]
