// A sample of the damage sweep on a real server. `npm run tool -- damage` runs all of it.
import { expect, test } from 'vitest'
import { RUN_BYTES_MAX } from '../damage/kinds.ts'
import { describeTrial, type Trial } from '../damage/plan.ts'
import { sweep } from '../damage/sweep.ts'
import { hasProgram, program } from '../support/program.ts'
import { seedsFor } from '../support/seeds.ts'
import { sized } from '../support/size.ts'

const canSweep = process.platform === 'linux' && (await hasProgram('cc'))
const ENDINGS = ['killed', 'stopped'] as const
const SEED = seedsFor({ release: 1 })[0] as number
/** The number of trials that are drawn from the whole plan, after the required trials. */
const DRAWN = sized({ release: 0, campaign: 100 })
const TIMEOUT_MS = 3_600_000

type Requirement = (trial: Trial) => unknown

/** The first two trials damage leased blocks: one with a read error, and one with wrong bytes. */
const ALWAYS: readonly Requirement[] = [
  ({ isLeased, how }) => isLeased && how === 'unreadable',
  ({ isLeased, how }) => isLeased && how !== 'unreadable',
  ({ kind, how }) => kind.endsWith('/db/N.log') && how === 'misplaced',
  ({ kind, how }) => kind.endsWith('/db/N.ldb') && how === 'stale',
  ({ kind, length }) => kind.endsWith('block superblock') && length === RUN_BYTES_MAX,
  ({ kind, how }) => kind.endsWith('block data') && how === 'truncated',
  ({ kind, how }) => kind.endsWith('block superblock') && how === 'truncated',
]
const MAIN_KINDS = ['osd.0/block log', 'osd.0/block data', 'osd.0/db/N.log', 'mon.a/store.db/N.ldb'].map((kind) => `.sepiola/${kind}`)

/** Requires every kind of file and every fault of the sweep's table, and stale and misplaced sectors in the main kinds of file. */
function ofTable(trials: readonly Trial[]): Requirement[] {
  const table = trials.filter(({ isOfTable }) => isOfTable)
  const each = (key: 'kind' | 'how'): Requirement[] =>
    [...new Set(table.map((trial) => trial[key]))].map((value) => (trial) => trial.isOfTable && trial[key] === value)
  const shifted = MAIN_KINDS.flatMap((kind) =>
    ['stale', 'misplaced'].map((how) => (trial: Trial) => trial.kind === kind && trial.how === how),
  )
  return [...shifted, ...each('kind'), ...each('how')]
}

/** Takes a trial for each requirement that the earlier trials do not meet. */
function sample(trials: Trial[]): Trial[] {
  const chosen: Trial[] = []
  for (const requirement of [...ALWAYS, ...ofTable(trials)])
    if (!chosen.some(requirement)) chosen.push(trials.find(requirement) ?? expect.fail(`the plan has no trial for ${requirement}`))
  return [...new Set([...chosen, ...trials.slice(0, DRAWN)])]
}

test.skipIf(!canSweep).for(ENDINGS)(
  'damage to a server that was %s costs only the objects that it touched',
  { timeout: TIMEOUT_MS },
  async (ending, { signal }) => {
    const results = await sweep({
      program,
      ending,
      signal,
      seed: SEED,
      sectors: 50,
      select: (trials, random) => sample(random.shuffle(trials)),
    })
    expect(results.slice(0, 2).map(({ lost }) => lost)).toEqual([1, 1])
    expect(results.flatMap((result) => result.problems.map((problem) => `${describeTrial(result)}: ${problem}`))).toEqual([])
  },
)
