// A sample of the damage sweep on a real server. `npm run tool -- damage` runs all of it.
import { expect, test } from 'vitest'
import { RUN_BYTES_MAX } from '../damage/kinds.ts'
import { describeTrial, type Trial } from '../damage/plan.ts'
import { sweep } from '../damage/sweep.ts'
import { hasProgram, program } from '../support/program.ts'
import { sized } from '../support/size.ts'

const canSweep = process.platform === 'linux' && (await hasProgram('cc'))
const TRIALS = sized({ long: 12, release: 100 })

/** The first two trials damage leased blocks: one with a read error, and one with wrong bytes. Each further test selects one trial. */
const REQUIRED: readonly ((trial: Trial) => unknown)[] = [
  ({ isLeased, how }) => isLeased && how === 'unreadable',
  ({ isLeased, how }) => isLeased && how !== 'unreadable',
  ({ kind, how }) => kind.endsWith('/db/N.log') && how === 'misplaced',
  ({ kind, how }) => kind.endsWith('/db/N.ldb') && how === 'stale',
  ({ kind, length }) => kind.endsWith('block superblock') && length === RUN_BYTES_MAX,
  ({ kind, how }) => kind.endsWith('block data') && how === 'truncated',
  ({ kind, how }) => kind.endsWith('block superblock') && how === 'truncated',
]
const sample = (trials: Trial[]): Trial[] =>
  [...new Set([...REQUIRED.map((test) => trials.find(test) as Trial), ...trials])].slice(0, TRIALS)

test.skipIf(!canSweep).for(['stopped', 'killed'] as const)(
  'damage to a server that was %s costs only the objects that it touched',
  { timeout: 60_000 + TRIALS * 90_000 },
  async (ending, { signal }) => {
    const results = await sweep({
      program,
      ending,
      signal,
      seed: 1,
      sectors: 50,
      select: (trials, random) => sample(random.shuffle(trials)),
    })
    expect(results).toHaveLength(TRIALS)
    expect(results.slice(0, 2).map(({ lost }) => lost)).toEqual([1, 1])
    expect(results.flatMap((result) => result.problems.map((problem) => `${describeTrial(result)}: ${problem}`))).toEqual([])
  },
)
